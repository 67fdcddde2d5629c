/** Flags of `splitbrain sim`. */
import { type Command, Option } from 'commander'
import { DEFAULT_MODE } from '../../modes/default-mode.ts'
import type { CiSlice } from '../../util/ci-slice.ts'
import { parseSeedRange } from '../../util/seed-range.ts'
import { parseTime } from './explore-flags.ts'
import { flagValue } from './flag-value.ts'
import { parseCiSliceFlag, parseJobCount, parseNodeCount, parseSeedRangeFlag } from './number-parsers.ts'
import { parseSchedulePath } from './shared-flags.ts'
import { addStrictFlags, type StrictFlag } from './strict-flags.ts'

export interface SimFlags extends StrictFlag {
  readonly mode: string
  readonly seed?: string
  readonly seeds?: string
  readonly for?: number
  readonly bug: string
  readonly nodes?: number
  readonly scenario?: string
  readonly out?: string
  readonly save?: string
  readonly schedule?: string
  readonly jobs?: number
  readonly trace?: true
  readonly minimise?: true
  readonly minimiseTime?: number
  readonly allBugs?: true
  readonly coverage?: true
  readonly repeatAll?: true
  readonly shard?: CiSlice
  readonly json?: string
  readonly stage?: string
  readonly key?: string
}

/** The range of simulator seeds within which every deliberate bug must be caught. */
export const ALL_BUGS_SEEDS = '1..1000'

export function addSimFlags(command: Command): void {
  command
    .option('--mode <name>', 'the protocol: a built-in one, or a file of yours', DEFAULT_MODE)
    .option('--seeds <A..B>', 'a range of seeds, or a single seed', parseSeedRangeFlag)
    .addOption(new Option('--seed <seed>', 'the same as --seeds').argParser(parseSeedRangeFlag).conflicts('seeds'))
    .option(
      '--for <time>',
      'search this long (such as 60s) for a run that breaks a rule, then shorten that run; add --seeds N to repeat an earlier search',
      parseTime,
    )
    .option('--bug <name>', 'switch on this deliberate bug, and stop at the first seed that fails', 'none')
    .option('--nodes <count>', 'how many nodes to simulate; only with a protocol file', parseNodeCount)
    .option('--scenario <name>', 'run this scripted scenario of a protocol in every seed')
    .option('--out <folder>', 'save the first failing seed, or the only seed, for replay, report and debug')
    .option('--save <file>', 'save the shortened failing run as a schedule file, which splitbrain run can use as a test', parseSchedulePath)
    .option('--schedule <file>', 'replay a schedule file, and print its steps')
    .option('--jobs <count>', 'the number of worker threads; one per CPU core by default', parseJobCount)
    .option(
      '--shard <part/of>',
      'run only a part of the seeds or the search: 2/5 is the second of five parts, "auto" reads the part from CI variables',
      parseCiSliceFlag,
    )
    .option('--json <file>', 'write the results as JSON, for splitbrain join; use - for standard output')
    .option('--coverage', 'count how often the runs reach each rare case of the protocol; exit with code 1 if a case is never reached')
    .option(
      '--repeat-all',
      'if the protocol runs an existing class or library, run every seed twice to check that it is deterministic; by default only some seeds',
    )
    .option('--stage <number>', 'test your protocol file (--mode) with the rules and seeds of this exercise stage')
    .option('--key <exercise>', 'the exercise that --stage refers to; by default the rules.ts beside the file')
    .option('--trace', 'print every event of a single seed')
    .option('--minimise', 'shrink a failing seed to a few steps that break the same rule')
    .addOption(
      new Option('--minimise-time <limit>', 'stop shrinking after this time; 30s by default')
        .argParser(parseTime)
        .implies({ minimise: true }),
    )
    .option('--all-bugs', `run every deliberate bug until a rule catches it (seeds ${ALL_BUGS_SEEDS} by default)`)
  addStrictFlags(command)
}

/** Returns the flags that `sim` would refuse beside the other arguments. If one of them is there, it can only be a setting. */
export function excludedSimFlags(argv: readonly string[]): string[] {
  const has = (...flags: string[]): boolean => flags.some((flag) => flagValue(flag, argv) !== null)
  const [first, last] = parseSeedRange(flagValue('--seeds', argv) ?? flagValue('--seed', argv) ?? '') ?? []
  const isRange = first !== last
  const runsAllBugs = has('--all-bugs')
  const excluded: string[] = []
  if (runsAllBugs || has('--seeds', '--seed', '--stage', '--for')) excluded.push('--schedule')
  if (runsAllBugs || isRange || has('--trace', '--coverage', '--scenario')) excluded.push('--for')
  if (isRange) excluded.push('--minimise-time')
  return excluded
}
