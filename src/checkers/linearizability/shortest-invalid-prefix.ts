/** Finds the shortest prefix of a history that is already invalid. */
import type { InvalidKey } from './single-key.ts'
import { type Rows, type StepTable, selectRows, sortedEnds } from './step-table.ts'

/** Returns true if the operations violate the model, false if they do not, and null if the search budget ran out. */
type InvalidityTest = (rows: Rows) => boolean | null

export interface InvalidPrefix {
  /** The operations invoked within the prefix, without those that constrain nothing. Those still pending at its end are indeterminate. */
  readonly rows: Rows
  /** The row whose completion ends the prefix. */
  readonly last: number
}

/**
 * Finds the shortest invalid prefix of the history. Bisection works because every extension of an invalid prefix is invalid. The lab's
 * final reads are dropped if the violation shows without them. The last completion in the verdict's witness most likely causes the
 * violation, so it is tried first. If the test is inconclusive, the completion at which a search got stuck is used.
 */
export function shortestInvalidPrefix(
  table: StepTable,
  rows: Rows,
  isInvalid: InvalidityTest,
  { witness, stuckAt }: InvalidKey,
): InvalidPrefix | null {
  const withoutFinalReads = selectRows(rows, (row) => !table.isFinalRead(row))
  const checked = withoutFinalReads.length < rows.length && isInvalid(withoutFinalReads) === true ? withoutFinalReads : rows
  const ends = sortedEnds(table, checked)
  const guess = stuckAt ?? witness.reduce((latest, row) => (table.isOpen(row) ? latest : Math.max(latest, table.end(row))), -1)
  const guessed = ends.findLastIndex((end) => end <= guess)
  const found = bisect(ends, guessed, (end) => isInvalid(prefixUpTo(table, checked, end))) ?? (stuckAt === undefined ? -1 : guessed)
  const last = checked.find((row) => table.end(row) === ends[found])
  return last === undefined ? null : { rows: prefixUpTo(table, checked, table.end(last)), last }
}

/** Returns the index of the first completion that makes the prefix invalid, or null if inconclusive. Starts near `guess`. */
function bisect(ends: Int32Array, guess: number, isInvalid: (end: number) => boolean | null): number | null {
  let low = 0
  let high = ends.length - 1
  const next = [guess - 1, guess].filter((at) => at >= 0)
  while (low < high) {
    const middle = next.pop() ?? (low + high) >>> 1
    if (middle < low || middle >= high) continue
    const found = isInvalid(ends[middle] as number)
    if (found === null) return null
    if (found) high = middle
    else low = middle + 1
  }
  return high
}

function prefixUpTo(table: StepTable, rows: Rows, position: number): Rows {
  const prefix = new Int32Array(rows.length)
  let count = 0
  for (const row of rows) {
    if (table.begin(row) > position) break
    const kept = table.end(row) <= position || table.isOpen(row) ? row : table.withoutAnswer(row)
    if (table.kind(kept) !== 'none') prefix[count++] = kept
  }
  return prefix.subarray(0, count)
}
