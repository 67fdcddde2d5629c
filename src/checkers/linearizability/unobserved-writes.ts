import { partitionPoint } from '../../util/binary-search.ts'
import { NONE } from '../int-column.ts'
import { type Rows, type StepTable, selectRows } from './step-table.ts'
import { ValueMap } from './value-map.ts'

/**
 * Drops writes with unknown outcome whose value was never observed, since each one doubles the search space. This cannot change the
 * verdict, because nothing saw that value, even with text appended. Nothing is dropped if the history has a failed cas, an add or a mul,
 * since those can observe any value.
 */
export function dropUnobservedWrites(table: StepTable, rows: Rows): Rows {
  if (!rows.some((row) => table.isOpen(row) && table.isMutation(row))) return rows
  if (mayObserveAnyValue(table, rows)) return rows
  const appends = rows.some((row) => table.kind(row) === 'change')
  const isObserved = appends ? substringTest(table, rows) : equalityTest(table, rows)
  return selectRows(rows, (row) => {
    if (!table.isOpen(row)) return true
    if (table.kind(row) === 'write') return isObserved(table.after(row))
    return table.kind(row) !== 'change' || isObserved(table.argument(row))
  })
}

/**
 * Returns a test of whether a value was observed, as it is or with text appended. An append with unknown outcome need not be tried where
 * its result fails the test. Without that, a search would try all orders of such appends. Null if the test does not apply.
 */
export function observedPrefixTest(table: StepTable, rows: Rows): ((value: string) => boolean) | null {
  if (!rows.some((row) => table.isOpen(row) && table.kind(row) === 'change') || mayObserveAnyValue(table, rows)) return null
  const sorted = observedValues(table, rows).sort()
  return (value) => sorted[partitionPoint(sorted.length, (at) => (sorted[at] as string) < value)]?.startsWith(value) === true
}

function mayObserveAnyValue(table: StepTable, rows: Rows): boolean {
  return rows.some((row) => {
    const kind = table.kind(row)
    return kind === 'see-not' || kind === 'see-many' || kind === 'absurd' || (kind === 'change' && table.update(row) !== 'append')
  })
}

function observedValues(table: StepTable, rows: Rows): string[] {
  const observed = new Set<number>()
  for (const row of rows) if (observedBy(table, row) !== NONE) observed.add(observedBy(table, row))
  return [...observed].flatMap((value) => table.values.valueAt(value) ?? [])
}

function observedBy(table: StepTable, row: number): number {
  return table.kind(row) === 'change' ? table.after(row) : table.required(row)
}

function equalityTest(table: StepTable, rows: Rows): (value: number) => boolean {
  const observers = new ValueMap(table, rows)
  for (const row of rows) if (observedBy(table, row) !== NONE) observers.set(observedBy(table, row), row)
  return (value) => observers.has(value)
}

/** Returns a test of whether a value was observed, either alone or as part of a longer value made by appends. Null and '' always pass. */
function substringTest(table: StepTable, rows: Rows): (value: number) => boolean {
  // Join all observed values, so that one substring search suffices. A false match only keeps an operation that could have been dropped.
  const all = observedValues(table, rows).join('\u0000')
  return (value) => all.includes(table.values.valueAt(value) ?? '')
}
