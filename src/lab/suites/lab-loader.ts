/** Finds, reads and parses lab files, and reports all their problems before any cluster starts. */

import { accessSync, constants, statSync } from 'node:fs'
import { checkCatalog } from '../../checkers/catalog.ts'
import { modes } from '../../modes/core-modes.ts'
import { hasApp } from '../../protocol/application/app-spec.ts'
import type { Mode } from '../../protocol/mode.ts'
import type { LabWarning } from '../../report/warning.ts'
import { SAVE_AS_UTF8, TextDecodingError } from '../../util/io/text-decoding.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { isLabText, type LabContext, type LabParseResult, parseLab } from '../language/lab-file/lab-file-parser.ts'
import { firstNonAsciiCommandLine, isLabFence, readMarkdown } from '../language/lab-file/lab-file-splitter.ts'
import { describeLabProblem, type ParsedLab as LabText } from '../language/lab-file/lab-file-types.ts'
import { findSkippedBlocks } from '../language/lab-file/malformed-block-finder.ts'
import { nearestWord } from '../language/spelling-suggestions.ts'
import { UsageError } from '../usage-error.ts'
import { resolveLabPath } from './bundled-labs.ts'
import { readTextFile, type TextFile } from './encoding-aware-file.ts'
import { findMarkdownFiles, pathKindOf } from './markdown-files.ts'
import { LabProtocols } from './protocol-file-loader.ts'

export interface LabSource {
  /** The path for display: relative to the working directory, or `-` for standard input. */
  readonly file: string
  readonly text: string
  readonly lab: LabText
  /** The user-written protocols that the lab names, as they were loaded when the lab was read. */
  readonly protocols?: readonly Mode[]
}

export interface LabSelection extends Pick<LabContext, 'appSettings'> {
  /** Files, folders, or names of bundled labs. `-` stands for the text in `stdin`. */
  readonly paths: readonly string[]
  readonly stdin: string | null
  /** Selects the labs that have one of these tags; empty selects all. */
  readonly tags: readonly string[]
  /** A protocol file to run instead of the protocol files that the labs name. */
  readonly mode?: string
  /** Receives a warning for each block or file that looks like a lab but does not run. */
  readonly note?: (text: string) => void
  /** Receives the warnings that belong to no lab, such as an unknown tag. */
  readonly warn?: (warning: LabWarning) => void
  /** Whether the selection may hold no lab, because the caller has other tests to run. */
  readonly mayBeEmpty?: boolean
}

export const labContext: LabContext = { modes: [...modes.values()], checkers: [...checkCatalog.values()] }

/** Like `readLabs`, but also loads the protocol files that the labs name, which runs their code. */
export async function loadLabs(selection: LabSelection): Promise<readonly LabSource[]> {
  const protocols = new LabProtocols(selection.mode)
  const context = { ...labContext, appSettings: selection.appSettings }
  const files: ParsedFile[] = []
  for (const read of selection.paths.flatMap((path) => readLabFilesAt(path, selection)))
    files.push({ ...read, ...(await protocols.parseLab(read.text, read.file, context)) })
  const labs = selectLabs(files, selection)
  const builtIn = selection.mode === undefined ? undefined : labs.find((lab) => !lab.protocols?.some(({ source }) => source !== undefined))
  if (builtIn !== undefined)
    throw new UsageError(`--mode replaces a lab's protocol file, but ${builtIn.file} has no protocol file. Leave out --mode`)
  const [unused] = labs.some(({ lab }) => lab.runs.some(({ settings }) => 'app-dir' in settings && hasApp(settings)))
    ? []
    : (selection.appSettings ?? [])
  if (unused !== undefined)
    throw new UsageError(
      `no lab here can use --${unused.name}: this option works only together with --app, in a mode with real servers such as etcd`,
    )
  return labs
}

/** Reads labs of built-in modes. Throws a UsageError with one `file:line:` message per problem. */
export function readLabs(selection: LabSelection): readonly LabSource[] {
  const files = selection.paths.flatMap((path) => readLabFilesAt(path, selection))
  return selectLabs(
    files.map((read) => ({ ...read, parsed: parseLab(read.text, read.file, labContext) })),
    selection,
  )
}

