/** `splitbrain join RESULTS…`: merges the results that several machines produced with `--shard` into one table and one report. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, parse } from 'node:path'
import { joinMarks } from '../../marking/csv/table-merge.ts'
import { earlierPagePrefix } from '../../report/earlier-clusters.ts'
import { exitOfRun } from '../../report/exit-codes.ts'
import { toJson } from '../../report/formats/json.ts'
import { toJunit } from '../../report/formats/junit.ts'
import { repositoryRoot, withRepositoryPaths } from '../../report/formats/repository-paths.ts'
import { formatVerdictTable } from '../../report/formats/terminal.ts'
import { indexPage } from '../../report/page/index-page.ts'
import { parseRunResult } from '../../report/recording/result-reader.ts'
import type { RunResult, SuiteResult } from '../../report/result.ts'
import { joinRuns } from '../../report/result-merge.ts'
import { findSimSliceGaps, isSimReport, type SimReport, simTable } from '../../sim/cli/json-report.ts'
import { simExitCode } from '../../sim/cli/sim-command.ts'
import { coverageTable, isCovered, joinCoverage } from '../../sim/cli/situation-coverage.ts'
import { escapeControls } from '../../util/control-characters.ts'
import { messageOf } from '../../util/error-message.ts'
import { exit } from '../../util/exit-code-table.ts'
import { parseJsonObject } from '../../util/io/json-lines.ts'
import { guardOutputs } from '../../util/io/output-guard.ts'
import { findSliceGaps, type SliceGaps } from '../../util/missing-ci-slices.ts'
import { plural } from '../../util/plural.ts'
import { UsageError } from '../../util/usage-error.ts'
import { conclude } from '../../verdict/conclusion.ts'
import { type CliContext, printLine, printLines } from '../context.ts'
import { pageIn } from '../output/command-files.ts'
import { readTableText } from '../output/marks-csv-writer.ts'
import { checkWritable, uniqueFileName, writeOutput } from '../output/output-files.ts'
import { withTableLock } from '../output/table-lock.ts'
import { simWarningLines, withJoinedWarnings } from './sim-warnings.ts'

export interface JoinFlags {
  readonly report?: string
  readonly csv?: string
}

interface InputFile {
  readonly file: string
  readonly text: string
}

export function joinCommand(context: CliContext, paths: readonly string[], flags: JoinFlags): Promise<number> {
  return withTableLock(flags.csv, () => joinFiles(context, paths, flags))
}

async function joinFiles(context: CliContext, paths: readonly string[], { report, csv }: JoinFlags): Promise<number> {
  const files = paths.map(readInput)
  const runs = files.flatMap(({ file, text }) => {
    const run = parseRunResult(text, file)
    return run === null ? [] : [{ file, folder: dirname(file), run }]
  })
  const simFiles = files.flatMap(({ file, text }) => parseSimReport(text).map((one) => ({ file, report: one })))
  const sims = withJoinedWarnings(simFiles.map((one) => one.report))
  const tables = files.filter(({ text }) => parseRunResult(text) === null && parseSimReport(text).length === 0)
  const marks = tables.length === 0 ? null : joinMarks(tables, readExistingTable(csv))
  if (marks !== null && csv === undefined) throw new UsageError('--csv FILE is required for the merged marks; use - for standard output')
  if (runs.length === 0 && report !== undefined)
    throw new UsageError(`--report requires lab results, and there are none in ${paths.join(', ')}`)
  checkWritable([...(csv === undefined ? [] : [csv]), ...(report === undefined ? [] : [join(report, 'result.json')])])
  const humanOutput = csv === '-' ? context.stderr : context.stdout
  const codes: number[] = []
  const [first, ...others] = runs
  if (first !== undefined) {
    const { missing, notes } = findSliceGaps(
      'the labs',
      runs.map((one) => ({ file: one.file, shards: one.run.shards ?? [] })),
    )
    const withoutResult = runs.filter(({ run }) => run.suites.length === 0 && run.unwritten !== undefined)
    const run = joinRuns(
      [first.run, ...others.map((one) => one.run)],
      [...missing, ...withoutResult.map(({ file }) => `${file} holds an error instead of a result. Run its command again`)],
    )
    const folders = new Map(runs.flatMap((one) => one.run.suites.map((suite) => [suite, one.folder] as const)))
    if (report !== undefined) writePages(context, run, folders, report)
    printLines(humanOutput, formatVerdictTable(run))
    codes.push(exitOfRun(run), reportGaps(context, { missing, notes }))
  }
  if (sims.length > 0) {
    printLines(humanOutput, ['', ...simTable(sims), ...simWarningLines(sims)])
    const gaps = findSimSliceGaps(simFiles)
    codes.push(...sims.map((sim) => conclude({ ...sim, codes: [simExitCode(sim)] })), ...gaps.map((one) => reportGaps(context, one)))
    // A situation that no simulated run reached is a coverage failure only if the results of all shards are present. A missing shard may
    // have reached it.
    const isComplete = gaps.every(({ missing }) => missing.length === 0)
    for (const { mode, counts, seeds } of joinCoverage(sims)) {
      printLines(humanOutput, ['', ...coverageTable(mode, counts, seeds)])
      if (isCovered(counts)) continue
      const uncounted = simFiles.filter(({ report: part }) => part.mode === mode && part.coverage === undefined)
      const missing = uncounted.map(({ file }) => `${file} was made without --coverage, so its seeds are missing from the coverage table`)
      if (missing.length > 0) codes.push(reportGaps(context, { missing, notes: [] }))
      else if (isComplete && !sims.some((part) => part.mode === mode && part.refusals !== undefined)) codes.push(exit.failed)
    }
  }
  if (marks !== null && csv !== undefined) {
    // Escape control characters, because the cells come from untrusted tables. Carriage returns are CSV line endings and stay.
    if (csv === '-') context.stdout.write(marks.text.replace(/[^\r]+/g, escapeControls))
    else writeOutput(csv, marks.text)
    printLines(humanOutput, [`${plural(marks.students, 'student')} in one table`])
    codes.push(reportGaps(context, marks))
  }
  return codes.length === 0 ? exit.passed : conclude({ codes })
}

function reportGaps({ stderr }: CliContext, { missing, notes }: SliceGaps): number {
  for (const text of [...notes, ...missing]) printLine(stderr, `splitbrain: ${text}`)
  return missing.length === 0 ? exit.passed : exit.unknown
}

/** Reads the existing `--csv` output file; null unless it is a regular file. Whether it is writable is checked by `checkWritable`. */
function readExistingTable(csv: string | undefined): InputFile | null {
  if (csv === undefined || csv === '-' || !existsSync(csv) || !statSync(csv).isFile()) return null
  return { file: csv, text: readTableText(csv) }
}

