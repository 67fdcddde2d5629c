/** `splitbrain minimise [RUN]`, and the flag `--minimise`: shrinks a failed run to a short lab, shows it, and saves it in the run folder. */

import { existsSync, rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { distinctViolations, findingKey } from '../../chaos/minimise/findings.ts'
import { type Minimised, minimise } from '../../chaos/minimise/minimise.ts'
import { linesOf } from '../../chaos/minimise/printing/script-lines.ts'
import { type Recording, readRecording } from '../../chaos/minimise/recording/recording.ts'
import type { LabRunner } from '../../chaos/minimise/replayer.ts'
import { findingOf } from '../../chaos/minimise/report/finding.ts'
import { REPORT_FOLDER } from '../../chaos/minimise/report/report-folder.ts'
import { originalLab, shrunkLab } from '../../chaos/minimise/report/reported-lab.ts'
import { type WrittenReport, writeReport } from '../../chaos/minimise/report/write-report.ts'
import { isActionOfChaos } from '../../chaos/minimise/script.ts'
import type { TriedLab } from '../../chaos/minimise/trials.ts'
import { isLogged, type Violation } from '../../chaos/minimise/violation.ts'
import { credentialsOfRun } from '../../drivers/run-credentials.ts'
import { FOLDER_SCHEDULE } from '../../events/saved-steps.ts'
import { recordReport } from '../../lab/run/recording/kept-reports.ts'
import { baseOfRun, isFindingFolder, makeReplayBase } from '../../lab/run/recording/run-folder.ts'
import { isMachineMode } from '../../protocol/machine-mode.ts'
import { exitOfRun, exitOfSuite } from '../../report/exit-codes.ts'
import { formatReportDuration } from '../../report/formats/reporter-phrases.ts'
import type { RunResult } from '../../report/result.ts'
import { noteProjectOfShrunkLab, SHRUNK_LAB_FILE } from '../../runner/lab-folder.ts'
import { messageOf } from '../../util/error-message.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { plural } from '../../util/plural.ts'
import { formatDuration } from '../../util/units.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLine, printLines, withStopSignal } from '../context.ts'
import type { RunFlags } from '../flags/run-flags.ts'
import { checkWritable, writeOutput } from '../output/output-files.ts'
import { ProgressLine } from '../output/progress-line.ts'

const DEFAULT_LIMIT_MS = { simulated: 60_000, real: 300_000, withActions: 600_000 }
/** A replay waits for the servers' timeouts as the run did, so a long run gets this many times its length. */
const RUN_LENGTHS = 3
const MINUTE_MS = 60_000
/** Only the first failing candidate of a batch counts, so further threads would cost memory and save little. */
const JOBS = Math.min(8, availableParallelism())
const NO_VIOLATION = 'no check was violated, and no process crashed'
const NO_REPLAYS = 'none yet, so it was seen once'
const EARLY_ENDS = { 'time-limit': '; stopped at the time limit', interrupt: '; interrupted', 'start-failure': '; stopped', none: '' }

interface MinimiseRequest {
  readonly folder: string
  /** The finding to shrink, if the run has several. */
  readonly violation?: Violation | undefined
  onInterrupt?(): void
  readonly limitMs?: number | undefined
  readonly patience?: number
  readonly realTime?: boolean | undefined
}

export async function minimiseCommand(context: CliContext, run: string, limitMs: number | undefined): Promise<number> {
  return minimiseRun(context, { folder: await context.modules.findRun(run), limitMs })
}

/** Shrinks the first failure of `run`, or each distinct finding of `chaos`. Their verdict stands, so an error is only printed. */
export async function minimiseAfterRun(
  context: CliContext,
  run: RunResult,
  failed: readonly { readonly folder: string | null; readonly violation?: Violation }[],
  flags: RunFlags,
): Promise<void> {
  if (exitOfRun(run) !== exit.failed) return
  printLine(context.stdout, '')
  const onlySearchFailed = run.suites.every((suite) => suite.search !== undefined || exitOfSuite(suite) !== exit.failed)
  if (onlySearchFailed)
    return printLine(context.stdout, 'no lab is written, since no round failed. The search shrinks its own finding, to a schedule')
  if (failed.length === 0) return printLine(context.stdout, `nothing to shrink: ${NO_VIOLATION}`)
  let isInterrupted = false
  const onInterrupt = (): void => {
    isInterrupted = true
  }
  for (const { folder, violation } of failed) {
    if (folder === null || isInterrupted) continue
    const request = { folder, violation, limitMs: flags.minimiseTime, patience: flags.patience, realTime: flags.realTime, onInterrupt }
    await minimiseRun(context, request).catch((error: unknown) => printLine(context.stderr, `splitbrain: ${messageOf(error)}`))
  }
}

/** Writes the bug report of a run as it happened, and resolves to its path. */
export async function reportOriginal(context: CliContext, request: MinimiseRequest, replays = NO_REPLAYS): Promise<string> {
  return (await writeOriginalReport(context, request, await shrinkableRecording(request), replays)).file
}

function writeOriginalReport({ env }: CliContext, request: MinimiseRequest, recording: Recording, replays: string): Promise<WrittenReport> {
  const { folder, violation: wanted } = request
  const { violations, result } = recording
  // The report quotes a verdict, and some of the violations are of only a part of the history.
  const texts = wanted === undefined ? (result?.checks ?? []).map(({ why }) => why) : [wanted.why]
  const violation = violations.find(({ why }) => texts.includes(why)) ?? (violations[0] as Violation)
  return writeReport(folder, recording, originalLab(recording, folder, violation, replays), env)
}

/** Returns 0 if it has written a lab, and the code of `unknown` if the failure did not come back. */
async function minimiseRun(context: CliContext, request: MinimiseRequest): Promise<number> {
  const { folder } = request
  const recording = await shrinkableRecording(request)
  checkWritable([join(folder, SHRUNK_LAB_FILE)])
  // The report of an earlier shrinking is the better one.
  const wasShrunk = existsSync(join(folder, SHRUNK_LAB_FILE))
  if (!wasShrunk) await writeOriginalReport(context, request, recording, NO_REPLAYS)
  const scratch = makeReplayBase(baseOfRun(folder) ?? process.cwd())
  try {
    const startedMs = performance.now()
    const result = await shrinkWithProgress(context, request, recording, scratch)
    const effort = `${plural(result.tally.started, 'replay')} in ${formatReportDuration(performance.now() - startedMs)}`
    const { lab, tally } = result
    if (result.stoppedBy === 'interrupt') request.onInterrupt?.()
    if (lab !== null) await saveAndShow(context, folder, recording, lab, `${effort}${EARLY_ENDS[result.stoppedBy ?? 'none']}`)
    if (tally.startFailure !== null)
      throw new EnvironmentFailure(`a replay did not start, so the shrinking has stopped: ${tally.startFailure}`)
    if (lab !== null) return exit.passed
    printLine(context.stdout, credentialsOfRun(context.env, recording).mask(whyNoLab(result, effort)))
    if (wasShrunk) return exit.unknown
    const missed = `it came back in 0 of ${plural(tally.started, 'replay')}, most of them of parts of this lab; ${tally.whole} ran to their end`
    const report = await writeOriginalReport(
      context,
      request,
      recording,
      result.hasComeBack ? 'it came back, also without the deliberate bug' : missed,
    )
    printLine(context.stdout, `The report of the original run is ${describeReport(report)}`)
    return exit.unknown
  } finally {
    rmSync(scratch, { recursive: true, force: true })
  }
}

async function shrinkableRecording({ folder, violation }: MinimiseRequest): Promise<Recording> {
  if (isFindingFolder(folder))
    throw new UsageError(
      `${displayPath(folder)} is a finding of the simulator, which cannot become a lab. Its ${FOLDER_SCHEDULE} is already a test`,
    )
  const recording = await readRecording(folder, undefined, (violations) => {
    if (violations.length === 0)
      throw new UsageError(`nothing to shrink in ${displayPath(folder)}: ${NO_VIOLATION}. In a session, type "check" before you quit`)
  })
  // A server's crash is a finding of its own, and so is each other assertion. Violations of checks may stand in for each other.
  const sought = violation ?? distinctViolations(recording.violations).find(isLogged)
  const isSought = (one: Violation): boolean =>
    sought !== undefined && isLogged(sought) ? one.check === sought.check && findingKey(one) === findingKey(sought) : !isLogged(one)
  return { ...recording, violations: recording.violations.filter(isSought) }
}

function shrinkWithProgress(baseContext: CliContext, request: MinimiseRequest, recording: Recording, scratch: string): Promise<Minimised> {
  const limitMs = request.limitMs ?? defaultLimitMs(recording)
  const progress = new ProgressLine(baseContext, false)
  const { context } = progress
  const check = recording.violations[0]?.check
  printLine(context.stdout, `shrinking the failure of ${check} for up to ${formatDuration(limitMs)}; ctrl-c keeps the best lab so far`)
  return withStopSignal(context, (signal) =>
    minimise({
      recording,
      run: labRunner(context, scratch, request, recording),
      limitMs,
      jobs: JOBS,
      baseDir: scratch,
      onOutlook: (text) => printLine(context.stdout, text),
      signal,
      onProgress: ({ label, replays, commands }) =>
        void progress.show(`${plural(replays, 'replay')}${commands === null ? '' : `, ${plural(commands, 'command')}`}: ${label}`),
    }),
  ).finally(() => progress.end())
}

function defaultLimitMs({ mode, steps }: Recording): number {
  if (isMachineMode(mode)) return DEFAULT_LIMIT_MS.simulated
  const runMs = steps.at(-1)?.endMs ?? 0
  const leastMs = steps.some(isActionOfChaos) ? DEFAULT_LIMIT_MS.withActions : DEFAULT_LIMIT_MS.real
  return Math.max(leastMs, Math.ceil((RUN_LENGTHS * runMs) / MINUTE_MS) * MINUTE_MS)
}

function labRunner(
  { modules }: CliContext,
  baseDir: string,
  { patience = 1, realTime }: MinimiseRequest,
  { labDir }: Recording,
): LabRunner {
  const once = { paths: ['-'], tags: [], jobs: 1, repeat: 1, untilFail: false, bail: false, seed: null, update: false }
  return async (text, timing, signal) => {
    const request = { ...once, stdin: text, labDir, baseDir, patience, realTime, ...(timing !== null && { simulated: true, timing }) }
    const [suite] = (await modules.runLabs(request, () => {}, signal)).suites
    // The search and the bug report read the folders of failed replays again.
    if (suite?.folder != null && exitOfSuite(suite) !== exit.failed) rmSync(suite.folder, { recursive: true, force: true })
    return suite === undefined || signal.aborted ? null : suite
  }
}

function whyNoLab({ hasComeBack, tally, stoppedBy }: Minimised, effort: string): string {
  const advice = stoppedBy === 'time-limit' ? ' A longer --minimise-time may help.' : ''
  if (hasComeBack) return `The failure came back only in labs that fail without the deliberate bug too (${effort}), so no lab was written.`
  if (tally.whole > 0) return `The failure did not come back for the same reason (${effort}), so no lab was written.${advice}`
  const problem = tally.firstProblem === null ? '' : `\nThe first one stopped at ${tally.firstProblem}`
  return `No replay ran to its end (${effort}), so no lab was written.${advice}${problem}`
}

async function saveAndShow(context: CliContext, folder: string, recording: Recording, lab: TriedLab, effort: string): Promise<void> {
  const reported = shrunkLab(lab)
  const { script } = reported
  const finding = findingOf(reported)
  const report = await writeReport(folder, recording, reported, context.env)
  const { labText: text, project } = report
  const target = dirname(report.file)
  const labFile = join(target, SHRUNK_LAB_FILE)
  writeOutput(labFile, text)
  noteProjectOfShrunkLab(target, project)
  recordReport(target)

  const faults = plural(recording.steps.filter(({ role }) => role === 'fault').length, 'fault')
  const commands = plural(linesOf(script, recording)?.length ?? 0, 'command')
  const rows = [
    ['breaks', `${finding.check}: ${finding.why}`],
    ...reported.trials,
    ['again', commandHint(`splitbrain run ${shellQuote(displayPath(labFile))}`) + reported.flags],
    ['to share', describeReport(report)],
    ...(relative(folder, target) === '' ? [] : [['kept', `the earlier files in ${displayPath(folder)}, since they may have been edited`]]),
  ]
  const summary = `${plural(recording.operationCount, 'request')} and ${faults} became ${commands} (${effort})`
  const lines = ['', text.trimEnd(), '', summary, ...rows.map(([name = '', value]) => `  ${name.padEnd(11)}${value}`)]
  printLines(context.stdout, credentialsOfRun(context.env, recording).mask(lines.join('\n')).split('\n'))
}

function describeReport({ file, isMasked }: WrittenReport): string {
  const folder = `, and the folder ${REPORT_FOLDER} beside it. Read them for secrets first`
  return `${displayPath(file)}${folder}${isMasked ? '. Some lines are masked, and the folder may not run without them' : ''}`
}
