/** Cuts short excerpts out of a long history, so that a search can prove a violation without exhausting all that came before it. */
import { NONE } from '../int-column.ts'
import type { Rows, StepTable } from './step-table.ts'

/** How many operations an excerpt reaches back. Several are tried, because an excerpt leaves the outcome of those at its start open. */
const EXCERPT_LENGTHS = [1, 2, 4, 8, 16, 32, 64, 128, 256]

/**
 * Yields ever longer excerpts that end with the completion of `last`. If a search of the whole history can get past that completion, then
 * each excerpt is linearizable.
 */
export function* excerptsEndingAt(table: StepTable, rows: Rows, last: number): Generator<Rows, void> {
  let length = 0
  for (let at = rows.indexOf(last) - 1; at >= 0 && length < Math.max(...EXCERPT_LENGTHS); at--) {
    const row = rows[at] as number
    if (table.end(row) < table.begin(last) && table.after(row) !== NONE && EXCERPT_LENGTHS.includes(++length))
      yield excerptBetween(table, rows, row, last)
  }
}

/**
 * In any linearization, the key holds a known value just after `first`, so `first` becomes a write of that value and what precedes it is
 * left out. An operation that overlaps `first` or the completion of `last` may fall outside the excerpt: if it is a read, it is dropped,
 * and otherwise it becomes optional. Only a write at the start can stay as it is, because `first` may overwrite it.
 */
function excerptBetween(table: StepTable, rows: Rows, first: number, last: number): Rows {
  const excerpt: number[] = []
  for (const row of rows) {
    if (table.begin(row) > table.end(last)) break
    if (table.end(row) < table.begin(first)) continue
    const isInside = table.end(row) <= table.end(last) && (table.begin(row) > table.end(first) || table.kind(row) === 'write')
    if (row === first) excerpt.push(table.withStep(row, { kind: 'write', value: table.values.valueAt(table.after(row)) }))
    else if (isInside || table.isOpen(row)) excerpt.push(row)
    else if (table.isMutation(row)) excerpt.push(table.asOptional(row))
  }
  return Int32Array.from(excerpt)
}
