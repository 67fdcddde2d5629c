/** `splitbrain chaos`: searches in the simulator, and then hands a lab for each round to `run`. */

import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { DEFAULT_ROUNDS } from '../../chaos/rounds/default-rounds.ts'
import { extraFaultMsOf, followedBy, hunt, mayGoOn } from '../../chaos/rounds/hunt.ts'
import { type RoundSpec, roundAsGiven } from '../../chaos/rounds/round.ts'
import { writeRounds } from '../../chaos/rounds/round-files.ts'
import { withNeededSettings } from '../../chaos/rounds/round-lab.ts'
import { withRecoveryAdvice } from '../../chaos/rounds/round-recovery.ts'
import { timeoutFaultMs } from '../../chaos/rounds/timeout-fault-length.ts'
import { withTimeoutNotes } from '../../chaos/rounds/timeout-note.ts'
import { labContext } from '../../lab/context/lab-file-context.ts'
import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import type { SettingChange } from '../../language/command-ast.ts'
import { whyUnknownCheck } from '../../language/lab-file/added-checks.ts'
import { isMachineMode, needsMachinesMessage, whyNotSimulated } from '../../protocol/machine-mode.ts'
import type { Mode } from '../../protocol/mode.ts'
import { NO_ACTIONS, type RoundChoices } from '../../protocol/mode-chaos.ts'
import { simulationFlags } from '../../report/formats/simulation-phrases.ts'
import type { RunResult, SuiteResult } from '../../report/result.ts'
import { formatCiSlice } from '../../util/ci-slice.ts'
import { exit } from '../../util/exit-code-table.ts'
import { shellQuote } from '../../util/io/command-hint.ts'
import { formatDuration, formatOpsRate } from '../../util/units.ts'
import { UsageError } from '../../util/usage-error.ts'
import type { CliContext } from '../context.ts'
import { type ChaosFlags, ROUND_FLAGS } from '../flags/chaos-flags.ts'
import { readAssignment } from '../flags/configuration-flags.ts'
import { modeFromFlag } from '../flags/mode-flag.ts'
import { failoverTimeFor } from './chaos-failover-time.ts'
import { protocolTimeoutsFor } from './chaos-protocol-timeouts.ts'
import type { ShortLabBudget, ShortLabs } from './chaos-short-labs.ts'
import { type RunCommandOptions, runCommand } from './run.ts'

/** With `--for`, each job gets this many simulated rounds at a time, so that it seldom waits for the others. */
const SIMULATED_ROUNDS_PER_JOB = 4

type Amendment = (round: SuiteResult) => SuiteResult

