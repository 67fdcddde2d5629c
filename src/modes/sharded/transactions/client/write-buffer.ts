/**
 * The writes of one transaction, which stay in the client until it commits (Spanner §4.2.1), and the limits on a transaction's size. Unlike
 * in Spanner, the transaction's own reads see these writes.
 */
import { MAX_TRANSACTION_BYTES, MAX_TRANSACTION_KEYS } from '../../../../models/transactions.ts'
import { utf8Length } from '../../../../protocol/size-limits.ts'
import type { BufferedWrite } from '../messages.ts'

export class WriteBuffer {
  #values = new Map<string, string | null>()
  /** Every key that the transaction has read or written. */
  readonly #usedKeys = new Set<string>()

  get writes(): readonly BufferedWrite[] {
    return [...this.#values]
  }

  /** Returns the buffered value of a key: null if the transaction deleted it, and undefined if it has not written it. */
  get(key: string): string | null | undefined {
    return this.#values.get(key)
  }

  /** Counts the keys toward the transaction's limit. Returns why they do not fit, or null. */
  reserveKeys(keys: readonly string[]): string | null {
    const added = new Set(keys.filter((key) => !this.#usedKeys.has(key)))
    const count = this.#usedKeys.size + added.size
    if (count > MAX_TRANSACTION_KEYS) return `a transaction may use at most ${MAX_TRANSACTION_KEYS} keys, but this one would use ${count}`
    for (const key of added) this.#usedKeys.add(key)
    return null
  }

  /** Buffers all of the writes, or none. Returns why they do not fit, or null. */
  add(writes: readonly BufferedWrite[]): string | null {
    const values = new Map([...this.#values, ...writes])
    let bytes = 0
    for (const [key, value] of values) bytes += utf8Length(key) + utf8Length(value ?? '')
    if (bytes > MAX_TRANSACTION_BYTES)
      return `a transaction may write at most ${MAX_TRANSACTION_BYTES} bytes, but this one would write ${bytes}`
    const why = this.reserveKeys(writes.map(([key]) => key))
    if (why === null) this.#values = values
    return why
  }

  /** Returns to a savepoint, which is an earlier value of `writes`. */
  rollBackTo(savepoint: readonly BufferedWrite[]): void {
    this.#values = new Map(savepoint)
  }
}
