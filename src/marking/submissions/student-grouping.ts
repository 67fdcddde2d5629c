/** Decides which files of a class belong to one student. A folder is a student's, unless it holds the work of several. */
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { pathKindOf } from '../../runner/markdown-files.ts'
import { sanitiseLine } from '../mark-row.ts'
import { type SubmissionFile, stemOf } from './file-discovery.ts'
import { type Platform, readPlatformName } from './platform-names.ts'

export interface Student {
  readonly name: string
  readonly files: readonly SubmissionFile[]
  /** The folders that hold only this student's work. */
  readonly folders: readonly string[]
  /** The platform that has given the name. */
  readonly platform?: Platform | undefined
  readonly isLate?: boolean
  /** The folder that was taken for several students' work, because some of its files are for the same lab. */
  readonly sharedFolder?: string | undefined
}

export interface ClassLayout {
  /** The files and folders that the teacher has named. */
  readonly given: readonly string[]
  /** The names that a download of these labs has. */
  readonly downloadNames: readonly string[]
  /** The labs that a file holds work for, including labs without a key. */
  labsOf(file: SubmissionFile): readonly string[]
}

/** A student's folder, or a file in a folder that several students share. `longName` tells it from others with the same `name`. */
interface Entry extends Student {
  readonly longName: string
}

/** File names that do not say whose work they hold. */
const IMPERSONAL = /^(?:session|handout|skeleton|lab|homework|solution|submission|answers?|links?)$/i
/** A browser adds ` (1)` to the name of a second download. */
const COPY_NUMBER = / ?\(\d+\)$/

/** Returns the students in the order of their first files. */
export function groupByStudent(files: readonly SubmissionFile[], layout: ClassLayout): readonly Student[] {
  const exported = platformStudents(files, layout)
  const taken = new Set(exported.flatMap((student) => student.files))
  const others = files.filter((file) => !taken.has(file))
  const students = [...exported, ...nameEntries(new FolderReader(others, layout).entries(), layout)]
  const places = new Map(files.map((file, at) => [file, at]))
  const placeOf = (student: Student): number => Math.min(...student.files.map((file) => places.get(file) ?? 0))
  return students.sort((a, b) => placeOf(a) - placeOf(b))
}

function platformStudents(files: readonly SubmissionFile[], layout: ClassLayout): Student[] {
  const named = files.flatMap((file) => {
    // Canvas writes no folders, and its pattern could fit a folder of the teacher's, such as `spring_2027_1_lab`.
    const ofFile = readPlatformName(basename(file.path))
    const inFolders = dirname(file.path).split(sep).map(readPlatformName)
    const name = inFolders.findLast((one) => one?.platform === 'moodle') ?? ofFile
    return name === null ? [] : [{ file, ...name }]
  })
  const students = Map.groupBy(named, ({ student }) => sanitiseLine(student).normalize('NFC'))
  return [...students].flatMap(([name, own]): Student[] => {
    const ownFiles = own.map(({ file }) => file)
    const platform = own[0]?.platform
    // A class's files may only look like those of Canvas, as `lab_2_1_ada.md` and `lab_2_1_bob.md` do.
    const isWholeClass = platform === 'canvas' && students.size === 1 && sharesLab(ownFiles, layout)
    if (isWholeClass) return []
    const folders = ownFiles.map(({ path }) => dirname(path)).filter((folder) => readPlatformName(basename(folder))?.platform === 'moodle')
    return [{ name, files: ownFiles, folders, platform, isLate: own.some(({ isLate }) => isLate) }]
  })
}

class FolderReader {
  readonly #files: readonly SubmissionFile[]
  readonly #layout: ClassLayout
  readonly #given: readonly string[]
  readonly #root: string
  readonly #byStem: ReadonlyMap<string, readonly SubmissionFile[]>

  constructor(files: readonly SubmissionFile[], layout: ClassLayout) {
    this.#files = files
    this.#layout = layout
    this.#given = layout.given.map((path) => resolve(path))
    this.#root = commonFolderOf(this.#given.map((path) => (pathKindOf(path) === 'folder' ? path : dirname(path))))
    this.#byStem = Map.groupBy(files, plainStemOf)
  }

