/** The terminal reporter: live progress, failure details after each suite, and a final verdict table. */

import { abridgeProof, formatCycle, formatVerdict } from '../../checkers/explain/verdict-format.ts'
import { unreachable } from '../../protocol/assert.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import { plural } from '../../util/plural.ts'
import { caveatsOfSuite } from '../caveats.ts'
import { countSuites, exitOfRun, exitOfSuite, statusOfCheck, unexplainedIncidents } from '../exit-codes.ts'
import { describeOutage } from '../outage.ts'
import type { CaseResult, CaseStatus, CheckResult, RunEvent, RunResult, SuiteResult } from '../result.ts'
import { runName } from '../run-name.ts'
import { notesOfRun } from '../run-notes.ts'
import { tablesOf } from '../run-tables.ts'
import { warningsOfRun } from '../run-warnings.ts'
import { shortLabLines } from '../short-lab-coverage.ts'
import { significantStalls } from '../stalls.ts'
import { adviceLines } from './diagnosis-phrases.ts'
import { causeLines } from './explanation-text.ts'
import {
  commandAtEarlyEnd,
  dilationLine,
  failureLines,
  failureLocation,
  formatCheckVerdict,
  formatHealthTimeline,
  formatReportDuration,
  hostLossLine,
  incidentLine,
  stallLine,
  withoutLog,
} from './reporter-phrases.ts'
import { caveatLine, chaosCoverageLines, describeExercised, NO_VERDICT_WHEN_STRICT, noteLine, warningLine } from './scope-phrases.ts'
import { searchCoverageLines, searchFindingLines } from './search-phrases.ts'
import { describeSimulation } from './simulation-phrases.ts'
import { textTables } from './text-tables.ts'

const SUGGESTED_TIMINGS = 200
const MAX_CLIENT_ERRORS = 5
const STATUS_GLYPHS: Readonly<Record<CaseStatus, string>> = { passed: '✓', failed: '✗', unknown: '?', skipped: '-', environment: '!' }

/**
 * Returns the lines to print for a run event. If suites run in parallel (`jobs` > 1), each is printed whole when it ends, so that their
 * lines do not interleave.
 */
export function progressLines(event: RunEvent, jobs: number): readonly string[] {
  switch (event.type) {
    case 'suite-start':
      return jobs > 1 ? [] : ['', suiteTitle(event)]
    case 'command':
      return commandLines(event, jobs)
    case 'progress':
      return []
    case 'case-end':
      return jobs > 1 ? [] : [caseLine(event.result)]
    case 'suite-end':
      return jobs > 1
        ? ['', suiteTitle(event.result), ...event.result.cases.map(caseLine), ...suiteEnd(event.result)]
        : suiteEnd(event.result)
    default:
      return unreachable(event)
  }
}

/** Commands are printed at once, so in parallel runs each line names its suite. A background answer repeats its command. */
function commandLines(event: Extract<RunEvent, { type: 'command' }>, jobs: number): readonly string[] {
  const { file, round, command, isBackground, answer } = event
  const lab = file.replace(/\.md$/, '').split('/').slice(-2).join('/')
  const prefix = jobs > 1 ? `${lab} [${runName(event)}]${round > 1 ? ` round ${round}` : ''} | ` : '    '
  const lines = answer === null ? [`> ${command}`] : `${isBackground ? `(${command}) ` : ''}${answer}`.split('\n')
  return lines.map((line) => prefix + line)
}

function suiteTitle({
  file,
  title,
  round,
  simulated,
  ...suite
}: Pick<SuiteResult, 'file' | 'title' | 'mode' | 'configuration' | 'round' | 'simulated'>): string {
  const ofRound = round > 1 ? `  round ${round}` : ''
  return `${file}  ${title}  [${runName(suite)}]${simulated === undefined ? ofRound : `  ${describeSimulation(simulated)}`}`
}

function caseLine(result: CaseResult): string {
  const skipped = result.why === null ? 'skipped' : `skipped: ${result.why}`
  return `  ${STATUS_GLYPHS[result.status]} ${result.heading}  ${result.status === 'skipped' ? skipped : formatReportDuration(result.ms)}`
}

