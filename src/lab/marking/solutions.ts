/** From paths to students: which files are solutions, and whose. */
import { type Stats, statSync } from 'node:fs'
import { basename, dirname, resolve, sep } from 'node:path'
import { messageOf } from '../../host/failure.ts'
import { BadText, SAVE_AS_UTF8 } from '../../util/text-decoding.ts'
import { uncertainLine } from '../language/markdown.ts'
import { shown } from '../suites/lab-files.ts'
import { foldersIn, isFileOrFolder, isMarkdown, markdownBelow, withoutEnding } from '../suites/markdown-below.ts'
import { readTextFile } from '../suites/read-text.ts'
import { UsageError } from '../usage-error.ts'
import { oneLine } from './types.ts'
import { asTyped } from './word-processor.ts'

export interface Solution {
  /** The file's name without `.md` or the like, and as many folders above it as tell it from others of that name. */
  readonly student: string
  /** As people write it. */
  readonly file: string
  readonly path: string
  readonly content: { readonly ok: true; readonly text: string } | { readonly ok: false; readonly why: string }
}

/** Somebody's work all the same, in a form that cannot be run. */
const DOCUMENT = /\.(?:docx?|odt|rtf|pages|pdf|zip)$/i
const PICTURE = /\.(?:png|jpe?g|heic|gif|webp|html?|ipynb|7z|rar|gz)$/i
/** Beside the solutions of others every other file is somebody's too, but for tables and settings of the teacher's, and what programs leave there. */
const NOBODYS = /(?:\.(?:csv|tsv|xlsx?|ods|json|xml|ya?ml|ini|db|log|lnk|tmp|bak|sw[op])|~|\/~\$[^/]*)$/i
const TODO = /^\s*(?:>\s*)?(?:`{3,}|~{3,})\s*lab\s(?:\S+\s+)?todo\b/m

/** A lab is a page or two; the largest shipped one has 8 kB. */
const LONGEST = 262_144

/** In the order given; a folder's in the order of names, those without a solution last. `key` is nobody's solution. Throws UsageError for a path that leads nowhere. */
export function findSolutions(paths: readonly string[], key: string): readonly Solution[] {
  const files = [...new Set(paths.flatMap((path) => filesAt(path)))].filter((file) => file !== resolve(key))
  if (files.length === 0) throw new UsageError(`no solution in ${paths.join(' ')}: a solution is a .md file`)
  const names = tellApart(files)
  return files.map((path, i) => ({ student: names[i] ?? path, file: shown(path), path, content: contentOf(path) }))
}

/** Course systems hand out a folder a student. What cannot be read is a student with a reason, and no reason for the others. */
function filesAt(path: string): string[] {
  const stats = statOf(path)
  if (stats === null) throw new UsageError(`there is no ${path}`)
  if (typeof stats === 'string' || !stats.isDirectory()) return [resolve(path)]
  const found = workBelow(resolve(path))
  // A folder without a solution is a student without one, and so is one beside folders that have one.
  return found.length === 0 ? [resolve(path)] : [...found, ...emptyFolders(resolve(path), found)]
}

/** Folders without a solution where other students have folders. Deeper down one such folder may be the only one of a single student. */
function emptyFolders(folder: string, found: readonly string[]): string[] {
  const full = new Map<string, Set<string>>()
  for (const file of found)
    for (let below = dirname(file); below.length > folder.length; below = dirname(below))
      full.set(dirname(below), (full.get(dirname(below)) ?? new Set()).add(below))
  return [...full].flatMap(([parent, own]) =>
    parent === folder || own.size > 1 ? foldersIn(parent).filter((one) => !own.has(one) && !found.includes(one)) : [],
  )
}

/** Solutions by their names or by what is in them, and other files of those who have nothing else in their folder or under their name. */
function workBelow(folder: string): string[] {
  const texts = markdownBelow(folder, (path) => isMarkdown(path) || holdsTodo(path))
  const folders = texts.map((path) => dirname(path))
  const solved = texts.filter(holdsTodo).map((path) => dirname(path))
  const names = new Set(texts.map(stemOf))
  // A folder with several solutions is that of a group. One with a solution and notes is a student's own.
  const isShared = (path: string): boolean => path === folder || solved.filter((one) => one === path).length > 1
  const isAlone = (path: string): boolean => !names.has(stemOf(path)) && (isShared(dirname(path)) || !folders.includes(dirname(path)))
  const isLoose = (path: string): boolean => isShared(dirname(path)) && isFileOrFolder(path) === 'file'
  const isOther = (path: string): boolean => !NOBODYS.test(path) && (DOCUMENT.test(path) || isLoose(path))
  const documents = markdownBelow(folder, isOther).filter((path) => isOther(path) && isAlone(path))
  return [...texts, ...documents].sort((a, b) => (a < b ? -1 : 1))
}

function stemOf(path: string): string {
  return isMarkdown(path) ? withoutEnding(path) : path.replace(/\.[^./]*$/, '')
}

function holdsTodo(path: string): boolean {
  const stats = statOf(path)
  if (stats === null || typeof stats === 'string' || !stats.isFile() || stats.size > LONGEST) return false
  try {
    return TODO.test(asTyped(readTextFile(path).text))
  } catch (error) {
    if (error instanceof BadText) return false
    throw error
  }
}

function contentOf(path: string): Solution['content'] {
  const stats = statOf(path)
  if (stats === null) return { ok: false, why: 'it leads nowhere' }
  if (typeof stats === 'string') return { ok: false, why: `it cannot be read: ${stats}` }
  if (stats.isDirectory()) return { ok: false, why: 'it is a folder without a .md file' }
  // A pipe or a device would keep whoever reads it waiting.
  if (!stats.isFile()) return { ok: false, why: 'it is no file' }
  const noText = { ok: false, why: `it is no plain text: save the text as ${oneLine(basename(stemOf(path)))}.md` } as const
  if (DOCUMENT.test(path) || PICTURE.test(path)) return noText
  if (stats.size > LONGEST) return { ok: false, why: `it has ${stats.size} bytes; ${LONGEST} are the most` }
  try {
    const { text: saved, foreign } = readTextFile(path)
    if (saved.includes('\0')) return noText
    const text = asTyped(saved)
    const unsure = foreign ? uncertainLine(text) : null
    if (unsure === null) return { ok: true, text }
    return { ok: false, why: `line ${unsure} has letters that are not saved as UTF-8, so nobody can say which they are: ${SAVE_AS_UTF8}` }
  } catch (error) {
    if (error instanceof BadText)
      return error.kind === 'binary' ? noText : { ok: false, why: error.line === 0 ? `it ${error.why}` : error.message }
    return { ok: false, why: `it cannot be read: ${codeOf(error)}` }
  }
}

/** Null where there is nothing; the code where it cannot be told: links in a circle (ELOOP), a folder that is closed to us (EACCES). */
function statOf(path: string): Stats | string | null {
  try {
    return statSync(path, { throwIfNoEntry: false }) ?? null
  } catch (error) {
    return codeOf(error)
  }
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : messageOf(error)
}

/** The shortest endings of the paths that differ; numbered where two never do. */
function tellApart(files: readonly string[]): string[] {
  const stems = files.map((file) => stemOf(file).split(sep).map(oneLine))
  const stemsOf = stems.map((parts) => parts.join(sep))
  // Who handed in ada.md and ada.markdown is there twice, each with the whole name.
  const parts = files.map((file, i) => {
    const twins = files.filter((_, j) => j !== i && stemsOf[j] === stemsOf[i])
    return twins.some((twin) => twin.toLowerCase() !== file.toLowerCase()) && !/\.md$/i.test(file)
      ? file.split(sep).map(oneLine)
      : (stems[i] ?? [])
  })
  const needed = parts.map((mine, i) => {
    const isTaken = (count: number): boolean =>
      parts.some((other, j) => j !== i && other.slice(-count).join('/') === mine.slice(-count).join('/'))
    return mine.findIndex((_, at) => !isTaken(at + 1)) + 1 || 1
  })
  // Where one needs its folder that is the student's, so the others in folders are called by theirs too.
  const above = commonFolders(parts)
  const usual = Math.min(2, Math.max(...needed))
  const named = parts.map((mine, i) => mine.slice(-Math.max(needed[i] ?? 1, Math.min(usual, mine.length - above))).join('/'))
  // Names that differ only in what no table shows.
  return named.map((name, i) => {
    const before = named.slice(0, i).filter((other) => other === name).length
    return before === 0 ? name : `${name} (${before + 1})`
  })
}

/** How many folders all of them have in common. */
function commonFolders([first = [], ...others]: readonly (readonly string[])[]): number {
  const at = first.findIndex((part, i) => i === first.length - 1 || others.some((other) => other[i] !== part || i === other.length - 1))
  return Math.max(0, at)
}
