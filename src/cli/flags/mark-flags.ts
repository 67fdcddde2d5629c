/** Flags of `splitbrain mark`. They are separate from the command so that help and argument parsing do not load the marking code. */
import { type Command, Option } from 'commander'
import type { CiSlice } from '../../util/ci-slice.ts'
import { integerParser, parseCiSliceFlag, parseJobCount, parsePatienceFlag, parseSeedCount } from './number-parsers.ts'
import { addFolderFlag, type FolderFlag } from './shared-flags.ts'

export interface MarkFlags extends FolderFlag {
  readonly key?: string
  readonly csv?: string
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
  readonly blank?: string
}

export function addMarkFlags(command: Command): void {
  command
    .argument('[solutions...]', "students' files, and folders of them")
    .option('--key <lab>', "the teacher's lab, a programming exercise, or a YAML list of challenges")
    .option('--csv <file>', 'where the marks go; a file that is there is continued; - is standard output')
    .option('--gradescope <file>', "mark one student's upload, and write Gradescope's results.json")
    .option('--classroom50 <file>', "mark one student's repository, and write Classroom 50's result.json")
    .option('--time-limit <seconds>', 'for a platform: what is unfinished then is not marked; 540 by default', integerParser(1, 86_400))
    .option(
      '--memory <mb>',
      "the memory limit of a student's program, not for labs; 1024 by default, 512 for nodes or Gradescope",
      integerParser(128, 65_536),
    )
    .option('--excel', 'write the marks so that Excel opens them as they are')
    .addOption(
      new Option('--separator <name>', 'between the cells; with --excel that of your language').choices(['comma', 'semicolon', 'tab']),
    )
    .addOption(new Option('--seed-from <what>', 'a seed from the name of each file, the same for ever').choices(['name']))
    .option('--seeds <count>', 'run each solution under so many seeds; two or three by default', parseSeedCount)
    .option('--shard <part/of>', 'only this part of the students, 2/5 or auto, for one of several machines', parseCiSliceFlag)
    .option('--jobs <count>', 'students at once; by default as many as the machine has room for', parseJobCount)
    .option('--patience <factor>', 'multiplies within, operation timeouts and the time limits of a stage', parsePatienceFlag, 1)
    .option('--blank <lab>', 'print the handout of a key: todos empty, predictions open')
  addFolderFlag(command)
}
