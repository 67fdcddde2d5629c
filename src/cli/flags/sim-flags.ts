/** Flags of `splitbrain sim`. */
import type { Command } from 'commander'
import { DEFAULT_MODE } from '../../modes/default-mode.ts'
import type { CiSlice } from '../../util/ci-slice.ts'
import { parseCiSliceFlag, parseJobCount, parseNodeCount, parseSeedRangeFlag } from './number-parsers.ts'

export interface SimFlags {
  readonly mode: string
  readonly seeds?: string
  readonly bug: string
  readonly nodes?: number
  readonly out?: string
  readonly jobs?: number
  readonly trace?: true
  readonly minimise?: true
  readonly mutants?: true
  readonly coverage?: true
  readonly transcript?: string
  readonly shard?: CiSlice
  readonly json?: string
  readonly stage?: string
  readonly key?: string
}

/** The range of simulator seeds within which every deliberately buggy protocol variant must be caught. */
export const MUTANT_SEEDS = '1..1000'

export function addSimFlags(command: Command): void {
  command
    .option('--mode <name>', 'the protocol: a built-in one, or a file of yours', DEFAULT_MODE)
    .option('--seeds <A..B>', 'first and last seed, or one', parseSeedRangeFlag)
    .option('--bug <name>', 'a known-bad variant', 'none')
    .option('--nodes <count>', 'the number of nodes of a protocol file', parseNodeCount)
    .option('--out <folder>', 'save the first failing seed, or the only seed, for replay and report')
    .option('--jobs <count>', 'worker threads; all cores by default', parseJobCount)
    .option('--shard <part/of>', 'only this part of the seeds, such as 2/5, for one of several machines', parseCiSliceFlag)
    .option('--json <file>', 'what the seeds came to, for splitbrain join')
    .option('--coverage', "count the mode's rare situations, and exit 1 if one never occurred")
    .option('--stage <number>', 'run the file of --mode under the rules and seeds of this stage of an exercise')
    .option('--key <exercise>', 'the exercise of --stage; by default the rules.ts beside the file')
    .option('--trace', 'every row of a single seed')
    .option('--minimise', 'leave out of a failing seed what it does not need, and print the rest')
    .option('--transcript <file>', 'play a text file of commands, and say where it tells something else than what happens')
    .option('--mutants', `run every known-bad variant until a rule catches it (seeds ${MUTANT_SEEDS} by default)`)
}
