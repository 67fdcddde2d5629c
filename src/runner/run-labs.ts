/** The engine of `splitbrain run`: runs many labs, optionally in parallel and repeatedly. */

import { resolve } from 'node:path'
import { credentialsOfRun } from '../drivers/run-credentials.ts'
import { writeSuiteResult } from '../lab/results/result-files.ts'
import { Refusal } from '../lab/run/command-outcome.ts'
import { labComputer } from '../lab/run/host/lab-computer.ts'
import type { Course, LabFileRequest } from '../lab/run/injected-services.ts'
import { defaultChanges, optionsFromSettings, strictSettings } from '../lab/run/options-from-settings.ts'
import { markAsLatest, releaseRunFolder, removeRunFolder } from '../lab/run/recording/run-folder.ts'
import type { RunOptions } from '../lab/run/run-options.ts'
import { type RecordedAnswer, updateAnswers } from '../language/answers/answer-update.ts'
import { loadMode } from '../modes/load-mode.ts'
import type { LoadedSchedule } from '../modes/load-schedule.ts'
import { whyNotSimulated } from '../protocol/machine-mode.ts'
import type { Mode } from '../protocol/mode.ts'
import { PINNED_DEFAULTS } from '../protocol/pinned-defaults.ts'
import { emptyRun } from '../report/empty-run.ts'
import { exitOfSuite } from '../report/exit-codes.ts'
import type { RunEvent, RunResult, SuiteResult } from '../report/result.ts'
import { type CiSlice, ciSliceOf } from '../util/ci-slice.ts'
import { messageOf } from '../util/error-message.ts'
import { exit } from '../util/exit-code-table.ts'
import { LinkedAbortSignal } from '../util/io/linked-abort-signal.ts'
import { UsageError } from '../util/usage-error.ts'
import { resolveLabPath } from './bundled-labs.ts'
import { failuresOf, isSameTest, type SeededTest, writeFailedTests } from './failed-tests.ts'
import { labFolderOf } from './lab-folder.ts'
import { type LabSelection, type LabSource, loadLabs, modeOf } from './lab-loader.ts'
import type { LabInMode, LabTask, LabTaskOptions, LabTaskOutcome, PortableLabTask } from './lab-task.ts'
import { pathKindOf } from './markdown-files.ts'
import { allTasks, isSimulated, type RoundOptions, type SuiteTask, subjectsOf, withSeeds } from './round-plan.ts'
import { howToRunReal, runSimulatedSuite } from './simulated-suite.ts'
import { runSuite } from './single-lab-runner.ts'
import { TaskOrder, type Turn } from './task-order.ts'
import { loadTests } from './test-loader.ts'
import { editTextFile } from './text-file.ts'

export interface RunLabsRequest extends Omit<LabSelection, 'update'>, LabTaskOptions, RoundOptions {
  readonly jobs: number
  readonly bail: boolean
  /** Like `bail`, but the run goes on after a lab that only has no verdict. */
  readonly stopsAtViolation?: boolean
  /** Whether the labs are rounds of `chaos`. On real processes, these report their progress, and end soon after a server's crash. */
  readonly areRounds?: boolean
  /**
   * Whether to report the same labs in the same order with any number of `jobs`. The run then ends at the first lab of the list that stops
   * it. Later labs that had begun are dropped, and their run folders are removed.
   */
  readonly inOrder?: boolean
  /** Returns the command that repeats a lab, if another command than `run` has made it. */
  readonly reproduce?: (result: SuiteResult) => string
  /** Overrides the setting `bin` of the labs whose mode has it. A relative path starts at the working directory. */
  readonly bin?: string
  /** The names of the modes that get `bin`, which `runLabs` fills in. Default: all that have the setting. */
  readonly binModes?: readonly string[]
  /** The options from which `appSettings` came, each after a space, for the command that repeats a lab. */
  readonly appFlags?: string
  readonly shard?: CiSlice
  /** The lab files that are already running. Starting one of them again is refused, to prevent infinite recursion. */
  readonly within?: readonly string[] | undefined
  readonly course?: Course | undefined
  /** Whether to look for no schedule files. A lab's own command `run` must not load the protocol that such a file names. */
  readonly labsOnly?: boolean
  /** Adds what only the command that made a lab knows, before the result is stored or shown. */
  readonly amend?: (result: SuiteResult) => SuiteResult
  /** Gives a lab's result its `testName`. */
  readonly testNameOf?: (result: SuiteResult) => string
  /** Whether to store what did not pass, for `--failed`. */
  readonly recordsFailures?: boolean
  /** Receives each lab's result with its credentials, for a caller that runs the lab again. */
  readonly onUnmasked?: (result: SuiteResult) => void
  /** Receives what has not passed, before the first test and after the last. */
  readonly onFailures?: (failures: readonly SeededTest[]) => void
}