export async function chaosCommand(context: CliContext, flags: ChaosFlags): Promise<number> {
  const { mode: modeName = 'raft', nodes, set, seed, rounds, jobs, check: checks = [], keepGoing, survives = [], ...runFlags } = flags
  const endMs = performance.now() + (flags.for ?? 0)
  const mode = await modeFromFlag(modeName)
  const settings = settingsOf(mode, flags)
  if (flags.shard !== undefined && seed === undefined)
    throw new UsageError('--shard divides one list of rounds, so give every machine the same --seed')
  if (flags.shard !== undefined && flags.for !== undefined)
    throw new UsageError('--for makes no list of rounds that --shard could divide. Leave out --shard: each machine draws its own seed')
  const options = optionsFromSettings(mode, settings)
  refuseUnfit(options.mode, flags)
  const first = seed === undefined ? randomInt(1, 1_000_000) : Number(seed)
  const searches = includesSearch(mode, flags)
  const length = rounds ?? (flags.for === undefined ? defaultRounds(flags, searches) : Number.POSITIVE_INFINITY)
  // Real clusters would delay each other's timers.
  const roundJobs = Math.max(1, Math.min(length, jobs ?? (flags.simulated === true ? availableParallelism() : 1)))
  const batchSize = flags.for === undefined ? length : roundJobs * (flags.simulated === true ? SIMULATED_ROUNDS_PER_JOB : 1)
  const baseDir = flags.folder ?? '.'
  const spec = { mode, settings, checks, survives, choices: choicesOf(flags), seed: first }
  const failoverTime = length === 0 ? undefined : await failoverTimeFor(context, spec, flags)
  if (failoverTime === 'interrupted') return exit.interrupted
  // With the time among its flags, the command that repeats a round does not measure again.
  // That command also leaves out the short labs.
  const hasActions = (mode.faults?.actions ?? []).length > 0
  const roundFlags = { ...flags, ...(failoverTime !== undefined && { failoverTime }), shortLabs: hasActions ? 0 : undefined }
  const timeouts = length === 0 ? null : await protocolTimeoutsFor(context, spec, flags)
  const isHunt = flags.for !== undefined
  const flagsOfRound = (one: number): ChaosFlags => {
    if (flags.extraFault !== undefined || (timeouts === null && !isHunt)) return roundFlags
    const round = roundAsGiven({ ...spec, choices: choicesOf(roundFlags) })
    const place = { index: one - first, hasTime: isHunt || flags.simulated === true }
    return { ...roundFlags, extraFault: timeouts === null ? extraFaultMsOf(round, place.index) : timeoutFaultMs(round, timeouts, place) }
  }
  let written = 0
  const writeBatch = (): string[] => {
    const seeds = Array.from({ length: Math.min(batchSize, length - written) }, () => first + written++)
    const specs = seeds.map((one) => ({ ...spec, choices: choicesOf(flagsOfRound(one)), seed: one }))
    return writeRounds(specs, baseDir)
  }
  const files = writeBatch()
  let hasSearchJudged = false
  let warnIfNothingJudged: Amendment = (round) => round
  const playAll: RunCommandOptions['playAll'] = async (player) => {
    const stopsAtViolation = keepGoing !== true
    if (timeouts !== null && !hasSearchJudged) warnIfNothingJudged = await nothingJudgedWarner(spec, player.signal)
    const shortLabs = await shortLabsOf({ ...spec, choices: choicesOf(roundFlags) }, flags, { player, rounds: length, endMs })
    const playNext = async (): Promise<RunResult | null> => {
      if (written >= length) return null
      const ofShortLabs = (await shortLabs?.playShare()) ?? null
      if (ofShortLabs === null) return player.play(writeBatch())
      // The result does not list a short lab that ctrl-c has ended, so a round records the interruption.
      return player.signal.aborted ? followedBy(ofShortLabs, await player.play(writeBatch())) : ofShortLabs
    }
    let run = followedBy(player.empty, (await shortLabs?.playShare()) ?? player.empty)
    if (mayGoOn(run.suites, stopsAtViolation)) run = followedBy(run, await player.play(files))
    const isOver = (): boolean => player.signal.aborted || performance.now() >= endMs
    if (flags.for !== undefined) run = await hunt(run, { isOver, playNext, stopsAtViolation })
    if (timeouts !== null) run = withTimeoutNotes(run, roundAsGiven(spec), timeouts)
    return shortLabs?.withCoverage(run) ?? run
  }
  const runSearch: RunCommandOptions['firstSuite'] = async (output, signal) => {
    const { runSearchSuite } = await import('../../chaos/search/search-suite.ts')
    const { shard, patience, strict } = flags
    const reproduce = repeatCommand({ ...flags, check: [] }, { seed: String(first) }, 0) + shardFlag(flags)
    const onJudged = (): void => {
      hasSearchJudged = true
    }
    const request = { mode, options, checks, seed: first, jobs, shard, patience, strict, baseDir, reproduce, signal }
    return runSearchSuite({ ...request, hasRounds: length > 0, onJudged, ...output })
  }
  return runCommand(
    context,
    files,
    { ...runFlags, jobs: roundJobs, tag: [], repeat: 1 },
    {
      firstSuite: searches ? runSearch : undefined,
      playAll,
      skipsPassedPages: flags.for !== undefined,
      recordsFailures: false,
      inOrder: true,
      areRounds: true,
      stopsAtViolation: keepGoing !== true,
      reproduce: (result) => repeatCommand(flagsOfRound(Number(result.seed)), result, 1),
      amend: (round) => withRecoveryAdvice(warnIfNothingJudged(round), options),
      reportsFindings: true,
      testNameOf: (result) => `chaos.round-${Number(result.seed) - first + 1}`,
    },
  )
}

/** For the rounds of a user's protocol. Where the simulator cannot tell what the protocol judges, the rounds' checks decide. */
async function nothingJudgedWarner(spec: RoundSpec, signal: AbortSignal): Promise<Amendment> {
  const { findEvidence, withNothingJudged } = await import('../../chaos/rounds/protocol-evidence.ts')
  const evidence = await findEvidence(optionsFromSettings(spec.mode, withNeededSettings(spec)), signal)
  if (evidence === 'some') return (round) => round
  const ofProtocol = evidence === 'unknown' ? spec.mode.checks.map((check) => (typeof check === 'string' ? check : check.name)) : []
  return (round) => withNothingJudged(round, [...spec.checks, ...ofProtocol])
}

/** Resolves to null if the rounds have no actions, or the user wants no short labs. */
async function shortLabsOf(spec: RoundSpec, flags: ChaosFlags, budget: ShortLabBudget): Promise<ShortLabs | null> {
  if (flags.shortLabs === 0 || roundAsGiven(spec).actions.length === 0) return null
  return new (await import('./chaos-short-labs.ts')).ShortLabs(spec, flags, budget)
}

function settingsOf(mode: Mode, { set = [], nodes, bin, passEnv = [] }: ChaosFlags): SettingChange[] {
  const passed = mode.driver === undefined ? [] : passEnv.map((name) => `pass-env=${name}`)
  const settings = [...set, ...passed, ...(nodes === undefined ? [] : [`nodes=${nodes}`])].map(readAssignment)
  if (settings.some(({ name }) => name === 'seed')) throw new UsageError('each round has its own seed. Give the first with --seed')
  // Without its program, this mode has no valid settings from which to write a round.
  return mode.driver === 'maelstrom' && bin !== undefined ? [...settings, { name: 'bin', value: bin }] : settings
}

