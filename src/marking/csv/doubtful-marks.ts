/** Warns of points in the table that may count although the teacher did not mean them to, or the other way round. */
import { copiedRowCount, isDecided, markedCellOf, type StoredRow } from './stored-row.ts'
import { countedRows, numberOf } from './totals.ts'
import { LAB_COLUMN } from './writer.ts'

/** The rows of one student for one lab. */
interface LabWork {
  readonly student: string
  readonly lab: string
  readonly all: readonly StoredRow[]
  /** The marked rows of the latest hand-in. */
  readonly counted: readonly StoredRow[]
}

/** `assigned` are the labs of this run. */
export function doubtsAbout(rows: readonly StoredRow[], assigned: readonly string[]): string[] {
  const ofLabs = rows.filter((row) => row.get(LAB_COLUMN) !== '')
  const work = [...Map.groupBy(ofLabs, ({ student }) => student)].flatMap(([student, own]) =>
    [...Map.groupBy(own, (row) => row.get(LAB_COLUMN))].map(([lab, all]): LabWork => {
      const marked = all.filter(({ isTeachers }) => !isTeachers)
      return { student, lab, all, counted: countedRows(marked, (row) => Number(row.get('handin'))) }
    }),
  )
  const byLab = Map.groupBy(work, ({ lab }) => lab)
  const doubts = [...Map.groupBy(work, ({ student }) => student).values()].flatMap((own) => {
    const counted = own.flatMap((one) => one.counted)
    return own.flatMap((one) => {
      const ofRows = one.all.flatMap((row) => doubtAbout(row, counted, assigned) ?? [])
      return ofRows.length > 0 ? ofRows : (doubtAboutSum(one, byLab.get(one.lab) ?? []) ?? [])
    })
  })
  return [...new Set(doubts)]
}

/** `ofClass` tells the possible points if the student has only rows of the teacher's. */
function doubtAboutSum({ student, lab, all, counted }: LabWork, ofClass: readonly LabWork[]): string | null {
  const points = sumOf([...counted, ...all.filter(({ isTeachers }) => isTeachers)], 'points')
  if (copiedRowCount(counted) > 0)
    return `${student}: the ${points} points for ${lab} include a copied row, which counts only for this hand-in. To make it a bonus, empty its work and seed`
  const possible = counted.length > 0 ? sumOf(counted, 'of') : Math.max(...ofClass.map((other) => sumOf(other.counted, 'of')))
  if (possible === 0 || points <= possible) return null
  return `${student}: the ${points} points for ${lab} are more than the possible ${possible}. Unless your own row is a bonus, correct or delete it`
}

function sumOf(rows: readonly StoredRow[], column: 'points' | 'of'): number {
  return Number(rows.reduce((sum, row) => sum + (numberOf(row.get(column)) ?? 0), 0).toFixed(6))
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
  const possible = sumOf(counted, 'of')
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
