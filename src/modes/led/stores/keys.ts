/** The first store on Raft: keys and their values. */
import { AssertionFailed } from '../../../machine/assert.ts'
import { compute, isDecimal } from '../../../machine/decimal.ts'
import { fits, MAX_VALUE_BYTES } from '../../limits.ts'
import type { Change, Row, StateMachine, StoreAnswer } from '../state-machine.ts'
import { SortedMap } from './sorted-map.ts'

export class Keys implements StateMachine {
  readonly #values = new SortedMap<string>()

  read(key: string): StoreAnswer {
    return answer('ok', this.#values.get(key) ?? null)
  }

  apply({ f, key, value }: Change): StoreAnswer {
    const before = this.#values.get(key) ?? null
    switch (f) {
      case 'put':
        return this.#set(key, String(value), null)
      case 'del':
        this.#values.delete(key)
        return answer('ok')
      case 'cas': {
        const [old, next] = value as readonly [string | null, string | null]
        if (before !== old) return answer('conflict', before)
        if (next !== null) return this.#set(key, next, null)
        this.#values.delete(key)
        return answer('ok')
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

  /** Those whose keys are wanted, in the order of their keys. */
  rowsOf(isWanted: (key: string) => boolean): readonly (readonly [key: string, value: string])[] {
    return [...this.#values.frozen((key, value) => [key, value] as const)].filter(([key]) => isWanted(key))
  }

  take(rows: readonly (readonly [key: string, value: string])[]): void {
    for (const [key, value] of rows) this.#values.set(key, value)
  }

  drop(keys: readonly string[]): void {
    for (const key of keys) this.#values.delete(key)
  }

  snapshot(): Iterable<Row> {
    return this.#values.frozen((key, value) => [key, value])
  }

  restore(rows: Iterable<Row>): void {
    this.#values.clear()
    for (const [key, value] of rows) this.#values.set(String(key), String(value))
  }

  #calculate(f: 'add' | 'mul', key: string, before: string, operand: string): StoreAnswer {
    if (!isDecimal(before) || !isDecimal(operand)) return answer('not-a-number')
    const after = compute(before, f, operand)
    return after === null ? answer('too-large') : this.#set(key, after, after)
  }

  #set(key: string, value: string, told: string | null): StoreAnswer {
    if (!fits(value, MAX_VALUE_BYTES)) return answer('too-large')
    this.#values.set(key, value)
    return answer('ok', told)
  }
}

function answer(status: string, value: string | null = null): StoreAnswer {
  return { status, value }
}
