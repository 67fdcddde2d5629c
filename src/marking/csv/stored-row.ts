/** A row that the table of marks had before this run, and what marking gave it before the teacher saw it. */
import { numberOf } from './totals.ts'
import { MARKED_COLUMN, type MarkedCell, markedCell, NO_VALUE, type OwnColumn } from './writer.ts'

export interface StoredRow {
  get(column: OwnColumn): string
  set(column: OwnColumn, text: string): void
  readonly student: string
  /** Whether the teacher has added the row, such as a bonus or a sum. */
  readonly isTeachers: boolean
  /** Whether the row has text in a column of the teacher's. */
  readonly hasRemark: boolean
}

export function markedCellOf(row: StoredRow): Required<MarkedCell> & { readonly rowCount: number } {
  const [hash, points, rowCount = 0, replaced = ''] = row.get(MARKED_COLUMN).split(' ')
  return {
    solutionHash: hash === '' || hash === NO_VALUE ? undefined : hash,
    points: points === undefined ? earlierPointsOf(row) : numberOf(points),
    rowCount: Number(rowCount),
    replacedPoints: numberOf(replaced),
  }
}

function earlierPointsOf(row: StoredRow): number | null {
  if (row.get('result') !== 'same' && row.get('result') !== '') return null
  // Up to 0.6.0, only the points of each seed show them, as in `81: 2`. A lesson has no seed.
  const [, ofSeed] = /^-?\d+: ?(\d+)/.exec(row.get('runs')) ?? []
  if (ofSeed !== undefined) return Number(ofSeed)
  return row.get('failed') === '' ? numberOf(row.get('of')) : 0
}

/** Whether the teacher has written the points. */
export function isDecided(row: StoredRow): boolean {
  return !row.isTeachers && row.get('points') !== '' && numberOf(row.get('points')) !== markedCellOf(row).points
}

/** Returns how many more rows a hand-in has than marking wrote, which the teacher has copied from them. */
export function copiedRowCount(handIn: readonly StoredRow[]): number {
  const written = Math.max(0, ...handIn.map((row) => markedCellOf(row).rowCount))
  return written === 0 ? 0 : Math.max(0, handIn.length - written)
}

export function updateMarkedCell(row: StoredRow, change: Partial<MarkedCell>): void {
  row.set(MARKED_COLUMN, markedCell({ ...markedCellOf(row), ...change }))
}
