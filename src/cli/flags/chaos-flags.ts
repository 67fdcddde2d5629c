/** Flags of `splitbrain chaos`. */
import { Command } from 'commander'
import { integerParser, parseNodeCount, parseSeedFlag } from './number-parsers.ts'
import { addRunFlags, collect, type RunFlags } from './run-flags.ts'

/** The flags that go to `run` as they are. */
const OF_RUN = [
  'jobs',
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
/** Either takes about a minute. */
export const DEFAULT_ROUNDS = { real: 3, simulated: 10 }

export interface ChaosFlags extends Pick<RunFlags, (typeof OF_RUN)[number] | 'mode' | 'nodes' | 'set' | 'seed'> {
  readonly rounds?: number
  readonly check?: readonly string[]
  readonly keepGoing?: true
}

export function addChaosFlags(command: Command): void {
  const { real, simulated } = DEFAULT_ROUNDS
  command
    .option('--mode <name>', 'a built-in mode, or your protocol file or service file; raft by default')
    .option('--nodes <count>', 'the number of nodes', parseNodeCount)
    .option('--set <name=value>', 'a setting that every round keeps (repeatable)', collect)
    .option(
      '--rounds <count>',
      `how many clusters to attack; ${real} by default, or ${simulated} if simulated`,
      integerParser(1, MAX_ROUNDS),
    )
    .option('--seed <seed>', 'the seed of the first round; each further round takes the next. Random by default', parseSeedFlag)
    .option('--check <name>', 'also run a check that the system does not promise (repeatable)', collect)
    .option('--keep-going', 'run the remaining rounds after one has failed')
  const run = new Command()
  addRunFlags(run)
  for (const option of run.options) if (OF_RUN.some((name) => name === option.attributeName())) command.addOption(option)
}
