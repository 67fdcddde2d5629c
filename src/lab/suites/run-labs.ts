/** The engine of `splitbrain run`: runs many labs, optionally in parallel and repeatedly. */
import { dirname, resolve } from 'node:path'
import { findMode } from '../../modes/core-modes.ts'
import type { LoadedSchedule } from '../../modes/load-schedule.ts'
import { packageVersion } from '../../package.ts'
import type { Mode } from '../../protocol/mode.ts'
import { exitOfSuite } from '../../report/exit-codes.ts'
import type { RunEvent, RunResult, SuiteResult } from '../../report/result.ts'
import type { LabWarning } from '../../report/warning.ts'
import { type CiSlice, ciSliceOf, formatCiSlice } from '../../util/ci-slice.ts'
import { messageOf } from '../../util/error-message.ts'
import { Refusal } from '../commands/command-outcome.ts'
import type { Course, LabFileRequest } from '../injected-services.ts'
import { type RecordedAnswer, updateAnswers } from '../language/answers/answer-update.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import { optionsFromSettings } from '../run/options-from-settings.ts'
import type { RunOptions } from '../run/run-options.ts'
import { UsageError } from '../usage-error.ts'
import { editTextFile } from './encoding-aware-file.ts'
import { type LabSelection, type LabSource, loadLabs } from './lab-loader.ts'
import { pathKindOf } from './markdown-files.ts'
import { writeSuiteResult } from './result-files.ts'
import { runSuite } from './single-lab-runner.ts'
import { loadTests } from './test-loader.ts'

export interface RunLabsRequest extends LabSelection {
  readonly jobs: number
  readonly repeat: number
  readonly untilFail: boolean
  readonly bail: boolean
  /** Whether a warning leaves the run without a verdict. A lab can also ask for that in its front matter. */
  readonly strict?: boolean
  readonly patience: number
  readonly seed: string | null
  /** Whether to rewrite the expected answers in the lab files, instead of comparing against them. */
  readonly update: boolean
  /** Overrides the setting `bin` of the labs whose mode has it. A relative path starts at the working directory. */
  readonly bin?: string
  /** The names of the modes that get `bin`, which `runLabs` fills in. Default: all that have the setting. */
  readonly binModes?: readonly string[]
  /** The options from which `appSettings` came, each after a space, for the command that repeats a lab. */
  readonly appFlags?: string
  readonly shard?: CiSlice
  readonly baseDir?: string
  /** Protects the run folders from pruning. The caller must release every folder of each lab, including those left by `reset`. */
  readonly holdFolders?: boolean
  /** The lab files that are already running. Starting one of them again is refused, to prevent infinite recursion. */
  readonly within?: readonly string[] | undefined
  readonly course?: Course | undefined
  /** Whether to look for no schedule files. A lab's own command `run` must not load the protocol that such a file names. */
  readonly labsOnly?: boolean
}

/** How often `--until-fail` repeats the labs at most, unless `--repeat` is given. */
const MAX_ROUNDS = 10_000

interface LabInMode {
  readonly source: LabSource
  readonly labRun: LabRun
}

type SuiteTask = (LabInMode | { readonly schedule: LoadedSchedule }) & {
  readonly round: number
  /** The total number of lab executions (one per lab, mode and repeat); null if they continue until a failure. */
  readonly of: number | null
}

/** Runs the labs. Rejects up front with UsageError if a file does not parse, or with Refusal if a lab would run itself. */
export async function runLabs(given: RunLabsRequest, report: (event: RunEvent) => void, signal: AbortSignal): Promise<RunResult> {
  const startedAt = new Date().toISOString()
  const startedMs = performance.now()
  const warnings: LabWarning[] = []
  const warn = (warning: LabWarning): void => {
    warnings.push(warning)
    given.warn?.(warning)
  }
  const selection = { ...given, warn }
  const { labs, schedules } = given.labsOnly === true ? { labs: await loadLabs(selection), schedules: [] } : await loadTests(selection)
  const tests = ciSliceOf([...labs, ...schedules], given.shard)
  const sources = tests.filter((test) => 'lab' in test)
  const { within = [] } = given
  const recursive = sources.find(({ file }) => within.includes(resolve(file)))
  if (recursive !== undefined) throw new Refusal(`${recursive.file} runs itself`)
  const request = given.bin === undefined ? given : { ...given, binModes: modesForBin(given.bin, labs) }
  for (const source of sources) for (const labRun of source.lab.runs) runOptionsForLab({ source, labRun }, request)
  const results = await runTasks(allTasks(tests, request), request, report, signal)
  return {
    version: packageVersion(),
    node: process.version,
    platform: `${process.platform} ${process.arch}`,
    startedAt,
    patience: request.patience,
    ...results,
    ...(warnings.length > 0 && { warnings }),
    ...(request.strict === true && { strict: true }),
    ...(request.shard === undefined ? {} : { shards: [formatCiSlice(request.shard)] }),
    ms: performance.now() - startedMs,
  }
}

