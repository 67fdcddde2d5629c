/** `splitbrain join RESULTS…`: what several machines did with `--shard`, as one table and one page. */

import { copyFileSync, existsSync, readdirSync, statSync } from 'node:fs'
import { dirname, join, parse } from 'node:path'
import { EnvironmentFailure, messageOf } from '../../host/failure.ts'
import { joinMarks } from '../../lab/marking/join-marks.ts'
import { UsageError } from '../../lab/usage-error.ts'
import { escapeControls } from '../../machine/control-characters.ts'
import { type Gaps, gapsOf } from '../../machine/shard-gaps.ts'
import { joinRuns, readRun } from '../../report/join-runs.ts'
import { toJson } from '../../report/json.ts'
import { toJunit } from '../../report/junit.ts'
import { exit, exitOfRun, strongestExit } from '../../report/outcome.ts'
import { parseFields } from '../../report/recording/json-lines.ts'
import { inRepository, repositoryRoot } from '../../report/repository.ts'
import type { RunResult, SuiteResult } from '../../report/result.ts'
import { verdictTable } from '../../report/text.ts'
import { exitCode } from '../../sim/command.ts'
import { coverageTable, isCovered, joinCoverage } from '../../sim/coverage.ts'
import { isSimReport, type SimReport, simGaps, simTable } from '../../sim/sim-report.ts'
import { type Context, line, print, room } from '../context.ts'
import { tableText } from '../marks-file.ts'
import { checkOutputs, writeOutput } from '../outputs.ts'

export interface JoinFlags {
  readonly report?: string
  readonly csv?: string
}

interface Found {
  readonly file: string
  readonly text: string
}

export async function joinCommand(context: Context, paths: readonly string[], { report, csv }: JoinFlags): Promise<number> {
  const files = paths.map(read)
  const runs = files.flatMap(({ file, text }) => {
    const run = readRun(text)
    return run === null ? [] : [{ file, folder: dirname(file), run }]
  })
  const simFiles = files.flatMap(({ file, text }) => simOf(text).map((one) => ({ file, report: one })))
  const sims = simFiles.map((one) => one.report)
  const tables = files.filter(({ text }) => readRun(text) === null && simOf(text).length === 0)
  const marks = tables.length === 0 ? null : joinMarks(tables, tableAt(csv))
  if (marks !== null && csv === undefined) throw new UsageError('--csv FILE says where the marks of all students go; - is standard output')
  if (runs.length === 0 && report !== undefined)
    throw new UsageError(`--report makes pages of labs that ran, and there are none in ${paths.join(' ')}`)
  checkOutputs([...(csv === undefined ? [] : [csv]), ...(report === undefined ? [] : [join(report, 'result.json')])])
  const people = csv === '-' ? context.stderr : context.stdout
  const codes: number[] = []
  const [first, ...others] = runs
  if (first !== undefined) {
    const { missing, notes } = gapsOf(
      'the labs',
      runs.map((one) => ({ file: one.file, shards: one.run.shards ?? [] })),
    )
    const run = joinRuns([first.run, ...others.map((one) => one.run)], missing)
    const folders = new Map(runs.flatMap((one) => one.run.suites.map((suite) => [suite, one.folder] as const)))
    if (report !== undefined) await writePages(context, run, folders, report)
    print(people, verdictTable(run))
    codes.push(exitOfRun(run), tell(context, { missing, notes }))
  }
  if (sims.length > 0) {
    print(people, ['', ...simTable(sims)])
    const gaps = simGaps(simFiles)
    codes.push(...sims.map(exitCode), ...gaps.map((one) => tell(context, one)))
    // A situation may have occurred in a part that is missing: then the result is undecided, not failed.
    const isComplete = gaps.every(({ missing }) => missing.length === 0)
    for (const { mode, counts, seeds } of joinCoverage(sims)) {
      print(people, ['', ...coverageTable(mode, counts, seeds)])
      if (isCovered(counts)) continue
      const uncounted = simFiles.filter(({ report: part }) => part.mode === mode && part.coverage === undefined)
      const missing = uncounted.map(({ file }) => `${file} was made without --coverage, so its situations are not counted`)
      if (missing.length > 0) codes.push(tell(context, { missing, notes: [] }))
      else if (isComplete) codes.push(exit.failed)
    }
  }
  if (marks !== null && csv !== undefined) {
    // Cells come from other people's tables, and may reach a terminal here. Carriage returns are the table's line ends.
    if (csv === '-') context.stdout.write(marks.text.replace(/[^\r]+/g, escapeControls))
    else writeOutput(csv, marks.text)
    print(people, [`${marks.students} students in one table`])
    codes.push(tell(context, marks))
  }
  return codes.length === 0 ? exit.passed : strongestExit(codes)
}

/** Answers the exit code. */
function tell({ stderr }: Context, { missing, notes }: Gaps): number {
  for (const text of [...notes, ...missing]) line(stderr, `splitbrain: ${text}`)
  return missing.length === 0 ? exit.passed : exit.unknown
}

/** What stands where the marks go. A pipe is not read, and what cannot be written is told by `checkOutputs`. */
function tableAt(csv: string | undefined): Found | null {
  if (csv === undefined || csv === '-' || !existsSync(csv) || !statSync(csv).isFile()) return null
  return { file: csv, text: tableText(csv) }
}

/** The folder of a report stands for its `result.json`. */
function read(path: string): Found {
  try {
    const file = statSync(path).isDirectory() ? join(path, 'result.json') : path
    return { file, text: tableText(file) }
  } catch (cause) {
    if (cause instanceof UsageError) throw cause
    throw new UsageError(`${path} cannot be read: ${messageOf(cause)}`)
  }
}

function simOf(text: string): readonly SimReport[] {
  const fields = parseFields(text)
  return isSimReport(fields) ? [fields as unknown as SimReport] : []
}

/** Each page is copied as it is; two machines may have called theirs the same. */
async function writePages(context: Context, run: RunResult, folders: ReadonlyMap<SuiteResult, string>, report: string): Promise<void> {
  const taken = new Set(['index.html'])
  const pages = run.suites.map((suite) => {
    const folder = folders.get(suite)
    if (folder === undefined || suite.page === undefined) return { suite, file: null }
    const file = freeName(suite.page, taken)
    taken.add(file)
    return { suite: { ...suite, page: file }, file, from: folder, was: suite.page }
  })
  const joined = { ...run, suites: pages.map(({ suite }) => suite) }
  try {
    writeOutput(join(report, 'result.json'), toJson(joined))
    writeOutput(join(report, 'junit.xml'), toJunit(inRepository(joined, repositoryRoot(context.env))))
    writeOutput(join(report, 'index.html'), await room(context, 'indexPage')(joined, pages))
    for (const { file, from, was } of pages) if (file !== null && from !== undefined) copyPages(from, was, report, file)
  } catch (cause) {
    throw new EnvironmentFailure(`${report} cannot be written: ${messageOf(cause)}`, cause)
  }
}

/** With those of the clusters that a reset replaced. */
function copyPages(from: string, was: string, to: string, file: string): void {
  const [old, now] = [parse(was).name, parse(file).name]
  for (const name of readdirSync(from)) {
    if (name === was || name.startsWith(`${old}-before-reset-`)) copyFileSync(join(from, name), join(to, name.replace(old, now)))
  }
}

function freeName(page: string, taken: ReadonlySet<string>): string {
  const { name, ext } = parse(page)
  for (let count = 1; ; count++) {
    const free = `${name}${count === 1 ? '' : `-${count}`}${ext}`
    if (!taken.has(free)) return free
  }
}