/** Lists the final checks, each with what its pass leaves open. */
function verdictLines(suite: SuiteResult): string[] {
  const caveats = caveatsOfSuite(suite)
  const withCaveat = (line: string, check: string): string[] => [
    line,
    ...caveats.filter(({ name }) => name === check).map(({ notRuledOut }) => `    but ${notRuledOut}`),
  ]
  // A lab without final checks may accept either verdict, so its status does not tell which it got.
  const interim =
    suite.checks.length === 0
      ? suite.verdicts
      : caveats.filter(({ name }) => !suite.checks.some((check) => check.name === name)).map(({ name }) => ({ name, verdict: 'valid' }))
  return [
    ...suite.checks.flatMap((check) => withCaveat(`  ${STATUS_GLYPHS[statusOfCheck(check)]} ${checkLine(check)}`, check.name)),
    ...interim.flatMap(({ name, verdict }) => withCaveat(`  ${name}: ${verdict}, when checked during the run`, name)),
  ]
}

function suiteEnd(suite: SuiteResult): readonly string[] {
  const reproduce = commandHint(suite.reproduce)
  const lines = verdictLines(suite)
  for (const clause of suite.outOfScope ?? []) lines.push(`  not checked: ${clause}`)
  if (suite.exercised !== undefined) lines.push(`  exercised: ${describeExercised(suite.exercised)}`)
  if (exitOfSuite(suite) === exit.passed) for (const line of suite.departure ?? []) lines.push(`  ${line}`)
  if (suite.ribbon.length > 0) lines.push(`  ${formatHealthTimeline(suite.ribbon)}`)
  if (suite.outage !== undefined) lines.push(...describeOutage(suite.outage, suite.ribbon).map((clause) => `  ${clause}`))
  const withinRpo = suite.writeCounts?.withinRpo
  if (withinRpo !== undefined) lines.push(`  the database lost ${plural(withinRpo, 'write')} in a failover, which app-rpo allows`)
  const crash = suite.crashes ? suite.incidents.find(({ kind, explained }) => kind === 'death' && explained !== null) : undefined
  if (crash !== undefined) lines.push(`  ${plural(suite.crashes ?? 0, 'crash', 'crashes')}; the first: ${withoutLog(incidentLine(crash))}`)
  if (suite.dilation !== undefined) lines.push(`  ${dilationLine(suite.dilation)}`)
  const lost = hostLossLine(suite.hostLoss)
  if (lost !== null) lines.push(`  ${lost}`)
  for (const result of suite.cases) {
    if (result.status === 'passed' || result.status === 'skipped') continue
    const { file, line } = failureLocation(result)
    lines.push(
      '',
      `  ${file}:${line}  ${result.heading}  ${result.status}`,
      ...failureLines(result, { reproduce }).map((text) => `    ${text}`),
    )
  }
  for (const check of suite.checks) {
    if (statusOfCheck(check) === 'passed') continue
    const place = check.line === undefined ? suite.file : `${suite.file}:${check.line}`
    lines.push('', `  ${place}  check ${check.name}: ${check.verdict}`, `    why       ${check.why}`)
    if (check.responsible !== undefined) lines.push(`    cause     ${check.responsible.name}. ${check.responsible.effect}`)
    if (check.cause !== undefined) lines.push(...causeLines(check.cause).map((line) => `    ${line}`))
    lines.push(...proofLines(check, suite).map((line) => `  ${line}`), `    again     ${reproduce}`)
  }
  const incidents = unexplainedIncidents(suite).map(incidentLine)
  if (incidents.length > 0) lines.push('', ...incidents.map((line) => `  ${STATUS_GLYPHS.failed} ${line}`), `    again     ${reproduce}`)
  if (suite.cut === 'time-limit') {
    const at = commandAtEarlyEnd(suite)
    lines.push(
      '',
      `  stopped at its time limit after ${formatReportDuration(suite.ms)}`,
      ...(at === null ? [] : [`    ${at.text}`]),
      `    again     ${reproduce}`,
    )
  }
  if (suite.canBeSimulated === true && exitOfSuite(suite) === exit.failed)
    lines.push(`    to find a run that repeats exactly: ${reproduce} --simulated --repeat ${SUGGESTED_TIMINGS}`)
  if (exitOfSuite(suite) !== exit.passed) lines.push(...clientErrorLines(suite))
  lines.push(...adviceLines(suite).map((line) => line && `    ${line}`))
  if (suite.cut === 'interrupted') lines.push('', '  interrupted')
  const stalls = significantStalls(suite.stalls)
  if (stalls.length > 0 && exitOfSuite(suite) !== exit.passed) lines.push(`  ${worstStall(stalls)}`)
  return lines
}

function clientErrorLines({ clientErrors = [] }: SuiteResult): readonly string[] {
  if (clientErrors.length === 0) return []
  const lines = clientErrors.slice(0, MAX_CLIENT_ERRORS).map(({ text, count }) => `    ${String(count).padStart(6)} × ${text}`)
  return ['', "  the clients' most frequent errors", ...lines]
}

