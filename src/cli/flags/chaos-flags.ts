/** Flags of `splitbrain chaos`. */
import { Command, InvalidArgumentError } from 'commander'
import { DEFAULT_ROUNDS, SHORT_LABS_PER_ROUND } from '../../chaos/rounds/default-rounds.ts'
import {
  FAILOVER_TIME_MS,
  FAULT_KINDS,
  type FaultKind,
  MAX_EXTRA_FAULT_MS,
  NO_ACTIONS,
  parseRoundRate,
  ROUND_LIMITS,
} from '../../protocol/mode-chaos.ts'
import { formatDuration, parseDuration } from '../../util/units.ts'
import { integerParser, parseJobCount, parseNodeCount, parseSeedFlag } from './number-parsers.ts'
import { addRunFlags, collect, type RunFlags } from './run-flags.ts'

/** The flags that go to `run` as they are. */
const OF_RUN = [
  'shard',
  'strict',
  'patience',
  'realTime',
  'bin',
  'passEnv',
  'reporter',
  'json',
  'junit',
  'report',
  'withLogs',
  'minimise',
  'minimiseTime',
  'simulated',
  'timing',
  'folder',
] as const

/** The flags that say how rounds are played. The search cannot follow them, so with one of them it runs only on request. */
export const ROUND_FLAGS = [
  'for',
  'faults',
  'survives',
  'rate',
  'clients',
  'keys',
  'length',
  'failoverTime',
  'extraFault',
  'actions',
  'shortLabs',
] as const

/** The headings of the help, each with its flags. */
const HELP_GROUPS: Readonly<Record<string, readonly string[]>> = {
  'The system:': ['mode', 'nodes', 'set', 'bin', 'passEnv'],
  'How long to look:': ['rounds', 'for', 'search', 'shortLabs', 'keepGoing', 'seed'],
  'The faults of a round:': ['faults', 'survives', 'length', 'failoverTime', 'extraFault', 'actions'],
  'The load and the checks of a round:': ['rate', 'clients', 'keys', 'check', 'strict'],
  'The computer:': ['simulated', 'timing', 'jobs', 'shard', 'patience', 'realTime'],
  'The results:': ['minimise', 'minimiseTime', 'reporter', 'json', 'junit', 'report', 'withLogs', 'folder'],
}

const EXAMPLES = `
Examples:
  splitbrain chaos --mode ./mine.ts
      search your protocol in the simulator, and then run rounds
  splitbrain chaos --mode ./nats.yaml --for 20m --minimise
      break a real server for 20 minutes, and shrink what fails`

const MAX_ROUNDS = 1000
const MAX_SHORT_LABS = 10_000
const HUNT_MS = { min: 1_000, max: 24 * 3_600_000 }

export interface ChaosFlags extends Pick<RunFlags, (typeof OF_RUN)[number] | 'mode' | 'nodes' | 'set' | 'seed'> {
  readonly rounds?: number
  readonly search?: boolean
  readonly jobs?: number
  readonly check?: readonly string[]
  readonly keepGoing?: true
  /** In milliseconds, as `length` and `failoverTime` are. */
  readonly for?: number
  readonly faults?: readonly FaultKind[]
  readonly survives?: readonly FaultKind[]
  readonly rate?: number
  readonly clients?: number
  readonly keys?: number
  readonly length?: number
  readonly failoverTime?: number
  readonly extraFault?: number
  readonly actions?: readonly string[]
  readonly shortLabs?: number
}

export function flagsOfRun(flags: ChaosFlags): Pick<RunFlags, (typeof OF_RUN)[number]> {
  const given = OF_RUN.filter((name) => name in flags).map((name) => [name, flags[name]])
  return Object.fromEntries(given)
}

