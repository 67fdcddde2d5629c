/** Finds the unknown field that may hold the lock and the fencing token of a write whose `facts` have neither. */
import { isClient } from '../../../protocol/endpoint-ids.ts'
import type { DraftEvent } from '../normalization/event-order.ts'
import type { AbsentField } from './absent-field-error.ts'
import { type Entry, isFields } from './field-names.ts'

const READS: ReadonlySet<string> = new Set(['read', 'get'])

export class PossibleFences {
  readonly #lockOperations: readonly string[]
  readonly #lockNames = new Set<unknown>()
  /** The candidates in each process's pending invocation, if it has any. */
  readonly #pending = new Map<number, readonly string[]>()
  /** The candidates of operations that state their token. Such a field means something else. */
  readonly #besideToken = new Set<string>()
  /** The candidates of writes that state no token, each with its first line. */
  readonly #insteadOfToken = new Map<string, number>()
  readonly #tokens = new Set<unknown>()
  /** The facts of writes that state no token, each with its first line and its values. */
  readonly #facts = new Map<string, { readonly line: number; readonly values: Set<unknown> }>()

  constructor(lockOperations: readonly string[]) {
    this.#lockOperations = lockOperations
  }

  get standIn(): AbsentField | null {
    const holdingTokens = [...this.#facts].flatMap(([name, { line, values }]) =>
      values.isSubsetOf(this.#tokens) ? [[name, line] as const] : [],
    )
    const lines = new Map([...this.#insteadOfToken, ...holdingTokens])
    const unknown = [...lines.keys()].filter((name) => !this.#besideToken.has(name))
    const line = unknown[0] === undefined ? undefined : lines.get(unknown[0])
    return line === undefined || this.#lockNames.size === 0 ? null : { field: 'facts', unknown, line }
  }

  add({ process, type, f, key, facts, client = '' }: DraftEvent, entry: Entry): void {
    const isOfLock = this.#lockOperations.includes(f)
    if (isOfLock) this.#lockNames.add(key)
    const own = this.#candidatesOf(entry)
    if (type === 'invoke') {
      if (own.length > 0) this.#pending.set(process, own)
      return
    }
    const candidates = [...(this.#pending.get(process) ?? []), ...own]
    this.#pending.delete(process)
    if (type !== 'ok' || READS.has(f)) return
    const statesToken = isOfLock || facts?.lock !== undefined || facts?.token !== undefined
    if (isOfLock) this.#tokens.add(facts?.token)
    if (!statesToken && !isClient(client))
      for (const [name, value] of Object.entries(facts ?? {}))
        this.#facts.getOrInsertComputed(`facts.${name}`, () => ({ line: entry.line, values: new Set() })).values.add(value)
    for (const name of candidates) {
      if (statesToken) this.#besideToken.add(name)
      else if (!this.#insteadOfToken.has(name)) this.#insteadOfToken.set(name, entry.line)
    }
  }

  /** A response has many facts that are no fence, such as a version, so a fact counts here only if it names a lock. */
  #candidatesOf({ fields, unknown }: Entry): readonly string[] {
    // Jepsen's `index` is the number of the entry.
    const stated = unknown.filter((name) => name !== 'index' && fields[name] !== null)
    const facts = isFields(fields.facts) ? Object.entries(fields.facts) : []
    return [...stated, ...facts.flatMap(([name, value]) => (name !== 'lock' && this.#namesLock(value) ? `facts.${name}` : []))]
  }

  #namesLock(value: unknown): boolean {
    const parts = typeof value === 'object' && value !== null ? Object.values(value) : [value]
    return parts.some((part) => typeof part === 'string' && this.#lockNames.has(part))
  }
}