interface ParsedFile extends LabFile, Pick<LabSource, 'protocols'> {
  readonly parsed: LabParseResult
}

function selectLabs(files: readonly ParsedFile[], selection: LabSelection): readonly LabSource[] {
  const problems: string[] = []
  const sources: LabSource[] = []
  for (const { file, text, foreign, parsed, protocols = [] } of files) {
    const ambiguousLine = foreign ? firstNonAsciiCommandLine(text) : null
    if (ambiguousLine !== null)
      problems.push(`${file}:${ambiguousLine}: this line has characters that are not valid UTF-8: ${SAVE_AS_UTF8}`)
    else if (parsed.ok) sources.push({ file, text, lab: parsed.lab, ...(protocols.length > 0 && { protocols }) })
    else problems.push(...parsed.problems.map(describeLabProblem))
  }
  if (problems.length > 0) throw new UsageError(problems.join('\n'))
  const chosen = sources.filter(({ lab }) => selection.tags.length === 0 || lab.tags.some((tag) => selection.tags.includes(tag)))
  if (chosen.length === 0 && selection.mayBeEmpty !== true) throw new UsageError(emptySelectionMessage(selection, sources))
  const { note } = selection
  if (note !== undefined)
    for (const { file, text } of chosen) for (const { line, why } of findSkippedBlocks(text)) note(`${file}:${line}: ${why}`)
  return chosen
}

function emptySelectionMessage({ paths, tags }: LabSelection, sources: readonly LabSource[]): string {
  if (sources.length === 0) return `no labs in ${paths.join(', ')}: a lab is a .md file whose front matter has a line like mode: raft`
  const known = [...new Set(sources.flatMap(({ lab }) => lab.tags))].sort()
  const close = nearestWord(tags[0] ?? '', known)
  return `no lab has the tag ${tags.join(' or ')}${close === undefined ? `; available tags: ${known.join(', ') || 'none'}` : `. Did you mean ${close}?`}`
}

interface LabFile extends TextFile {
  readonly file: string
}

function readLabFilesAt(named: string, { stdin, note }: LabSelection): readonly LabFile[] {
  if (named === '-') return [{ file: '-', text: stdin ?? '', foreign: false }]
  // An empty path usually comes from an unset shell variable, and would otherwise select every bundled lab.
  if (named === '') throw new UsageError('a path is empty; name a lab file or folder')
  const path = resolveLabPath(named)
  try {
    if (!statSync(path).isDirectory()) return labFileAt(path, 'refuse')
    accessSync(path, constants.R_OK)
    return findMarkdownFiles(path).flatMap((file) => labInFolder(file, note))
  } catch (error) {
    if (error instanceof UsageError) throw error
    const { code } = error as NodeJS.ErrnoException
    throw new UsageError(code === 'ENOENT' ? `there is no ${path}` : `cannot read ${path}: ${code ?? String(error)}`)
  }
}

/**
 * Reads one lab file. `binary` says whether a binary file, like `._lab.md` from macOS, is skipped or is an error. Text that cannot be
 * decoded is always an error.
 */
function labFileAt(path: string, binary: 'skip' | 'refuse'): readonly LabFile[] {
  try {
    return [{ file: displayPath(path), ...readTextFile(path) }]
  } catch (error) {
    if (!(error instanceof TextDecodingError)) throw error
    if (error.kind === 'binary' && binary === 'skip') return []
    throw new UsageError(error.in(displayPath(path)))
  }
}

/** Reads a Markdown file found in a folder. Skips it if it is not a lab, with a note if it may have been meant as one. */
function labInFolder(path: string, note: LabSelection['note']): readonly LabFile[] {
  const file = displayPath(path)
  if (pathKindOf(path) !== 'file') {
    note?.(`${file} is skipped: it is not a readable file or folder`)
    return []
  }
  const [read] = labFileAt(path, 'skip')
  if (read === undefined) return []
  if (isLabText(read.text)) return [read]
  const block = readMarkdown(read.text).find(isLabFence)
  if (block !== undefined) note?.(`${file}:${block.line}: this block does not run: the file has no front matter with a mode`)
  return []
}
