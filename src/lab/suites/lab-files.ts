/** From paths to labs: reads, parses, and says everything that is wrong before anything starts. */
import { accessSync, constants, statSync } from 'node:fs'
import { relative } from 'node:path'
import { checkers } from '../../check/registry.ts'
import { modes } from '../../modes/registry.ts'
import { BadText, SAVE_AS_UTF8 } from '../../util/text-decoding.ts'
import { isLabText, type LabContext, parseLab } from '../language/lab-file.ts'
import { describeLabProblem, type Lab as LabText } from '../language/lab-types.ts'
import { lostBlocks } from '../language/lost-blocks.ts'
import { isLabFence, readMarkdown, uncertainLine } from '../language/markdown.ts'
import { nearest } from '../language/nearest.ts'
import { UsageError } from '../usage-error.ts'
import { isFileOrFolder, markdownBelow } from './markdown-below.ts'
import { readTextFile, type TextFile } from './read-text.ts'
import { meantPath } from './shipped-labs.ts'

export interface LabSource {
  /** As people write it: relative to the working directory, or `-`. */
  readonly file: string
  readonly text: string
  readonly lab: LabText
}

export interface LabSelection {
  /** Files, folders, and names of labs that come with the package; `-` is the text in `stdin`. */
  readonly paths: readonly string[]
  readonly stdin: string | null
  /** Only labs with one of these tags; none: all. */
  readonly tags: readonly string[]
  /** Hears of each block and file that looks like a lab and does not run, though nothing is wrong with it. */
  readonly note?: (text: string) => void
}

export const labContext: LabContext = { modes: [...modes.values()], checkers: [...checkers.values()] }

/** Throws UsageError with a line for each problem, file and line first. */
export function readLabs(selection: LabSelection): readonly LabSource[] {
  const problems: string[] = []
  const sources: LabSource[] = []
  for (const { file, text, foreign } of selection.paths.flatMap((path) => textsAt(path, selection))) {
    const parsed = parseLab(text, file, labContext)
    const unsure = foreign ? uncertainLine(text) : null
    if (unsure !== null)
      problems.push(
        `${file}:${unsure}: this line has letters that are not saved as UTF-8, so nobody can say which they are: ${SAVE_AS_UTF8}`,
      )
    else if (parsed.ok) sources.push({ file, text, lab: parsed.lab })
    else problems.push(...parsed.problems.map(describeLabProblem))
  }
  if (problems.length > 0) throw new UsageError(problems.join('\n'))
  const chosen = sources.filter(({ lab }) => selection.tags.length === 0 || lab.tags.some((tag) => selection.tags.includes(tag)))
  if (chosen.length === 0) throw new UsageError(noneChosen(selection, sources))
  const { note } = selection
  if (note !== undefined) for (const { file, text } of chosen) for (const { line, why } of lostBlocks(text)) note(`${file}:${line}: ${why}`)
  return chosen
}

function noneChosen({ paths, tags }: LabSelection, sources: readonly LabSource[]): string {
  if (sources.length === 0) return `no labs in ${paths.join(' ')}: a lab is a .md file whose front matter has mode`
  const known = [...new Set(sources.flatMap(({ lab }) => lab.tags))].sort()
  const close = nearest(tags[0] ?? '', known)
  return `no lab has the tag ${tags.join(' or ')}${close === undefined ? `; there are ${known.join(', ') || 'none'}` : `. Did you mean ${close}?`}`
}

interface LabFile extends TextFile {
  readonly file: string
}

function textsAt(named: string, { stdin, note }: LabSelection): readonly LabFile[] {
  if (named === '-') return [{ file: '-', text: stdin ?? '', foreign: false }]
  // A shell makes it of a variable that nobody set. Else it would stand for every lab of the package.
  if (named === '') throw new UsageError('a path is empty; which lab?')
  const path = meantPath(named)
  try {
    if (!statSync(path).isDirectory()) return labFileAt(path, 'refuse')
    accessSync(path, constants.R_OK)
    return markdownBelow(path).flatMap((file) => labInFolder(file, note))
  } catch (error) {
    if (error instanceof UsageError) throw error
    const { code } = error as NodeJS.ErrnoException
    throw new UsageError(code === 'ENOENT' ? `there is no ${path}` : `cannot read ${path}: ${code ?? String(error)}`)
  }
}

/** A folder may hold binary files named like labs, such as the `._lab.md` of macOS. Text that cannot be decoded may be a lab, and is never skipped. */
function labFileAt(path: string, binary: 'skip' | 'refuse'): readonly LabFile[] {
  try {
    return [{ file: shown(path), ...readTextFile(path) }]
  } catch (error) {
    if (!(error instanceof BadText)) throw error
    if (error.kind === 'binary' && binary === 'skip') return []
    throw new UsageError(error.in(shown(path)))
  }
}

/** A folder may hold other Markdown, which is passed over. Whatever may have been meant as a lab gets a note. */
function labInFolder(path: string, note: LabSelection['note']): readonly LabFile[] {
  const file = shown(path)
  if (isFileOrFolder(path) !== 'file') {
    note?.(`${file} is left out: it is not a file or folder that can be read`)
    return []
  }
  const [read] = labFileAt(path, 'skip')
  if (read === undefined) return []
  if (isLabText(read.text)) return [read]
  const block = readMarkdown(read.text).find(isLabFence)
  if (block !== undefined) note?.(`${file}:${block.line}: this block does not run: the file has no front matter with a mode`)
  return []
}

/** As people write it: short, from where they are. */
export function shown(path: string): string {
  const short = relative(process.cwd(), path)
  return short === '' || short.startsWith('..') ? path : short
}
