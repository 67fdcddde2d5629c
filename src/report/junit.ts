/**
 * JUnit XML, the common subset that CI systems read: a suite for each lab and mode, a case for each block and each check. Failed is `failure`,
 * unknown is a `failure` of type unknown, environment is `error`, not run is `skipped` (LANGUAGE §5).
 */

import { alignedLines } from '../machine/aligned.ts'
import { unreachable } from '../machine/assert.ts'
import { escapeControls } from '../machine/control-characters.ts'
import { blame, cutWords, failureLines, hostLossLine, incidentLine, incidentTitle, ribbonLine } from './format.ts'
import { statusOfCheck, unexplained } from './outcome.ts'
import type { CaseResult, CaseStatus, CheckResult, Incident, RunResult, SuiteResult } from './result.ts'
import { tableCells, verdictTableOf } from './verdict-table.ts'
import { withoutWorkflowCommands } from './workflow-commands.ts'

interface TestCase {
  readonly name: string
  readonly file: string
  readonly line: number
  readonly seconds: number
  readonly status: CaseStatus
  /** For failure and error: `failed unknown environment death finding time-limit interrupted`. */
  readonly type: string
  readonly message: string
  /** Begins with the reason or holds it: GitLab shows the body alone. */
  readonly body: string
}

export function toJunit(run: RunResult): string {
  const suites = run.suites.map((suite) => ({ suite, cases: casesOf(suite) }))
  const missing = (run.missing ?? []).map(missingCase)
  const all = [...suites.flatMap(({ cases }) => cases), ...missing]
  const xml = [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="splitbrain" ${counts(all)} time="${seconds(run.ms)}">`,
    ...suites.flatMap(({ suite, cases }) => suiteLines(run, suite, cases)),
    ...missingSuite(missing),
    ...tableSuite(run),
    '</testsuites>',
    '',
  ].join('\n')
  // The file may be printed into a CI log.
  return withoutWorkflowCommands(xml, characterReference)
}

/** A CI system that reads only this file must not show green where a machine was lost. */
function missingSuite(cases: readonly TestCase[]): readonly string[] {
  if (cases.length === 0) return []
  return [
    `  <testsuite name="missing parts" ${counts(cases)} time="0">`,
    ...cases.flatMap((one) => caseLines(one, 'join')),
    '  </testsuite>',
  ]
}

function missingCase(why: string): TestCase {
  return { name: why, file: 'result.json', line: 1, seconds: 0, status: 'unknown', type: 'unknown', message: why, body: why }
}

/** Modes side by side, as text, where some lab ran in several: a suite without cases, since each is counted in its own. */
function tableSuite(run: RunResult): readonly string[] {
  const table = verdictTableOf(run)
  if (table.labs.every(({ verdicts }) => verdicts.length === 0)) return []
  return [
    '  <testsuite name="verdicts, modes side by side" tests="0" failures="0" errors="0" skipped="0" time="0">',
    `    <system-out>${escapeText(alignedLines(tableCells(table)).join('\n'))}</system-out>`,
    '  </testsuite>',
  ]
}

function suiteLines(run: RunResult, suite: SuiteResult, cases: readonly TestCase[]): readonly string[] {
  const name = `${suite.title} ${modeAndRound(suite)}`
  const classname = `${className(suite.file)} ${modeAndRound(suite)}`
  const properties = {
    seed: suite.seed,
    mode: suite.mode,
    nodes: String(suite.nodes),
    node: run.node,
    version: run.version,
    patience: String(run.patience),
    reproduce: suite.reproduce,
    ...suite.settings,
  }
  return [
    `  <testsuite name="${escapeXml(name)}" file="${escapeXml(suite.file)}" ${counts(cases)} time="${seconds(suite.ms)}" timestamp="${escapeXml(run.startedAt)}">`,
    '    <properties>',
    ...Object.entries(properties).map(([key, value]) => `      <property name="${escapeXml(key)}" value="${escapeXml(value)}"/>`),
    '    </properties>',
    ...cases.flatMap((one) => caseLines(one, classname)),
    `    <system-out>${escapeText(transcript(suite))}</system-out>`,
    '  </testsuite>',
  ]
}

/**
 * `labs.dynamo.cap` of `labs/dynamo/cap.md`: Jenkins takes what stands before the last dot for a package, so dots part folders and nothing else.
 */
function className(file: string): string {
  const parts = file.replace(/\.md$/, '').split('/')
  return parts
    .filter((part) => part !== '')
    .map((part) => part.replaceAll('.', '·'))
    .join('.')
}

function modeAndRound({ mode, round }: SuiteResult): string {
  return `[${mode}]${round > 1 ? ` round ${round}` : ''}`
}

/** CI systems know a case by its class and name, and keep one of those that share both: a later block of a heading has a number. */
function casesOf(suite: SuiteResult): readonly TestCase[] {
  const times = new Map<string, number>()
  return allCases(suite).map((one) => {
    const time = (times.get(one.name) ?? 0) + 1
    times.set(one.name, time)
    return time === 1 ? one : { ...one, name: `${one.name} (${time})` }
  })
}

function allCases(suite: SuiteResult): readonly TestCase[] {
  const cases = [
    ...suite.cases.map((one) => blockCase(one, suite)),
    ...suite.checks.map((one) => checkCase(one, suite)),
    ...unexplained(suite).map((one) => incidentCase(one, suite)),
  ]
  const cut = cutWords(suite)
  if (cut === null) return cases
  const ended: TestCase = {
    name: cut.title,
    file: suite.file,
    line: cut.line,
    seconds: 0,
    status: suite.cut === 'interrupted' ? 'environment' : 'failed',
    type: suite.cut,
    message: cut.why,
    body: `${cut.why}\n${again(suite)}`,
  }
  return [...cases, ended]
}

function blockCase(block: CaseResult, suite: SuiteResult): TestCase {
  const { file, line, heading, status } = block
  const calm = status === 'passed' || status === 'skipped'
  return {
    name: heading,
    file,
    line,
    seconds: block.ms / 1000,
    status,
    type: status,
    message: calm ? (block.why ?? '') : blame(block),
    body: calm ? '' : failureLines(block, suite).join('\n'),
  }
}

function checkCase(check: CheckResult, suite: SuiteResult): TestCase {
  const status = statusOfCheck(check)
  const witness = check.witness.map((event) => JSON.stringify(event))
  return {
    name: `check ${check.name}`,
    file: suite.file,
    line: 1,
    seconds: 0,
    status,
    type: status,
    message: check.why,
    body: [check.why, ...witness, again(suite)].join('\n'),
  }
}

function incidentCase(incident: Incident, suite: SuiteResult): TestCase {
  return {
    name: incidentTitle(incident),
    file: suite.file,
    line: 1,
    seconds: 0,
    status: 'failed',
    type: incident.kind,
    message: incidentLine(incident),
    body: `${incidentLine(incident)}\n${again(suite)}`,
  }
}

function again({ reproduce }: SuiteResult): string {
  return `again     ${reproduce}`
}

function caseLines(one: TestCase, classname: string): readonly string[] {
  const open = `    <testcase name="${escapeXml(one.name)}" classname="${escapeXml(classname)}" file="${escapeXml(one.file)}" line="${one.line}" time="${one.seconds.toFixed(3)}"`
  const inner = outcomeLine(one)
  return inner === null ? [`${open}/>`] : [`${open}>`, `      ${inner}`, '    </testcase>']
}

function outcomeLine(one: TestCase): string | null {
  switch (one.status) {
    case 'passed':
      return null
    case 'skipped':
      return `<skipped message="${escapeXml(one.message)}"/>`
    case 'failed':
    case 'unknown':
      return `<failure type="${one.type}" message="${escapeXml(one.message)}">${escapeText(one.body)}</failure>`
    case 'environment':
      return `<error type="${one.type}" message="${escapeXml(one.message)}">${escapeText(one.body)}</error>`
    default:
      return unreachable(one.status)
  }
}

/** What was typed and answered, block by block, and the ribbon. */
function transcript(suite: SuiteResult): string {
  const blocks = suite.cases.flatMap((one) => [`## ${one.heading}`, ...one.commands.flatMap((c) => [`> ${c.command}`, c.actual])])
  return [...blocks, ribbonLine(suite.ribbon), hostLossLine(suite.hostLoss) ?? ''].join('\n')
}

function counts(cases: readonly TestCase[]): string {
  const of = (...statuses: readonly CaseStatus[]): number => cases.filter((one) => statuses.includes(one.status)).length
  return `tests="${cases.length}" failures="${of('failed', 'unknown')}" errors="${of('environment')}" skipped="${of('skipped')}"`
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(3)
}

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }

/** Right in text and in attributes. XML 1.0 has no way to write most control characters, so they are shown as escapes. */
export function escapeXml(text: string): string {
  return escapeControls(text)
    .replace(/[&<>"]/g, (char) => entities[char] ?? char)
    .replace(/[\t\n]/g, characterReference)
}

function characterReference(char: string): string {
  return `&#${char.charCodeAt(0)};`
}

/** In text a line feed may stand as itself, which keeps the file readable; an attribute would turn it into a blank. */
function escapeText(text: string): string {
  return escapeXml(text).replaceAll('&#10;', '\n')
}
