/** Chooses the moves of the search for an order of a key's last writes. Every value comes from the rules in `write-model.ts`. */
import type Big from 'big.js'
import { Grouper, type Interchangeable, Spent } from '../execution/indeterminate.ts'
import type { Moment, Move, MoveChooser } from '../execution/search.ts'
import type { KvOperation } from '../linearizability/register-model.ts'
import {
  areAll,
  isOverwrite,
  type LastWrites,
  mayBeInNumber,
  numberOf,
  operandOf,
  signOf,
  valueWrittenBy,
  type WriteCounts,
} from './last-writes.ts'
import { initialValueOf, isReadAs, type KeyValue, UNREADABLE, valueAfter } from './write-model.ts'

/** Stands for any value once the read has happened. */
const ALREADY_READ = Symbol('already read')

interface SearchState {
  readonly value: KeyValue | typeof ALREADY_READ
  readonly spent: Spent
}

type WriteMove = Move<SearchState, KvOperation, KvOperation>

export class WriteMoves implements MoveChooser<SearchState, KvOperation, KvOperation> {
  readonly initial: SearchState
  readonly #last: LastWrites
  readonly #indeterminate: readonly Interchangeable<KvOperation>[]
  /** The second copy of each acknowledged change. */
  readonly #seconds: ReadonlyMap<KvOperation, Interchangeable<KvOperation>>
  readonly #repeatable: readonly KvOperation[]
  readonly #areAppends: boolean
  readonly #sign: number
  readonly #readNumber: Big | null
  /** After this position no overwrite can take effect. */
  readonly #overwrittenUntil: number

  constructor(last: LastWrites, { atMostOnce, anyNumberOfTimes }: WriteCounts) {
    const grouper = new Grouper()
    const byBegin = (a: KvOperation, b: KvOperation): number => a.begin - b.begin
    this.#last = last
    // Of the writes with the same effect the earliest goes first, since it is available whenever a later one is.
    this.#indeterminate = grouper.by(atMostOnce.filter(({ open }) => open).sort(byBegin), effectOf)
    this.#seconds = new Map(atMostOnce.filter(({ open }) => !open).map((change) => [change, grouper.one([change])]))
    // If the earliest may be repeated at will, no later one is needed.
    this.#repeatable = grouper.by(anyNumberOfTimes.toSorted(byBegin), effectOf).map(({ members }) => members[0] as KvOperation)
    this.#areAppends = areAll(last.changes, 'append')
    this.#sign = signOf(last.changes)
    this.#readNumber = numberOf(last.value)
    this.#overwrittenUntil = last.overwrites.reduce((latest, { end }) => Math.max(latest, end), -1)
    this.initial = { value: initialValueOf(last), spent: Spent.NONE }
  }

  keyOf({ value }: SearchState): string {
    if (typeof value !== 'string') return String(value)
    // With appends alone, `#mayLeadToRead` keeps only prefixes of the read, and these differ in their lengths.
    return `=${this.#areAppends ? value.length : value}`
  }

  *moves(state: SearchState, { pending, now }: Moment<KvOperation>): Iterable<WriteMove> {
    const { value, spent } = state
    const { read } = this.#last
    // Nothing observes the key after the read, so any order of the remaining writes will do.
    if (value === ALREADY_READ) return yield { step: pending[0], state }
    // For the same reason, a read that is possible completes an execution.
    if (pending.includes(read) && isReadAs(value, this.#last)) return yield { step: read, state: { value: ALREADY_READ, spent } }
    const writes = pending.filter((step) => step !== read)
    const mayBeOverwritten = now <= this.#overwrittenUntil
    for (const step of writes) {
      const next = this.#valueAfter(value, step)
      // The read is still to come, and only an overwrite leads on from an unreadable value.
      if (next !== UNREADABLE || mayBeOverwritten) yield { step, state: { value: next, spent } }
    }
    // The two copies of a change are alike, so the earlier one counts as the extra copy, and comes while the change is pending.
    const seconds = writes.flatMap((write) => this.#seconds.get(write) ?? [])
    // An optional write that changes nothing, or whose result has to be overwritten, can be left out of any execution.
    for (const group of [...this.#indeterminate, ...seconds]) {
      const assumed = spent.nextOf(group, now)
      if (assumed === undefined) continue
      const next = this.#valueAfter(value, assumed)
      if (next !== UNREADABLE && next !== value) yield { step: null, assumed, state: { value: next, spent: spent.with(group) } }
    }
    for (const assumed of this.#repeatable) {
      if (assumed.begin >= now) continue
      const next = this.#valueAfter(value, assumed)
      if (next !== UNREADABLE) yield { step: null, assumed, state: { value: next, spent } }
    }
  }

  /** The values from which no changes lead to the read all need an overwrite, which erases their differences. So they become one. */
  #valueAfter(value: KeyValue, write: KvOperation): KeyValue {
    const next = valueAfter(value, write)
    return typeof next !== 'string' || this.#mayLeadToRead(next) ? next : UNREADABLE
  }

  #mayLeadToRead(value: string): boolean {
    const { value: read } = this.#last
    if (value === read) return true
    // No change makes a key absent.
    if (read === null) return false
    // Arithmetic has no result on a text that cannot become a number. Appends keep a value as their prefix.
    const growsOnlyByAppends = this.#areAppends || !mayBeInNumber(value)
    if (growsOnlyByAppends) return read.startsWith(value)
    if (this.#sign === 0) return true
    // Adds of one sign lead only from a number to a number, and never back once they have passed the read.
    const number = numberOf(value)
    if (number === null || this.#readNumber === null) return false
    return number.cmp(this.#readNumber) !== this.#sign
  }
}

function effectOf(write: KvOperation): string {
  return JSON.stringify(isOverwrite(write) ? [valueWrittenBy(write)] : [write.operation.f, operandOf(write)])
}
