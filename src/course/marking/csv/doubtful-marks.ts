/** Warns of points in the table that may count although the teacher did not mean them to, or the other way round. */
import { groupBy } from '../../../util/group-by.ts'
import { isDecided, markedCellOf, type StoredRow } from './stored-row.ts'
import { numberOf } from './totals.ts'
import { LAB_COLUMN } from './writer.ts'

/** `assigned` are the labs of this run. */
export function doubtsAbout(rows: readonly StoredRow[], assigned: readonly string[]): string[] {
  const ofLabs = rows.filter((row) => row.get(LAB_COLUMN) !== '')
  const doubts = [...groupBy(ofLabs, ({ student }) => student).values()].flatMap((own) => {
    const marked = own.filter(({ isTeachers }) => !isTeachers)
    const counted = [...groupBy(marked, (row) => row.get(LAB_COLUMN)).values()].flatMap(latestHandIn)
    return own.flatMap((row) => doubtAbout(row, counted, assigned) ?? [])
  })
  return [...new Set(doubts)]
}

function latestHandIn(rows: readonly StoredRow[]): StoredRow[] {
  const latest = Math.max(...rows.map((row) => Number(row.get('handin'))))
  return rows.filter((row) => Number(row.get('handin')) === latest)
}

/** `counted` are the marked rows that count for the row's student. */
function doubtAbout(row: StoredRow, counted: readonly StoredRow[], assigned: readonly string[]): string | null {
  const [lab, block, points] = [row.get(LAB_COLUMN), row.get('block'), numberOf(row.get('points'))]
  if (points === null || counted.length === 0) return null
  const subject = `${row.student}: the ${points} points for ${lab}, ${block}`
  const ofBlock = counted.filter((other) => other !== row && other.get('block') === block)
  const marked = ofBlock.find((other) => other.get(LAB_COLUMN) === lab)
  if (row.isTeachers) {
    const possible = counted.reduce((sum, other) => sum + (numberOf(other.get('of')) ?? 0), 0)
    if (Math.abs(points) > possible) return `${subject} in your own row count, but all marked work has only ${possible}. Check that cell`
    return marked && points > 0 ? `${subject} in your own row count beside the marked ones. If they are a bonus, rename the block` : null
  }
  const { solutionHash, replacedPoints } = markedCellOf(row)
  if (!counted.includes(row)) {
    const isLost = isDecided(row) && points !== replacedPoints && points !== numberOf(marked?.get('points') ?? '')
    const latest = counted.find((other) => other.get(LAB_COLUMN) === lab)?.get('handin')
    return isLost ? `${subject} do not count, since hand-in ${latest} does. Copy them to that, or delete the earlier rows` : null
  }
  const most = numberOf(row.get('of')) ?? points
  if (points > most) return `${subject} are more than its ${most}. If they include a bonus, give that its own row`
  if (points === 0 || solutionHash === undefined || assigned.includes(lab)) return null
  const twin = ofBlock.find((other) => markedCellOf(other).solutionHash === solutionHash && assigned.includes(other.get(LAB_COLUMN)))
  if (twin === undefined) return null
  return `the same work counts for ${lab} and for ${twin.get(LAB_COLUMN)}. If they are one lab, give them one name in ${LAB_COLUMN}`
}
