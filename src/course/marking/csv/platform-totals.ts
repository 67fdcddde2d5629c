/** Formats the totals for the import of Moodle or Canvas. Both find a student by the id in the names of their archive. */
import { splitPlatformId } from '../submissions/platform-names.ts'
import type { Totals } from './totals.ts'
import { formatCsvLine, textCell } from './writer.ts'

export type Platform = 'moodle' | 'canvas'

interface Form {
  readonly head: readonly string[]
  row(name: string, id: string, total: string): readonly string[]
}

const FORMS: Readonly<Record<Platform, Form>> = {
  // The grading worksheet. `assignfeedback_offline_grade_importer` demands all of these columns but the name.
  moodle: {
    head: ['Identifier', 'Full name', 'Grade', 'Last modified (grade)'],
    row: (name, id, total) => [`Participant ${id}`, name, total, '-'],
  },
  // `GradebookImporter` demands that `Section` is the last column about the student.
  canvas: {
    head: ['Student', 'ID', 'SIS User ID', 'SIS Login ID', 'Section', 'Splitbrain'],
    row: (name, id, total) => [name, id, '', '', '', total],
  },
}

/** A student without a total is left out, since an empty grade might erase one. */
export function formatPlatformTotals(
  { students }: Totals,
  platform: Platform,
): { readonly text: string; readonly warnings: readonly string[] } {
  const { head, row } = FORMS[platform]
  const lines = [head]
  const warnings: string[] = []
  for (const { student, total, note } of students) {
    const { name, id } = splitPlatformId(student)
    if (id !== null && total !== null) lines.push(row(textCell(name, false), id, String(total)))
    else warnings.push(`the file for ${platform} lacks ${student}: ${id === null ? "the name does not end in the platform's id" : note}`)
  }
  return { text: lines.map((cells) => formatCsvLine(cells, ',')).join(''), warnings }
}
