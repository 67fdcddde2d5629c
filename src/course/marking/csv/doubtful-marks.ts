/** Warns of points in the table that may count although the teacher did not mean them to, or the other way round. */
import { groupBy } from '../../../util/group-by.ts'
import { isDecided, markedCellOf, type StoredRow } from './stored-row.ts'
import { countedRows, numberOf } from './totals.ts'
import { LAB_COLUMN } from './writer.ts'

/** `assigned` are the labs of this run. */
export function doubtsAbout(rows: readonly StoredRow[], assigned: readonly string[]): string[] {
  const ofLabs = rows.filter((row) => row.get(LAB_COLUMN) !== '')
  const doubts = [...groupBy(ofLabs, ({ student }) => student).values()].flatMap((own) => {
    const marked = own.filter(({ isTeachers }) => !isTeachers)
    const byLab = groupBy(marked, (row) => row.get(LAB_COLUMN))
    const counted = [...byLab.values()].flatMap((ofLab) => countedRows(ofLab, (row) => Number(row.get('handin'))))
    return own.flatMap((row) => doubtAbout(row, counted, assigned) ?? [])
  })
  return [...new Set(doubts)]
}

/** `counted` are the marked rows that count for the row's student. */
function doubtAbout(row: StoredRow, counted: readonly StoredRow[], assigned: readonly string[]): string | null {
  const points = numberOf(row.get('points'))
  if (points === null || counted.length === 0) return null
  if (row.isTeachers) return doubtAboutTeachersRow(row, points, counted)
  if (!counted.includes(row)) return doubtAboutReplacedRow(row, points, counted)
  const most = numberOf(row.get('of')) ?? points
  if (points > most) return `${subjectOf(row, points)} are more than its ${most}. If they include a bonus, give that its own row`
  return points === 0 ? null : doubtAboutDoubleCount(row, counted, assigned)
}

function doubtAboutTeachersRow(row: StoredRow, points: number, counted: readonly StoredRow[]): string | null {
  const subject = `${subjectOf(row, points)} in your own row`
  const possible = counted.reduce((sum, other) => sum + (numberOf(other.get('of')) ?? 0), 0)
  if (Math.abs(points) > possible) return `${subject} count, but all marked work has only ${possible}. Check that cell`
  const repeatsTask = points > 0 && counted.some((other) => isSameTask(row, other))
  return repeatsTask ? `${subject} count beside the marked ones. If they are a bonus, rename the block` : null
}

function doubtAboutReplacedRow(row: StoredRow, points: number, counted: readonly StoredRow[]): string | null {
  const wasReported = points === markedCellOf(row).replacedPoints
  const isCopied = counted.some((other) => isSameTask(row, other) && numberOf(other.get('points')) === points)
  if (!isDecided(row) || wasReported || isCopied) return null
  const latest = counted.find((other) => other.get(LAB_COLUMN) === row.get(LAB_COLUMN))?.get('handin')
  return `${subjectOf(row, points)} do not count, since hand-in ${latest} does. Copy them to that, or delete the earlier rows`
}

/** A solution that also counts under a lab of this run suggests a key that was renamed and edited. */
function doubtAboutDoubleCount(row: StoredRow, counted: readonly StoredRow[], assigned: readonly string[]): string | null {
  const lab = row.get(LAB_COLUMN)
  const { solutionHash } = markedCellOf(row)
  if (solutionHash === undefined || assigned.includes(lab)) return null
  const same = counted.filter((other) => other.get('block') === row.get('block') && markedCellOf(other).solutionHash === solutionHash)
  const otherLab = same.map((other) => other.get(LAB_COLUMN)).find((name) => assigned.includes(name))
  if (otherLab === undefined) return null
  return `the same work counts for ${lab} and for ${otherLab}. If they are one lab, give them one name in ${LAB_COLUMN}`
}

function isSameTask(a: StoredRow, b: StoredRow): boolean {
  return a.get(LAB_COLUMN) === b.get(LAB_COLUMN) && a.get('block') === b.get('block')
}

function subjectOf(row: StoredRow, points: number): string {
  return `${row.student}: the ${points} points for ${row.get(LAB_COLUMN)}, ${row.get('block')}`
}
