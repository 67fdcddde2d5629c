/** Compares expected and actual transcript rows, accepting the wording of earlier versions. */

const COMMITTED_LATE = /^\w+ committed "/

/** Matches a row about a stale read that transcripts saved by earlier Splitbrain versions contain. The comparison ignores such rows. */
const STALE_READ = /^broken: read safety: \w+ r\S* showed /

export function rowsMatch(written: readonly string[], actual: readonly string[]): boolean {
  const expected = written.filter((row) => !STALE_READ.test(row))
  // Ignore the `committed` rows if the expected transcript has none, since earlier versions did not write them.
  const rows = expected.some((row) => COMMITTED_LATE.test(row)) ? actual : actual.filter((row) => !COMMITTED_LATE.test(row))
  return rows.length === expected.length && expected.every((row, at) => isSameRow(upgradeWording(row), rows[at] ?? ''))
}

/** Whether two rows match. Also accepts the old wording, which counted the deleted entries instead of naming the writes. */
function isSameRow(expected: string, actual: string): boolean {
  const counted = /^(\w+ deleted )\d+ entr/.exec(expected)
  return expected === actual || (counted !== null && actual.startsWith(`${counted[1]}"`))
}

function upgradeWording(row: string): string {
  return row
    .replace(/: no majority answers$/, ': it cannot reach a majority')
    .replace(/ taken( it)? in anew\b/, ' readmitted$1')
    .replace(/ let out (?=.* before its disk had it$)/, ' sent ')
    .replace(/ are no (record|majority)$/, ' are not a $1')
    .replace(/ is no node of this cluster$/, ' is not a node of this cluster')
    .replace(/ goes by (?=.*, but its log says )/, ' uses ')
    .replace(/ let records go that it needs: what is left says /, ' deleted records that it needs: the rest say ')
    .replace(/^(\w+) leads on: /, '$1 stays leader: ')
    .replace(/ campaigns in term (\d+)$/, ' asked for votes in term $1')
    .replace(
      / dropped (.* from \d+ on), overwritten by term (\d+)$/,
      ' deleted $1, never committed: the leader of term $2 has others there',
    )
}
