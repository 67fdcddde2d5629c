/** Runs the search of `splitbrain chaos`, and gives its result the form of a lab's, so that one summary covers it and the rounds. */

import { withSimulation } from '../../modes/load-simulation.ts'
import type { Mode } from '../../protocol/mode.ts'
import { formatReportDuration } from '../../report/formats/reporter-phrases.ts'
import { describeSearch, findingCommandLines } from '../../report/formats/search-phrases.ts'
import { warningsOfGaps } from '../../report/protocol-warnings.ts'
import type { CaseResult, SearchCoverage, SuiteResult } from '../../report/result.ts'
import { replayCommandLine, subjectCommandLine } from '../../sim/cli/replay-command-line.ts'
import { formatUnknownShare, simExitCode } from '../../sim/cli/sim-command.ts'
import { describeFailure, explainRule } from '../../sim/invariants/rule-meanings.ts'
import { formatRefusals } from '../../sim/runner/seed-remarks.ts'
import type { SeedScope } from '../../sim/runner/seed-scope.ts'
import { formatScope } from '../../sim/runner/seed-scope.ts'
import { type SeedRangeSummary, summarizeSeeds } from '../../sim/runner/seed-worker-pool.ts'
import type { Finding } from '../../sim/search/search-types.ts'
import type { SimulatedMode } from '../../sim/simulation.ts'
import type { CiSlice } from '../../util/ci-slice.ts'
import { exit } from '../../util/exit-code-table.ts'
import { LinkedAbortSignal } from '../../util/io/linked-abort-signal.ts'
import { plural } from '../../util/plural.ts'
import { gapsOf } from '../../verdict/protocol-evidence.ts'
import { BUG_REPORT_FILE } from '../minimise/report/report-text.ts'
import { type ChosenOptions, formatKeptSettings, keptSettingsOf, type SearchSubject, searchSubjectOf } from './kept-settings.ts'
import { reportFinding } from './search-finding.ts'
import { type GuidedShare, type SearchOutcome, searchSeedsAndGuided } from './whole-search.ts'

/**
 * Ends a search that hangs or has very slow steps, without a verdict. A usual one needs about six minutes on a third of a core. `--patience`
 * multiplies it.
 */
const TIME_LIMIT_MS = 30 * 60_000
const LONGER_SEARCH = '10m'
/** Reports name the search in the same way whatever it has found, since CI follows a test by its name. */
const HEADING = 'Simulated runs, with all rules at every step'

export interface SearchRequest {
  readonly mode: Mode
  readonly options: ChosenOptions
  /** The checks of `--check`, which only rounds run. */
  readonly checks: readonly string[]
  readonly seed: number
  readonly jobs: number | undefined
  readonly shard: CiSlice | undefined
  readonly patience: number
  readonly strict: boolean | undefined
  readonly hasRounds: boolean
  /** Gets what the seeds have tested, if none has failed. */
  onSearched(scope: SeedScope): void
  readonly baseDir: string
  /** The command that repeats this search. */
  readonly reproduce: string
  readonly signal: AbortSignal
  print(lines: readonly string[]): void
  /** Null ends the text. */
  showProgress(text: string | null): void
}

export async function runSearchSuite(request: SearchRequest): Promise<SuiteResult> {
  const startedMs = performance.now()
  const empty = emptySuite(request)
  request.print(['', `${empty.file}  ${empty.title}  [${empty.mode}]`])
  const suite = await search(request, empty).finally(() => request.showProgress(null))
  if (suite.skipped !== undefined) request.print([`  - skipped: ${suite.skipped}`])
  if (request.signal.aborted) request.print(['', '  interrupted'])
  return { ...suite, cut: request.signal.aborted ? 'interrupted' : 'none', ms: performance.now() - startedMs }
}

