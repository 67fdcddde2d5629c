/** Flags of `splitbrain run`. They are separate from the command so that help and argument parsing do not load the reporters. */

import { type Command, InvalidArgumentError, Option } from 'commander'
import type { CiSlice } from '../../util/ci-slice.ts'
import { messageOf } from '../../util/error-message.ts'
import { parseOpsRate } from '../../util/units.ts'
import { addMinimiseFlags, type MinimiseFlags } from './minimise-flags.ts'
import { parseCiSliceFlag, parseJobCount, parseNodeCount, parsePatienceFlag, parseRepeatCount, parseSeedFlag } from './number-parsers.ts'
import { addFolderFlag, addPassEnvFlag, addRealTimeFlag, type FolderFlag, type PassEnvFlag, type RealTimeFlag } from './shared-flags.ts'
import { addSimulatedFlags, type SimulatedFlags } from './simulated-flags.ts'
import { addStrictFlags, type StrictFlag } from './strict-flags.ts'

export const WITH_LOGS_HELP = 'add the output and answers of other programs to the written results; they may hold secrets'

export interface RunFlags extends FolderFlag, MinimiseFlags, PassEnvFlag, RealTimeFlag, SimulatedFlags, StrictFlag {
  readonly tag: readonly string[]
  readonly shard?: CiSlice
  readonly jobs: number
  readonly repeat: number
  readonly untilFail?: true
  readonly bail?: true
  readonly patience: number
  readonly seed?: string
  readonly mode?: string
  readonly nodes?: number
  readonly set?: readonly string[]
  readonly matrix?: readonly string[]
  readonly failed?: true
  readonly testNamePattern?: RegExp
  readonly exclude?: readonly string[]
  readonly reporter?: 'default' | 'verbose'
  readonly bin?: string
  readonly app?: string
  readonly appFile?: string
  readonly appCopies?: string
  readonly appEnv?: readonly string[]
  readonly appWrite?: string
  readonly appRead?: string
  readonly appRate?: string
  readonly appRestart?: string
  readonly json?: string
  readonly junit?: string
  readonly report?: string
  readonly withLogs?: true
  readonly check?: true
  readonly update?: true
  readonly list?: true
}

function checkRate(text: string): string {
  if (text === 'auto' || parseOpsRate(text) !== null) return text
  throw new InvalidArgumentError('expected a rate like 10/s, or max.')
}

export function collect(value: string, earlier: readonly string[] = []): readonly string[] {
  if (value === '') throw new InvalidArgumentError('expected a value.')
  return [...earlier, value]
}

function parsePattern(text: string): RegExp {
  try {
    return new RegExp(text)
  } catch (cause) {
    throw new InvalidArgumentError(`${messageOf(cause)}.`)
  }
}

export function addRunFlags(command: Command): void {
  command
    .argument('[paths...]', 'lab files, schedule files and folders, or names that splitbrain labs lists; use - for standard input')
    .addOption(
      new Option('-t, --tag <tag>', 'run only the labs with this tag (repeatable)')
        .argParser((tag: string, all: readonly string[]) => [...all, tag])
        .default([], 'all'),
    )
    .option(
      '--test-name-pattern <pattern>',
      'run only the labs whose "FILE TITLE [CONFIGURATION]" matches this regular expression',
      parsePattern,
    )
    .addOption(new Option('--testNamePattern <pattern>').argParser(parsePattern).hideHelp())
    .option('--exclude <glob>', 'leave out the files and folders that match; * and ** are wildcards (repeatable)', collect)
    .option('--failed', 'run only the labs and configurations that did not pass in the last run; needs no paths')
    .option(
      '--shard <part/of>',
      'run only a part of the labs: 2/5 is the second of five parts, "auto" reads the part from CI variables',
      parseCiSliceFlag,
    )
    .option('--jobs <count>', 'the number of labs to run in parallel', parseJobCount, 1)
    .option('--repeat <count>', 'run each lab this many times', parseRepeatCount, 1)
    .option('--until-fail', 'repeat the labs until a lab fails')
    .option('--bail', 'stop at the first lab that fails')
    .option('--patience <factor>', 'multiply the time limits of "expect" commands and operations by this factor', parsePatienceFlag, 1)
    .option('--seed <seed>', "override each lab's seed", parseSeedFlag)
    .option(
      '--mode <name>',
      'run each lab in these built-in modes (raft,dynamo), or with your protocol file instead of the one that it names',
    )
    .option('--nodes <count>', "override each lab's number of nodes", parseNodeCount)
    .option('--set <name=value>', 'override a setting in each lab (repeatable)', collect)
    .option(
      '--matrix <configurations>',
      'run each lab in several configurations and compare them: "raft; dynamo r=1,2 w=1,2" (repeatable)',
      collect,
    )
    .option('--bin <path>', 'run the labs with the real server program in this file or folder')
    .option('--app <command>', 'the command that starts your application in the current folder; replaces the application of each lab')
    .option('--app-file <file>', 'a YAML file that describes your application; the other --app options override it')
    .option('--app-copies <count>', 'how many copies of the application run')
    .option('--app-env <variables>', 'extra environment variables of the application: "POOL=5 MODE=test" (repeatable)', collect)
    .option('--app-write <request>', 'the HTTP request that writes: "POST /orders/{id}"')
    .option('--app-read <request>', 'the HTTP request that lists the written ids: "GET /orders"')
    .option('--app-rate <rate>', "the writes a second, in place of the rate of each lab's load: 10/s", checkRate)
    .addOption(
      new Option('--app-restart <policy>', 'always: restart the application after a crash, as a supervisor would').choices([
        'no',
        'always',
      ]),
    )
    .addOption(new Option('--reporter <name>', 'verbose: show commands and answers as they happen').choices(['default', 'verbose']))
    .option('--json <file>', 'write the result as JSON; use - for standard output')
    .option('--junit <file>', 'write the result as JUnit XML')
    .option('--report <folder>', 'write an HTML page for each lab, result.json and junit.xml into a folder')
    .option('--with-logs', WITH_LOGS_HELP)
    .option(
      '--check',
      'look for errors in the lab files, and start no cluster. It loads the protocol files that they name, which runs their code',
    )
    .option('--update', 'replace the expected answers in the lab files with the actual answers')
    .option('--list', 'list the labs, and run none of their code')
  addPassEnvFlag(command)
  addStrictFlags(command)
  addMinimiseFlags(command)
  addRealTimeFlag(command)
  addSimulatedFlags(command)
  addFolderFlag(command)
}