/** Reads one of the result files to merge. Given a report folder, reads the `result.json` in it. */
function readInput(path: string): InputFile {
  try {
    const file = statSync(path).isDirectory() ? join(path, 'result.json') : path
    return { file, text: readTableText(file) }
  } catch (cause) {
    if (cause instanceof UsageError) throw cause
    throw new UsageError(`${path} cannot be read: ${messageOf(cause)}`)
  }
}

function parseSimReport(text: string): readonly SimReport[] {
  const fields = parseJsonObject(text)
  return isSimReport(fields) ? [fields as unknown as SimReport] : []
}

/** Writes the merged HTML report. Each machine's pages are copied, and renamed if two machines used the same file name. */
function writePages(context: CliContext, run: RunResult, folders: ReadonlyMap<SuiteResult, string>, report: string): void {
  const taken = new Set(['index.html'])
  const pages = run.suites.map((suite) => {
    const folder = folders.get(suite)
    if (folder === undefined || suite.page === undefined) return { suite, file: null }
    const file = uniqueFileName(suite.page, taken)
    taken.add(file)
    return { suite: { ...suite, page: file }, file, from: folder, was: suite.page }
  })
  const joined = { ...run, suites: pages.map(({ suite }) => suite) }
  const copies = pages.flatMap(({ file, from, was }) => (file === null || from === undefined ? [] : pageCopies(from, was, file)))
  const names = ['index.html', ...copies.map(({ name }) => name)]
  guardOutputs(
    names.map((name) => pageIn(report, name)),
    { paths: copies.map(({ source }) => source) },
  )
  writeOutput(join(report, 'result.json'), toJson(joined))
  writeOutput(join(report, 'junit.xml'), toJunit(withRepositoryPaths(joined, repositoryRoot(context.env))))
  writeOutput(join(report, 'index.html'), indexPage(joined, pages))
  for (const { source, name, relink } of copies) writeOutput(join(report, name), relink(readFileSync(source, 'utf8')))
}

interface PageCopy {
  readonly source: string
  readonly name: string
  /** Makes a page's links to the pages of earlier clusters follow their new names. */
  readonly relink: (text: string) => string
}

/** Returns the page `was` and the pages of its clusters before a `reset`, each with its name in the merged report. */
function pageCopies(from: string, was: string, file: string): PageCopy[] {
  const [old, now] = [parse(was).name, parse(file).name]
  const relink = (text: string): string => text.replaceAll(`href="${earlierPagePrefix(was)}`, () => `href="${earlierPagePrefix(file)}`)
  return readdirSync(from)
    .filter((name) => name === was || name.startsWith(earlierPagePrefix(was)))
    .map((name) => ({ source: join(from, name), name: name.replace(old, now), relink }))
}
