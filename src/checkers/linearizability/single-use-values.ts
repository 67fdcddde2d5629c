/** Finds the values that cannot return once they are replaced, and until when completed operations need each. */
import { NONE } from '../int-column.ts'
import type { Rows, StepTable } from './step-table.ts'
import { ValueMap } from './value-map.ts'

/** Returns the last invocation of a completed operation that needs a value, or NONE if none does or if the value may return. */
export function lastNeedOf(table: StepTable, rows: Rows): (value: number) => number {
  // An add, mul or append can compute any value again.
  if (rows.some((row) => table.kind(row) === 'change')) return () => NONE
  const sources = new ValueMap(table, rows)
  const lastNeed = new ValueMap(table, rows)
  sources.set(table.initial, 1)
  for (const row of rows) {
    if (table.isMutation(row)) sources.set(table.after(row), sources.has(table.after(row)) ? 2 : 1)
    const required = table.required(row)
    if (required !== NONE && !table.isOpen(row)) lastNeed.set(required, Math.max(table.begin(row), lastNeed.get(required)))
  }
  return (value) => (sources.get(value) === 1 ? lastNeed.get(value) : NONE)
}
