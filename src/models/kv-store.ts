/** The key-value state machine: put, del, cas, append, add and mul. */
import { AssertionFailed } from '../protocol/assert.ts'
import { fitsInBytes, MAX_VALUE_BYTES } from '../protocol/size-limits.ts'
import { computeDecimal, isDecimal } from '../util/decimal.ts'
import { SortedMap } from '../util/sorted-map.ts'
import type { SnapshotRow, StateMachine, StoreCommand, StoreResponse } from './state-machine.ts'

export class KvStore implements StateMachine {
  readonly #values = new SortedMap<string>()

  get size(): number {
    return this.#values.size
  }

  read(key: string): StoreResponse {
    return response('ok', this.#values.get(key) ?? null)
  }

  apply({ f, key, value }: Pick<StoreCommand, 'f' | 'key' | 'value'>): StoreResponse {
    const before = this.#values.get(key) ?? null
    switch (f) {
      case 'put':
        return this.#set(key, String(value), null)
      case 'del':
        this.#values.delete(key)
        return response('ok')
      case 'cas': {
        const [old, next] = value as readonly [string | null, string | null]
        if (before !== old) return response('conflict', before)
        if (next !== null) return this.#set(key, next, null)
        this.#values.delete(key)
        return response('ok')
      }
      case 'append': {
        const joined = (before ?? '') + String(value)
        return this.#set(key, joined, joined)
      }
      case 'add':
      case 'mul':
        return this.#calculate(f, key, before ?? '0', String(value))
      default:
        throw new AssertionFailed(`keys have no operation ${f}`)
    }
  }

  /** Returns the entries whose keys match the predicate, in key order. */
  rowsOf(isWanted: (key: string) => boolean): readonly (readonly [key: string, value: string])[] {
    return [...this.#values.snapshot((key, value) => [key, value] as const)].filter(([key]) => isWanted(key))
  }

  insertRows(rows: readonly (readonly [key: string, value: string])[]): void {
    for (const [key, value] of rows) this.#values.set(key, value)
  }

  deleteKeys(keys: readonly string[]): void {
    for (const key of keys) this.#values.delete(key)
  }

  snapshot(): Iterable<SnapshotRow> {
    return this.#values.snapshot((key, value) => [key, value])
  }

  restore(rows: Iterable<SnapshotRow>): void {
    this.#values.clear()
    for (const [key, value] of rows) this.#values.set(String(key), String(value))
  }

  #calculate(f: 'add' | 'mul', key: string, before: string, operand: string): StoreResponse {
    if (!isDecimal(before) || !isDecimal(operand)) return response('not-a-number')
    const after = computeDecimal(before, f, operand)
    return after === null ? response('too-large') : this.#set(key, after, after)
  }

  #set(key: string, value: string, result: string | null): StoreResponse {
    if (!fitsInBytes(value, MAX_VALUE_BYTES)) return response('too-large')
    this.#values.set(key, value)
    return response('ok', result)
  }
}

function response(status: string, value: string | null = null): StoreResponse {
  return { status, value }
}
