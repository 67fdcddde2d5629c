/** Gives each lab of an assignment at most one file of each student, and accounts for all other files. */

import { basename, sep } from 'node:path'
import { displayPath } from '../../util/io/user-script-files.ts'
import { sanitiseLine } from '../mark-row.ts'
import type { StudentName } from '../marking-types.ts'
import { type SubmissionFile, stemOf } from './file-discovery.ts'
import { readPlatformName } from './platform-names.ts'
import type { Student } from './student-grouping.ts'

/** A file with the name of its student. */
export interface StudentFile extends SubmissionFile, StudentName {}

export interface AssignedLab {
  readonly name: string
  /** 0 if the file is no work for this lab. Of a student's files, the one with the highest number counts. */
  fitOf(file: SubmissionFile): number
}

export interface ClassWork {
  /** By the name of the lab. */
  readonly chosen: ReadonlyMap<string, readonly StudentFile[]>
  readonly files: readonly StudentFile[]
  readonly warnings: readonly string[]
  /** The folders of students who lack a lab. Any file there may have been meant for it. */
  readonly incompleteFolders: readonly string[]
}

export function distributeWork(students: readonly Student[], labs: readonly AssignedLab[]): ClassWork {
  const chosen = new Map<string, StudentFile[]>(labs.map(({ name }) => [name, []]))
  const warnings: string[] = []
  const incompleteFolders: string[] = []
  for (const student of students) {
    const choices = chooseFiles(student.files, labs)
    for (const [{ name }, file] of choices) chosen.get(name)?.push(withStudent(file, student))
    if (choices.size < labs.length) incompleteFolders.push(...student.folders)
    const used = new Set(choices.values())
    warnings.push(...student.files.flatMap((file) => whyPassedOver(file, choices, used.has(file))))
  }
  for (const folder of new Set(students.flatMap(({ sharedFolder }) => sharedFolder ?? [])))
    warnings.push(
      `each file in ${sanitiseLine(displayPath(folder))} counts as a student. If they are one student's, keep one file for each lab`,
    )
  const late = students.filter(({ isLate }) => isLate).map(({ name }) => name)
  if (late.length > 0) warnings.push(`Canvas says that the work of ${late.join(', ')} was late. That costs no points here`)
  const files = students.flatMap((student) => student.files.map((file) => withStudent(file, student)))
  return { chosen, files, warnings, incompleteFolders }
}

function withStudent(file: SubmissionFile, { name, platform }: Student): StudentFile {
  const named = platform === undefined ? null : readPlatformName(basename(file.path))
  return {
    ...file,
    student: name,
    earlierName: file.student,
    platform,
    archive: file.path.split(sep).find((_, at, names) => readPlatformName(names[at + 1] ?? '') !== null),
    isLate: named?.platform === 'canvas' ? named.isLate : undefined,
  }
}

/** If none of the files fits any lab, each lab gets one of them, so that the student has rows that say what is wrong with it. */
function chooseFiles(files: readonly SubmissionFile[], labs: readonly AssignedLab[]): ReadonlyMap<AssignedLab, SubmissionFile> {
  // Browsers and Canvas give a later copy a higher number.
  const nameOf = ({ path }: SubmissionFile): string => basename(stemOf(path))
  const latestFirst = [...files].sort((a, b) => nameOf(b).localeCompare(nameOf(a), 'en', { numeric: true }))
  const fitsNoLab = labs.every((lab) => files.every((file) => lab.fitOf(file) === 0))
  return new Map(
    labs.flatMap((lab) => {
      const [best] = [...latestFirst].sort((a, b) => lab.fitOf(b) - lab.fitOf(a))
      return best !== undefined && (fitsNoLab || lab.fitOf(best) > 0) ? [[lab, best] as const] : []
    }),
  )
}

/** A file of links may count for one lab, and be passed over for another. */
function whyPassedOver(file: SubmissionFile, choices: ReadonlyMap<AssignedLab, SubmissionFile>, isUsed: boolean): readonly string[] {
  const path = sanitiseLine(file.file)
  const rivals = [...choices].filter(([lab, counted]) => counted !== file && lab.fitOf(file) > 0)
  if (rivals.length === 0 && !isUsed)
    return [`${path} was not marked: ${file.content.ok ? 'it belongs to none of the answer keys' : file.content.why}`]
  return rivals.map(([{ name }, counted]) => {
    const other = sanitiseLine(basename(counted.path))
    return `${path} was not marked for ${name}, because ${other} counts. To mark it instead, remove ${other}`
  })
}