/** Leaves out what no flag gives, so that the system's own choice stays. */
function choicesOf({ faults, rate, clients, keys, length, failoverTime, extraFault, actions }: ChaosFlags): RoundChoices {
  const choices = { faults, rate, clients, keys, lengthMs: length, failoverMs: failoverTime, extraFaultMs: extraFault, actions }
  return Object.fromEntries(Object.entries(choices).filter(([, value]) => value !== undefined))
}

/** Throws UsageError if the flags ask for a search that is impossible, or for nothing at all. */
function includesSearch(mode: Mode, flags: ChaosFlags): boolean {
  const { search, rounds, check } = flags
  const ofRounds = ROUND_FLAGS.find((name) => flags[name] !== undefined)
  if (search === false && rounds === 0) throw new UsageError('--rounds 0 and --no-search leave nothing to run. Leave out one of them')
  if (check !== undefined && rounds === 0) throw new UsageError('only rounds run the checks of --check. Leave out --rounds 0')
  if (ofRounds !== undefined && rounds === 0)
    throw new UsageError(`--${ofRounds.replace(/[A-Z]/, '-$&').toLowerCase()} applies only to rounds. Leave out --rounds 0`)
  const isAskedFor = search === true || rounds === 0
  if (isAskedFor && !isMachineMode(mode))
    throw new UsageError(`${needsMachinesMessage(mode, 'the search')}. Leave out ${search === true ? '--search' : '--rounds 0'}`)
  return isAskedFor || (search === undefined && rounds === undefined && ofRounds === undefined && isMachineMode(mode))
}

function defaultRounds({ simulated }: ChaosFlags, searches: boolean): number {
  if (simulated === true) return DEFAULT_ROUNDS.simulated
  return searches ? DEFAULT_ROUNDS.realAfterSearch : DEFAULT_ROUNDS.real
}

function refuseUnfit(mode: Mode, { simulated, check = [], shortLabs = 0 }: ChaosFlags): void {
  if (shortLabs > 0 && (mode.faults?.actions ?? []).length === 0)
    throw new UsageError('short labs need a service file with the key "actions". Leave out --short-labs')
  const whyReal = simulated === true ? whyNotSimulated(mode) : null
  if (whyReal !== null) throw new UsageError(`${whyReal}. Leave out --simulated`)
  // A protocol can fail without a load or a check: by an assertion, by an exception, or by not recovering.
  if (!isMachineMode(mode)) refuseUnjudged(mode, check)
  for (const name of check) {
    const why = whyUnknownCheck(name, mode, labContext.checkers ?? [])
    if (why !== null) throw new UsageError(`--check: ${why}`)
  }
}

function refuseUnjudged({ name, data, checks }: Mode, added: readonly string[]): void {
  const whyNoLoad = data?.unsupported?.load
  if (whyNoLoad !== undefined) throw new UsageError(`chaos needs a load, but ${whyNoLoad}`)
  if (checks.length + added.length === 0)
    throw new UsageError(`${name} has no check or rule, so a round could show nothing. Add one to its file, or name one with --check`)
}

/** The command names no lab file, so that it also works away from the machine on which the round failed. */
function repeatCommand(flags: ChaosFlags, { seed, simulated }: Pick<SuiteResult, 'seed' | 'simulated'>, rounds: number): string {
  const { mode, nodes, set, passEnv, check, patience, realTime, strict } = flags
  const values = {
    mode,
    nodes,
    set,
    'pass-env': passEnv,
    check,
    ...(rounds > 0 && choiceFlags(flags)),
    seed,
    rounds,
    patience: patience === 1 ? undefined : patience,
  }
  const words = Object.entries(values).flatMap(([name, given = []]) =>
    [given].flat().map((value) => `--${name} ${shellQuote(String(value))}`),
  )
  return `splitbrain chaos ${words.join(' ')}${realTime ? ' --real-time' : ''}${strict === false ? ' --no-strict' : ''}${simulationFlags(simulated ?? null)}`
}

function choiceFlags({
  faults,
  survives,
  rate,
  clients,
  keys,
  length,
  failoverTime,
  extraFault,
  actions,
  shortLabs,
}: ChaosFlags): Record<string, string | number | undefined> {
  return {
    faults: faults?.join(','),
    survives: survives?.join(','),
    rate: rate === undefined ? undefined : formatOpsRate(rate),
    clients,
    keys,
    length: length === undefined ? undefined : formatDuration(length),
    'failover-time': failoverTime === undefined ? undefined : formatDuration(failoverTime),
    'extra-fault': extraFault === undefined ? undefined : formatDuration(extraFault),
    actions: actions?.length === 0 ? NO_ACTIONS : actions?.join(','),
    'short-labs': shortLabs,
  }
}

function shardFlag({ shard }: ChaosFlags): string {
  return shard === undefined ? '' : ` --shard ${formatCiSlice(shard)}`
}
