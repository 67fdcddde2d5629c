/** Finds the students' folders under the given paths, and in each the folder that holds the node. */

import { basename, dirname, extname, join, resolve } from 'node:path'
import { pathKindOf } from '../../runner/markdown-files.ts'
import type { FolderEntry } from '../../util/io/raw-paths.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { UsageError } from '../../util/usage-error.ts'
import { sanitiseLine } from '../mark-row.ts'
import type { StudentName } from '../marking-types.ts'
import { readPlatformName } from '../submissions/platform-names.ts'
import { entriesOf } from '../submissions/unmarked-entries.ts'
import type { GlomersKey } from './glomers-key.ts'

export interface SubmissionFolder extends StudentName {
  /** The entry of the class folder. */
  readonly top: string
  /** Set if the folder was taken for one student's, but may be a class. */
  readonly warning: string | null
  /** The folder in which the commands run, or an archive that nobody has unpacked. */
  readonly root: string
  /** The `node.yaml` files that lie nearest to the top. More than one is a mistake. */
  readonly nodeFiles: readonly string[]
}

export const ARCHIVE = /\.(?:zip|tar|t?gz|7z|rar)$/i
/** Also matches the names that a Windows editor gives the file. */
const NODE_FILE_NAME = /^node\.ya?ml(?:\.txt)?$/i
const SOURCE_FILE = /^makefile$|\.(?:py|go|mod|rs|toml|[cm]?[jt]s|rb|java|kt|scala|clj|exs?|erl|hs|ml|c|cc|cpp|cs|zig|swift|lua|php|pl)$/i
/** The files at the top of a project whose subfolders may be projects too. */
const WORKSPACE_FILE = /^(?:Cargo\.toml|go\.work|pom\.xml|settings\.gradle(?:\.kts)?|CMakeLists\.txt)$/
const BUILD_FILE = /^(?:makefile|go\.mod|package\.json|mix\.exs|build\.(?:zig|sbt|gradle))$/i
const NOT_A_PROJECT = /^\.|^(?:__pycache__|node_modules)$/
/** How many folders may lie between a student's folder and the `node.yaml`. */
const MAX_DEPTH = 4

