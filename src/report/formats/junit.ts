/**
 * Writes results as JUnit XML: one test suite per lab and mode, and one test case per command block or check. The format has no standard.
 * `file` and `line` on `testcase`, and `skipped` on `testsuites`, are common extensions that the strict schema `junit-10.xsd` lacks.
 * A failed or unknown result becomes `failure`, an environment problem `error`, and a case that did not run `skipped`.
 * JUnit has no warnings, so a strict warning is a `failure` too, and any other is a line of output.
 */

import { caveatOf, caveatsOfSuite } from '../caveats.ts'
import { statusOfCheck, unexplainedIncidents } from '../exit-codes.ts'
import { characterReference, escapeMarkup } from '../markup-escaping.ts'
import type { CaseResult, CaseStatus, RunResult, SuiteResult } from '../result.ts'
import { runName } from '../run-name.ts'
import { tablesOf } from '../run-tables.ts'
import { selectionWarningsOf } from '../run-warnings.ts'
import type { LabNote, LabWarning } from '../warning.ts'
import { adviceLines } from './diagnosis-phrases.ts'
import { causeLines } from './explanation-text.ts'
import {
  describeEarlyEnd,
  dilationLine,
  failureLines,
  failureSummary,
  formatHealthTimeline,
  hostLossLine,
  incidentLine,
  incidentTitle,
} from './reporter-phrases.ts'
import { caveatLine, describeExercised, locatedMessage, NO_VERDICT_WHEN_STRICT, noteLine, warningLine } from './scope-phrases.ts'
import { describeSearchScope } from './search-phrases.ts'
import { describeSimulation } from './simulation-phrases.ts'
import { textTables } from './text-tables.ts'
import { withoutWorkflowCommands } from './workflow-command-escaping.ts'

interface TestCase {
  readonly name: string
  readonly file: string
  readonly line: number
  readonly seconds: number
  readonly status: CaseStatus
  /** The `type` attribute of a failure or error: failed, unknown, environment, death, finding, time-limit or interrupted. */
  readonly type: string
  readonly message: string
  /** The text inside the `failure` or `error` element. It must include the reason, because GitLab shows nothing else. */
  readonly body: string
  /** The text inside the test case's `system-out`: what a check's pass leaves open. */
  readonly output?: string
}

