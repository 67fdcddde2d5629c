/** The `splitbrain sim` command: runs seeds, and prints the violations with commands that reproduce them. */

import { formatStall } from '../../events/stall-text.ts'
import type { SimSettings } from '../../protocol/machine-mode.ts'
import { usesProtocolApi } from '../../protocol/machine-mode.ts'
import type { Settings } from '../../protocol/mode.ts'
import { type CiSlice, ciSliceOfRange, formatCiSlice } from '../../util/ci-slice.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import { plural } from '../../util/plural.ts'
import { parseSeedRange } from '../../util/seed-range.ts'
import { type EvidenceGap, gapsOf, mayCloseWithMoreSeeds, SEEDS_FOR_EVIDENCE } from '../../verdict/protocol-evidence.ts'
import { describeFailure, explainRule } from '../invariants/rule-meanings.ts'
import { explainStuckSeed } from '../liveness/stall-explanation.ts'
import { runWithPauses } from '../runner/interruptible.ts'
import { defaultSettings } from '../runner/scenario.ts'
import { formatRefusals, formatRepeated } from '../runner/seed-remarks.ts'
import { formatScope, type WarningRule } from '../runner/seed-scope.ts'
import { runSeeds, type SeedRangeSummary } from '../runner/seed-worker-pool.ts'
import { namesOwnScenario } from '../schedule/directed-schedule.ts'
import { type SimOptions, type SimResult, simulate } from '../simulate.ts'
import { hasDirectedScenario, type SimOverrides, type SimulatedMode } from '../simulation.ts'
import { runAllBugsCommand } from './all-bugs-command.ts'
import { emptySimReport, type SimReport, simReportOf, whyNoVerdict } from './json-report.ts'
import { type MinimiseLimits, minimiseOwnScenario, runMinimiseCommand } from './minimise-command.ts'
import { replayCommandLine } from './replay-command-line.ts'
import { type SaveArgs, saveSeed } from './save-run.ts'
import { runSearchCommand, type SearchLimits } from './search-command.ts'
import { countSituations, coverageTable, isCovered } from './situation-coverage.ts'

export interface SimCommandArgs extends SaveArgs, WarningRule {
  /** The mode, with the simulation for these overrides. */
  readonly mode: SimulatedMode
  /** The seeds to run: an inclusive range `A..B`, or a single seed. A search takes one seed or none. */
  readonly seeds: string | undefined
  /** With `--for`. */
  readonly search?: SearchLimits | undefined
  readonly jobs?: number | undefined
  readonly trace?: boolean
  readonly minimise?: boolean
  readonly minimiseLimits?: MinimiseLimits
  readonly allBugs?: boolean
  readonly repeatAll?: boolean | undefined
  /** Whether to count the rare situations that the mode declares, and to fail if one of them occurs in no seed. */
  readonly coverage?: boolean
  readonly shard?: CiSlice | undefined
  readonly onReport?: ((report: SimReport) => void) | undefined
  /** Receives the counts so far whenever seeds of a range end, for the message after ctrl-c. */
  readonly onSeedsDone?: (text: string) => void
  readonly workerFile?: string
}

const MAX_UNKNOWN_SHARE = 0.75
const MAX_SEEDS = 10_000_000
/** A seed with too few successful operations proves nothing. If more than this fraction of seeds are like that, the result is undecided. */
const MAX_VACUOUS_SHARE = 0.05

