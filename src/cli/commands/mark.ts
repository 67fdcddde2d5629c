/** `splitbrain mark`: students' solutions against the teacher's key. */
import { type CsvShape, SEPARATORS } from '../../lab/marking/csv.ts'
import type { MarkRequest, StudentMarked } from '../../lab/marking/mark-labs.ts'
import { markTable, studentLines } from '../../lab/marking/text.ts'
import { folderWords } from '../../lab/run/run-folder.ts'
import { UsageError } from '../../lab/usage-error.ts'
import { exit, strongestExit } from '../../report/outcome.ts'
import { toType } from '../../to-type.ts'
import { type Context, fitted, interruptible, print, room } from '../context.ts'
import { baseOf } from '../folder-flag.ts'
import { listSeparator } from '../list-separator.ts'
import { MarksFile } from '../marks-file.ts'
import { checkOutputs } from '../outputs.ts'
import { ProgressLine } from '../progress-line.ts'
import type { MarkFlags } from './mark-flags.ts'

export async function markCommand(world: Context, solutions: readonly string[], flags: MarkFlags): Promise<number> {
  if (flags.blank !== undefined) return blank(world, flags.blank, solutions)
  const { key, csv } = flags
  if (solutions.length === 0) throw new UsageError(`whose solutions? ${toType('splitbrain mark SOLUTIONS… --key LAB.md --csv FILE')}`)
  if (key === undefined) throw new UsageError('--key LAB.md names the lab that checks the solutions')
  if (csv === undefined) throw new UsageError('--csv FILE says where the marks go; - is standard output')
  checkOutputs([csv])
  const progress = new ProgressLine(world, csv === '-')
  const { context } = progress
  const marks = new MarksFile(context, csv === '-' ? null : csv, shapeOf(context, flags), flags.shard)
  // With data on standard output everything for people goes to the other one.
  const people = csv === '-' ? context.stderr : context.stdout
  const request: MarkRequest = {
    solutions,
    key,
    csv: csv === '-' ? null : csv,
    seedFromName: flags.seedFrom === 'name',
    jobs: flags.jobs ?? null,
    patience: flags.patience,
    ...(flags.seeds === undefined ? {} : { seeds: flags.seeds }),
    ...(flags.shard === undefined ? {} : { shard: flags.shard }),
    ...(marks.marked.size === 0 ? {} : { marked: marks.marked }),
    ...baseOf(flags),
  }
  const markLabs = room(context, 'markLabs')
  const told = (marked: StudentMarked): void => {
    marks.add(marked.rows)
    progress.done(marked.student)
    print(
      people,
      fitted(context, studentLines({ ...marked, again: marked.again.map((line) => `${line}${folderWords(request.baseDir ?? null)}`) })),
    )
  }
  const result = await interruptible(context, (signal) =>
    markLabs(request, told, signal, (student, of) => progress.begin(student, of)),
  ).finally(() => progress.end())
  print(people, markTable(result))
  return strongestExit([result.code, marks.finish(result.rows.map(({ student }) => student))])
}

function shapeOf({ env }: Context, { excel = false, separator }: MarkFlags): CsvShape {
  return { excel, separator: separator !== undefined ? SEPARATORS[separator] : excel ? listSeparator(env) : ',' }
}

async function blank(context: Context, key: string, solutions: readonly string[]): Promise<number> {
  if (solutions.length > 0) throw new UsageError('--blank KEY writes a handout, and takes no solutions')
  context.stdout.write(await room(context, 'blankLab')(key))
  return exit.passed
}
