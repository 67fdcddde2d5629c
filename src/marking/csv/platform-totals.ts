/** Formats the totals for the import of Moodle or Canvas. Both find a student by the id in the names of their archive. */
import { UsageError } from '../../util/usage-error.ts'
import type { StudentName } from '../marking-types.ts'
import { type Platform, splitPlatformId } from '../submissions/platform-names.ts'
import { type StoredMark, type StudentTotal, totalsOf } from './totals.ts'
import { formatCsvLine, LAB_COLUMN, textCell } from './writer.ts'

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

const MOODLE_GROUPS =
  "Moodle's archive does not tell a group from a person. If students submit in groups, do not import the file for moodle: it has the groups' ids, and may grade other people"

/** A total under the name that the platform's archive has for the student. */
export type Grade = Pick<StudentTotal, 'student' | 'total'>

/** Throws UsageError if the students' names are from the archive of another platform. */
export function refuseOtherPlatform(names: readonly StudentName[], platform: Platform): void {
  const [first, ...others] = names.filter((name) => name.platform !== undefined)
  if (first === undefined || [first, ...others].some((name) => name.platform === platform)) return
  throw new UsageError(
    `${first.student} is a name from ${first.platform}, and its id means nothing to ${platform}. Use --totals-for ${first.platform}, or leave out --totals-for`,
  )
}

/**
 * Adds up the `assigned` labs for the students whose id is known to be the platform's, and warns of all others. A student without a total
 * is left out, since an empty grade might erase one. `namesInFolder` has the students of this run, by their name in the table.
 */
export function platformGrades(
  marks: readonly StoredMark[],
  assigned: readonly string[],
  namesInFolder: ReadonlyMap<string, readonly StudentName[]>,
  platform: Platform,
): { readonly grades: readonly Grade[]; readonly warnings: readonly string[] } {
  const ofAssigned = marks.filter(({ lab }) => lab === '' || assigned.includes(lab))
  const students = totalsOf(ofAssigned, assigned).students.map((own) => {
    const name = nameOnPlatform(own.student, namesInFolder.get(own.student) ?? [], platform)
    return { ...own, name, id: splitPlatformId(name ?? '').id }
  })
  const byId = Map.groupBy(students, ({ id }) => id)
  const whyLeftOut = ({ student, id, total, points, note }: (typeof students)[number]): string | null => {
    if (!namesInFolder.has(student))
      return 'only a file of this run tells which platform an id is from. Mark the whole archive, or enter the grade by hand'
    if (id === null) return `the name has no id from an archive of ${platform}, or several. Enter the grade by hand`
    const rival = byId.get(id)?.find((other) => other.student !== student)
    if (rival !== undefined) return `${rival.student} has the same id. Keep the files of only one of these names, and mark again`
    const hasUnnamedLab = points.slice(assigned.length).some((one) => one !== 'missing')
    if (hasUnnamedLab) return `fill in ${LAB_COLUMN} in the earlier rows`
    return total === null ? note : null
  }
  const grades: Grade[] = []
  const warnings = platform === 'moodle' ? [MOODLE_GROUPS] : []
  for (const own of students) {
    const why = whyLeftOut(own)
    if (why === null) grades.push({ student: own.name ?? own.student, total: own.total })
    else warnings.push(`the file for ${platform} lacks ${own.student}: ${why}`)
  }
  return { grades, warnings }
}

/** The teacher may have joined several names of the folder. The one that the table has is then the teacher's choice. */
function nameOnPlatform(student: string, inFolder: readonly StudentName[], platform: Platform): string | undefined {
  const names = new Set(inFolder.filter((name) => name.platform === platform).map((name) => name.student))
  if (names.has(student)) return student
  return names.size === 1 ? [...names][0] : undefined
}

/** Returns the totals in the form of each platform, with any number at the end of a name as its id. */
export function formatForAllPlatforms(grades: readonly Grade[]): string[] {
  return (Object.keys(FORMS) as Platform[]).map((platform) => formatPlatformTotals(grades, platform))
}

/** Leaves out the students without an id or a total. */
export function formatPlatformTotals(grades: readonly Grade[], platform: Platform): string {
  const { head, row } = FORMS[platform]
  const rows = grades.flatMap(({ student, total }) => {
    const { name, id } = splitPlatformId(student)
    return id === null || total === null ? [] : [row(textCell(name, false), id, String(total))]
  })
  return [head, ...rows].map((cells) => formatCsvLine(cells, ',')).join('')
}
