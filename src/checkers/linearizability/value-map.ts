import { NONE } from '../int-column.ts'
import type { Rows, StepTable } from './step-table.ts'

/** An entry of a Map takes about as much memory as this many cells of an Int32Array. */
const CELLS_PER_MAP_ENTRY = 8

/**
 * Maps the ids of the values in some rows to non-negative integers. It is an array indexed by id, unless the rows are so few that most of
 * it would stay empty: an array for each of many small keys would take quadratic time.
 */
export class ValueMap {
  /** Each cell holds its integer plus 1, so that an untouched cell means NONE. */
  readonly #cells: Int32Array | Map<number, number>

  constructor({ values }: StepTable, rows: Rows) {
    this.#cells = values.size <= CELLS_PER_MAP_ENTRY * rows.length ? new Int32Array(values.size) : new Map()
  }

  /** Returns NONE for a value that was not set. */
  get(value: number): number {
    const cells = this.#cells
    return ((cells instanceof Map ? cells.get(value) : cells[value]) ?? 0) - 1
  }

  has(value: number): boolean {
    return this.get(value) !== NONE
  }

  /** `value` must have been in the table when the map was created. */
  set(value: number, integer: number): void {
    const cells = this.#cells
    if (cells instanceof Map) cells.set(value, integer + 1)
    else cells[value] = integer + 1
  }
}
