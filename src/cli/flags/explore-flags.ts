/** Flags of `splitbrain explore`. */
import { type Command, InvalidArgumentError, Option } from 'commander'
import { type BoundFlags, MAX_BUDGET, MAX_CLIENTS, MAX_OPERATIONS } from '../../explore/bound-flags.ts'
import { parseDuration, parseSize } from '../../util/units.ts'
import { integerParser, parseNodeCount } from './number-parsers.ts'
import { parseSchedulePath } from './shared-flags.ts'
import { addStrictFlags, type StrictFlag } from './strict-flags.ts'

export interface ExploreFlags extends BoundFlags, StrictFlag {
  readonly mode?: string
  readonly bug?: string
  /** A schedule file or a run folder, after whose steps the search starts. */
  readonly from?: string
  readonly step?: number
  /** Time limit of the search, in milliseconds. */
  readonly time: number
  /** Memory limit of the search, in bytes. */
  readonly memory: number
  readonly out?: string
  readonly save?: string
  readonly json?: string
}

const EXPLORE_HELP = `
  splitbrain explore --mode ./mine.ts
  splitbrain explore --mode ./mine.ts --operations put/get,get --crashes 0
  splitbrain explore --mode ./mine.ts --set quorum=2 --depth 30
  splitbrain explore --from view-change.schedule --step 40

Exit codes: 0 no violation within the bounds, 1 a violation or a mistake in the
protocol, 2 usage error, 4 out of time or memory, or a warning.
`

function parseOperations(text: string): number | string[][] {
  if (/^\d+$/.test(text)) return integerParser(0, MAX_OPERATIONS)(text)
  const scripts = text.split('/').map((script) => script.split(',').map((name) => name.trim()))
  if (scripts.flat().includes(''))
    throw new InvalidArgumentError('expected a number, or lists of operations with "/" between clients, such as put/get,get.')
  return scripts
}

export function parseTime(text: string): number {
  const ms = parseDuration(/^[\d.]+$/.test(text) ? `${text}s` : text)
  if (!ms) throw new InvalidArgumentError('expected a duration such as 30s or 5m, at most 24h.')
  return ms
}

function parseMemory(text: string): number {
  const bytes = /[mg]b$/i.test(text) ? parseSize(text.replace(/gb$/i, 'mb')) : null
  if (!bytes) throw new InvalidArgumentError('expected a size such as 500mb or 2gb.')
  return /gb$/i.test(text) ? bytes * 1024 : bytes
}

export function addExploreFlags(command: Command): void {
  command
    .option('--mode <file>', 'your protocol, such as ./mine.ts')
    .option('--bug <name>', 'switch on this deliberate bug')
    .option('--from <file>', 'start after the steps of a schedule, or of a trace saved with --out')
    .option('--step <number>', 'with --from: start after this step', integerParser(0, 1_000_000))
    .option('--nodes <count>', 'how many nodes', parseNodeCount)
    .option('--clients <count>', 'how many clients', integerParser(0, MAX_CLIENTS))
    .option(
      '--operations <count|lists>',
      'the number of operations per client, or their names with "/" between clients: put/get,get',
      parseOperations,
    )
    .option('--crashes <count>', 'the maximum number of crashes in one explored run; 1 by default', integerParser(0, MAX_BUDGET))
    .option('--timers <count>', 'the maximum number of timers that fire in one explored run; 2 by default', integerParser(0, MAX_BUDGET))
    .option(
      '--depth <steps>',
      'the maximum number of steps in one explored run; by default the search stops after a few seconds',
      integerParser(1, 1_000_000),
    )
    .addOption(new Option('--time <limit>', 'stop after this time').argParser(parseTime).default(parseTime('10m'), '10m'))
    .addOption(
      new Option('--memory <limit>', 'stop when the search uses this much memory')
        .argParser(parseMemory)
        .default(parseMemory('1gb'), '1gb'),
    )
    .option('--out <folder>', 'save a failing trace for replay, report and debug')
    .option('--save <file>', 'save a failing trace as a schedule file, which splitbrain run can use as a test', parseSchedulePath)
    .option('--json <file>', 'write the result as JSON; use - for standard output')
    .addHelpText('after', EXPLORE_HELP)
  addStrictFlags(command)
}