/** Shows the operations of a violation: as a table under `faults=auto`, and otherwise as the JSON lines that scripts may already read. */
function proofLines(check: CheckResult, { exercised }: SuiteResult): readonly string[] {
  if (exercised?.chaos !== undefined) return formatVerdict(check).slice(1)
  const events = abridgeProof(check.witness.map((event) => JSON.stringify(event)))
  return [...(check.anomalies === undefined ? [] : formatCycle(check)), ...events.map((line) => `  ${line}`)]
}

function checkLine(check: CheckResult): string {
  const label = `${check.name}: ${formatCheckVerdict(check)}`
  if (check.operations === 0) return label
  const open = check.open > 0 ? `, ${check.open} of unknown outcome` : ''
  return `${label} (${plural(check.operations, 'operation')}${open})`
}

function worstStall(stalls: SuiteResult['stalls']): string {
  const worst = stalls.reduce((longest, one) => (one.ms > longest.ms ? one : longest))
  return `${stallLine(worst)}, the longest of ${stalls.length}`
}

/** The failover table says all that the other tables would. */
function tableLines(run: RunResult): readonly string[] {
  const tables = tablesOf(run, 'text')
  return textTables(tables[0]?.kind === 'failover' ? [tables[0]] : tables)
}

/** Names the timings that did not pass, for each lab that tried several. */
function failedTimingLines({ suites }: RunResult): readonly string[] {
  const simulated = suites.filter((suite) => suite.simulated !== undefined)
  return [...Map.groupBy(simulated, (suite) => `${suite.file} [${runName(suite)}]`)].flatMap(([name, rounds]) => {
    const failed = rounds.filter((suite) => exitOfSuite(suite) !== exit.passed && suite.cut !== 'interrupted')
    if (rounds.length === 1 || failed[0] === undefined) return []
    const timings = failed.map((suite) => suite.simulated?.timing).join(' ')
    return [
      `${STATUS_GLYPHS.failed} ${name} did not pass with ${failed.length} of ${rounds.length} timings: ${timings}`,
      `    again     ${commandHint(failed[0].reproduce)}`,
    ]
  })
}

function simulatedNote({ suites }: RunResult): string {
  const count = suites.filter((suite) => suite.simulated !== undefined).length
  return count === 0 ? '' : `, ${count === suites.length ? '' : `${count} `}simulated`
}

/** Formats the tables that end a run. A repeated lab shows how many rounds passed. All warnings follow the tables. */
export function formatVerdictTable(run: RunResult): readonly string[] {
  const lines = tableLines(run)
  const omitted = run.omitted?.passed ?? 0
  const passed = countSuites(run, 'passed') + omitted
  const skipped = countSuites(run, 'skipped')
  const skipReasons = new Set(run.suites.flatMap((suite) => suite.skipped ?? []))
  const patience = run.patience === 1 ? '' : `, patience ${run.patience}`
  const unwritten = (run.unwritten ?? []).map((why) => `${STATUS_GLYPHS.environment} ${why}`)
  const butUnwritten = unwritten.length === 0 ? '' : `, but ${plural(unwritten.length, 'file')} could not be written`
  const missing = (run.missing ?? []).map((why) => `${STATUS_GLYPHS.unknown} ${why}`)
  const warnings = warningsOfRun(run)
  const warned = warnings.length === 0 ? '' : `, ${plural(warnings.length, 'warning')}`
  return [
    '',
    ...lines,
    ...(omitted === 0 ? [] : [`and ${plural(omitted, 'earlier round')} that passed`]),
    ...(run.omitted?.caveats ?? []).map((caveat) => `  ${caveatLine(caveat)}`),
    '',
    ...searchCoverageLines(run.suites),
    ...chaosCoverageLines(run),
    ...shortLabLines(run.shortLabs),
    ...searchFindingLines(run.suites),
    ...failedTimingLines(run),
    ...notesOfRun(run).map(noteLine),
    ...warnings.map(warningLine),
    ...(warnings.some(({ strict }) => strict) && exitOfRun(run) === exit.unknown
      ? [`${STATUS_GLYPHS.unknown} ${NO_VERDICT_WHEN_STRICT}`]
      : []),
    ...unwritten,
    ...missing,
    ...Array.from(skipReasons, (why) => `${STATUS_GLYPHS.skipped} skipped: ${why}`),
    `${passed} of ${run.suites.length + omitted} passed in ${formatReportDuration(run.ms)}${skipped === 0 ? '' : `, ${skipped} skipped`}${warned}${patience}${simulatedNote(run)}${butUnwritten}`,
  ]
}
