/** A transcript that was written for an earlier version still tells the truth. */

const COMMITTED_LATE = /^\w+ committed "/

export function tellsTheSame(expected: readonly string[], actual: readonly string[]): boolean {
  // Earlier versions had no row for that.
  const rows = expected.some((row) => COMMITTED_LATE.test(row)) ? actual : actual.filter((row) => !COMMITTED_LATE.test(row))
  return rows.length === expected.length && expected.every((row, at) => isSameRow(inPresentWords(row), rows[at] ?? ''))
}

/** Earlier versions counted deleted entries, and named no write. */
function isSameRow(expected: string, actual: string): boolean {
  const counted = /^(\w+ deleted )\d+ entr/.exec(expected)
  return expected === actual || (counted !== null && actual.startsWith(`${counted[1]}"`))
}

/** What transcripts of earlier versions call the same. */
function inPresentWords(row: string): string {
  return row
    .replace(/: no majority answers$/, ': it cannot reach a majority')
    .replace(/ campaigns in term (\d+)$/, ' asked for votes in term $1')
    .replace(
      / dropped (.* from \d+ on), overwritten by term (\d+)$/,
      ' deleted $1, never committed: the leader of term $2 has others there',
    )
}