async function search(request: SearchRequest, empty: SuiteResult): Promise<SuiteResult> {
  const kept = keptSettingsOf(request.mode, request.options)
  if (kept.unsupported.length > 0) return skippedSuite(empty, `the search, since the simulator lacks ${kept.unsupported.join(' ')}`)
  const subject = await searchSubjectOf(request.mode, request.options)
  const startedMs = performance.now()
  const limitMs = Math.ceil(TIME_LIMIT_MS * request.patience)
  const { results, end, guided } = await searchWithin(limitMs, request, subject)
  if (results.length === 0 && end === 'no-fit-seeds')
    return skippedSuite(empty, `the search, since the simulator's seeds do not draw ${formatKeptSettings(kept)}`)
  const summary = summarizeSeeds(results, (performance.now() - startedMs) / 1000)
  const ofAllSeeds = summarizeSeeds([...results, ...(guided?.seeds ?? [])], summary.seconds)
  const { opsOk, opsFail, opsInfo, faults } = ofAllSeeds.totals
  const coverage = { seeds: ofAllSeeds.done, faults, ...(guided && { guidedRuns: guided.counts.runs }) }
  const counted = { ...empty, search: coverage, operations: { ok: opsOk, fail: opsFail, info: opsInfo } }
  const failed = await failureOf(subject, ofAllSeeds, guided)
  if (failed !== null) return failedSuite(request, counted, failed)
  if (request.signal.aborted) return withCase(counted, 'unknown', 'no verdict: the search was interrupted')
  if (end === 'aborted') {
    const limit = formatReportDuration(limitMs)
    return undecidedSuite(request, counted, `the search did not finish within its limit of ${limit}. To give it longer, raise --patience`)
  }
  const outOfScope = leftOutOf(request, subject.mode, summary)
  if (guided?.counts.mistake !== undefined) outOfScope.push(`some guided runs, which ended with an error ${guided.counts.mistake}`)
  if (end === 'no-fit-seeds') outOfScope.push(`further seeds, since few of them draw ${formatKeptSettings(kept)}`)
  const longer = subjectCommandLine(subject, 'sim', [`--for ${LONGER_SEARCH}`])
  return suiteWithoutFinding(request, { ...counted, search: { ...coverage, longer }, outOfScope }, summary, guided)
}

async function searchWithin(limitMs: number, request: SearchRequest, subject: SearchSubject): Promise<SearchOutcome> {
  const { seed, jobs, shard, signal, showProgress } = request
  using stop = new LinkedAbortSignal(signal, AbortSignal.timeout(limitMs))
  const options = { ...subject, seed, shard, jobs, signal: stop.signal }
  return await searchSeedsAndGuided({ ...options, onProgress: (text) => showProgress(`searching: ${text}`) })
}

interface Failure extends Finding {
  /** Names the run, as the subject of a sentence. */
  readonly run: string
  readonly again: string
  /** What the run ran, which may have one node more than the rest of the search. */
  readonly subject: SearchSubject
}

async function failureOf(searched: SearchSubject, allSeeds: SeedRangeSummary, guided: GuidedShare | null): Promise<Failure | null> {
  const found = guided?.found ?? null
  const nodes = found?.nodes ?? searched.nodes
  const subject =
    nodes === searched.nodes ? searched : { ...searched, nodes, mode: await withSimulation(searched.mode, { ...searched, nodes }) }
  const [failed] = allSeeds.invalid
  if (failed?.violation !== undefined) {
    const { seed, violation, scenario } = failed
    return { seed, violation, subject, run: `seed ${seed} (${scenario})`, again: `${replayCommandLine(subject, seed)} --minimise` }
  }
  if (found === null) return null
  const run = nodes === undefined ? 'a guided run' : `a guided run with ${plural(nodes, 'node')}`
  // The search ends at its finding, so a generous limit costs nothing.
  return { ...found, subject, run, again: `${replayCommandLine(subject, found.searchSeed)} --for ${LONGER_SEARCH} --jobs 1` }
}

function leftOutOf({ checks }: SearchRequest, mode: SimulatedMode, { remarks, totals }: SeedRangeSummary): string[] {
  const { scenarios = [], directedScenarios } = mode.simulation
  const clauses: string[] = []
  if (scenarios.length > 0 || directedScenarios !== undefined) clauses.push('the scenarios that were written for known bugs')
  if (checks.length > 0) clauses.push(`--check ${checks.join(', ')}, which only the rounds run`)
  return [...clauses, ...formatScope(remarks), ...formatUnknownShare(mode, totals)]
}

/**
 * If rounds follow, they give the verdict on what the search could not decide, since they can run code that the simulator cannot.
 * Otherwise the search has the verdict that `sim` would give.
 */
