/** Many labs, several at once if asked, again and again if asked: the engine behind `splitbrain run`. */
import { resolve } from 'node:path'
import { messageOf } from '../../host/failure.ts'
import { type Shard, shardOf, shardText } from '../../machine/shard.ts'
import { findMode } from '../../modes/registry.ts'
import { packageVersion } from '../../package.ts'
import { exitOfSuite } from '../../report/outcome.ts'
import type { RunEvent, RunResult, SuiteResult } from '../../report/result.ts'
import { Refusal } from '../answer.ts'
import type { LabRun } from '../language/lab-types.ts'
import { type GivenAnswer, updateAnswers } from '../language/match.ts'
import { optionsFrom } from '../options-from.ts'
import type { RunOptions } from '../run-options.ts'
import { UsageError } from '../usage-error.ts'
import { keepResult } from './kept-results.ts'
import { type LabSelection, type LabSource, readLabs } from './lab-files.ts'
import { changeText } from './read-text.ts'
import { runSuite } from './suite.ts'

export interface RunLabsRequest extends LabSelection {
  readonly jobs: number
  readonly repeat: number
  readonly untilFail: boolean
  readonly bail: boolean
  readonly patience: number
  /** Overrides the labs' own. */
  readonly seed: string | null
  /** Rewrite the answer lines of the files instead of comparing. */
  readonly update: boolean
  /** Only this part of the labs. */
  readonly shard?: Shard
  /** Run folders are made below it; the working directory if left out. */
  readonly baseDir?: string
  /** As in `RunOptions`: whoever asks for it releases the folder of each suite, and those before its resets. */
  readonly holdFolders?: boolean
  /** As `files` in `RunOptions`, of the lab that asks: none of them may start again, or there would be no end of clusters. */
  readonly within?: readonly string[] | undefined
}

/** `--until-fail` alone goes on this often. */
const MOST_ROUNDS = 10_000

interface Task {
  readonly source: LabSource
  readonly labRun: LabRun
  readonly round: number
  /** As in `RunEvent`. */
  readonly of: number | null
}

/** Rejects before anything starts: with UsageError if any file does not parse, with Refusal if one would run within itself. */
export async function runLabs(request: RunLabsRequest, report: (event: RunEvent) => void, signal: AbortSignal): Promise<RunResult> {
  const startedAt = new Date().toISOString()
  const startedMs = performance.now()
  const sources = shardOf(readLabs(request), request.shard)
  const { within = [] } = request
  const again = sources.find(({ file }) => within.includes(resolve(file)))
  if (again !== undefined) throw new Refusal(`${again.file} runs itself`)
  for (const source of sources) for (const labRun of source.lab.runs) optionsOf({ source, labRun }, request)
  const ran = await runTasks(allTasks(sources, request), request, report, signal)
  return {
    version: packageVersion(),
    node: process.version,
    platform: `${process.platform} ${process.arch}`,
    startedAt,
    patience: request.patience,
    ...ran,
    ...(request.shard === undefined ? {} : { shards: [shardText(request.shard)] }),
    ms: performance.now() - startedMs,
  }
}

/** As many workers as jobs take the next task until there is none, or a reason to stop. */
async function runTasks(
  tasks: Generator<Task, undefined>,
  request: RunLabsRequest,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
): Promise<Pick<RunResult, 'suites' | 'unwritten'>> {
  const suites: (SuiteResult | undefined)[] = []
  const unwritten: string[] = []
  const answers = new Map<LabSource, GivenAnswer[]>()
  let stop = false
  const worker = async (): Promise<void> => {
    while (!stop) {
      const task = tasks.next().value
      if (task === undefined) return
      const place = suites.push(undefined) - 1
      const outcome = await runTask(task, request, report, signal)
      unwritten.push(...outcome.unkept)
      suites[place] = outcome.result
      answers.set(task.source, [...(answers.get(task.source) ?? []), ...outcome.answers])
      stop ||= signal.aborted || ((request.bail || request.untilFail) && exitOfSuite(outcome.result) !== 0)
    }
  }
  await Promise.all(Array.from({ length: Math.max(1, request.jobs) }, worker))
  if (request.update) for (const [source, given] of answers) unwritten.push(...tried(() => rewrite(source, given)))
  return { suites: suites.filter((suite) => suite !== undefined), ...(unwritten.length === 0 ? {} : { unwritten }) }
}

function* allTasks(sources: readonly LabSource[], request: RunLabsRequest): Generator<Task, undefined> {
  const untilOneFails = request.untilFail && request.repeat <= 1
  const rounds = untilOneFails ? MOST_ROUNDS : request.repeat
  const of = untilOneFails ? null : rounds * sources.reduce((sum, { lab }) => sum + lab.runs.length, 0)
  for (let round = 1; round <= rounds; round++) {
    for (const source of sources) for (const labRun of source.lab.runs) yield { source, labRun, round, of }
  }
  return undefined
}

async function runTask(
  task: Task,
  request: RunLabsRequest,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
): ReturnType<typeof runSuite> {
  const { source, labRun, round, of } = task
  report({ type: 'suite-start', file: source.file, title: source.lab.title, mode: labRun.mode, round, of })
  const outcome = await runSuite({
    source,
    labRun,
    run: { ...optionsOf(task, request), files: [...(request.within ?? []), resolve(source.file)] },
    round,
    answers: request.update ? 'rewrite' : 'compare',
    afterFailure: 'stop',
    signal,
    onBlock: (result) => report({ type: 'case-end', mode: labRun.mode, result }),
  })
  const unkept = [...new Set([...outcome.unkept, ...tried(() => keepResult(outcome.result))])]
  report({ type: 'suite-end', result: outcome.result })
  return { ...outcome, unkept }
}

/** What cannot be written costs no verdict: why, or nothing. */
function tried(write: () => void): readonly string[] {
  try {
    write()
    return []
  } catch (error) {
    return [messageOf(error)]
  }
}

/** A seed that nobody named is drawn anew for each round. Throws UsageError, naming the file. */
export function optionsOf(
  { source, labRun }: Pick<Task, 'source' | 'labRun'>,
  { seed, patience, baseDir, holdFolders }: Pick<RunLabsRequest, 'seed' | 'patience' | 'baseDir' | 'holdFolders'>,
): RunOptions {
  const mode = findMode(labRun.mode)
  if (mode === null) throw new UsageError(`${source.file}: there is no mode ${labRun.mode}`)
  const given = seed === null ? labRun.given : [...labRun.given, { name: 'seed', value: seed }]
  try {
    return { ...optionsFrom(mode, given), baseDir: baseDir ?? process.cwd(), patience, holdFolder: holdFolders }
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`${source.file}: ${error.message}`) : error
  }
}

/** Once, with the answers of all its modes: the line numbers are those of the file as it was read. */
function rewrite({ file, text }: LabSource, answers: readonly GivenAnswer[]): void {
  if (file !== '-' && updateAnswers(text, answers) !== text) changeText(file, text, (exact) => updateAnswers(exact, answers))
}
