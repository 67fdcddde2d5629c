/** Formats results for GitHub Actions: annotations on the lines of lab files, and the Markdown step summary. */

import { isAbsolute } from 'node:path'
import { escapeControls } from '../../util/control-characters.ts'
import { exit } from '../../util/exit-code-table.ts'
import { caveatsOfSuite } from '../caveats.ts'
import { exitOfSuite, statusOfCheck, unexplainedIncidents } from '../exit-codes.ts'
import type { RunResult, SuiteResult } from '../result.ts'
import { runName } from '../run-name.ts'
import { notesOfRun } from '../run-notes.ts'
import { tablesOf } from '../run-tables.ts'
import { type RunWarning, warningsOfRun } from '../run-warnings.ts'
import { describeConstants, type Table } from '../table.ts'
import type { LabNote } from '../warning.ts'
import { adviceLines, placeOfLogs } from './diagnosis-phrases.ts'
import { describeEarlyEnd, failureLocation, failureSummary, incidentLine, incidentTitle } from './reporter-phrases.ts'
import { caveatLine, locatedMessage, NO_VERDICT_WHEN_STRICT } from './scope-phrases.ts'
import { describeSimulation } from './simulation-phrases.ts'
import { withoutWorkflowCommands } from './workflow-command-escaping.ts'

/** GitHub shows ten annotations of each level per step and drops the rest. */
const MAX_ANNOTATIONS = 10
/** GitHub discards a step summary over 1024 KB. At up to 4 bytes per character, this many characters stay safely below that. */
const MAX_SUMMARY_CHARS = 200_000
const MAX_SUMMARY_WARNINGS = 50
const MAX_WARNING_CHARS = 500

interface Annotation {
  readonly file: string | undefined
  readonly line: number
  readonly title: string
  readonly message: string
}

/** A strict warning is an error, because it fails the job. */
export function githubAnnotations(run: RunResult): readonly string[] {
  const warnings = warningsOfRun(run)
  const errors = [...run.suites.flatMap(annotationsOfSuite), ...warnings.filter(({ strict }) => strict).map(annotationOfWarning)]
  return [
    ...workflowCommands('error', errors),
    ...workflowCommands('warning', warnings.filter(({ strict }) => !strict).map(annotationOfWarning)),
    ...workflowCommands('notice', notesOfRun(run).map(annotationOfNote)),
  ]
}

function annotationOfWarning({ code, message, file, line = 1, strict }: RunWarning): Annotation {
  return { file, line, title: `warning ${code}`, message: strict ? `${message}\n${NO_VERDICT_WHEN_STRICT}` : message }
}

function annotationOfNote({ code, message, file, line = 1 }: LabNote): Annotation {
  return { file, line, title: `note ${code}`, message }
}

function workflowCommands(level: 'error' | 'warning' | 'notice', annotations: readonly Annotation[]): readonly string[] {
  return annotations
    .slice(0, MAX_ANNOTATIONS)
    .map(
      ({ file, line, title, message }) =>
        `::${level} ${locationProperties(file, line)}title=${escapeProperty(title)}::${escapeData(message)}`,
    )
}

/**
 * Formats an annotation's `file` and `line` properties. GitHub needs a path inside the repository, so the result is empty for standard
 * input or a file outside it.
 */
function locationProperties(file: string | undefined, line: number): string {
  const isInRepository = file !== undefined && file !== '-' && !isAbsolute(file) && !file.startsWith('../')
  return isInRepository ? `file=${escapeProperty(file)},line=${line},` : ''
}

function annotationsOfSuite(suite: SuiteResult): readonly Annotation[] {
  const label = suite.simulated === undefined ? '' : ` ${describeSimulation(suite.simulated)}`
  const annotation = (title: string, why: string, { file, line } = { file: suite.file, line: 1 }): Annotation => ({
    file,
    line,
    title: `${title} [${runName(suite)}]${label}`,
    message: [why, ...adviceLines(suite), suite.reproduce].join('\n'),
  })
  const blocks = suite.cases.filter((one) => one.status !== 'passed' && one.status !== 'skipped')
  const checks = suite.checks.filter((check) => statusOfCheck(check) !== 'passed')
  const cut = describeEarlyEnd(suite)
  return [
    ...blocks.map((one) => annotation(one.heading, failureSummary(one), failureLocation(one))),
    ...checks.map((check) => annotation(`${check.name} is ${check.verdict}`, check.why, { file: suite.file, line: check.line ?? 1 })),
    ...unexplainedIncidents(suite).map((one) => annotation(incidentTitle(one), incidentLine(one))),
    ...(cut === null ? [] : [annotation(cut.title, cut.why, { file: suite.file, line: cut.line })]),
  ]
}

