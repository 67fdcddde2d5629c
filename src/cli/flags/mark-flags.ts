/** Flags of `splitbrain mark`. They are separate from the command so that help and argument parsing do not load the marking code. */
import { type Command, Option } from 'commander'
import type { Platform } from '../../marking/submissions/platform-names.ts'
import type { CiSlice } from '../../util/ci-slice.ts'
import { integerParser, parseCiSliceFlag, parseJobCount, parsePatienceFlag, parseSeedCount } from './number-parsers.ts'
import { addFolderFlag, addPassEnvFlag, addRealTimeFlag, type FolderFlag, type PassEnvFlag, type RealTimeFlag } from './shared-flags.ts'

export interface MarkFlags extends FolderFlag, PassEnvFlag, RealTimeFlag {
  readonly key?: readonly string[]
  readonly lesson?: string
  readonly csv?: string
  readonly totals?: string
  readonly totalsFor?: Platform
  readonly gradescope?: string
  readonly classroom50?: string
  readonly timeLimit?: number
  readonly memory?: number
  readonly excel?: boolean
  readonly separator?: 'comma' | 'semicolon' | 'tab'
  readonly seedFrom?: 'name'
  readonly seeds?: number
  readonly shard?: CiSlice
  readonly jobs?: number
  readonly patience: number
  readonly simulated?: boolean
  readonly blank?: string
  /** Each flag of the command line, as often as it was given. */
  readonly given?: readonly string[]
}

export function addMarkFlags(command: Command): void {
  command
    .argument('[solutions...]', "students' files, and folders of them; for a challenge or lesson, also links")
    .option(
      '--key <lab>',
      'a lab or a folder of labs (repeatable), a programming exercise, or a YAML list of Maelstrom challenges',
      (key: string, earlier: readonly string[] = []) => [...earlier, key],
    )
    .option('--lesson <name>', "the lab's name in students' links (#lesson=NAME), if it differs from the key's")
    .option('--csv <file>', 'the output file for the marks; marking resumes if the file exists; use - for standard output')
    .option('--totals <file>', "the output file for each student's total")
    .addOption(
      new Option('--totals-for <platform>', 'write the totals as a file that this platform can import').choices(['moodle', 'canvas']),
    )
    .option('--gradescope <file>', "mark one student's upload, and write Gradescope's results.json")
    .option('--classroom50 <file>', "mark one student's repository, and write Classroom 50's result.json")
    .option(
      '--time-limit <seconds>',
      'time limit on a grading platform; unfinished parts are not marked; 540 by default',
      integerParser(1, 86_400),
    )
    .option(
      '--memory <mb>',
      "the memory limit of a student's program in MB (not used for labs); 1024 by default, 512 for Maelstrom nodes or Gradescope",
      integerParser(128, 65_536),
    )
    .option('--excel', 'write the CSV file in a format for Excel')
    .addOption(
      new Option('--separator <name>', 'the CSV separator; with --excel, the default depends on your locale').choices([
        'comma',
        'semicolon',
        'tab',
      ]),
    )
    .addOption(new Option('--seed-from <what>', 'derive a fixed seed from each file name').choices(['name']))
    .option('--seeds <count>', 'run each solution with this many seeds; two or three by default', parseSeedCount)
    .option(
      '--shard <part/of>',
      'mark only a part of the students: 2/5 is the second of five parts, "auto" reads the part from CI variables',
      parseCiSliceFlag,
    )
    .option('--jobs <count>', 'students to mark in parallel; the default depends on the machine', parseJobCount)
    .option(
      '--patience <factor>',
      'multiply the time limits of "expect" commands, operations and exercise stages by this factor',
      parsePatienceFlag,
      1,
    )
    .option('--simulated', "run labs on a simulated computer, so that the machine's load cannot change a mark")
    .option('--blank <lab>', 'print a student handout: the answer key without its answers')
  addPassEnvFlag(command)
  addRealTimeFlag(command)
  addFolderFlag(command)
  for (const option of command.options)
    command.on(`option:${option.name()}`, () => command.setOptionValue('given', [...(command.getOptionValue('given') ?? []), option.long]))
}