/** Only `masked` leaves this module. `result` identifies the test, since a configuration's name may hold a credential. */
type TaskOutcome = LabTaskOutcome & { readonly masked: SuiteResult }

/** Runs the labs. Rejects up front with UsageError if a file does not parse, or with Refusal if a lab would run itself. */
export async function runLabs(given: RunLabsRequest, report: (event: RunEvent) => void, signal: AbortSignal): Promise<RunResult> {
  const begun = emptyRun(given)
  const startedMs = performance.now()
  const { labs, schedules } =
    given.labsOnly === true ? { labs: await loadLabs({ ...given, areTests: true }), schedules: [] } : await loadTests(given)
  const tests = ciSliceOf([...labs, ...schedules], given.shard)
  const sources = tests.filter((test) => 'lab' in test)
  const { within = [] } = given
  const recursive = sources.find(({ file }) => within.includes(resolve(file)))
  if (recursive !== undefined) throw new Refusal(`${recursive.file} runs itself`)
  const challenge = given.runSimulated === undefined ? sources.find(({ lab }) => lab.runs[0]?.challenge !== undefined) : undefined
  if (challenge !== undefined)
    throw new Refusal(`${challenge.file} is a challenge. Type "play", or check it with "splitbrain run" in a shell`)
  const request = given.bin === undefined ? given : { ...given, binModes: modesForBin(given.bin, labs) }
  for (const source of sources) for (const labRun of source.lab.runs) runOptionsForLab({ source, labRun }, request)
  refuseUnsimulatable(sources, request)
  // If the process is killed, this first record stays, in which nothing has passed.
  recordFailures(tests, [], request)
  const { unmasked, ...results } = await runTasks(allTasks(tests, request), request, report, signal)
  const unrecorded = recordFailures(tests, unmasked, request)
  if (unrecorded !== null) request.note?.(unrecorded)
  return { ...begun, ...results, ms: performance.now() - startedMs }
}

/** A lab that was found in a folder is skipped instead, and so is one of a lab's modes if another can run. */
function refuseUnsimulatable(sources: readonly LabSource[], request: RunLabsRequest): void {
  const named = request.paths.map((path) => resolve(resolveLabPath(path)))
  for (const source of sources.filter((one) => isSimulated(one, request) && named.includes(resolve(one.file)))) {
    const reasons = source.lab.runs.map((labRun) => whyNotSimulated(modeOf(source, labRun)))
    if (!reasons.includes(null)) throw new UsageError(`${source.file}: ${reasons[0]}. ${howToRunReal(source)}`)
  }
}

/** Returns a warning if the record cannot be replaced. */
function recordFailures(
  tests: readonly (LabSource | LoadedSchedule)[],
  suites: readonly SuiteResult[],
  request: RunLabsRequest,
): string | null {
  if (request.recordsFailures !== true) return null
  const planned = subjectsOf(tests).map((subject) => withSeeds(subject, request))
  const failures = failuresOf(planned, suites)
  request.onFailures?.(failures)
  const unselected = (request.failed ?? []).filter((test) => !planned.some((other) => isSameTest(other, test)))
  return writeFailedTests([...failures, ...unselected], request.baseDir)
}

