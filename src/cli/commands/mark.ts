/** `splitbrain mark`: marks student submissions against the teacher's answer key. */

import { findChallengeKey, findExercise } from '../../course/exercise-lookup.ts'
import { loadAnswerKey } from '../../course/marking/answer-key.ts'
import { type CsvDialect, SEPARATORS } from '../../course/marking/csv/writer.ts'
import { makeHandout } from '../../course/marking/handout.ts'
import type { MarkRequest, StudentMarked } from '../../course/marking/marking-types.ts'
import { formatMarksTable, formatStudentResult } from '../../course/marking/terminal-output.ts'
import { folderFlagFor } from '../../lab/run/recording/run-folder.ts'
import { UsageError } from '../../lab/usage-error.ts'
import { combineExitCodes } from '../../report/exit-codes.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { MARKING_WARNING } from '../../util/io/macos.ts'
import { type CliContext, fitToTerminal, printLines, withStopSignal } from '../context.ts'
import type { MarkFlags } from '../flags/mark-flags.ts'
import { baseDirOption } from '../flags/shared-flags.ts'
import { localeCsvSeparator, MarksFile } from '../output/marks-csv-writer.ts'
import { checkWritable } from '../output/output-files.ts'
import { ProgressLine } from '../output/progress-line.ts'

export async function markCommand(baseContext: CliContext, solutions: readonly string[], flags: MarkFlags): Promise<number> {
  if (flags.blank !== undefined) return printHandout(baseContext, flags.blank, solutions)
  const { key, csv } = flags
  if (solutions.length === 0)
    throw new UsageError(`name the files or folders to mark: ${commandHint('splitbrain mark SOLUTIONS… --key LAB.md --csv FILE')}`)
  if (key === undefined) throw new UsageError('--key is required: the lab, exercise or list of challenges that checks the solutions')
  if (flags.simulated === true && findChallengeKey(key) !== null)
    throw new UsageError(`${key} marks real programs, which cannot be simulated. Leave out --simulated`)
  if (flags.lesson !== undefined && !(await isChallengeLab(key)))
    throw new UsageError(`${key} is no challenge lab, so it marks no links. Leave out --lesson`)
  if (flags.gradescope !== undefined || flags.classroom50 !== undefined)
    return (await import('./mark-for-platform.ts')).markForPlatform(baseContext, solutions, key, flags)
  if (flags.timeLimit !== undefined) throw new UsageError('--time-limit works only with --gradescope or --classroom50')
  // A platform gets no warning, because the generated autograder passes --memory for every kind of key.
  if (flags.memory !== undefined && isLabKey(key))
    printLines(baseContext.stderr, [
      'warning: --memory has no effect here, because these solutions are lab commands. It limits only the programs that students write',
    ])
  if (csv === undefined) throw new UsageError('--csv FILE is required for the marks; use - for standard output')
  checkWritable([csv])
  if (MARKING_WARNING !== null) printLines(baseContext.stderr, [`warning: ${MARKING_WARNING}`])
  const progress = new ProgressLine(baseContext, csv === '-')
  const { context } = progress
  const marks = new MarksFile(context, csv === '-' ? null : csv, csvDialectOf(context, flags), flags.shard)
  // When the CSV goes to standard output, human-readable output goes to standard error.
  const humanOutput = csv === '-' ? context.stderr : context.stdout
  const request: MarkRequest = {
    solutions,
    key,
    csv: csv === '-' ? null : csv,
    seedFromName: flags.seedFrom === 'name',
    jobs: flags.jobs ?? null,
    patience: flags.patience,
    realTime: flags.realTime,
    ...(flags.simulated === true && { simulated: true }),
    ...(flags.lesson === undefined ? {} : { lesson: flags.lesson }),
    ...(flags.seeds === undefined ? {} : { seeds: flags.seeds }),
    ...(flags.memory === undefined ? {} : { memoryMb: flags.memory }),
    ...(flags.shard === undefined ? {} : { shard: flags.shard }),
    ...(marks.marked.size === 0 ? {} : { marked: marks.marked }),
    ...baseDirOption(flags),
  }
  const onMarked = (marked: StudentMarked): void => {
    marks.add(marked.rows)
    progress.done(marked.student)
    printLines(
      humanOutput,
      fitToTerminal(
        context,
        formatStudentResult({
          ...marked,
          // Only a lab's command creates a run folder.
          reproduceCommands: marked.reproduceCommands.map((line) =>
            line.startsWith('splitbrain run ') ? `${line}${folderFlagFor(request.baseDir ?? null)}` : line,
          ),
        }),
      ),
    )
  }
  const result = await withStopSignal(context, (signal) =>
    context.modules.markLabs(request, onMarked, signal, (student, of) => progress.begin(student, of)),
  ).finally(() => progress.end())
  printLines(humanOutput, formatMarksTable(result))
  for (const warning of [...(result.warnings ?? []), ...marks.warnings]) printLines(context.stderr, [`warning: ${warning}`])
  return combineExitCodes([result.code, marks.finish(result.rows.map(({ student }) => student))])
}

function isLabKey(key: string): boolean {
  return findChallengeKey(key) === null && findExercise(key) === null
}

async function isChallengeLab(key: string): Promise<boolean> {
  if (!isLabKey(key)) return false
  const { source } = await loadAnswerKey(key)
  return source.lab.runs[0]?.challenge !== undefined
}

function csvDialectOf({ env }: CliContext, { excel = false, separator }: MarkFlags): CsvDialect {
  return { excel, separator: separator !== undefined ? SEPARATORS[separator] : excel ? localeCsvSeparator(env) : ',' }
}

async function printHandout(context: CliContext, key: string, solutions: readonly string[]): Promise<number> {
  if (solutions.length > 0)
    throw new UsageError('--blank only prints a handout and does not mark anything. Remove the solution files from the command')
  if (!isLabKey(key))
    throw new UsageError(
      `--blank works only if the answer key is a lab. To create the handout for this key, run: ${commandHint(`splitbrain new --exercise ${shellQuote(key)} handout`)}`,
    )
  const { source } = await loadAnswerKey(key)
  context.stdout.write(makeHandout(source.text))
  return exit.passed
}