/** Each path is one submission or a folder of them; with `isSingle` always the former. Throws UsageError for a missing path. */
export function findSubmissionFolders(paths: readonly string[], key: GlomersKey, isSingle: boolean): SubmissionFolder[] {
  const defaultWords = new Set(key.challenges.flatMap(({ defaults }) => `${defaults.build ?? ''} ${defaults.run ?? ''}`.split(/[\s/'"]+/)))
  const tops = [...new Set(paths.flatMap((path) => studentsAt(path, defaultWords, isSingle)))]
  const nameOf = (top: string): string => sanitiseLine(basename(top)).normalize('NFC')
  const counts = new Map<string, number>()
  for (const top of tops) counts.set(nameOf(top), (counts.get(nameOf(top)) ?? 0) + 1)
  const given = new Set(paths.map((path) => resolve(path)))
  const taken = new Set<string>()
  const exportedNameOf = (top: string): string | undefined => readPlatformName(nameOf(top))?.student
  return tops.map((top) => {
    const name = counts.get(nameOf(top)) === 1 ? nameOf(top) : `${nameOf(dirname(top))}/${nameOf(top)}`
    let student = name
    for (let number = 2; taken.has(student); number++) student = `${name} (${number})`
    taken.add(student)
    const exported = exportedNameOf(top)
    const isUnique = exported !== undefined && tops.filter((other) => exportedNameOf(other) === exported).length === 1
    const nodeFiles = nearestNodeFiles(top)
    const root = nodeFiles.length === 1 ? dirname(nodeFiles[0] ?? '') : withoutTopFolders(top, defaultWords)
    return {
      student: isUnique ? exported : student,
      earlierName: student,
      platform: isUnique ? readPlatformName(nameOf(top))?.platform : undefined,
      top,
      root,
      nodeFiles,
      warning: given.has(top) ? possibleClassWarning(top, defaultWords) : null,
    }
  })
}

function studentsAt(path: string, defaultWords: ReadonlySet<string>, isSingle: boolean): string[] {
  const [folder, kind] = [resolve(path), pathKindOf(path)]
  if (kind === null) throw new UsageError(`there is no ${path}`)
  if (kind === 'file') {
    if (ARCHIVE.test(path)) return [folder]
    if (NODE_FILE_NAME.test(basename(path))) return [dirname(folder)]
    throw new UsageError(
      `${path} is a file. With this answer key, a submission must be a folder with a node.yaml that says how to run the node`,
    )
  }
  if (isSingle || !isClass(folder, defaultWords)) return [folder]
  const names = namesIn(folder)
  const folders = names.filter((name) => pathKindOf(join(folder, name)) === 'folder')
  const packed = names.filter((name) => ARCHIVE.test(name) && !folders.includes(name.replace(/(?:\.tar)?\.\w+$/, '')))
  const students = [...new Set([...folders, ...packed])].sort().map((name) => join(folder, name))
  return students.length === 0 ? [folder] : students
}

/** A folder without a `node.yaml` at its top is a class, unless the key's commands fit it better than its subfolders. */
function isClass(folder: string, defaultWords: ReadonlySet<string>): boolean {
  const has = (pattern: RegExp, path = folder): boolean => namesIn(path).some((name) => pattern.test(name))
  if (has(NODE_FILE_NAME)) return false
  if (nearestNodeFiles(folder).length > 0) return true
  const projects = projectsIn(folder, defaultWords)
  if (isProject(folder, defaultWords)) return projects.length > 1 && !has(WORKSPACE_FILE)
  if (projects.length > 0 || has(ARCHIVE) || !has(SOURCE_FILE)) return true
  return namesIn(folder).some((name) => has(SOURCE_FILE, withoutTopFolders(join(folder, name), defaultWords)))
}

/** Whether the folder has a file that says how to build or run it, or one that the key's commands name. */
function isProject(folder: string, defaultWords: ReadonlySet<string>): boolean {
  const isNamed = (name: string): boolean => defaultWords.has(name) || defaultWords.has(`*${extname(name)}`)
  return namesIn(folder).some((name) => isNamed(name) || [NODE_FILE_NAME, WORKSPACE_FILE, BUILD_FILE].some((file) => file.test(name)))
}

function projectsIn(folder: string, defaultWords: ReadonlySet<string>): string[] {
  return namesIn(folder).filter((name) => isProject(withoutTopFolders(join(folder, name), defaultWords), defaultWords))
}

function possibleClassWarning(folder: string, defaultWords: ReadonlySet<string>): string | null {
  const names = namesIn(folder)
  const isCertain = isProject(folder, defaultWords) && projectsIn(folder, defaultWords).length === 0
  if (isCertain || names.length === 0) return null
  return (
    `${sanitiseLine(displayPath(folder))} is treated as a single student's submission, which includes ${names.map(sanitiseLine).join(', ')}. ` +
    'If it contains the work of a whole class, give each student a folder, and move the other files out'
  )
}

function nearestNodeFiles(top: string): string[] {
  let level = [top]
  for (let depth = 0; depth <= MAX_DEPTH; depth++) {
    const entries = level.flatMap((folder) => projectEntriesOf(folder).map((entry) => ({ entry, path: join(folder, entry.name) })))
    const found = entries.filter(({ entry }) => NODE_FILE_NAME.test(entry.name))
    if (found.length > 0) return found.map(({ path }) => path)
    level = entries.filter(({ entry }) => entry.isFolder).map(({ path }) => path)
  }
  return []
}

/** Descends while a folder holds only one other folder, as an unpacked archive does, unless the key's commands name that folder. */
function withoutTopFolders(folder: string, defaultWords: ReadonlySet<string>): string {
  const [only, ...others] = projectEntriesOf(folder).filter(({ name }) => !ARCHIVE.test(name))
  const isWrapper = only?.isFolder === true && others.length === 0 && !defaultWords.has(only.name)
  return isWrapper ? withoutTopFolders(join(folder, only.name), defaultWords) : folder
}

function projectEntriesOf(folder: string): FolderEntry[] {
  return entriesOf(folder).filter(({ name }) => !NOT_A_PROJECT.test(name))
}

function namesIn(folder: string): string[] {
  return projectEntriesOf(folder).map(({ name }) => name)
}