  /** The top folder is a class, unless it has no more than one file for each lab, and none of them is named after a student. */
  entries(): Entry[] {
    const [root, files] = [this.#root, this.#files]
    const isImpersonal = files.every((file) => dirname(file.path) === root && this.#isImpersonal(file))
    const isOneStudent = files.length > 0 && isImpersonal && !sharesLab(files, this.#layout) && root !== resolve('.')
    return isOneStudent ? [this.#studentEntry(root, files)] : this.#entriesIn(root, files)
  }

  #entriesIn(shared: string, files: readonly SubmissionFile[]): Entry[] {
    const loose = files.filter(({ path }) => path === shared || dirname(path) === shared)
    const nested = files.filter((file) => !loose.includes(file))
    const folders = [...Map.groupBy(nested, ({ path }) => join(shared, relative(shared, path).split(sep)[0] ?? ''))].map(([path, own]) => ({
      path,
      own,
      hasImpersonalFile: own.some((file) => dirname(file.path) === path && this.#isImpersonal(file)),
      // Rival files can be several students' work only if a name may be a student's.
      hasRivalFiles: this.#hasRivalFiles(own) && !own.every((file) => dirname(file.path) === path && this.#hasGenericName(file)),
      hasSeveralLabs: new Set(own.flatMap(this.#layout.labsOf)).size > 1,
    }))
    const students = folders.filter((folder) => (folder.hasImpersonalFile || folder.hasSeveralLabs) && !folder.hasRivalFiles)
    const groups = folders.filter((folder) => !folder.hasImpersonalFile && folder.hasRivalFiles)
    // Any other folder is taken for the same as most of its neighbours. A second hand-in can make a student's look like a group's.
    const lead = students.length - groups.length - loose.filter((file) => this.#layout.labsOf(file).length > 0).length
    const isStudent = (folder: (typeof folders)[number]): boolean => {
      if (students.includes(folder)) return true
      if (this.#given.some((path) => path.startsWith(`${folder.path}${sep}`))) return false
      return folder.hasRivalFiles ? lead + Number(groups.includes(folder)) > 0 : lead >= 0
    }
    const sharedFolder = shared !== this.#root && this.#hasRivalFiles(loose) ? shared : undefined
    return [
      ...loose.map((file): Entry => ({ name: plainStemOf(file), longName: file.student, files: [file], folders: [], sharedFolder })),
      ...folders.flatMap((one) => (isStudent(one) ? [this.#studentEntry(one.path, one.own)] : this.#entriesIn(one.path, one.own))),
    ]
  }

  #studentEntry(folder: string, files: readonly SubmissionFile[]): Entry {
    const name = sanitiseLine(basename(folder)).normalize('NFC')
    return { name, longName: sanitiseLine(relative(this.#root, folder)), files, folders: [folder] }
  }

  #isImpersonal(file: SubmissionFile): boolean {
    const stem = plainStemOf(file)
    const recurs = this.#byStem.get(stem)?.some(({ path }) => dirname(path) !== dirname(file.path)) === true
    return recurs || this.#hasGenericName(file)
  }

  #hasGenericName(file: SubmissionFile): boolean {
    const stem = plainStemOf(file)
    return IMPERSONAL.test(stem) || this.#layout.downloadNames.includes(stem)
  }

  /** Whether two files are work for the same lab, and are not copies of one download. */
  #hasRivalFiles(files: readonly SubmissionFile[]): boolean {
    const downloads = [...Map.groupBy(files, (file) => join(dirname(file.path), plainStemOf(file))).values()]
    const labs = downloads.flatMap((copies) => [...new Set(copies.flatMap(this.#layout.labsOf))])
    return labs.length === 0 ? downloads.length > 1 : new Set(labs).size < labs.length
  }
}

/** Entries with the same name are one student if they are for different labs, as in a class that has a folder for each lab. */
function nameEntries(entries: readonly Entry[], layout: ClassLayout): Student[] {
  return [...Map.groupBy(entries, ({ name }) => name)].flatMap(([name, alike]): Student[] => {
    const labs = alike.map(({ files }) => [...new Set(files.flatMap(layout.labsOf))])
    const areDifferentLabs = labs.every(({ length }) => length > 0) && new Set(labs.flat()).size === labs.flat().length
    const folders = alike.flatMap((entry) => entry.folders)
    const isOneStudent = alike.length === 1 ? folders.length === 1 : areDifferentLabs
    if (isOneStudent) return [{ name, files: alike.flatMap(({ files }) => files), folders }]
    return alike.map((entry) => ({ ...entry, name: entry.longName }))
  })
}

function sharesLab(files: readonly SubmissionFile[], { labsOf }: ClassLayout): boolean {
  const labs = files.flatMap(labsOf)
  return new Set(labs).size < labs.length
}

export function plainStemOf({ path }: SubmissionFile): string {
  return sanitiseLine(basename(stemOf(path)).replace(COPY_NUMBER, '')).normalize('NFC')
}

function commonFolderOf(folders: readonly string[]): string {
  let common = folders[0] ?? sep
  while (folders.some((folder) => relative(common, folder).split(sep)[0] === '..')) common = dirname(common)
  return common
}
