/** Finds out whether the loss of some acknowledged write would have changed an answer. Otherwise a store that drops them all would pass. */

import type { DraftEvent } from '../../history/formats/normalization/event-order.ts'
import { toPlainJson } from '../../history/formats/syntax/edn-values.ts'
import type { Verdict } from '../checker.ts'
import type { KvSemantics } from '../linearizability/register-model.ts'
import { withLeftOut } from '../scope.ts'

const READS: ReadonlySet<string> = new Set(['read', 'get', 'r'])
/** The answers of these writes depend on the key's value. */
const UPDATES: ReadonlySet<string> = new Set(['cas', 'add', 'mul', 'append'])
const UNSEEN = 'no read follows a write of its key, so a store that loses every write would pass too. Read each key after its writes'

interface Access {
  readonly f: string
  readonly key: string
  readonly value: unknown
}

export class SeenWrites {
  /** The keys with an acknowledged write. */
  readonly #written = new Set<string>()
  /** For each process, whether its latest operation began after such a write, on a key that it reads. */
  readonly #followsWrite = new Map<number, boolean>()
  readonly #invoked = new Map<number, DraftEvent>()
  readonly #judgesRefusedCas: boolean
  #hasSeen = false

  /** Without `semantics`, the history has transactions. */
  constructor(semantics?: KvSemantics) {
    this.#judgesRefusedCas = semantics !== undefined && semantics.refusedCas !== 'none'
  }

  static of(events: Iterable<DraftEvent>, semantics: KvSemantics): SeenWrites {
    const seen = new SeenWrites(semantics)
    for (const event of events) seen.add(event)
    return seen
  }

  add(event: DraftEvent): void {
    if (this.#hasSeen || event.about !== undefined) return
    const { type, process, f } = event
    const isRead = (access: Access): boolean => READS.has(access.f) || (f !== 'txn' && UPDATES.has(access.f))
    if (type === 'invoke') {
      this.#invoked.set(process, event)
      this.#followsWrite.set(
        process,
        accessesOf(event).some((access) => isRead(access) && this.#written.has(access.key)),
      )
      return
    }
    const isRefusedCas = type === 'fail' && f === 'cas' && (event.was !== undefined || event.error === undefined)
    const isAnswered = type === 'ok' || (isRefusedCas && this.#judgesRefusedCas)
    if (isAnswered && this.#followsWrite.get(process) === true) this.#hasSeen = true
    if (type !== 'ok') return
    const invoked = this.#invoked.get(process) ?? event
    const own = new Set<string>()
    for (const access of accessesOf({ ...event, key: invoked.key })) {
      if (!READS.has(access.f)) own.add(access.key)
      // A read that overlaps a write may show it too.
      else if (!own.has(access.key) && !isAbsent(access.value)) this.#hasSeen = true
    }
    if (f === 'cas' && Array.isArray(invoked.value) && !isAbsent(invoked.value[0])) this.#hasSeen = true
    for (const key of own) this.#written.add(key)
  }

  /** Turns `valid` into `unknown` if writes were acknowledged, and none was seen. */
  weigh<V extends Verdict>(verdict: V): V {
    return this.#hasSeen || this.#written.size === 0 || verdict.verdict !== 'valid' ? verdict : withLeftOut(verdict, [UNSEEN])
  }
}

/** A transaction's value lists its steps. */
function accessesOf({ f, key, value }: DraftEvent): readonly Access[] {
  if (f !== 'txn') return [{ f, key: String(key), value }]
  const steps = Array.isArray(value) ? value.map(toPlainJson).filter(Array.isArray) : []
  return steps.map(([f, key, value]) => ({ f: String(f).replace(/^:/, '').toLowerCase(), key: String(key), value }))
}

function isAbsent(value: unknown): boolean {
  return value === null || value === undefined || value === '' || (Array.isArray(value) && value.length === 0)
}
