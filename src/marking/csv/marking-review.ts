/** Tells the teacher what a run has done to the totals, and what in the table may make one wrong. */
import type { TotalNote } from './hand-in-history.ts'
import type { StoredRow } from './stored-row.ts'
import { numberOf, type Totals } from './totals.ts'
import { LAB_COLUMN } from './writer.ts'

export interface TotalChange {
  readonly student: string
  /** Null where there is no total. */
  readonly before: number | null
  readonly after: number | null
}

export interface MarkingReview {
  /** Empty for a new table. */
  readonly changes: readonly TotalChange[]
  readonly warnings: readonly string[]
}

export function reviewTotals(earlier: Totals, totals: Totals, notes: readonly TotalNote[]): MarkingReview {
  const was = new Map(earlier.students.map(({ student, total }) => [student, total]))
  const all = new Map(totals.students.map(({ student, total }) => [student, { student, before: was.get(student) ?? null, after: total }]))
  return {
    changes: was.size === 0 ? [] : [...all.values()].filter(({ before, after }) => before !== after),
    warnings: notes.map(({ student, text }) => {
      const { before, after } = all.get(student) ?? {}
      return `${student}: ${text}. The total was ${before ?? 'open'}, and is ${after ?? 'open'}`
    }),
  }
}

/** Names the teacher's rows that look like a bonus or a penalty, and count for nobody or for somebody without a hand-in. */
export function teachersRowWarnings(rows: readonly StoredRow[], students: ReadonlySet<string>): string[] {
  return rows.flatMap((row) => {
    const subject = `your row with ${row.get('points')} points for ${row.student}`
    if (!row.isTeachers || !numberOf(row.get('points'))) return []
    if (row.get(LAB_COLUMN) !== '') return students.has(row.student) ? [] : `${subject} names nobody who has handed in work. Check the name`
    const isSum = /^(?:sum|total)$/i.test(row.get('block')) || (row.get('block') === '' && !students.has(row.student))
    return isSum ? [] : `${subject} does not count. To count it, name its lab under ${LAB_COLUMN}`
  })
}