export function addChaosFlags(command: Command): void {
  const { real, realAfterSearch, simulated } = DEFAULT_ROUNDS
  command
    .option('--mode <name>', 'a built-in mode, maelstrom, or your protocol file or service file; raft by default')
    .option('--nodes <count>', 'the number of nodes', parseNodeCount)
    .option('--set <name=value>', 'a setting that the search and every round keep (repeatable)', collect)
    .option(
      '--rounds <count>',
      `run this many rounds, and no search; 0 only searches. By default ${realAfterSearch} after a search, ${real} without, or ${simulated} if simulated`,
      integerParser(0, MAX_ROUNDS),
    )
    .option('--for <duration>', 'begin new rounds until this time is over, such as 1h', durationParser(HUNT_MS.min, HUNT_MS.max))
    .option('--faults <kinds>', 'use only these kinds of fault, such as partition,kill', parseKinds)
    .option('--survives <kinds>', 'also use these kinds, which the system gets only on request, such as powercut', parseKinds)
    .option('--rate <rate>', 'operations per second, such as 500/s, or max', parseRate)
    .option('--clients <count>', 'the number of clients', integerParser(1, ROUND_LIMITS.maxClients))
    .option('--keys <count>', 'the number of keys in each part of a round', integerParser(1, ROUND_LIMITS.maxKeys))
    .option(
      '--length <duration>',
      "how long the faults of a round's first part last; 20s by default",
      durationParser(ROUND_LIMITS.minLengthMs, ROUND_LIMITS.maxLengthMs),
    )
    .option(
      '--failover-time <duration>',
      "the system's time to react to a silent node; a service's is measured by default",
      durationParser(FAILOVER_TIME_MS.min, FAILOVER_TIME_MS.max),
    )
    .option(
      '--extra-fault <duration>',
      'add one fault of this length to each round',
      durationParser(FAILOVER_TIME_MS.min, MAX_EXTRA_FAULT_MS),
    )
    .option('--actions <names>', `run only these actions of the service file, or ${NO_ACTIONS}`, (text) =>
      text === NO_ACTIONS ? [] : text.split(',').map((name) => name.trim()),
    )
    .option(
      '--short-labs <count>',
      `run this many short labs, each with a fault at one step of an action; by default ${SHORT_LABS_PER_ROUND} for each round, or half of --for`,
      integerParser(0, MAX_SHORT_LABS),
    )
    .option('--search', 'search in the simulator first, also with --rounds')
    .option('--no-search', 'run only the rounds')
    .option(
      '--seed <seed>',
      'the seed of the search and the first round; each further round takes the next. Random by default',
      parseSeedFlag,
    )
    .option('--check <name>', 'in the rounds, also run a check that the system does not promise (repeatable)', collect)
    .option('--keep-going', 'run the remaining rounds after one has failed')
    .option(
      '--jobs <count>',
      'how many seeds or rounds run at once; one per CPU core by default, but one round on real processes',
      parseJobCount,
    )
  const run = new Command()
  addRunFlags(run)
  for (const option of run.options) if (OF_RUN.some((name) => name === option.attributeName())) command.addOption(option)
  for (const [heading, names] of Object.entries(HELP_GROUPS))
    for (const option of command.options) if (names.includes(option.attributeName())) option.helpGroup(heading)
  command.addHelpText('after', EXAMPLES)
}

/** The flag may be repeated, and `earlier` are the kinds so far. */
function parseKinds(text: string, earlier: readonly FaultKind[] = []): FaultKind[] {
  const kinds = text.split(',').map((word) => {
    const kind = FAULT_KINDS.find((known) => known === word.trim())
    if (kind === undefined) throw new InvalidArgumentError(`"${word}" is no kind of fault. The kinds are ${FAULT_KINDS.join(', ')}.`)
    return kind
  })
  return [...new Set([...earlier, ...kinds])]
}

function parseRate(text: string): number {
  const rate = parseRoundRate(text)
  if (rate !== null) return rate
  throw new InvalidArgumentError(`expected a rate of at least ${ROUND_LIMITS.minRate}/s, or max.`)
}

function durationParser(minMs: number, maxMs: number): (text: string) => number {
  return (text) => {
    const ms = parseDuration(text)
    if (ms !== null && ms >= minMs && ms <= maxMs) return ms
    throw new InvalidArgumentError(`expected a duration with its unit, from ${formatDuration(minMs)} to ${formatDuration(maxMs)}.`)
  }
}