export function runLabFile(
  { file, ...request }: LabFileRequest,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
): Promise<RunResult> {
  const once = { jobs: 1, repeat: 1, untilFail: false, bail: false, seed: null, update: false, labsOnly: true }
  return runLabs({ paths: [file], stdin: null, tags: [], ...once, ...request }, report, signal)
}

async function runTasks(
  tasks: Generator<SuiteTask, undefined>,
  request: RunLabsRequest,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
): Promise<Pick<RunResult, 'suites' | 'unwritten'>> {
  const suites: (SuiteResult | undefined)[] = []
  const unwritten: string[] = []
  const answers = new Map<LabSource, RecordedAnswer[]>()
  let stop = false
  let hasRun = false
  /** The prerequisite that is running. No other lab starts meanwhile. */
  let prerequisite: Promise<unknown> | null = null
  const worker = async (): Promise<void> => {
    while (!stop) {
      if (prerequisite !== null) {
        await prerequisite
        continue
      }
      const task = tasks.next().value
      // Further rounds would only repeat the skips of the first.
      if (task === undefined || (task.round > 1 && !hasRun && !suites.includes(undefined))) return
      const index = suites.push(undefined) - 1
      const isPrerequisite = 'source' in task && task.source.lab.prerequisite === true
      const running = runTask(task, request, report, signal)
      if (isPrerequisite) prerequisite = running
      const outcome = await running
      if (isPrerequisite) prerequisite = null
      unwritten.push(...outcome.unkept)
      suites[index] = outcome.result
      hasRun ||= outcome.result.skipped === undefined
      if ('source' in task) answers.set(task.source, [...(answers.get(task.source) ?? []), ...outcome.answers])
      stop ||= signal.aborted || ((request.bail || request.untilFail || isPrerequisite) && exitOfSuite(outcome.result) !== 0)
    }
  }
  await Promise.all(Array.from({ length: Math.max(1, request.jobs) }, worker))
  if (request.update) for (const [source, given] of answers) unwritten.push(...collectWriteError(() => rewriteAnswers(source, given)))
  return { suites: suites.filter((suite) => suite !== undefined), ...(unwritten.length === 0 ? {} : { unwritten }) }
}

function* allTasks(tests: readonly (LabSource | LoadedSchedule)[], request: RunLabsRequest): Generator<SuiteTask, undefined> {
  const untilOneFails = request.untilFail && request.repeat <= 1
  const rounds = untilOneFails ? MAX_ROUNDS : request.repeat
  const suites = tests.flatMap<LabInMode | { schedule: LoadedSchedule }>((test) =>
    'lab' in test ? test.lab.runs.map((labRun) => ({ source: test, labRun })) : { schedule: test },
  )
  const of = untilOneFails ? null : rounds * suites.length
  for (let round = 1; round <= rounds; round++) for (const suite of suites) yield { ...suite, round, of }
  return undefined
}

