/** `splitbrain mark`: marks student submissions against the teacher's answer key. */

import { statSync } from 'node:fs'
import { findChallengeKey, findExercise } from '../../course/exercise-lookup.ts'
import { folderFlagFor } from '../../lab/run/recording/run-folder.ts'
import { loadAnswerKey } from '../../marking/answer-key.ts'
import { refuseOtherPlatform } from '../../marking/csv/platform-totals.ts'
import { otherLabWarnings } from '../../marking/csv/totals.ts'
import { type CsvDialect, SEPARATORS } from '../../marking/csv/writer.ts'
import { makeHandout } from '../../marking/handout.ts'
import { hostWarnings } from '../../marking/host-warnings.ts'
import type { MarkRequest, StudentMarked } from '../../marking/marking-types.ts'
import { formatChangedTotals, formatMarksTable, formatStudentResult, formatTotalsTable } from '../../marking/terminal-output.ts'
import { attempt } from '../../util/attempt.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { UsageError } from '../../util/usage-error.ts'
import { conclude } from '../../verdict/conclusion.ts'
import { type CliContext, printLines, withStopSignal } from '../context.ts'
import type { MarkFlags } from '../flags/mark-flags.ts'
import { baseDirOption } from '../flags/shared-flags.ts'
import { localeCsvSeparator, MarksFile } from '../output/marks-csv-writer.ts'
import { checkWritable } from '../output/output-files.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { withTableLock } from '../output/table-lock.ts'
import { writeTotals } from '../output/totals-file.ts'

export function markCommand(context: CliContext, solutions: readonly string[], flags: MarkFlags): Promise<number> {
  return withTableLock(flags.blank === undefined ? flags.csv : undefined, () => mark(context, solutions, flags))
}