/** Runs the seeds. Exit code: 0 passed, 1 violation, 2 usage error, 4 undecided (a refusal, a checker gave up, too few successes, or a warning). */
export async function runSimCommand(args: SimCommandArgs): Promise<number> {
  const { mode, signal, print } = args
  const { seeds = '1' } = args
  const allSeeds = parseSeeds(seeds)
  if (allSeeds === null) {
    const tooLong = `a range can have at most ${MAX_SEEDS.toLocaleString('en-US')} seeds, but ${seeds} has more. Split it into shorter ranges`
    print(`sim: ${parseSeedRange(seeds) === null ? `expected a seed or a range of seeds (A..B), not ${seeds}` : tooLong}`)
    return exit.usage
  }
  if (args.bug !== undefined && !mode.bugs.some((bug) => bug.name === args.bug)) {
    print(`sim: unknown bug "${args.bug}" for ${mode.name}; available: ${mode.bugs.map((bug) => bug.name).join(', ') || 'none'}`)
    return exit.usage
  }
  if (args.minimise && namesOwnScenario(mode, args) && args.nodes === undefined) return minimiseOwnScenario(args, args.minimiseLimits)
  const overrides = { nodes: args.nodes, settings: args.settings, scenario: args.scenario }
  const problem = overrideProblem(mode, overrides)
  if (problem !== null) {
    print(`sim: ${problem}`)
    return exit.usage
  }
  if (args.search !== undefined) return runSearchCommand(args, args.search)
  const seedOptions = (seed: number): SimOptions => ({ mode, seed, ...(args.bug !== undefined && { bug: args.bug }) })
  if (args.allBugs) return runAllBugsCommand({ ...args, from: allSeeds[0], to: allSeeds[1] }, print)
  const range = args.shard === undefined ? allSeeds : ciSliceOfRange(allSeeds, args.shard)
  const about = {
    mode: mode.name,
    bug: args.bug ?? 'none',
    ...(args.shard !== undefined && { shard: formatCiSlice(args.shard), allSeeds: allSeeds.join('..') }),
  }
  const counted = (seeds: Readonly<Record<string, number>>): Pick<SimReport, 'coverage'> =>
    args.coverage ? { coverage: countSituations(mode.situations ?? [], seeds) } : {}
  if (range === null) {
    args.onReport?.(emptySimReport({ ...about, ...counted({}) }))
    // With more `--shard` parts than seeds, some parts get none, which is not an error.
    print('sim: this --shard has no seeds to run')
    return exit.passed
  }
  const [from, to] = range
  if (args.trace || args.minimise) {
    if (from !== to) {
      print(`sim: ${args.minimise ? '--minimise takes' : '--trace shows'} one seed, not a range. Choose one, as in --seeds ${from}`)
      return exit.usage
    }
    if (args.minimise) return runMinimiseCommand(args, from, args.minimiseLimits)
    const code = traceSeed(seedOptions(from), args)
    await saveSeed(args, from)
    return code
  }
  const total = to - from + 1
  const printProgress = createProgressPrinter(print, total)
  const summary = await runSeeds({
    mode,
    from,
    to,
    firstSeed: allSeeds[0],
    repeatAll: args.repeatAll,
    ...overrides,
    ...(args.bug !== undefined && { bug: args.bug, maxInvalid: 1 }),
    ...(args.jobs !== undefined && { jobs: args.jobs }),
    ...(args.workerFile !== undefined && { workerFile: args.workerFile }),
    onProgress: (done, invalid, valid) => {
      printProgress(done, invalid)
      args.onSeedsDone?.(`${done} of ${total} seeds ran: ${valid} valid, ${invalid.length} invalid${formatSeedList(invalid)}`)
    },
  })
  const extent = args.shard !== undefined || from === to ? 'part' : 'sample'
  const gaps = gapsOf(summary.remarks, extent)
  const lacksEvidence = simExitCode(summary) === exit.passed && mayCloseWithMoreSeeds(gaps)
  if (lacksEvidence && total < SEEDS_FOR_EVIDENCE) {
    const more = `${from}..${from + SEEDS_FOR_EVIDENCE - 1}`
    print(`sim: the seeds ${from}..${to} leave ${gaps.map(subjectOfGap).join(', ')} untested, so the seeds ${more} run in their place`)
    return runSimCommand({ ...args, seeds: more })
  }
  const simReport = simReportOf({ ...about, seeds: `${from}..${to}`, ...counted(summary.totals.situations) }, summary)
  args.onReport?.(simReport)
  // Print every violation. If the mode's trace shows every step, it is long, so only the first violation gets a trace.
  for (const [at, result] of summary.invalid.entries()) {
    await printViolation(args, result, at === 0, print)
    if (signal?.aborted === true) return exit.interrupted
  }
  const savedSeed = from === to ? from : summary.invalid[0]?.seed
  if (savedSeed !== undefined) await saveSeed(args, savedSeed)
  else if (args.out !== undefined || args.save !== undefined)
    print(
      `sim: no seed failed, so nothing was saved. If you run a single seed, ${args.out === undefined ? '--save' : '--out'} saves it even when it passes`,
    )
  if (signal?.aborted === true) return exit.interrupted
  const { coverage } = simReport
  if (coverage !== undefined) for (const line of coverageTable(mode.name, coverage, summary.done)) print(line)
  const { remarks, done } = summary
  const scope =
    summary.invalid.length === 0 ? [...formatScope(remarks), ...formatUnknownShare(mode, summary.totals)].map((line) => `sim: ${line}`) : []
  for (const line of [...formatRefusals(remarks), ...formatRepeated(remarks, done), ...scope, ...formatSummary(summary)]) print(line)
  if (simExitCode(summary) === exit.unknown) explainThinSeeds(args, summary)
  const code = summary.invalid.length > 0 ? exit.failed : args.applyWarnings(simExitCode(summary), remarks, extent)
  if (coverage === undefined || isCovered(coverage)) return code
  // A refused seed stops early, so it cannot show that a situation never occurs.
  if (remarks.refusals !== undefined) return code
  if (args.shard === undefined) return exit.failed
  print('sim: this shard ran only some of the seeds. To check the coverage of all shards together, run "splitbrain join"')
  return code
}

