/** `splitbrain minimise [RUN]`, and the flag `--minimise`: shrinks a failed run to a short lab, shows it, and saves it in the run folder. */
import { mkdtempSync, rmSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { FOLDER_SCHEDULE } from '../../events/saved-steps.ts'
import { type MinimalLab, type Minimised, minimise, type Trials } from '../../lab/minimise/minimise.ts'
import { type Recording, readRecording } from '../../lab/minimise/recording.ts'
import type { LabRunner } from '../../lab/minimise/replayer.ts'
import { isFindingFolder, releaseRunFolder } from '../../lab/run/recording/run-folder.ts'
import { UsageError } from '../../lab/usage-error.ts'
import { Credentials } from '../../protocol/application/credentials.ts'
import { isMachineMode } from '../../protocol/machine-mode.ts'
import type { Settings } from '../../protocol/mode.ts'
import { exitOfRun, exitOfSuite } from '../../report/exit-codes.ts'
import { formatReportDuration } from '../../report/formats/reporter-phrases.ts'
import type { RunResult, SuiteResult } from '../../report/result.ts'
import { messageOf } from '../../util/error-message.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { SECRET_MASK } from '../../util/masking/secret-index.ts'
import { plural } from '../../util/plural.ts'
import { formatDuration } from '../../util/units.ts'
import { type CliContext, printLine, printLines, withStopSignal } from '../context.ts'
import type { RunFlags } from '../flags/run-flags.ts'
import { writeOutput } from '../output/output-files.ts'
import { ProgressLine } from '../output/progress-line.ts'

const DEFAULT_LIMIT_MS = { simulated: 60_000, real: 300_000 }
/** Only the first failing candidate of a batch counts, so further threads would cost memory and save little. */
const JOBS = Math.min(8, availableParallelism())
const NO_VIOLATION = 'no check was violated, and no process crashed'
const LAB_FILE = 'minimal.md'

interface MinimiseRequest {
  readonly folder: string
  readonly limitMs?: number | undefined
  readonly patience?: number
  /** The application's settings from the command line, which the run folder has only with their secrets masked. */
  readonly secretSettings?: Settings
}

export async function minimiseCommand(context: CliContext, run: string, limitMs: number | undefined): Promise<number> {
  return minimiseRun(context, { folder: await context.modules.findRun(run), limitMs })
}

/** Shrinks the first failure of `run` or `chaos`. Their verdict stands, so an error is only printed. */
export async function minimiseAfterRun(
  context: CliContext,
  run: RunResult,
  failed: SuiteResult | undefined,
  flags: RunFlags,
): Promise<void> {
  if (exitOfRun(run) !== exit.failed) return
  printLine(context.stdout, '')
  const onlySearchFailed = run.suites.every((suite) => suite.search !== undefined || exitOfSuite(suite) !== exit.failed)
  if (onlySearchFailed)
    return printLine(context.stdout, 'no lab is written, since no round failed. The command "again" shrinks what the search found')
  if (failed?.folder == null) return printLine(context.stdout, `nothing to shrink: ${NO_VIOLATION}`)
  const request = { folder: failed.folder, limitMs: flags.minimiseTime, patience: flags.patience, secretSettings: failed.settings }
  await minimiseRun(context, request).catch((error: unknown) => printLine(context.stderr, `splitbrain: ${messageOf(error)}`))
}

/** Returns 0 if it has written a lab, and the code of `unknown` if the failure did not come back. */
async function minimiseRun(baseContext: CliContext, request: MinimiseRequest): Promise<number> {
  if (isFindingFolder(request.folder))
    throw new UsageError(
      `${displayPath(request.folder)} is a finding of the simulator, which cannot become a lab. Its ${FOLDER_SCHEDULE} is already a test`,
    )
  const recording = await shrinkableRecording(request)
  const limitMs = request.limitMs ?? DEFAULT_LIMIT_MS[isMachineMode(recording.mode) ? 'simulated' : 'real']
  const progress = new ProgressLine(baseContext, false)
  const { context } = progress
  const checks = recording.violations.map(({ check }) => check)
  printLine(context.stdout, `shrinking the failure of ${checks[0]} for up to ${formatDuration(limitMs)}; ctrl-c keeps the best lab so far`)
  const startedMs = performance.now()
  const scratch = makeScratchFolder(request.folder)
  const result = await withStopSignal(context, (signal) =>
    minimise({
      recording,
      run: labRunner(context, scratch, request.patience ?? 1),
      limitMs,
      jobs: JOBS,
      signal,
      onProgress: ({ phase, replays, commands }) =>
        void progress.show(`${plural(replays, 'replay')}${commands === null ? '' : `, ${plural(commands, 'command')}`}: ${phase}`),
    }),
  ).finally(() => {
    progress.end()
    rmSync(scratch, { recursive: true, force: true })
  })
  const effort = `${plural(result.replays, 'replay')} in ${formatReportDuration(performance.now() - startedMs)}`
  if (result.lab === null) {
    printLines(context.stdout, noLabLines(result, effort))
    return exit.unknown
  }
  const file = join(request.folder, LAB_FILE)
  writeOutput(file, result.lab.text)
  printLines(context.stdout, new Credentials(context.env, recording).mask(labLines(result.lab, result, recording, file, effort)))
  return exit.passed
}

async function shrinkableRecording({ folder, secretSettings = {} }: MinimiseRequest): Promise<Recording> {
  const recording = await readRecording(folder)
  if (recording.violations.length === 0)
    throw new UsageError(`nothing to shrink in ${displayPath(folder)}: ${NO_VIOLATION}. In a session, type "check" before you quit`)
  const isMasked = ([name, value]: readonly [string, string]): boolean => name.startsWith('app') && value.includes(SECRET_MASK)
  const settings = Object.entries(recording.settings).map((entry): [string, string] =>
    isMasked(entry) ? [entry[0], secretSettings[entry[0]] ?? entry[1]] : entry,
  )
  const masked = settings.find(isMasked)
  if (masked !== undefined)
    throw new UsageError(`the run folder does not keep the secrets of ${masked[0]}. Run the lab again with --minimise`)
  return { ...recording, settings: Object.fromEntries(settings) }
}

/** The replays get their own folder of runs, so that they neither prune the user's runs nor become the latest. */
function makeScratchFolder(runFolder: string): string {
  try {
    return mkdtempSync(join(runFolder, 'replays-'))
  } catch (cause) {
    throw new EnvironmentFailure(`cannot write in ${runFolder}: ${systemReasonOf(cause)}. Copy the folder, and name the copy`, cause)
  }
}

function labRunner({ modules }: CliContext, baseDir: string, patience: number): LabRunner {
  const once = { paths: ['-'], tags: [], jobs: 1, repeat: 1, untilFail: false, bail: false, seed: null, update: false }
  return async (text, timing, signal) => {
    const request = { ...once, stdin: text, baseDir, patience, holdFolders: true, ...(timing !== null && { simulated: true, timing }) }
    const [suite] = (await modules.runLabs(request, () => {}, signal)).suites
    // The search reads the folders of failed replays again. If they were pruned, its result would depend on the number of jobs.
    if (suite?.folder != null && exitOfSuite(suite) !== exit.failed) releaseRunFolder(suite.folder)
    return suite === undefined || signal.aborted ? null : suite
  }
}

function noLabLines({ stoppedBy }: Minimised, effort: string): string[] {
  const advice = stoppedBy === 'time-limit' ? ' A longer --minimise-time may help.' : ''
  return [`The failure did not come back for the same reason (${effort}), so no lab was written.${advice}`]
}

function labLines(lab: MinimalLab, { stoppedBy }: Minimised, recording: Recording, file: string, effort: string): string[] {
  const faults = recording.commands.filter(({ kind }) => kind === 'fault').length
  const early = { 'time-limit': '; stopped at the time limit', interrupt: '; interrupted', none: '' }[stoppedBy ?? 'none']
  const row = (name: string, text: string): string => `  ${name.padEnd(11)}${text}`
  const share = (trials: Trials | null, unit: string): string =>
    trials === null ? 'no time was left for trials' : `fails in ${trials.failed} of ${plural(trials.of, unit)}`
  const withoutBug =
    { [exit.passed]: 'passes', [exit.failed]: 'fails too', [exit.unknown]: 'has no verdict' }[lab.exitCodeWithoutBug ?? -1] ??
    'no time was left for a trial'
  const run = commandHint(`splitbrain run ${shellQuote(displayPath(file))}`)
  return [
    '',
    ...lab.text.trimEnd().split('\n'),
    '',
    `${plural(recording.operationCount, 'request')} and ${plural(faults, 'fault')} became ${plural(lab.commands, 'command')} (${effort}${early})`,
    row('breaks', `${lab.violation.check}: ${lab.violation.why}`),
    ...(lab.timing === null ? [] : [row('simulated', share(lab.simulated, 'timing'))]),
    row('real', share(lab.real, 'run')),
    ...((recording.settings.bug ?? 'none') === 'none' ? [] : [row('bug=none', withoutBug)]),
    row('again', lab.timing === null ? run : `${run} --simulated${lab.timing === 1 ? '' : ` --timing ${lab.timing}`}`),
  ]
}