export function toJunit(run: RunResult): string {
  const suites = run.suites.map((suite) => ({ suite, cases: uniquelyNamed(allCases(suite)) }))
  const missing = (run.missing ?? []).map(missingCase)
  const warned = uniquelyNamed(
    selectionWarningsOf(run)
      .filter(({ strict }) => strict)
      .map(warningCase),
  )
  const all = [...suites.flatMap(({ cases }) => cases), ...missing, ...warned]
  const xml = [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="splitbrain" ${countAttributes(all)} time="${seconds(run.ms)}">`,
    ...suites.flatMap(({ suite, cases }) => suiteLines(run, suite, cases)),
    ...missingSuite(missing),
    ...runWarningsSuite(run, warned),
    ...tableSuite(run),
    '</testsuites>',
    '',
  ].join('\n')
  // Neutralise GitHub Actions commands, since the file may be printed into a CI log.
  return withoutWorkflowCommands(xml, characterReference)
}

/** Reports the missing parts of a split CI run as failed tests. Otherwise a CI system that reads only this file would show success. */
function missingSuite(cases: readonly TestCase[]): readonly string[] {
  if (cases.length === 0) return []
  return [
    `  <testsuite name="missing parts" ${countAttributes(cases)} time="0">`,
    ...cases.flatMap((item) => caseLines(item, 'join')),
    '  </testsuite>',
  ]
}

function missingCase(why: string): TestCase {
  return { name: why, file: 'result.json', line: 1, seconds: 0, status: 'unknown', type: 'unknown', message: why, body: why }
}

/** Reports the warnings that belong to no lab. */
function runWarningsSuite({ warnings = [] }: RunResult, cases: readonly TestCase[]): readonly string[] {
  if (warnings.length === 0) return []
  return [
    `  <testsuite name="warnings" ${countAttributes(cases)} time="0">`,
    ...cases.flatMap((item) => caseLines(item, 'run')),
    ...warningOutput(warnings),
    '  </testsuite>',
  ]
}

function warningCase(warning: LabWarning): TestCase {
  const { code, file = 'result.json', line = 1, message } = warning
  const body = `${locatedMessage(warning)}\n${NO_VERDICT_WHEN_STRICT}`
  return { name: `warning ${code}`, file, line, seconds: 0, status: 'unknown', type: 'unknown', message, body }
}

function warningOutput(warnings: readonly LabWarning[], notes: readonly LabNote[] = []): readonly string[] {
  const lines = [...warnings.map(warningLine), ...notes.map(noteLine)]
  return lines.length === 0 ? [] : [`    <system-err>${escapeText(lines.join('\n'))}</system-err>`]
}

/** Returns an extra suite without tests, whose output is the tables that compare modes or configurations, if there are any. */
function tableSuite(run: RunResult): readonly string[] {
  const tables = tablesOf(run, 'text')
  const lines = ['verdict', 'comparison'].flatMap((wanted) => textTables(tables.filter(({ kind }) => kind === wanted)))
  if (lines.length === 0) return []
  return [
    '  <testsuite name="verdicts, modes side by side" tests="0" failures="0" errors="0" skipped="0" time="0">',
    `    <system-out>${escapeText(lines.join('\n'))}</system-out>`,
    '  </testsuite>',
  ]
}

function suiteLines(run: RunResult, suite: SuiteResult, cases: readonly TestCase[]): readonly string[] {
  const name = `${suite.testName ?? suite.title} ${modeAndRound(suite)}`
  const classname = `${suite.testName ?? className(suite.file)} ${withoutDots(modeAndRound(suite))}`
  const properties = {
    seed: suite.seed,
    mode: suite.mode,
    nodes: String(suite.nodes),
    node: run.node,
    version: run.version,
    patience: String(run.patience),
    reproduce: suite.reproduce,
    ...(suite.exercised !== undefined && { exercised: describeExercised(suite.exercised) }),
    ...(suite.search !== undefined && { searched: describeSearchScope(suite) }),
    ...suite.settings,
    ...simulationProperties(suite),
  }
  return [
    `  <testsuite name="${escapeXml(name)}" file="${escapeXml(suite.file)}" ${countAttributes(cases)} time="${seconds(suite.ms)}" timestamp="${escapeXml(run.startedAt)}">`,
    '    <properties>',
    ...Object.entries(properties).map(([key, value]) => `      <property name="${escapeXml(key)}" value="${escapeXml(value)}"/>`),
    '    </properties>',
    ...cases.flatMap((item) => caseLines(item, classname)),
    `    <system-out>${escapeText(transcript(suite))}</system-out>`,
    ...warningOutput(suite.warnings ?? [], suite.notes ?? []),
    '  </testsuite>',
  ]
}

function simulationProperties({ simulated }: SuiteResult): Readonly<Record<string, string>> {
  if (simulated === undefined) return {}
  const { timing, hash } = simulated
  return { simulated: 'true', 'simulated.timing': String(timing), ...(hash !== undefined && { 'simulated.hash': hash }) }
}

/** Maps `labs/dynamo/cap.md` to `labs.dynamo.cap`. */
function className(file: string): string {
  const parts = file.replace(/\.md$/, '').split('/')
  return parts
    .filter((part) => part !== '')
    .map(withoutDots)
    .join('.')
}

/** Jenkins reads dots as package separators, so dots inside names are replaced. */
function withoutDots(name: string): string {
  return name.replaceAll('.', '·')
}

function modeAndRound({ round, ...suite }: SuiteResult): string {
  return `[${runName(suite)}]${round > 1 ? ` round ${round}` : ''}`
}

/** Returns the test cases with a number added to repeated names, because CI systems keep only one case per class and name. */
function uniquelyNamed(cases: readonly TestCase[]): readonly TestCase[] {
  const occurrences = new Map<string, number>()
  return cases.map((item) => {
    const occurrence = (occurrences.get(item.name) ?? 0) + 1
    occurrences.set(item.name, occurrence)
    return occurrence === 1 ? item : { ...item, name: `${item.name} (${occurrence})` }
  })
}

function allCases(suite: SuiteResult): readonly TestCase[] {
  const ofSuite = (name: string, status: CaseStatus, type: string, message: string, details: readonly string[] = []): TestCase => {
    const body = [message, ...details, `again     ${suite.reproduce}`, ...adviceLines(suite)].join('\n')
    return { name, file: suite.file, line: 1, seconds: 0, status, type, message, body }
  }
  const checks = suite.checks.map((check) => {
    const witness = check.witness.map((event) => JSON.stringify(event))
    const details = [...(check.cause === undefined ? [] : causeLines(check.cause)), ...witness]
    const status = statusOfCheck(check)
    const item = { ...ofSuite(`check ${check.name}`, status, status, check.why, details), line: check.line ?? 1 }
    const notRuledOut = caveatOf(check)
    return notRuledOut === undefined ? item : { ...item, output: caveatLine({ name: check.name, notRuledOut }) }
  })
  const incidents = unexplainedIncidents(suite).map((item) => ofSuite(incidentTitle(item), 'failed', item.kind, incidentLine(item)))
  const warned = suite.strict ? (suite.warnings ?? []).map(warningCase) : []
  const cases = [...suite.cases.map((item) => blockCase(item, suite)), ...checks, ...incidents, ...warned]
  const cut = describeEarlyEnd(suite)
  if (cut === null) return cases
  return [...cases, { ...ofSuite(cut.title, suite.cut === 'interrupted' ? 'environment' : 'failed', suite.cut, cut.why), line: cut.line }]
}

function blockCase(block: CaseResult, suite: SuiteResult): TestCase {
  const { file, line, heading, status } = block
  const isOk = status === 'passed' || status === 'skipped'
  return {
    name: heading,
    file,
    line,
    seconds: block.ms / 1000,
    status,
    type: status,
    message: isOk ? (block.why ?? suite.skipped ?? '') : failureSummary(block),
    body: isOk ? '' : [...failureLines(block, suite), ...adviceLines(suite)].join('\n'),
  }
}

function caseLines(item: TestCase, classname: string): readonly string[] {
  const open = `    <testcase name="${escapeXml(item.name)}" classname="${escapeXml(classname)}" file="${escapeXml(item.file)}" line="${item.line}" time="${item.seconds.toFixed(3)}"`
  const output = item.output === undefined ? null : `<system-out>${escapeText(item.output)}</system-out>`
  const inner = [outcomeLine(item), output].filter((line) => line !== null)
  return inner.length === 0 ? [`${open}/>`] : [`${open}>`, ...inner.map((line) => `      ${line}`), '    </testcase>']
}

function outcomeLine(item: TestCase): string | null {
  if (item.status === 'passed') return null
  if (item.status === 'skipped') return `<skipped message="${escapeXml(item.message)}"/>`
  const element = item.status === 'environment' ? 'error' : 'failure'
  return `<${element} type="${item.type}" message="${escapeXml(item.message)}">${escapeText(item.body)}</${element}>`
}

function transcript(suite: SuiteResult): string {
  const blocks = suite.cases.flatMap((item) => [`## ${item.heading}`, ...item.commands.flatMap((c) => [`> ${c.command}`, c.actual])])
  const label = suite.simulated === undefined ? [] : [describeSimulation(suite.simulated)]
  return [
    ...label,
    ...blocks,
    ...caveatsOfSuite(suite).map(caveatLine),
    ...(suite.departure ?? []),
    formatHealthTimeline(suite.ribbon),
    suite.dilation ? dilationLine(suite.dilation) : '',
    hostLossLine(suite.hostLoss) ?? '',
  ].join('\n')
}

function countAttributes(cases: readonly TestCase[]): string {
  const countOf = (...statuses: readonly CaseStatus[]): number => cases.filter((item) => statuses.includes(item.status)).length
  return `tests="${cases.length}" failures="${countOf('failed', 'unknown')}" errors="${countOf('environment')}" skipped="${countOf('skipped')}"`
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(3)
}

/** Escapes a string for use in XML text or attribute values. */
export function escapeXml(text: string): string {
  return escapeMarkup(text, /[&<>"\t\n]/g)
}

/** Escapes XML text, keeping line feeds for readability. Not for attributes, where line feeds would become spaces. */
function escapeText(text: string): string {
  return escapeXml(text).replaceAll('&#10;', '\n')
}