async function runTask(
  task: SuiteTask,
  request: RunLabsRequest,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
): Promise<Pick<Awaited<ReturnType<typeof runSuite>>, 'result' | 'unkept' | 'answers'>> {
  if ('schedule' in task) {
    const { runScheduleSuite } = await import('./schedule-suite.ts')
    return { result: await runScheduleSuite(task, report, signal), unkept: [], answers: [] }
  }
  const { source, labRun, round, of } = task
  report({ type: 'suite-start', file: source.file, title: source.lab.title, mode: labRun.mode, round, of })
  const outcome = await runSuite({
    source,
    labRun,
    run: { ...runOptionsForLab(task, request), files: [...(request.within ?? []), resolve(source.file)] },
    round,
    answers: request.update ? 'rewrite' : 'compare',
    strict: request.strict,
    appFlags: request.appFlags,
    afterFailure: 'stop',
    skipsMissingProgram: process.env.SPLITBRAIN_REQUIRE_SERVERS !== '1',
    signal,
    onBlock: (result) => report({ type: 'case-end', mode: labRun.mode, result }),
  })
  const unkept = [...new Set([...outcome.unkept, ...collectWriteError(() => writeSuiteResult(outcome.result))])]
  report({ type: 'suite-end', result: outcome.result })
  return { ...outcome, unkept }
}

/** Calls `write` and returns any error as a message instead of throwing, so that a failed write does not discard a verdict. */
function collectWriteError(write: () => void): readonly string[] {
  try {
    write()
    return []
  } catch (error) {
    return [messageOf(error)]
  }
}

/** Builds a lab's run options, with a new random seed unless one is given. Throws a UsageError that names the file. */
export function runOptionsForLab(
  { source, labRun }: LabInMode,
  {
    seed,
    bin,
    binModes,
    patience,
    baseDir,
    holdFolders,
    course,
  }: Pick<RunLabsRequest, 'seed' | 'bin' | 'binModes' | 'patience' | 'baseDir' | 'holdFolders' | 'course'>,
): RunOptions {
  const mode = modeOf(source, labRun)
  const labDir = resolve(dirname(source.file))
  const given = [
    ...labRun.given,
    ...(seed === null ? [] : [{ name: 'seed', value: seed }]),
    ...(bin !== undefined && takesBin(mode) && binModes?.includes(mode.name) !== false
      ? [{ name: 'bin', value: bin === 'auto' ? bin : resolve(bin) }]
      : []),
  ]
  try {
    return {
      ...optionsFromSettings(mode, given, labDir),
      labDir,
      baseDir: baseDir ?? process.cwd(),
      patience,
      holdFolder: holdFolders,
      services: { course, runLabFile },
    }
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`${source.file}: ${error.message}`) : error
  }
}

function modeOf(source: LabSource, labRun: LabRun): Mode {
  const mode = source.protocols?.find(({ name }) => name === labRun.mode) ?? findMode(labRun.mode)
  if (mode === null) throw new UsageError(`${source.file}: there is no mode ${labRun.mode}`)
  return mode
}

function takesBin({ settings }: Mode): boolean {
  return settings.some(({ name, isPath }) => name === 'bin' && isPath === true)
}

/**
 * Returns the names of the modes that get `--bin`. Service files get it only if no built-in mode does, so that `--bin ./etcd` works for a
 * folder with labs of both kinds. Refuses a `--bin` that no lab would use, or that would start one program in place of several.
 */
function modesForBin(bin: string, sources: readonly LabSource[]): readonly string[] {
  if (bin.trim() === '') throw new UsageError('--bin is empty: name a program, or the folder that holds it')
  const modes = sources.flatMap((source) => source.lab.runs.map((labRun) => modeOf(source, labRun)))
  const takers = modes.filter(takesBin)
  const builtIn = takers.filter(({ driver }) => driver !== 'service')
  const names = [...new Set((builtIn.length > 0 ? builtIn : takers).map(({ name }) => name))]
  if (names.length === 0)
    throw new UsageError('--bin names the program of a mode such as etcd, but none of these labs uses such a mode. Leave out --bin')
  if (names.length > 1 && pathKindOf(bin) === 'file')
    throw new UsageError(`--bin names one program, but the labs run ${names.join(' and ')}. Name a folder that holds them all`)
  return names
}

/**
 * Rewrites a lab's expected answers. The answers of all modes are applied in one edit, because their line numbers refer to the original
 * text.
 */
function rewriteAnswers({ file, text }: LabSource, answers: readonly RecordedAnswer[]): void {
  if (file !== '-' && updateAnswers(text, answers) !== text) editTextFile(file, text, (exact) => updateAnswers(exact, answers))
}