async function mark(baseContext: CliContext, solutions: readonly string[], flags: MarkFlags): Promise<number> {
  printLines(
    baseContext.stderr,
    unusedFlagsOf(flags).map((text) => `warning: ${text}`),
  )
  if (flags.blank !== undefined) return printHandout(baseContext, flags.blank, solutions)
  const { key: [key, ...otherKeys] = [], csv, totals } = flags
  if (solutions.length === 0)
    throw new UsageError(`name the files or folders to mark: ${commandHint('splitbrain mark SOLUTIONS… --key LAB.md --csv FILE')}`)
  if (key === undefined) throw new UsageError('--key is required: the lab, exercise or list of challenges that checks the solutions')
  const program = [key, ...otherKeys].find((one) => !isLabKey(one))
  if (program !== undefined && otherKeys.length > 0)
    throw new UsageError(`${program} marks programs, and takes no second --key. Mark it with a command of its own, into the same table`)
  if (flags.simulated === true && findChallengeKey(key) !== null)
    throw new UsageError(`${key} marks real programs, which cannot be simulated. Leave out --simulated`)
  if (flags.passEnv !== undefined && findChallengeKey(key) === null)
    throw new UsageError(`--pass-env is for marking Maelstrom nodes. A lab names its variables under "pass-env" in the key's front matter`)
  if (flags.lesson !== undefined && program !== undefined)
    throw new UsageError(`${key} is no challenge or lesson, so it marks no links. Leave out --lesson`)
  if (flags.gradescope !== undefined || flags.classroom50 !== undefined) {
    if (otherKeys.length > 0 || totals !== undefined || flags.lesson !== undefined)
      throw new UsageError('a grading platform marks one exercise. For several keys, --totals or --lesson, use --csv')
    return (await import('./mark-for-platform.ts')).markForPlatform(baseContext, solutions, key, flags)
  }
  if (flags.timeLimit !== undefined) throw new UsageError('--time-limit works only with --gradescope or --classroom50')
  // A platform gets no warning, because the generated autograder passes --memory for every kind of key.
  if (flags.memory !== undefined && isLabKey(key))
    printLines(baseContext.stderr, [
      'warning: --memory has no effect here, because these solutions are lab commands. It limits only the programs that students write',
    ])
  if (csv === undefined) throw new UsageError('--csv FILE is required for the marks; use - for standard output')
  if (totals === '-' && csv === '-') throw new UsageError('--csv and --totals cannot both use standard output. Name a file for one of them')
  if (totals === undefined && flags.totalsFor !== undefined) throw new UsageError('--totals-for needs a file. Add --totals FILE')
  if (totals !== undefined && flags.shard !== undefined)
    throw new UsageError('a shard has only some of the marks. Join the tables, and then mark into the joined table with --totals')
  checkWritable(totals === undefined ? [csv] : [csv, totals])
  for (const warning of hostWarnings()) printLines(baseContext.stderr, [`warning: ${warning}`])
  const isStdoutData = csv === '-' || totals === '-'
  const progress = new ProgressLine(baseContext, isStdoutData)
  const { context } = progress
  const marks = new MarksFile(context, csv === '-' ? null : csv, csvDialectOf(context, flags), flags.shard)
  const earlierTotals = marks.formatAllTotals()
  // When the CSV goes to standard output, human-readable output goes to standard error.
  const humanOutput = isStdoutData ? context.stderr : context.stdout
  const request: MarkRequest = {
    solutions,
    key,
    csv: csv === '-' ? null : csv,
    seedFromName: flags.seedFrom === 'name',
    jobs: flags.jobs ?? null,
    patience: flags.patience,
    realTime: flags.realTime,
    passEnv: flags.passEnv,
    ...(flags.simulated === true && { simulated: true }),
    ...(flags.lesson === undefined ? {} : { lesson: flags.lesson }),
    ...(flags.seeds === undefined ? {} : { seeds: flags.seeds }),
    ...(flags.memory === undefined ? {} : { memoryMb: flags.memory }),
    ...(flags.shard === undefined ? {} : { shard: flags.shard }),
    ...(otherKeys.length > 0 && { otherKeys }),
    ...(totals !== undefined && totals !== '-' && { totals }),
    continueTable: (handIns, names) => {
      if (flags.totalsFor !== undefined) refuseOtherPlatform(handIns, flags.totalsFor)
      return marks.continueWith(handIns, names)
    },
    isDecided: (row) => marks.hasPointsFor(row),
    ...baseDirOption(flags),
  }
  // Only a lab's command creates a run folder.
  const folderFlag = program === undefined ? folderFlagFor(request.baseDir ?? null) : ''
  const onMarked = (marked: StudentMarked): void => {
    const reproduceCommands = marked.reproduceCommands.map((command) => `${command}${folderFlag}`)
    marks.add(marked.rows)
    progress.done(marked.student)
    printLines(humanOutput, formatStudentResult({ ...marked, reproduceCommands }))
  }
  const result = await withStopSignal(context, (signal) =>
    context.modules.markLabs(request, onMarked, signal, (student, of) => progress.begin(student, of)),
  ).finally(() => progress.end())
  printLines(humanOutput, formatMarksTable(result))
  // In a part of the marks, work that is still to be marked would look as if it were missing.
  const isWhole = flags.shard === undefined && result.code !== exit.interrupted
  const hasFolder = solutions.some((path) => attempt(() => statSync(path).isDirectory()))
  const wholeLabs = isWhole && hasFolder ? (result.labs ?? []) : []
  marks.dropUndecided(wholeLabs)
  const code = marks.finish(result.rows.map(({ student }) => student))
  const sums = marks.totals(result.labs ?? [])
  if (isWhole && (sums.labs.length > 1 || totals !== undefined)) printLines(humanOutput, formatTotalsTable(sums))
  const unwritten = isWhole || totals === undefined ? [] : ['the totals were not written. Run the same command again']
  const review = marks.review(wholeLabs)
  const ofOtherLabs = otherLabWarnings(sums, result.labs ?? sums.labs, flags.totalsFor)
  const written = marks.formatTotals(result.labs ?? [], flags.totalsFor)
  for (const warning of [
    ...(result.warnings ?? []),
    ...marks.warnings,
    ...review.warnings,
    ...ofOtherLabs,
    ...written.warnings,
    ...unwritten,
  ])
    printLines(context.stderr, [`warning: ${warning}`])
  printLines(humanOutput, formatChangedTotals(review.changes))
  const totalsCode = isWhole && totals !== undefined ? writeTotals(context, totals, written.text, earlierTotals) : exit.passed
  return conclude({ codes: [result.code, code, totalsCode] })
}

function unusedFlagsOf({ given = [], blank }: MarkFlags): readonly string[] {
  const flags = [...new Set(given)]
  const repeated = flags.filter((flag) => !['--key', '--pass-env'].includes(flag) && given.indexOf(flag) !== given.lastIndexOf(flag))
  const besideBlank = blank === undefined ? [] : flags.filter((flag) => flag !== '--blank')
  return [
    ...repeated.map((flag) => `${flag} is given more than once, and only the last counts`),
    ...besideBlank.map((flag) => `${flag} has no effect, because --blank only prints a handout`),
  ]
}

function isLabKey(key: string): boolean {
  return findChallengeKey(key) === null && findExercise(key) === null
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