/** The caveats and warnings follow the list of suites. At the size limit, that list is cut off, and the other tables are left out. */
export function githubStepSummary(run: RunResult): string {
  const [[head = '', rule = '', ...rows] = [], ...others] = tablesOf(run, 'document').map(markdownTable)
  const lines = [head, rule]
  const warnings = [...caveatList(run), ...warningList(warningsOfRun(run)), ...messageList('**Notes**', notesOfRun(run)), ...logList(run)]
  let length = warnings.join('\n').length
  for (const [at, row] of rows.entries()) {
    length += row.length
    if (length > MAX_SUMMARY_CHARS) {
      lines.push('', `and ${rows.length - at} more`)
      break
    }
    lines.push(row)
  }
  lines.push(...warnings)
  for (const table of others) {
    length += table.join('\n').length + 1
    if (length > MAX_SUMMARY_CHARS) break
    lines.push('', ...table)
  }
  return `${lines.join('\n')}\n`
}

/** The rounds of a lab may have the same caveat, which is listed once. */
function caveatList({ suites, omitted }: RunResult): readonly string[] {
  const listed = suites.flatMap((suite) =>
    caveatsOfSuite(suite).map((caveat) => `${suite.title} [${runName(suite)}]: ${caveatLine(caveat)}`),
  )
  const earlier = (omitted?.caveats ?? []).map((caveat) => `an earlier round: ${caveatLine(caveat)}`)
  return bulletList('**Not ruled out**', [...new Set([...listed, ...earlier])])
}

function logList({ suites }: RunResult): readonly string[] {
  const unpassed = suites.filter((suite) => suite.omitsLogs === true && exitOfSuite(suite) !== exit.passed)
  return bulletList(
    '**Logs**',
    unpassed.map((suite) => `${suite.title} [${runName(suite)}]: ${placeOfLogs(suite)}`),
  )
}

function warningList(warnings: readonly RunWarning[]): readonly string[] {
  const consequence = warnings.some(({ strict }) => strict) ? ` (${NO_VERDICT_WHEN_STRICT})` : ''
  return messageList(`**Warnings**${consequence}`, warnings)
}

function messageList(heading: string, messages: readonly (RunWarning | LabNote)[]): readonly string[] {
  return bulletList(
    heading,
    messages.map((one) => `${one.code}: ${locatedMessage(one)}`),
  )
}

function bulletList(heading: string, texts: readonly string[]): readonly string[] {
  if (texts.length === 0) return []
  const items = texts.slice(0, MAX_SUMMARY_WARNINGS).map((text) => `- ${escapeCell(text.slice(0, MAX_WARNING_CHARS))}`)
  const others = texts.length - items.length
  return ['', heading, '', ...items, ...(others === 0 ? [] : [`- and ${others} more`])]
}

/** The title takes the place of the first column's name. */
function markdownTable(table: Table): readonly string[] {
  const { title, head, rows } = table
  const notes = [...describeConstants(table), ...table.notes]
  const row = (cells: readonly string[]): string => `| ${cells.map(escapeCell).join(' | ')} |`
  const lines = [row(title === null ? head : [title, ...head.slice(1)]), `|${'---|'.repeat(head.length)}`, ...rows.map(row)]
  return notes.length === 0 ? lines : [...lines, '', ...notes.map(escapeCell)]
}

/** Matches GitHub Markdown's inline markup: emphasis, code, links, images, HTML, entities, tables, math and autolinks. */
const MARKUP = /[\\`*_~[\]()!<>&|#$:@]|(?<=www)\./gi

function escapeCell(text: string): string {
  return escapeControls(text.replace(/[\r\n]+/g, ' ')).replace(MARKUP, (char) => (char === '<' ? '&lt;' : `\\${char}`))
}

/** Escapes an annotation's message. Any `::command::` inside it is disabled too, since GitHub's runner logs the message unescaped. */
function escapeData(text: string): string {
  return withoutWorkflowCommands(escapeControls(text)).replaceAll('%', '%25').replaceAll('\n', '%0A')
}

function escapeProperty(text: string): string {
  return escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C')
}