export function parseSeeds(text: string): readonly [number, number] | null {
  const range = parseSeedRange(text)
  return range !== null && range[1] - range[0] < MAX_SEEDS ? range : null
}

export function overrideProblem(mode: SimulatedMode, { nodes, settings, scenario }: SimOverrides, overrideName = '--nodes'): string | null {
  const { scenarios = [] } = mode.simulation
  if (scenario !== undefined && hasDirectedScenario(mode, scenario))
    return `the scenario ${scenario} demonstrates a deliberate bug, and runs only with these options: --bug ${scenario} --scenario ${scenario} --minimise`
  if (scenario !== undefined && !scenarios.includes(scenario))
    return `${mode.name} has no scenario "${scenario}"; available: ${scenarios.map((name) => `"${name}"`).join(', ') || 'none'}`
  if (nodes === undefined && settings === undefined) return null
  if (nodes === undefined && settings !== undefined && mode.simSettings !== undefined)
    return findSimSettingsProblem(mode.simSettings, settings)
  if (!usesProtocolApi(mode))
    return `${overrideName} works only with a protocol file, because in ${mode.name} mode the seed determines the number of nodes`
  return mode.validateSettings?.({ ...defaultSettings(mode), ...settings }, nodes ?? mode.topology?.defaultNodeCount ?? 1) ?? null
}

function findSimSettingsProblem({ names, validate }: SimSettings, given: Settings): string | null {
  const other = Object.keys(given).find((name) => !names.includes(name))
  if (other !== undefined) return `each seed chooses its own value of ${other}. You can set only ${names.join(', ')}`
  try {
    return validate(given)
  } catch (error) {
    if (error instanceof RangeError) return error.message
    throw error
  }
}

function subjectOfGap(gap: EvidenceGap): string {
  if ('rule' in gap) return `the rule "${gap.rule}"`
  if (gap.kind === 'operation') return `the operation ${gap.f}`
  return gap.kind === 'timer' ? `the timer ${gap.name}` : 'the protocol'
}

function traceSeed(options: SimOptions, args: SimCommandArgs): number {
  const { seed } = options
  const { print } = args
  const result = simulate({ ...options, onRow: (row) => print(row) })
  const { violation, verdict, scenario, traceHash, stats } = result
  if (violation !== undefined) {
    print(`${violation.invariant}: ${violation.why}`)
    const meaning = explainRule(options.mode, violation.invariant)
    if (meaning !== null) print(meaning)
  }
  for (const note of result.notes ?? []) print(`note: ${note}`)
  if (violation === undefined) for (const line of formatScope(result.scope ?? {})) print(line)
  if (result.whyUndecided !== undefined) print(result.whyUndecided)
  print(
    `seed ${seed} ${verdict}: ${scenario}; ${stats.opsOk} ok, ${stats.opsInfo} unknown, ${formatCounters(stats.marks)}; trace ${traceHash}`,
  )
  if (verdict === 'invalid') return exit.failed
  return args.applyWarnings(verdict === 'valid' ? exit.passed : exit.unknown, result.scope ?? {}, 'part')
}

function createProgressPrinter(print: (line: string) => void, total: number): (done: number, invalid: readonly number[]) => void {
  let [reportedTenth, reportedInvalid] = [0, 0]
  return (done, invalid) => {
    const tenth = Math.floor((done * 10) / total)
    if ((tenth === reportedTenth && invalid.length === reportedInvalid) || done === total) return
    reportedTenth = tenth
    reportedInvalid = invalid.length
    print(`sim: ${done} of ${total} seeds, ${reportedInvalid} invalid${formatSeedList(invalid)}`)
  }
}