export function runLabFile(
  { file, ...request }: LabFileRequest & Pick<RunLabsRequest, 'strict'>,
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
): Promise<Pick<RunResult, 'suites' | 'unwritten'> & { readonly unmasked: readonly SuiteResult[] }> {
  const suites: (TaskOutcome | undefined)[] = []
  const unwritten: string[] = []
  const answers = new Map<LabSource, RecordedAnswer[]>()
  const order = new TaskOrder()
  const started: { readonly result: SuiteResult; readonly turn: Turn }[] = []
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
      // Further rounds would only repeat the skips and the missing programs of the first.
      if (task === undefined || (task.round > 1 && !hasRun && !suites.includes(undefined))) return
      const index = suites.push(undefined) - 1
      const isPrerequisite = 'source' in task && task.source.lab.prerequisite === true
      // In an order of its own, a task waits for no other and drops none.
      const turn = (request.inOrder === true ? order : new TaskOrder()).begin()
      const running = runInTurn(task, turn, request, report, signal)
      if (isPrerequisite) prerequisite = running
      const outcome = await running
      if (isPrerequisite) prerequisite = null
      hasRun ||= outcome.result.skipped === undefined && outcome.result.lacksProgram !== true
      started.push({ result: outcome.result, turn })
      turn.inTurn(() => {
        unwritten.push(...outcome.unkept)
        suites[index] = outcome
        if ('source' in task) answers.set(task.source, [...(answers.get(task.source) ?? []), ...outcome.answers])
      })
      const isLast = endsRun(outcome.result, isPrerequisite, request)
      stop ||= isLast || signal.aborted
      // After ctrl-C nothing is dropped, since a later lab may have found a violation.
      turn.end(isLast && !signal.aborted)
    }
  }
  await Promise.all(Array.from({ length: Math.max(1, request.jobs) }, worker))
  const ended = suites.filter((suite) => suite !== undefined)
  const unmasked = ended.map(({ result }) => result)
  for (const { result, turn } of started) if (turn.dropped.aborted) removeFoldersOf(result)
  const lastFolder = unmasked.findLast(({ folder }) => folder !== null)?.folder
  if (request.inOrder === true && lastFolder != null) markAsLatest(lastFolder)
  for (const [source, given] of request.update ? answers : []) {
    if (hasAllAnswers(source, unmasked)) unwritten.push(...collectWriteError(() => rewriteAnswers(source, given)))
    else request.note?.(`${source.file} is not updated, because some of its configurations did not run to the end`)
  }
  return { suites: ended.map(({ masked }) => masked), unmasked, ...(unwritten.length === 0 ? {} : { unwritten }) }
}

function endsRun(result: SuiteResult, isPrerequisite: boolean, { bail, untilFail, stopsAtViolation }: RunLabsRequest): boolean {
  const code = exitOfSuite(result)
  if (bail || untilFail || isPrerequisite) return code !== exit.passed
  return stopsAtViolation === true && code === exit.failed
}

function removeFoldersOf({ folder, earlier = [] }: SuiteResult): void {
  for (const path of folder === null ? earlier : [...earlier, folder]) removeRunFolder(path)
}

/** The configurations of a matrix share the expected answers, so the answers of only some would make the others fail. */
function hasAllAnswers({ file, lab }: LabSource, suites: readonly SuiteResult[]): boolean {
  const complete = suites.filter((suite) => suite.file === file && suite.cases.every(({ status }) => status === 'passed'))
  return lab.runs.every(
    ({ configuration }) => configuration === undefined || complete.some((suite) => suite.configuration === configuration.name),
  )
}

/** Each task listens to a signal of its own, since Node warns about more than ten listeners on one. */
async function runInTurn(
  task: SuiteTask,
  { inTurn, dropped }: Turn,
  request: RunLabsRequest,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
): Promise<TaskOutcome> {
  using stopping = new LinkedAbortSignal(signal, dropped)
  const onUnmasked = (result: SuiteResult): void => inTurn(() => request.onUnmasked?.(result))
  const onEvent = (event: RunEvent): void => inTurn(() => report(event))
  return await runTask(task, { ...request, onUnmasked }, onEvent, stopping.signal)
}

async function runTask(
  task: SuiteTask,
  request: RunLabsRequest,
  reportMasked: (event: RunEvent) => void,
  signal: AbortSignal,
): Promise<TaskOutcome> {
  if ('schedule' in task) {
    const { runScheduleSuite } = await import('./schedule-suite.ts')
    const result = await runScheduleSuite({ ...task, strict: request.strict }, reportMasked, signal)
    return { result, masked: result, unkept: [], answers: [] }
  }
  const { source, labRun, timing, of } = task
  const { runSimulated: runner } = request
  const given = runOptionsForLab(task, { ...request, seed: task.seed })
  const credentials = credentialsOfRun(process.env, given)
  const report = (event: RunEvent): void => reportMasked(credentials.mask(event))
  report({ type: 'suite-start', ...suiteIdOf(task), title: source.lab.title, of, ...(timing !== null && { simulated: { timing } }) })
  const drawsSeed = given.settings.seed === 'random'
  // A simulated run draws nothing, so its timing stands in for a seed that nobody has chosen.
  const options = { ...request, seed: timing !== null && drawsSeed ? String(timing) : task.seed }
  const outcome =
    timing === null || runner === undefined
      ? await runHere(task, options, report, signal)
      : await runSimulatedSuite({ task, options, run: runOptionsForLab({ source, labRun }, options), timing, runner }, report, signal)
  const amended = request.amend?.(outcome.result) ?? outcome.result
  // The advice for a lab that can be simulated adds flags of `run` to its command.
  const { canBeSimulated, ...plain } = amended
  const unnamed = request.reproduce === undefined ? amended : { ...plain, reproduce: request.reproduce(plain) }
  const result = request.testNameOf === undefined ? unnamed : { ...unnamed, testName: request.testNameOf(unnamed) }
  request.onUnmasked?.(result)
  const masked = credentials.mask(result)
  const unkept = [...new Set([...outcome.unkept, ...collectWriteError(() => writeSuiteResult(masked))])]
  if (result.folder !== null && request.holdFolders !== true) releaseRunFolder(result.folder)
  reportMasked({ type: 'suite-end', result: masked })
  return { ...outcome, result, masked, unkept }
}

