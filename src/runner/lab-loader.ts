/** Finds, reads and parses lab files, and reports all their problems before any cluster starts. */

import { accessSync, constants, readdirSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { hasApp } from '../application/app-spec.ts'
import { labContext } from '../lab/context/lab-file-context.ts'
import { DESCRIBE_THE_APP } from '../language/lab-file/front-matter.ts'
import { isLabText, type LabContext, parseLab } from '../language/lab-file/lab-file-parser.ts'
import { describeLabProblem, type LabProblem, type LabRun, type ParsedLab as LabText } from '../language/lab-file/lab-file-types.ts'
import { findSkippedBlocks } from '../language/lab-file/malformed-block-finder.ts'
import { parseMatrix } from '../language/lab-file/matrix.ts'
import { parseLine } from '../language/parser/command-parser.ts'
import { nearestWord } from '../language/spelling-suggestions.ts'
import { findMode } from '../modes/core-modes.ts'
import type { Mode } from '../protocol/mode.ts'
import { PASS_ENV } from '../protocol/program-environment.ts'
import { locatedMessage } from '../report/formats/scope-phrases.ts'
import type { LabWarning } from '../report/warning.ts'
import { TextDecodingError } from '../util/io/text-decoding.ts'
import { displayPath } from '../util/io/user-script-files.ts'
import { UsageError } from '../util/usage-error.ts'
import { replacesMissingFile, resolveLabPath, suiteHint } from './bundled-labs.ts'
import { bundledModesIn, withModes } from './bundled-modes.ts'
import { mistakesOf } from './lab-mistakes.ts'
import { findMarkdownFiles, isMarkdown, pathKindOf } from './markdown-files.ts'
import { LabProtocols, type ParsedWithProtocols } from './protocol-file-loader.ts'
import { findLabWithoutMode, findMisnamedLab, headOf, type SkippedLab } from './skipped-files.ts'
import { filterFlagsOf, selectsFile, selectsRun, type TestFilter } from './test-filter.ts'
import { readTextFile } from './text-file.ts'

export interface LabSource {
  /** The path for display: relative to the working directory, or `-` for standard input. */
  readonly file: string
  readonly text: string
  readonly lab: LabText
  /** The user-written protocols that the lab names, as they were loaded when the lab was read. */
  readonly protocols?: readonly Mode[]
  /** Set in a listing if the lab names a protocol file. Only its title, tags and configurations are then known. */
  readonly isOutline?: true
}

export interface LabSelection extends Pick<LabContext, 'appSettings' | 'isListing' | 'overrides'>, TestFilter {
  /** Files, folders, or names of bundled labs. `-` stands for the text in `stdin`. */
  readonly paths: readonly string[]
  readonly stdin: string | null
  /** Selects the labs that have one of these tags; empty selects all. */
  readonly tags: readonly string[]
  /** A protocol file to run instead of the protocol files that the labs name. */
  readonly mode?: string
  /** Whether the labs are to run as tests. A part that would not run as it seems to is then an error, and so is a mistake in a lab. */
  readonly areTests?: boolean
  /** Receives what would be such an error, if the labs are no tests. */
  readonly note?: (text: string) => void
  /** Whether the selection may hold no lab, because the caller has other tests to run. */
  readonly mayBeEmpty?: boolean
  /** Whether the labs' expected answers will be rewritten, which needs all configurations of a lab. */
  readonly update?: boolean
}

/** A part of the selection that does not run as it seems to. */
type Omission = Omit<LabWarning, 'code'>
type OnOmission = (omission: Omission) => void

/**
 * Like `readLabs`, but also loads the protocol files that the selected labs name, which runs their code. Whatever can be refused without
 * that code is refused first. A listing loads none.
 */
export async function loadLabs(selection: LabSelection): Promise<readonly LabSource[]> {
  const omissions: Omission[] = []
  const files = selection.paths
    .flatMap((path) => readLabFilesAt(path, selection, (omission) => omissions.push(omission)))
    .filter(({ file }) => selectsFile(selection, file))
  const withoutCode = new LabProtocols(selection.mode, { runsCode: false })
  const chosen = selectLabs(await parseFiles(files, selection, withoutCode), selection, omissions)
  const listed = checkLabs(await configureLabs(chosen, selection, withoutCode), selection)
  if (selection.isListing === true || !chosen.some(({ isOutline }) => isOutline)) return listed
  const withCode = new LabProtocols(selection.mode, { runsCode: true })
  const chosenFiles = files.filter(({ file }) => chosen.some((source) => source.file === file))
  const loaded = selectLabs(await parseFiles(chosenFiles, selection, withCode), { ...selection, note: () => {} }, [])
  return checkLabs(await configureLabs(loaded, selection, withCode), selection)
}

async function parseFiles(files: readonly LabFile[], selection: LabSelection, loader: LabProtocols): Promise<readonly ParsedFile[]> {
  const parsed: ParsedFile[] = []
  for (const read of files) parsed.push({ ...read, ...(await parseForSelection(read, selection, loader)) })
  return parsed
}

/** Returns the labs, or throws UsageError if one has a mistake or does not fit the command line. */
function checkLabs(labs: readonly LabSource[], selection: LabSelection): readonly LabSource[] {
  const mistakes = selection.areTests === true ? labs.flatMap(describeMistakes) : []
  if (mistakes.length > 0) throw new UsageError([...new Set(mistakes)].join('\n'))
  const builtIn = selection.mode === undefined ? undefined : labs.find((lab) => !lab.protocols?.some(({ source }) => source !== undefined))
  if (builtIn !== undefined)
    throw new UsageError(`--mode replaces a lab's protocol file, but ${builtIn.file} has no protocol file. Leave out --mode`)
  const [unused] =
    (labs.length === 0 && filterFlagsOf(selection).length > 0) ||
    labs.some(({ lab }) => lab.runs.some(({ settings }) => 'app-dir' in settings && hasApp(settings)))
      ? []
      : (selection.appSettings ?? []).filter(({ name }) => name !== PASS_ENV)
  if (unused !== undefined)
    throw new UsageError(
      `no lab here can use --${unused.name}: this option works only together with --app, in a mode with real servers such as etcd`,
    )
  return labs
}

function describeMistakes(source: LabSource): readonly string[] {
  if (source.isOutline) return []
  return source.lab.runs
    .flatMap((labRun) => mistakesOf(labRun, modeOf(source, labRun)))
    .map((mistake) => describeLabProblem({ ...mistake, file: source.file }))
}

export function modeOf(source: LabSource, labRun: LabRun): Mode {
  const mode = source.protocols?.find(({ name }) => name === labRun.mode) ?? findMode(labRun.mode)
  if (mode === null) throw new UsageError(`${source.file}: there is no mode ${labRun.mode}`)
  return mode
}

/** A lab may be valid only in the command line's configurations, as `kill n7` is with `--nodes 7`. */
async function parseForSelection({ text, file }: LabFile, selection: LabSelection, loader: LabProtocols): Promise<ParsedWithProtocols> {
  const context = { ...labContext, appSettings: selection.appSettings, isListing: selection.isListing }
  const asWritten = await loader.parseLab(text, file, context)
  const overrides = overridesFor(selection, file)
  if (asWritten.parsed.ok || overrides === undefined || selection.update === true) return asWritten
  return loader.parseLab(text, file, { ...context, overrides })
}

/** Parses the selected labs again with the command line's configurations, which need not fit the labs that are left out. */
async function configureLabs(labs: readonly LabSource[], selection: LabSelection, loader: LabProtocols): Promise<readonly LabSource[]> {
  if (selection.overrides === undefined && filterFlagsOf(selection).length === 0) return labs
  const configured: LabSource[] = []
  const problems: string[] = []
  for (const source of labs) {
    const { file, text, lab } = source
    const { parsed, protocols, isOutline } = await loader.parseLab(text, file, {
      ...labContext,
      appSettings: selection.appSettings,
      isListing: selection.isListing,
      overrides: overridesFor(selection, file),
      selects: (name) => selectsRun(selection, file, lab.title, name),
    })
    if (!parsed.ok) problems.push(...parsed.problems.map(describeLabProblem))
    else if (parsed.lab.runs.length === 0) continue
    else if (selection.update === true && !isOutline && runNamesOf(parsed.lab).join() !== runNamesOf(lab).join())
      problems.push(`${file}: --update must run exactly the lab's own configurations, since they share its answers. Select the whole lab`)
    else configured.push({ ...source, lab: parsed.lab, protocols, ...(isOutline && { isOutline }) })
  }
  if (problems.length > 0) throw new UsageError(problems.join('\n'))
  return configured
}

function runNamesOf({ runs }: LabText): readonly string[] {
  return runs.map(({ mode, configuration }) => configuration?.name ?? mode)
}

/** Without overrides of its own, `--failed` restores the configurations that failed, which may have come from an earlier command line. */
function overridesFor({ overrides, failed = [] }: LabSelection, file: string): LabContext['overrides'] {
  if (overrides !== undefined) return overrides
  const parsed = parseMatrix(failed.flatMap((test) => (test.file === resolve(file) ? (test.configuration ?? []) : [])).join(';'))
  return parsed.ok ? { matrix: parsed.value } : undefined
}

/** Loads the bundled modes that the labs name, for `readLabs`. */
export async function bundledModesOf(selection: LabSelection): Promise<readonly Mode[]> {
  const loaded: Mode[] = []
  for (const { text, file } of selection.paths.flatMap((path) => readLabFilesAt(path, selection, () => {})))
    loaded.push(...(await bundledModesIn(text, file, withModes(labContext, loaded))))
  return loaded
}

/** Reads labs of the core modes and of `protocols`, and loads nothing. Throws a UsageError with one `file:line:` message per problem. */
export function readLabs(selection: LabSelection, protocols: readonly Mode[] = []): readonly LabSource[] {
  const omissions: Omission[] = []
  const files = selection.paths.flatMap((path) => readLabFilesAt(path, selection, (omission) => omissions.push(omission)))
  return selectLabs(
    files.map((read) => ({ ...read, protocols, parsed: parseLab(read.text, read.file, withModes(labContext, protocols)) })),
    selection,
    omissions,
  )
}

interface ParsedFile extends LabFile, ParsedWithProtocols {}

function selectLabs(files: readonly ParsedFile[], selection: LabSelection, ofFiles: readonly Omission[]): readonly LabSource[] {
  const problems: string[] = []
  const sources: LabSource[] = []
  const messages = new Set<string>()
  // All labs of a suite get the same application, or lack it, and one correction serves them all.
  const isNew = ({ message }: LabProblem): boolean => {
    const isRepeat = messages.has(message) && (message === DESCRIBE_THE_APP || (selection.appSettings ?? []).length > 0)
    messages.add(message)
    return !isRepeat
  }
  for (const { file, text, parsed, protocols, isOutline } of files) {
    if (parsed.ok)
      sources.push({ file, text, lab: parsed.lab, ...(protocols.length > 0 && { protocols }), ...(isOutline && { isOutline }) })
    else problems.push(...parsed.problems.filter(isNew).map(describeLabProblem))
  }
  const chosen = sources.filter(({ lab }) => selection.tags.length === 0 || lab.tags.some((tag) => selection.tags.includes(tag)))
  const isEmpty = problems.length === 0 && chosen.length === 0 && selection.mayBeEmpty !== true
  if (isEmpty) problems.push(emptySelectionMessage(selection, sources))
  // A lab that does not parse may have the tag.
  const ofLabs = problems.length > 0 ? [] : [...unknownTags(selection.tags, sources), ...chosen.flatMap(skippedBlocks)]
  const omissions = [...ofFiles.filter(({ file }) => file === undefined || selectsFile(selection, file)), ...ofLabs].map(locatedMessage)
  if (selection.areTests === true) problems.unshift(...omissions)
  else for (const omission of omissions) selection.note?.(omission)
  if (problems.length > 0) throw new UsageError(problems.join('\n'))
  return chosen
}

function unknownTags(tags: readonly string[], sources: readonly LabSource[]): readonly Omission[] {
  const unknown = [...new Set(tags)].filter((tag) => !sources.some(({ lab }) => lab.tags.includes(tag)))
  const wanted = tags.map((tag) => tag.toLowerCase())
  const misspelt = sources.flatMap(({ file, lab }): Omission[] => {
    const near = lab.tags.find((tag) =>
      tag
        .toLowerCase()
        .split(/\s+/)
        .some((word) => wanted.includes(word)),
    )
    if (near === undefined || lab.tags.some((tag) => tags.includes(tag))) return []
    return [{ file, message: `this lab is not selected: its tag "${near}" differs in case, or lacks a comma` }]
  })
  return [...unknown.map((tag) => ({ message: unknownTagMessage([tag], sources) })), ...misspelt]
}

function skippedBlocks({ file, text, lab, protocols = [], isOutline }: LabSource): readonly Omission[] {
  if (isOutline) return []
  const ownModes = [...protocols, ...labContext.modes].filter(({ name }) => lab.runs.some(({ mode }) => mode === name))
  const isCommand = (line: string): boolean =>
    ownModes.some((mode) => {
      const parsed = parseLine(line, { ...labContext, mode })
      return parsed.ok && parsed.command.name !== 'nothing'
    })
  return findSkippedBlocks(text, isCommand).map(({ line, why }) => ({ message: why, file, line }))
}

function emptySelectionMessage({ paths, tags }: LabSelection, sources: readonly LabSource[]): string {
  if (sources.length === 0) return `no labs in ${paths.join(', ')}: a lab is a .md file whose front matter has a line like mode: raft`
  return unknownTagMessage(tags, sources)
}

function unknownTagMessage(tags: readonly string[], sources: readonly LabSource[]): string {
  const known = [...new Set(sources.flatMap(({ lab }) => lab.tags))].sort()
  const close = nearestWord(tags[0] ?? '', known)
  return `no lab has the tag ${tags.join(' or ')}${close === undefined ? `; available tags: ${known.join(', ') || 'none'}` : `. Did you mean ${close}?`}`
}

interface LabFile {
  readonly file: string
  readonly text: string
}

function readLabFilesAt(named: string, { stdin }: LabSelection, omit: OnOmission): readonly LabFile[] {
  if (named === '-') return [{ file: '-', text: stdin ?? '' }]
  // An empty path usually comes from an unset shell variable, and would otherwise select every bundled lab.
  if (named === '') throw new UsageError('a path is empty; name a lab file or folder')
  const path = resolveLabPath(named)
  if (replacesMissingFile(named))
    omit({
      message: `there is no file ${named}, only a bundled lab of that name. Correct the path, or leave out ".md" for the bundled lab`,
    })
  try {
    if (!statSync(path).isDirectory()) return labFileAt(path, 'refuse')
    accessSync(path, constants.R_OK)
    for (const other of findMarkdownFiles(path, (file) => !isMarkdown(file)))
      if (pathKindOf(other) === 'file') reportSkipped(other, findMisnamedLab(other), omit)
    if (readdirSync(path).length === 0) omit({ file: displayPath(path), message: 'this folder is empty' })
    return findMarkdownFiles(path).flatMap((file) => labInFolder(file, omit))
  } catch (error) {
    if (error instanceof UsageError) throw error
    const { code } = error as NodeJS.ErrnoException
    throw new UsageError(code === 'ENOENT' ? `there is no ${path}${suiteHint(path)}` : `cannot read ${path}: ${code ?? String(error)}`)
  }
}

/**
 * Reads one lab file. `unreadable` says whether a file that is no valid text, like `._lab.md` from macOS, or a huge document is skipped or
 * is an error. A file that begins like a lab is never skipped.
 */
function labFileAt(path: string, unreadable: 'skip' | 'refuse'): readonly LabFile[] {
  try {
    return [{ file: displayPath(path), text: readTextFile(path) }]
  } catch (error) {
    if (!(error instanceof TextDecodingError)) throw error
    if (unreadable === 'skip' && !beginsLikeLab(path)) return []
    throw new UsageError(error.in(displayPath(path)))
  }
}

function beginsLikeLab(path: string): boolean {
  // Without its zero bytes and its byte-order mark, the start of a lab in UTF-16 or UTF-32 reads as ASCII.
  const head = headOf(path).replace(/[\0\ufffd]/g, '')
  return isLabText(head) || findLabWithoutMode(head) !== null
}

/** Reads a Markdown file found in a folder. Skips it if it is not a lab, and reports that if it may have been meant as one. */
function labInFolder(path: string, omit: OnOmission): readonly LabFile[] {
  if (pathKindOf(path) !== 'file') {
    omit({ file: displayPath(path), message: 'this is not a readable file or folder' })
    return []
  }
  const [read] = labFileAt(path, 'skip')
  if (read === undefined) return []
  if (isLabText(read.text)) return [read]
  reportSkipped(path, findLabWithoutMode(read.text), omit)
  return []
}

function reportSkipped(path: string, skipped: SkippedLab | null, omit: OnOmission): void {
  if (skipped !== null)
    omit({ message: `${skipped.why}. To leave the file out, use --exclude`, file: displayPath(path), line: skipped.line })
}
