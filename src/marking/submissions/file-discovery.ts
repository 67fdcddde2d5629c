/** Finds the submission files under the given paths, and derives a unique name for each. */

import { type Stats, statSync } from 'node:fs'
import { basename, dirname, resolve, sep } from 'node:path'
import { findMarkdownFiles, isMarkdown, listSubfolders, pathKindOf, stripMarkdownExtension } from '../../runner/markdown-files.ts'
import { readTextFile } from '../../runner/text-file.ts'
import { messageOf } from '../../util/error-message.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { rawPath } from '../../util/io/raw-paths.ts'
import { TextDecodingError } from '../../util/io/text-decoding.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { UsageError } from '../../util/usage-error.ts'
import { sanitiseLine } from '../mark-row.ts'
import { undoAutocorrect } from './autocorrect-repair.ts'
import { findLinks, hasRun } from './link-finder.ts'
import { readPlatformName } from './platform-names.ts'
import { PLACEHOLDERS, type SubmittedContent } from './work-fingerprint.ts'

export interface SubmissionFile {
  /** The file name without its extension, prefixed with as many parent folders as make it unique. `groupByStudent` may replace it. */
  readonly student: string
  readonly file: string
  readonly path: string
  readonly content: SubmittedContent
}

/** Document formats that count as a submission but cannot be run. */
const DOCUMENT = /\.(?:docx?|odt|rtf|pages|pdf|zip)$/i
const PICTURE = /\.(?:png|jpe?g|heic|gif|webp|html?|ipynb|7z|rar|gz)$/i
/** Files that are never submissions: spreadsheets, settings and temporary files. */
const IGNORED_FILE = /(?:\.(?:csv|tsv|xlsx?|ods|json|xml|ya?ml|ini|db|log|lnk|tmp|bak|sw[op])|~|\/~\$[^/]*)$/i
const HTML = /\.html?$/i
const TODO = /^\s*(?:>\s*)?(?:`{3,}|~{3,})\s*lab\s(?:\S+\s+)?todo\b/m

/** Size limit for a submission. A lab is a page or two: the largest bundled one has 8 kB. */
const MAX_FILE_BYTES = 262_144

/** How to find one kind of submission: lab files, attacks or programs. */
export interface SubmissionKind {
  readonly extension: string
  /** The submissions in a folder and its subfolders, sorted. */
  below(folder: string): string[]
  repair(text: string): string
  readonly takesLinks?: true
}

export const LABS: SubmissionKind = { extension: '.md', below: (folder) => submissionsBelow(folder, hasTodo), repair: undoAutocorrect }

/** The submissions for a challenge or a lesson: saved labs, and files with a link. */
export const LABS_AND_LINKS: SubmissionKind = {
  ...LABS,
  below: (folder) =>
    submissionsBelow(
      folder,
      (text) => hasTodo(text) || findLinks(text).some(hasRun),
      (text) => findLinks(text).length > 0,
    ),
  takesLinks: true,
}

/** Finds submitted programs: all source files except the teacher's (`provided`), plus documents with no source file of the same name. */
export function programSubmissions(provided: readonly string[]): SubmissionKind {
  const isProgram = (path: string): boolean => /(?<!\.d)\.m?[jt]s(?:\.txt)?$/i.test(path) && !provided.includes(basename(path))
  const below = (folder: string): string[] => {
    const programs = findMarkdownFiles(folder, isProgram)
    const taken = new Set(programs.flatMap((path) => [stemOf(path), dirname(path) === folder ? '' : dirname(path)]))
    const isAlone = (path: string): boolean => DOCUMENT.test(path) && !taken.has(stemOf(path)) && !taken.has(dirname(path))
    return [...new Set([...programs, ...findMarkdownFiles(folder, isAlone)])].sort()
  }
  return { extension: '.ts', below, repair: (text) => text }
}

/**
 * Lists the submissions under `paths`, excluding the answer keys. The order is that of `paths`, then by name, with empty student folders
 * last. Throws UsageError for a missing path.
 */
export function findSubmissions(paths: readonly string[], keys: readonly string[], kind = LABS): readonly SubmissionFile[] {
  const keyFiles = keys.map((key) => resolve(key))
  const files = [...new Set(paths.flatMap((path) => filesAt(path, kind)))].filter((file) => !keyFiles.includes(file))
  if (files.length === 0) throw new UsageError(`no solution in ${paths.join(', ')}: a solution is a ${kind.extension} file`)
  const names = uniqueStudentNames(files)
  return files.map((path, i) => ({ student: names[i] ?? path, file: displayPath(path), path, content: readContent(path, kind) }))
}

/** Lists the submissions at a file or folder path. An unreadable entry must fail only the student whom it belongs to. */
function filesAt(path: string, kind: SubmissionKind): string[] {
  const stats = statOf(path)
  if (stats === null) throw new UsageError(`there is no ${path}`)
  if (typeof stats === 'string' || !stats.isDirectory()) return [resolve(path)]
  const found = kind.below(resolve(path))
  if (found.length > 0) return [...found, ...emptyFolders(resolve(path), found)]
  // A folder without work is a student who submitted nothing, unless a platform has named the students in it.
  const students = listSubfolders(resolve(path)).filter((folder) => readPlatformName(basename(folder)) !== null)
  return students.length > 0 ? students : [resolve(path)]
}

/**
 * Finds the folders of students who submitted nothing. Deeper than directly below `folder`, an empty folder is taken for a student's only
 * if at least two folders beside it hold submissions.
 */
function emptyFolders(folder: string, found: readonly string[]): string[] {
  const full = new Map<string, Set<string>>()
  for (const file of found)
    for (let below = dirname(file); below.length > folder.length; below = dirname(below))
      full.set(dirname(below), (full.get(dirname(below)) ?? new Set()).add(below))
  return [...full].flatMap(([parent, own]) =>
    parent === folder || own.size > 1 ? listSubfolders(parent).filter((one) => !own.has(one) && !found.includes(one)) : [],
  )
}

/**
 * Finds the submissions in a folder: Markdown files and files whose text `isWork`. Another file, such as a PDF or one whose text
 * `isAttempt`, counts only if its student submitted neither kind.
 */
function submissionsBelow(folder: string, isWork: (text: string) => boolean, isAttempt?: (text: string) => boolean): string[] {
  const containsWork = (path: string): boolean => fileMatches(path, isWork)
  const texts = findMarkdownFiles(folder, (path) => isMarkdown(path) || containsWork(path))
  const folders = texts.map((path) => dirname(path))
  const solved = texts.filter(containsWork).map((path) => dirname(path))
  const names = new Set(texts.map(stemOf))
  // Whether a folder holds the work of several students: it is the top folder, or has several files with work. Any other folder
  // belongs to one student.
  const isShared = (path: string): boolean => path === folder || solved.filter((one) => one === path).length > 1
  const isAlone = (path: string): boolean => !names.has(stemOf(path)) && (isShared(dirname(path)) || !folders.includes(dirname(path)))
  const isLoose = (path: string): boolean => isShared(dirname(path)) && pathKindOf(path) === 'file'
  const containsAttempt = (path: string): boolean => isAttempt !== undefined && fileMatches(path, isAttempt)
  const isOther = (path: string): boolean => !IGNORED_FILE.test(path) && (DOCUMENT.test(path) || isLoose(path) || containsAttempt(path))
  const documents = findMarkdownFiles(folder, isOther).filter((path) => isOther(path) && isAlone(path))
  return [...texts, ...documents].sort((a, b) => (a < b ? -1 : 1))
}

export function stemOf(path: string): string {
  return isMarkdown(path) ? stripMarkdownExtension(path) : path.replace(/\.[^./]*$/, '')
}

function hasTodo(text: string): boolean {
  return TODO.test(undoAutocorrect(text))
}

/** Safari saves a link as a binary property list, which holds the URL in ASCII. */
function readText(path: string): string {
  const bytes = /\.webloc$/i.test(path) ? readBounded(path, MAX_FILE_BYTES).toString('latin1') : ''
  return bytes.startsWith('bplist') ? bytes.replace(/[^ -~]/g, ' ') : readTextFile(path)
}

function fileMatches(path: string, matches: (text: string) => boolean): boolean {
  const stats = statOf(path)
  if (stats === null || typeof stats === 'string' || !stats.isFile() || stats.size > MAX_FILE_BYTES) return false
  try {
    return matches(readText(path))
  } catch {
    // An unreadable file gets its own row or warning, and must not stop the class.
    return false
  }
}

function readContent(path: string, { extension, repair, takesLinks }: SubmissionKind): SubmittedContent {
  const refuse = (placeholder: string, why: string): SubmittedContent => ({ ok: false, why, placeholder })
  const unreadable = (code: string): SubmittedContent => refuse(PLACEHOLDERS.unreadable(code), `it cannot be read: ${code}`)
  const stats = statOf(path)
  if (stats === null) return refuse(PLACEHOLDERS.dangling, 'it is a broken symbolic link')
  if (typeof stats === 'string') return unreadable(stats)
  if (stats.isDirectory())
    return refuse(PLACEHOLDERS.folder(extension), `it is a folder without a ${extension} file${takesLinks ? ' or a link to a run' : ''}`)
  // Reading a pipe or a device could block forever.
  if (!stats.isFile()) return refuse(PLACEHOLDERS.special, 'it is not a regular file')
  const textName = `${sanitiseLine(basename(stemOf(path)))}${extension}`
  const noText = refuse(PLACEHOLDERS.binary(textName), `it is not plain text: save the text as ${textName}`)
  if (DOCUMENT.test(path) || (PICTURE.test(path) && !(takesLinks && HTML.test(path)))) return noText
  if (stats.size > MAX_FILE_BYTES)
    return refuse(PLACEHOLDERS.large(stats.size), `it has ${stats.size} bytes; the limit is ${MAX_FILE_BYTES}`)
  try {
    const text = readText(path)
    return text.includes('\0') ? noText : { ok: true, text: repair(text) }
  } catch (error) {
    if (error instanceof TextDecodingError)
      return error.kind === 'binary'
        ? noText
        : refuse(PLACEHOLDERS.encoding(error.line), error.line === 0 ? `it ${error.why}` : error.message)
    return unreadable(systemCodeOrMessageOf(error))
  }
}

/** Returns the path's file stats, null if it does not exist, or the error code if `stat` fails (ELOOP, EACCES). */
function statOf(path: string): Stats | string | null {
  try {
    return statSync(rawPath(path), { throwIfNoEntry: false }) ?? null
  } catch (error) {
    return systemCodeOrMessageOf(error)
  }
}

function systemCodeOrMessageOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : messageOf(error)
}

/** Names each file by the shortest unique suffix of its path, and numbers any remaining duplicates. */
function uniqueStudentNames(files: readonly string[]): string[] {
  const stems = files.map((file) => stemOf(file).split(sep).map(sanitiseLine))
  const stemsOf = stems.map((parts) => parts.join(sep))
  // If both ada.md and ada.markdown exist, the second keeps its extension.
  const parts = files.map((file, i) => {
    const twins = files.filter((_, j) => j !== i && stemsOf[j] === stemsOf[i])
    return twins.some((twin) => twin.toLowerCase() !== file.toLowerCase()) && !/\.(?:md|ts)$/i.test(file)
      ? file.split(sep).map(sanitiseLine)
      : (stems[i] ?? [])
  })
  const minDepths = parts.map((segments, i) => {
    const isTaken = (count: number): boolean =>
      parts.some((other, j) => j !== i && other.slice(-count).join('/') === segments.slice(-count).join('/'))
    return segments.findIndex((_, at) => !isTaken(at + 1)) + 1 || 1
  })
  // If any student's name needs its folder to be unique, assume that folders identify students and include them in all names.
  const above = commonPrefixLength(parts)
  const defaultDepth = Math.min(2, Math.max(...minDepths))
  const named = parts.map((segments, i) =>
    segments.slice(-Math.max(minDepths[i] ?? 1, Math.min(defaultDepth, segments.length - above))).join('/'),
  )
  // Append a number to names that differ only in invisible characters, so that they can be told apart.
  return named.map((name, i) => {
    const before = named.slice(0, i).filter((other) => other === name).length
    return before === 0 ? name : `${name} (${before + 1})`
  })
}

function commonPrefixLength([first = [], ...others]: readonly (readonly string[])[]): number {
  const at = first.findIndex((part, i) => i === first.length - 1 || others.some((other) => other[i] !== part || i === other.length - 1))
  return Math.max(0, at)
}
