/** A row that the table of marks had before this run, and what marking gave it before the teacher saw it. */
import { numberOf } from './totals.ts'
import { MARKED_COLUMN, type OwnColumn } from './writer.ts'

export interface StoredRow {
  get(column: OwnColumn): string
  set(column: OwnColumn, text: string): void
  readonly student: string
  /** Whether the teacher has added the row, such as a bonus or a sum. */
  readonly isTeachers: boolean
}

/** Returns `Fingerprinted.solutionHash`. Rows of 0.6.0 and earlier have none. */
export function solutionOf(row: Pick<StoredRow, 'get'>): string | undefined {
  return row.get(MARKED_COLUMN).split(' ')[0] || undefined
}

/** Returns how many rows marking gave to this row's hand-in, or 0 if that was not recorded. */
export function rowCountOf(row: StoredRow): number {
  return Number(row.get(MARKED_COLUMN).split(' ')[2] ?? 0)
}

export function markedPointsOf(row: StoredRow): number | null {
  const [, stored] = row.get(MARKED_COLUMN).split(' ')
  if (stored !== undefined) return numberOf(stored)
  if (row.get('result') !== 'same' && row.get('result') !== '') return null
  // Up to 0.6.0, only the points of each seed show them, as in `81: 2`. A lesson has no seed.
  const [, ofSeed] = /^-?\d+: ?(\d+)/.exec(row.get('runs')) ?? []
  if (ofSeed !== undefined) return Number(ofSeed)
  return row.get('failed') === '' ? numberOf(row.get('of')) : 0
}

/** Whether the teacher has written the points. */
export function isDecided(row: StoredRow): boolean {
  return !row.isTeachers && row.get('points') !== '' && numberOf(row.get('points')) !== markedPointsOf(row)
}
