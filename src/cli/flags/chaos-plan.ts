/** Reads the flags of `splitbrain chaos` into its plan. */
import { randomInt } from 'node:crypto'
import type { ChaosPlan } from '../../chaos/plan.ts'
import { DEFAULT_ROUNDS } from '../../chaos/rounds/default-rounds.ts'
import { labContext } from '../../lab/context/lab-file-context.ts'
import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import type { SettingChange } from '../../language/command-ast.ts'
import { whyUnknownCheck } from '../../language/lab-file/added-checks.ts'
import { isMachineMode, needsMachinesMessage, whyNotSimulated } from '../../protocol/machine-mode.ts'
import type { Mode } from '../../protocol/mode.ts'
import type { RoundChoices } from '../../protocol/mode-chaos.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type ChaosFlags, ROUND_FLAGS } from './chaos-flags.ts'
import { readAssignment } from './configuration-flags.ts'
import { modeFromFlag } from './mode-flag.ts'

const MAX_RANDOM_SEED = 1_000_000

/** Throws UsageError if the flags contradict each other or the system. */
export async function readChaosPlan(flags: ChaosFlags): Promise<ChaosPlan> {
  const hunt = flags.for === undefined ? null : { lengthMs: flags.for, endMs: performance.now() + flags.for }
  const mode = await modeFromFlag(flags.mode ?? 'raft')
  const settings = settingsOf(mode, flags)
  refuseUnfitShard(flags)
  refuseUnfit(optionsFromSettings(mode, settings).mode, flags)
  const searches = includesSearch(mode, flags)
  const seed = flags.seed === undefined ? randomInt(1, MAX_RANDOM_SEED) : Number(flags.seed)
  return {
    spec: { mode, settings, checks: flags.check ?? [], survives: flags.survives ?? [], choices: choicesOf(flags), seed },
    typed: { mode: flags.mode, nodes: flags.nodes, set: flags.set ?? [], passEnv: flags.passEnv ?? [] },
    searches,
    rounds: flags.rounds ?? (hunt === null ? defaultRounds(flags, searches) : Number.POSITIVE_INFINITY),
    hunt,
    shortLabs: flags.shortLabs,
    stopsAtViolation: flags.keepGoing !== true,
    concurrency: flags.jobs,
    shard: flags.shard,
    isSimulated: flags.simulated === true,
    isVerbose: flags.reporter === 'verbose',
    realTime: flags.realTime === true,
    strict: flags.strict,
    patience: flags.patience,
    bin: flags.bin,
    baseDir: flags.folder ?? '.',
  }
}

function refuseUnfitShard({ shard, seed, for: huntMs }: ChaosFlags): void {
  if (shard === undefined) return
  if (seed === undefined) throw new UsageError('--shard divides one list of rounds, so give every machine the same --seed')
  if (huntMs !== undefined)
    throw new UsageError('--for makes no list of rounds that --shard could divide. Leave out --shard: each machine draws its own seed')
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