function suiteWithoutFinding(
  request: SearchRequest,
  counted: SuiteResult & { readonly search: SearchCoverage },
  summary: SeedRangeSummary,
  guided: GuidedShare | null,
): SuiteResult {
  const { strict = true, hasRounds, onSearched, print } = request
  const undecided = whyUndecided(summary, guided?.counts.undecided.length ?? 0)
  if (undecided !== null && !hasRounds) return undecidedSuite(request, counted, undecided)
  const scoped = { ...counted, outOfScope: [...(counted.outOfScope ?? []), ...(undecided === null ? [] : [undecided])] }
  if (summary.valid === 0) return skippedSuite(scoped, `the search, since ${undecided}`)
  onSearched(summary.remarks)
  // The rounds get the warnings, since they may test what the search has not.
  const warnings = hasRounds ? [] : warningsOfGaps(gapsOf(summary.remarks, request.shard === undefined ? 'sample' : 'part'))
  if (summary.remarks.hasJudged === false && hasRounds)
    return skippedSuite(scoped, 'the search, since no check, rule or assertion judged its seeds')
  const coverage = describeSearch(counted, counted.search)
  print([`  ✓ ${HEADING}  ${formatReportDuration(summary.seconds * 1000)}`, `  no rule is broken in ${coverage}`])
  return withCase({ ...scoped, ...(warnings.length > 0 && { warnings }), ...(strict && { strict }) }, 'passed', null)
}

function undecidedSuite({ print }: SearchRequest, counted: SuiteResult, why: string): SuiteResult {
  print([`  ? ${HEADING}`, `    no verdict: ${why}`])
  return withCase(counted, 'unknown', `no verdict: ${why}`)
}

/** `moreUndecided` counts the runs of the guided search that have no verdict. Returns null if the search has one. */
function whyUndecided(summary: SeedRangeSummary, moreUndecided: number): string | null {
  const { done, valid, thin, remarks } = summary
  if (valid > 0 && simExitCode(summary) === exit.passed && moreUndecided === 0) return null
  const reasons = formatRefusals({ ...remarks, notes: [] }).slice(0, 1)
  if (thin.length > 0) reasons.push(`in ${thin.length} of them too few operations succeeded, as in seed ${thin[0]}`)
  if (moreUndecided > 0) reasons.push(`the guided search has ${plural(moreUndecided, 'run')} without one`)
  const count = `${done - valid} of the search's ${plural(done, 'seed')} have no verdict`
  return [count, ...reasons].join('; ')
}

async function failedSuite(request: SearchRequest, counted: SuiteResult, failed: Failure): Promise<SuiteResult> {
  const { signal, baseDir, patience } = request
  const { seed, run, violation, again, subject } = failed
  const lines: string[] = []
  const print = (line: string): void => {
    lines.push(line)
    request.print([line && `    ${line}`])
  }
  request.print([`  ✗ ${HEADING}`])
  print(`${run} ${describeFailure(violation.invariant)}: ${violation.why}`)
  const meaning = explainRule(subject.mode, violation.invariant)
  if (meaning !== null) print(meaning.trim())
  request.showProgress('shrinking the run')
  const folder = await reportFinding({ ...subject, print, signal, baseDir, patience, again }, failed)
  const finding = { seed, rule: violation.invariant, ...(folder !== null && { report: BUG_REPORT_FILE }) }
  const suite = { ...counted, search: { seeds: 0, faults: 0, ...counted.search, finding }, folder, reproduce: again }
  request.print(findingCommandLines(suite))
  return withCase(suite, 'failed', lines.join('\n').trim())
}

function emptySuite({ mode, options, seed, shard, reproduce }: SearchRequest): SuiteResult {
  const part = shard === undefined ? '' : `-${shard.part}-of-${shard.of}`
  return {
    ...{ file: `search${part}`, title: `Search, seed ${seed}`, testName: `chaos.search${part}`, mode: mode.name, round: 1 },
    ...{ nodes: options.nodes, seed: String(seed), settings: Object.fromEntries(options.given.map(({ name, value }) => [name, value])) },
    ...{ cases: [], checks: [], verdicts: [], ribbon: [], stalls: [], incidents: [], hostLoss: [] },
    ...{ search: { seeds: 0, faults: 0 }, operations: { ok: 0, fail: 0, info: 0 }, cut: 'none', folder: null, reproduce, ms: 0 },
  }
}

function skippedSuite(suite: SuiteResult, skipped: string): SuiteResult {
  return { ...withCase(suite, 'skipped', null), skipped }
}

function withCase(suite: SuiteResult, status: CaseResult['status'], why: string | null): SuiteResult {
  return { ...suite, cases: [{ file: suite.file, line: 1, heading: HEADING, status, why, commands: [], events: [], stalls: [], ms: 0 }] }
}