async function printViolation(args: SimCommandArgs, result: SimResult, isFirst: boolean, print: (line: string) => void): Promise<void> {
  const inFull = isFirst || args.mode.simulation.showsSteps !== true
  const { violation, seed, scenario } = result
  if (violation === undefined) return
  if (inFull) for (const row of violation.tail) print(row)
  print(`seed ${seed} (${scenario}) at ${(violation.atUs / 1000).toFixed(3)} ms ${describeFailure(violation.invariant)}: ${violation.why}`)
  const meaning = explainRule(args.mode, violation.invariant)
  if (meaning !== null) print(meaning)
  const stall = isFirst && violation.isStall ? await runWithPauses(explainStuckSeed({ ...args, seed }), args.signal) : null
  for (const line of formatStall(stall)) print(line)
  if (!inFull) return
  const replayCommand = replayCommandLine(args, seed)
  print(`again: ${commandHint(`${replayCommand} --trace`)}`)
  print(`smaller: ${commandHint(`${replayCommand} --minimise`)}`)
  print(`step by step: ${commandHint(replayCommandLine(args, seed, 'debug'))}`)
}

function explainThinSeeds(args: SimCommandArgs, { thin: [first] }: SeedRangeSummary): void {
  if (first === undefined) return
  args.print('sim: a seed marked "thin" proves nothing, because too few operations succeeded, or no read succeeded')
  args.print(`see one: ${commandHint(`${replayCommandLine(args, first)} --trace`)}`)
}

/** Checks learn little from an operation whose outcome is unknown. */
export function formatUnknownShare(
  mode: Pick<SimulatedMode, 'source'>,
  { opsOk, opsFail, opsInfo }: Record<'opsOk' | 'opsFail' | 'opsInfo', number>,
): string[] {
  const all = opsOk + opsFail + opsInfo
  if (opsInfo <= MAX_UNKNOWN_SHARE * all) return []
  const advice = mode.source === undefined ? 'Run more seeds' : 'Let the workload send more that are answered within a second'
  return [`little tested: ${opsInfo} of ${all} operations ended as unknown. ${advice}`]
}

function formatSummary({ done, valid, invalid, thin, unknown, seconds, totals }: SeedRangeSummary): string[] {
  const rate = seconds > 0 ? (done / seconds).toFixed(1) : '-'
  return [
    `sim: ${plural(done, 'seed')} in ${seconds.toFixed(1)} s, ${rate} seeds/s: ${valid} valid, ` +
      `${invalid.length} invalid${formatSeedList(invalid.map(({ seed }) => seed))}, ` +
      `${unknown.length} undecided${formatSeedList(unknown)}, ${thin.length} thin${formatSeedList(thin)}`,
    `sim: ${Math.round(totals.virtualMs / 1000)} virtual s, ${totals.messages} datagrams, ${plural(totals.faults, 'fault')}, ${plural(totals.crashes, 'crash', 'crashes')} ` +
      `(${plural(totals.powerCuts, 'power cut')}), ${formatCounters(totals.marks)}, ${totals.opsOk} operations ok, ${totals.opsInfo} unknown`,
  ]
}

function formatCounters(marks: Readonly<Record<string, number>>): string {
  return Object.entries(marks)
    .map(([name, count]) => `${count} ${name}`)
    .join(', ')
}

function formatSeedList(seeds: readonly number[]): string {
  return seeds.length === 0 ? '' : ` (${seeds.slice(0, 10).join(' ')}${seeds.length > 10 ? ' …' : ''})`
}

/**
 * Returns the exit code. One history that a checker could not decide prevents a pass. A few seeds with too few successful operations do
 * not, since faults can block all progress.
 */
export function simExitCode(
  report: Pick<SimReport, 'done' | 'search'> & Readonly<Record<'invalid' | 'thin' | 'unknown', readonly unknown[]>>,
): number {
  const { done, invalid, thin, unknown } = report
  if (invalid.length > 0) return exit.failed
  return unknown.length > 0 || thin.length > done * MAX_VACUOUS_SHARE || whyNoVerdict(report) !== null ? exit.unknown : exit.passed
}
