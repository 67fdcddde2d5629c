/** `splitbrain run PATHS…`: labs without a terminal, for people in a hurry and for CI. */
import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { messageOf } from '../../host/failure.ts'
import { folderWords } from '../../lab/run/run-folder.ts'
import { UsageError } from '../../lab/usage-error.ts'
import { shardOf } from '../../machine/shard.ts'
import { annotations, stepSummary } from '../../report/github.ts'
import { toJson } from '../../report/json.ts'
import { toJunit } from '../../report/junit.ts'
import { exit, exitOfRun, strongestExit } from '../../report/outcome.ts'
import { inRepository, repositoryRoot } from '../../report/repository.ts'
import type { RunEvent, RunResult, SuiteResult } from '../../report/result.ts'
import { progressLines, verdictTable } from '../../report/text.ts'
import { type Context, fitted, interruptible, line, type Output, print, room } from '../context.ts'
import { baseOf } from '../folder-flag.ts'
import { readAll } from '../lines.ts'
import { checkOutputs, writeOutput } from '../outputs.ts'
import { ProgressLine } from '../progress-line.ts'
import type { RunRequest } from '../rooms.ts'
import { infoLines } from './labs.ts'
import { Pages } from './pages.ts'
import type { RunFlags } from './run-flags.ts'

export async function runCommand(world: Context, paths: readonly string[], flags: RunFlags): Promise<number> {
  const progress = new ProgressLine(world, flags.json === '-' || flags.junit === '-')
  const { context } = progress
  const request = await toRequest(context, paths, flags)
  // With data on standard output everything for people goes to the other one.
  const stream = flags.json === '-' || flags.junit === '-' ? 'stderr' : 'stdout'
  const people = context[stream]
  if (flags.check === true || flags.list === true) return listOnly(context, request, people, flags.list === true)
  const pages = flags.report === undefined ? null : new Pages(flags.report, (folder, file) => room(context, 'writePage')(folder, file))
  const outputs = outputsOf(flags, context, pages)
  checkOutputs(outputs.keys())
  const report = room(context, 'runLabs')
  const run = await interruptible(context, (signal) =>
    report(
      request,
      (event) => {
        if (event.type === 'suite-end') progress.done(suiteName(event.result))
        print(people, fitted(context, progressLines(keptHere(event, request), request.jobs)))
        if (event.type === 'suite-start') progress.begin(suiteName(event), event.of)
        if (event.type === 'suite-end') pages?.add(event.result)
      },
      signal,
    ),
  ).finally(() => progress.end())
  // Fewer labs than machines are no mistake.
  if (run.suites.length === 0 && flags.shard === undefined) throw new UsageError(nothingFound(request))
  print(people, run.suites.length === 0 ? ['no lab is left for this part'] : verdictTable(run))
  // Before the pages, which take a while: whoever asked this process to end may not wait for them.
  const written = writeReports(context, run, outputs)
  const drawn = pages === null ? 0 : await finishPages(context, run, pages)
  if (context.workflow !== undefined) tellGithub(context, context.workflow[stream], run)
  return strongestExit([exitOfRun(run), drawn, written])
}

/** The line that runs it again keeps its runs in the same place. Only for people at this terminal: what is read elsewhere knows no such folder. */
function keptHere(event: RunEvent, { baseDir }: RunRequest): RunEvent {
  if (event.type !== 'suite-end') return event
  return { ...event, result: { ...event.result, reproduce: `${event.result.reproduce}${folderWords(baseDir ?? null)}` } }
}

function suiteName({ file, mode }: Pick<SuiteResult, 'file' | 'mode'>): string {
  return `${file} [${mode}]`
}

async function toRequest(context: Context, paths: readonly string[], flags: RunFlags): Promise<RunRequest> {
  if (flags.update === true && flags.check === true) throw new UsageError('--check and --update exclude each other')
  if (flags.update === true && paths.includes('-')) throw new UsageError('--update cannot rewrite standard input')
  if (flags.json === '-' && flags.junit === '-') throw new UsageError('only one of --json and --junit can go to standard output')
  return {
    paths,
    stdin: paths.includes('-') ? await readAll(context.stdin) : null,
    tags: flags.tag,
    note: (text) => line(context.stderr, `note: ${text}`),
    jobs: flags.jobs,
    repeat: flags.repeat,
    untilFail: flags.untilFail === true,
    bail: flags.bail === true,
    patience: flags.patience,
    seed: flags.seed ?? null,
    update: flags.update === true,
    holdFolders: flags.report !== undefined,
    ...(flags.shard === undefined ? {} : { shard: flags.shard }),
    ...baseOf(flags),
  }
}

async function listOnly(context: Context, request: RunRequest, people: Output, names: boolean): Promise<number> {
  const all = await room(context, 'listLabs')(request)
  const labs = shardOf(all, request.shard)
  if (all.length === 0) throw new UsageError(nothingFound(request))
  print(people, names ? infoLines(labs) : [`${labs.length} ${labs.length === 1 ? 'lab' : 'labs'} parsed, nothing wrong`])
  return 0
}

/** A run of nothing must not look like a pass. */
function nothingFound({ paths, tags }: RunRequest): string {
  return `no lab in ${paths.join(' ')}${tags.length === 0 ? '' : ` has the tag ${tags.join(' or ')}`}`
}

/** A page that cannot be made is told; the run itself still stands. */
async function finishPages(context: Context, run: RunResult, pages: Pages): Promise<number> {
  const problems = await pages.finish(run, (...all) => room(context, 'indexPage')(...all))
  for (const problem of problems) line(context.stderr, `splitbrain: ${problem}`)
  return problems.length === 0 ? exit.passed : exit.environment
}

type Outputs = ReadonlyMap<string, (run: RunResult) => string>

/** Which files are asked for, and what each will hold. */
function outputsOf({ json, junit, report }: RunFlags, { env }: Context, pages: Pages | null): Outputs {
  const toLinked = (run: RunResult): string => toJunit(inRepository(run, repositoryRoot(env)))
  const files = new Map<string, (run: RunResult) => string>()
  if (json !== undefined) files.set(json, toJson)
  if (junit !== undefined) files.set(junit, toLinked)
  if (report !== undefined)
    files.set(join(report, 'result.json'), (run) => toJson(pages?.named(run) ?? run)).set(join(report, 'junit.xml'), toLinked)
  return files
}

/** A report that cannot be written after all is told; the run itself still stands. */
function writeReports(context: Context, run: RunResult, outputs: Outputs): number {
  let code: number = exit.passed
  for (const [file, textOf] of outputs) {
    try {
      if (file === '-') context.stdout.write(textOf(run))
      else writeOutput(file, textOf(run))
    } catch (cause) {
      line(context.stderr, `splitbrain: ${file} cannot be written: ${messageOf(cause)}`)
      code = exit.environment
    }
  }
  return code
}

function tellGithub(context: Context, runner: Output, run: RunResult): void {
  print(runner, annotations(inRepository(run, repositoryRoot(context.env))))
  const file = context.env.GITHUB_STEP_SUMMARY
  if (file === undefined || file === '') return
  try {
    appendFileSync(file, stepSummary(run))
  } catch (cause) {
    line(context.stderr, `splitbrain: the step summary cannot be written: ${messageOf(cause)}`)
  }
}
