/** Formats results for GitHub Actions: annotations on the lines of lab files, and the Markdown step summary. */
import { isAbsolute } from 'node:path'
import { escapeControls } from '../../util/control-characters.ts'
import { COMPARISON_COLUMNS, comparisonOf } from '../comparison-table.ts'
import { statusOfCheck, suiteLabel, unexplainedIncidents } from '../exit-codes.ts'
import { adviceOf, FAILOVER_COLUMNS, failoverCells, isFailoverSuite } from '../failover-table.ts'
import type { RunResult, SuiteResult } from '../result.ts'
import { runName } from '../run-name.ts'
import { type RunWarning, warningsOfRun } from '../run-warnings.ts'
import { verdictTableOf, withoutConfigurations } from '../verdict-table.ts'
import {
  describeEarlyEnd,
  failureLocation,
  failureSummary,
  formatHealthTimeline,
  formatReportDuration,
  incidentLine,
  incidentTitle,
} from './reporter-phrases.ts'
import { describeExercised, locatedMessage, NO_VERDICT_WHEN_STRICT } from './scope-phrases.ts'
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
  ]
}

function annotationOfWarning({ code, message, file, line = 1, strict }: RunWarning): Annotation {
  return { file, line, title: `warning ${code}`, message: strict ? `${message}\n${NO_VERDICT_WHEN_STRICT}` : message }
}

function workflowCommands(level: 'error' | 'warning', annotations: readonly Annotation[]): readonly string[] {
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
  return file === undefined || file === '-' || isAbsolute(file) ? '' : `file=${escapeProperty(file)},line=${line},`
}

function annotationsOfSuite(suite: SuiteResult): readonly Annotation[] {
  const annotation = (title: string, why: string, { file, line } = { file: suite.file, line: 1 }): Annotation => ({
    file,
    line,
    title: `${title} [${runName(suite)}]`,
    message: [why, ...adviceOf(suite), suite.reproduce].join('\n'),
  })
  const blocks = suite.cases.filter((one) => one.status !== 'passed' && one.status !== 'skipped')
  const checks = suite.checks.filter((check) => statusOfCheck(check) !== 'passed')
  const cut = describeEarlyEnd(suite)
  return [
    ...blocks.map((one) => annotation(one.heading, failureSummary(one), failureLocation(one))),
    ...checks.map((check) => annotation(`${check.name} is ${check.verdict}`, check.why)),
    ...unexplainedIncidents(suite).map((one) => annotation(incidentTitle(one), incidentLine(one))),
    ...(cut === null ? [] : [annotation(cut.title, cut.why, { file: suite.file, line: cut.line })]),
  ]
}

interface TableLayout {
  readonly head: readonly string[]
  readonly cellsOf: (suite: SuiteResult) => readonly string[]
}

const FAILOVER_LAYOUT: TableLayout = {
  head: ['fault', 'mode', 'result', ...FAILOVER_COLUMNS, 'advice'],
  cellsOf: (suite) => [suite.title, runName(suite), suiteLabel(suite), ...failoverCells(suite), adviceOf(suite).join(' ')],
}

function labLayout({ suites }: RunResult): TableLayout {
  const hasExercised = suites.some(({ exercised }) => exercised !== undefined)
  return {
    head: ['lab', 'mode', 'result', 'time', 'observed health', ...(hasExercised ? ['exercised'] : [])],
    cellsOf: (suite) => [
      ...[suite.title, runName(suite), suiteLabel(suite), formatReportDuration(suite.ms), formatHealthTimeline(suite.ribbon)],
      ...(hasExercised ? [suite.exercised === undefined ? '–' : describeExercised(suite.exercised)] : []),
    ],
  }
}

export function githubStepSummary(run: RunResult): string {
  const { head, cellsOf } = isFailoverSuite(run) ? FAILOVER_LAYOUT : labLayout(run)
  const lines = [`| ${head.join(' | ')} |`, `|${'---|'.repeat(head.length)}`]
  const warnings = warningList(warningsOfRun(run))
  let length = warnings.join('\n').length
  for (const [at, suite] of run.suites.entries()) {
    const row = `| ${cellsOf(suite).map(escapeCell).join(' | ')} |`
    length += row.length
    if (length > MAX_SUMMARY_CHARS) {
      lines.push('', `and ${run.suites.length - at} more`)
      break
    }
    lines.push(row)
  }
  lines.push(...warnings, ...modeComparisonTables(run, MAX_SUMMARY_CHARS - length))
  return `${lines.join('\n')}\n`
}

function warningList(warnings: readonly RunWarning[]): readonly string[] {
  if (warnings.length === 0) return []
  const items = warnings
    .slice(0, MAX_SUMMARY_WARNINGS)
    .map((warning) => `- ${escapeCell(`${warning.code}: ${locatedMessage(warning)}`.slice(0, MAX_WARNING_CHARS))}`)
  const others = warnings.length - items.length
  const consequence = warnings.some(({ strict }) => strict) ? ` (${NO_VERDICT_WHEN_STRICT})` : ''
  return ['', `**Warnings**${consequence}`, '', ...items, ...(others === 0 ? [] : [`- and ${others} more`])]
}

/** Adds a verdict table for each lab that ran in several modes or configurations, until the size limit is reached. */
function modeComparisonTables(run: RunResult, maxChars: number): readonly string[] {
  const lines: string[] = []
  let remaining = maxChars
  for (const table of [...configurationTables(run), ...modeTables(run)]) {
    remaining -= table.join('\n').length
    if (remaining < 0) break
    lines.push(...table)
  }
  return lines
}

function configurationTables(run: RunResult): readonly (readonly string[])[] {
  const { labs = [], notes = [] } = comparisonOf(run) ?? {}
  return labs.map(({ title, rows }) => [...markdownTable([title, ...COMPARISON_COLUMNS.slice(1)], rows), '', ...notes.map(escapeCell)])
}

function modeTables(run: RunResult): readonly (readonly string[])[] {
  const labs = verdictTableOf(withoutConfigurations(run)).labs.filter(({ verdicts }) => verdicts.length > 0)
  return labs.map(({ title, result, verdicts }) => {
    const modes = Object.keys(result)
    const rows = [{ name: 'result', byMode: result }, ...verdicts].map(({ name, byMode }) => [
      name,
      ...modes.map((mode) => byMode[mode] ?? '–'),
    ])
    return markdownTable([title, ...modes], rows)
  })
}

function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): readonly string[] {
  const row = (cells: readonly string[]): string => `| ${cells.map(escapeCell).join(' | ')} |`
  return ['', row(head), `|${'---|'.repeat(head.length)}`, ...rows.map(row)]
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
