/** Flags of `splitbrain chaos`. */
import { Command } from 'commander'
import { DEFAULT_ROUNDS } from '../../lab/chaos-rounds/default-rounds.ts'
import { integerParser, parseJobCount, parseNodeCount, parseSeedFlag } from './number-parsers.ts'
import { addRunFlags, collect, type RunFlags } from './run-flags.ts'

/** The flags that go to `run` as they are. */
const OF_RUN = [
  'shard',
  'strict',
  'patience',
  'bin',
  'reporter',
  'json',
  'junit',
  'report',
  'minimise',
  'minimiseTime',
  'simulated',
  'timing',
  'folder',
] as const

const MAX_ROUNDS = 1000

export interface ChaosFlags extends Pick<RunFlags, (typeof OF_RUN)[number] | 'mode' | 'nodes' | 'set' | 'seed'> {
  readonly rounds?: number
  readonly search?: boolean
  readonly jobs?: number
  readonly check?: readonly string[]
  readonly keepGoing?: true
}

export function addChaosFlags(command: Command): void {
  const { real, realAfterSearch, simulated } = DEFAULT_ROUNDS
  command
    .option('--mode <name>', 'a built-in mode, or your protocol file or service file; raft by default')
    .option('--nodes <count>', 'the number of nodes', parseNodeCount)
    .option('--set <name=value>', 'a setting that the search and every round keep (repeatable)', collect)
    .option(
      '--rounds <count>',
      `play this many rounds, and no search; 0 only searches. By default ${realAfterSearch} after a search, ${real} without, or ${simulated} if simulated`,
      integerParser(0, MAX_ROUNDS),
    )
    .option('--search', 'search in the simulator first, also with --rounds')
    .option('--no-search', 'play only the rounds')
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
}
