import { compareDecimals, computeDecimal } from '../../util/decimal.ts'
import { NONE } from '../int-column.ts'
import type { RegisterStep, RegisterValue } from './register-model.ts'
import type { Rows, StepTable } from './step-table.ts'
import { observedPrefixTest } from './unobserved-writes.ts'

/** The result of a step that cannot apply to a value. */
export const IMPOSSIBLE = NONE

/**
 * Applies add, mul and append to value ids. A result that the history does not mention gets an id below IMPOSSIBLE and stays out of the
 * table, so that the many values that a search tries are freed with it.
 */
export class ComputedValues {
  readonly #table: StepTable
  readonly #ids = new Map<string, number>()
  readonly #values: string[] = []
  readonly #isObserved: ReturnType<typeof observedPrefixTest>

  constructor(table: StepTable, rows: Rows) {
    this.#table = table
    this.#isObserved = observedPrefixTest(table, rows)
  }

  /** Compiles the `change` step of a row to a function from the key's value to its next one, or to IMPOSSIBLE. */
  compile(row: number): (state: number) => number {
    const table = this.#table
    const result = table.after(row) === NONE ? undefined : this.#valueAt(table.after(row))
    const step = { kind: 'change', by: table.update(row), operand: this.#valueAt(table.argument(row)) ?? '', result } as const
    const isObserved = table.isOpen(row) ? this.#isObserved : null
    const memo = new Map<number, number>()
    return (state) => {
      let next = memo.get(state)
      if (next === undefined) {
        const value = applyUpdate(step, this.#valueAt(state))
        next = value === undefined || isObserved?.(value) === false ? IMPOSSIBLE : this.#idOf(value)
        memo.set(state, next)
      }
      return next
    }
  }

  #idOf(value: string): number {
    let id = this.#ids.get(value) ?? this.#table.values.find(value)
    if (id === NONE) {
      id = IMPOSSIBLE - this.#values.push(value)
      this.#ids.set(value, id)
    }
    return id
  }

  #valueAt(id: number): RegisterValue {
    return id < IMPOSSIBLE ? (this.#values[IMPOSSIBLE - id - 1] as string) : this.#table.values.valueAt(id)
  }
}

/**
 * Returns the value after an add, mul or append; undefined if that fails or contradicts the recorded result. A missing value counts as 0 or
 * ''.
 */
export function applyUpdate(step: RegisterStep & { readonly kind: 'change' }, current: RegisterValue): string | undefined {
  if (step.by === 'append') {
    const updated = (current ?? '') + step.operand
    return step.result === undefined || step.result === updated ? updated : undefined
  }
  const updated = computeDecimal(current ?? '0', step.by, step.operand)
  if (updated === null) return undefined
  if (step.result === undefined) return updated
  // If the recorded result equals the computed number, use the recorded text: later reads return the number as the store formatted it.
  return step.result !== null && compareDecimals(updated, step.result) === 0 ? step.result : undefined
}