function suiteIdOf({ source, labRun, round }: LabTask): Pick<SuiteResult, 'file' | 'mode' | 'configuration' | 'round'> {
  return { file: source.file, mode: labRun.mode, ...(labRun.configuration && { configuration: labRun.configuration.name }), round }
}

/** Runs a lab on the computer that this code runs on. */
function runHere(
  task: LabTask,
  request: LabTaskOptions & Pick<RunLabsRequest, 'within' | 'appFlags' | 'bin' | 'binModes' | 'course' | 'areRounds'>,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
): Promise<LabTaskOutcome> {
  const { source, labRun, round } = task
  // Only a lab that a simulated one runs gets here with such a mode.
  const refusal = labComputer().whyNot(modeOf(source, labRun))
  if (refusal !== null) throw new Refusal(`${source.file}: ${refusal}. Run it on real processes`)
  return runSuite({
    source,
    labRun,
    run: { ...runOptionsForLab(task, request), files: [...(request.within ?? []), resolve(source.file)] },
    round,
    answers: request.update ? 'rewrite' : 'compare',
    strict: request.strict,
    appFlags: request.appFlags,
    afterFailure: 'stop',
    signal,
    onBlock: (result) => report({ type: 'case-end', mode: labRun.mode, result }),
    ...(request.areRounds === true && { endsAtCrash: true, onProgress: (progress) => report({ type: 'progress', progress }) }),
    ...(request.verbose === true && { onCommand: (progress) => report({ type: 'command', ...suiteIdOf(task), ...progress }) }),
  })
}

/** Runs a task that came from another thread. */
export async function runPortableLab(
  { protocols, options, ...task }: PortableLabTask,
  course: Course,
  report: (event: RunEvent) => void,
  signal: AbortSignal,
): Promise<LabTaskOutcome> {
  const source = { ...task.source, protocols: await Promise.all(protocols.map((handle) => loadMode(handle))) }
  return runHere({ ...task, source }, { ...options, course }, report, signal)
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
    realTime,
    baseDir,
    holdFolders,
    course,
    labDir = labFolderOf(source.file),
    defaults,
    strict,
  }: Pick<RunLabsRequest, 'labDir' | 'seed' | 'bin' | 'binModes' | 'patience' | 'realTime' | 'baseDir' | 'holdFolders' | 'course'> &
    Pick<RunLabsRequest, 'strict'> &
    Pick<RunOptions, 'defaults'>,
): RunOptions {
  const mode = modeOf(source, labRun)
  const ofFlags = [
    ...(seed === null ? [] : [{ name: 'seed', value: seed }]),
    ...(bin !== undefined && takesBin(mode) && binModes?.includes(mode.name) !== false
      ? [{ name: 'bin', value: bin === 'auto' ? bin : resolve(bin) }]
      : []),
  ]
  const clash = ofFlags.find(({ name, value }) =>
    labRun.configuration?.settings.some((own) => own.name === name && ![value, 'random'].includes(own.value)),
  )
  if (clash !== undefined) throw new UsageError(`${source.file}: the configuration sets ${clash.name}. Leave out --${clash.name}`)
  // The solutions that students have handed in must win a challenge in every version.
  const ofDefaults = defaultChanges(mode, labRun.challenge === undefined ? defaults : PINNED_DEFAULTS)
  try {
    return {
      ...optionsFromSettings(mode, [...ofDefaults, ...labRun.given, ...ofFlags, ...strictSettings(mode, strict)], labDir),
      defaults,
      labDir,
      labCommands: labRun.parts.flatMap((part) => (part.kind === 'lab' ? part.steps.map(({ command }) => command.text) : [])),
      baseDir: baseDir ?? process.cwd(),
      // Longer timeouts would change what a challenge's moves do.
      patience: labRun.challenge === undefined ? patience : 1,
      realTime: realTime === true || source.lab.realTime,
      holdFolder: holdFolders,
      services: { course, runLabFile: (request, ...rest) => runLabFile({ ...request, strict }, ...rest) },
    }
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`${source.file}: ${error.message}`) : error
  }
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
