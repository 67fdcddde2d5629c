/** `splitbrain run PATHS…`: runs lab files non-interactively, for scripts and CI. */

import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { isShrinkable } from '../../chaos/minimise/violation.ts'
import { folderFlagFor, markAsLatest } from '../../lab/run/recording/run-folder.ts'
import type { SettingChange } from '../../language/command-ast.ts'
import { emptyRun } from '../../report/empty-run.ts'
import { exitOfRun, exitOfSuite } from '../../report/exit-codes.ts'
import { githubAnnotations, githubStepSummary } from '../../report/formats/github-actions.ts'
import { toJson } from '../../report/formats/json.ts'
import { toJunit } from '../../report/formats/junit.ts'
import { repositoryRoot, withRepositoryPaths } from '../../report/formats/repository-paths.ts'
import { formatVerdictTable, progressLines } from '../../report/formats/terminal.ts'
import type { RunEvent, RunResult, SuiteResult } from '../../report/result.ts'
import { runName } from '../../report/run-name.ts'
import { sharedResult } from '../../report/sharing/shared-result.ts'
import { shortLabPath } from '../../runner/bundled-labs.ts'
import { readFailedTests } from '../../runner/failed-tests.ts'
import type { LabPlayer, SuiteOutput, UnseenRun } from '../../runner/lab-player.ts'
import type { RunLabsRequest } from '../../runner/run-labs.ts'
import { MAX_TEXT_BYTES } from '../../runner/text-file.ts'
import { ciSliceOf } from '../../util/ci-slice.ts'
import { messageOf } from '../../util/error-message.ts'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { plural } from '../../util/plural.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLine, printLines, type TextOutput, withStopSignal } from '../context.ts'
import { configurationOptions } from '../flags/configuration-flags.ts'
import type { RunFlags } from '../flags/run-flags.ts'
import { baseDirOption } from '../flags/shared-flags.ts'
import { readAll } from '../input-lines.ts'
import { checkWritable, writeOutput } from '../output/output-files.ts'
import { ProgressLine } from '../output/progress-line.ts'
import { ReportPageWriter } from '../output/report-page-writer.ts'
import { RoundProgress } from '../output/round-progress.ts'
import { FindingReports } from './finding-reports.ts'
import { formatLabList } from './list-labs.ts'

export interface RunCommandOptions
  extends Pick<RunLabsRequest, 'stopsAtViolation' | 'reproduce' | 'amend' | 'recordsFailures' | 'testNameOf' | 'inOrder' | 'areRounds'> {
  readonly reportsFindings?: true
  /** A suite that runs before the labs, and prints its own lines. With it, there may be no labs. */
  readonly firstSuite?: ((output: SuiteOutput, signal: AbortSignal) => Promise<SuiteResult>) | undefined
  /** Runs the labs of `paths`, with further ones before or after them. */
  readonly playAll?: (player: LabPlayer) => Promise<RunResult>
  /** Whether only a lab that does not pass gets a page. */
  readonly skipsPassedPages?: boolean
}

export async function runCommand(
  baseContext: CliContext,
  paths: readonly string[],
  flags: RunFlags,
  { firstSuite, playAll, skipsPassedPages, reportsFindings, ...options }: RunCommandOptions = {},
): Promise<number> {
  const progress = new ProgressLine(baseContext, flags.json === '-' || flags.junit === '-')
  const { context } = progress
  const findings = reportsFindings && new FindingReports(context)
  const shrinkable: SuiteResult[] = []
  const onUnmasked = (result: SuiteResult): void => void (isShrinkable(result) && shrinkable.push(result))
  const labRequest = { ...(await toRequest(context, paths, flags)), onUnmasked }
  const request = { ...labRequest, amend: withShortCommand, ...options }
  const hasLabs = request.paths.length > 0
  if (!hasLabs && firstSuite === undefined) throw new UsageError("missing required argument 'paths'")
  // When a report goes to standard output, human-readable output goes to standard error.
  const stream = flags.json === '-' || flags.junit === '-' ? 'stderr' : 'stdout'
  const humanOutput = context[stream]
  if (flags.check === true || flags.list === true) return listOnly(context, request, humanOutput, flags.list === true)
  const pages = flags.report === undefined ? null : new ReportPageWriter(flags.report, context.modules.writePage, flags)
  const outputs = requestedReports(flags, context, pages)
  checkWritable(outputs.keys())
  if (hasLabs) await pages?.prepare(request, context.modules.listLabs)
  const print = (lines: readonly string[]): void => printLines(humanOutput, lines)
  const roundProgress = new RoundProgress(progress, (text) => print([text]))
  const onEvent = (event: RunEvent, replays?: string): void => {
    roundProgress.onEvent(event)
    if (event.type === 'suite-end') progress.done(suiteName(event.result))
    print(progressLines(forTerminal(event, request), request.jobs))
    if (event.type === 'suite-end' && flags.minimise !== true) printLines(humanOutput, minimiseHint(event.result, shrinkable))
    if (event.type === 'suite-start') progress.begin(suiteName(event), event.of)
    if (event.type !== 'suite-end') return
    if (skipsPassedPages !== true || exitOfSuite(event.result) !== exit.passed) pages?.add(event.result)
    else pages?.skip(event.result)
    findings?.add(event.result, replays)
  }
  const output: SuiteOutput = { print, showProgress: (text) => progress.show(text) }
  const playUnseen = async (some: readonly string[], testName: string, signal: AbortSignal): Promise<UnseenRun> => {
    const events: RunEvent[] = []
    const { shard: _ofRounds, ...undivided } = labRequest
    const plain = { ...undivided, paths: some, jobs: 1, recordsFailures: false, areRounds: true, testNameOf: () => testName }
    const result = await context.modules.runLabs(plain, (event) => void events.push(event), signal)
    const show = (replays?: string): void => {
      for (const event of events) onEvent(event, replays)
    }
    return { result, show }
  }
  const runLabs = (signal: AbortSignal): Promise<RunResult> => {
    const play = (some: readonly string[]): Promise<RunResult> => context.modules.runLabs({ ...request, paths: some }, onEvent, signal)
    const player: LabPlayer = { ...output, signal, empty: emptyRun(request), play, playUnseen: (...lab) => playUnseen(...lab, signal) }
    return playAll?.(player) ?? play(request.paths)
  }
  const runAll = async (signal: AbortSignal): Promise<RunResult> => {
    if (firstSuite === undefined) return runLabs(signal)
    const begun = emptyRun(request)
    const first = await firstSuite(output, signal)
    pages?.add(first)
    const labs = hasLabs && !signal.aborted ? await runLabs(signal) : begun
    // `report` and `replay` should open the failure, and not a lab that passed after it.
    if (first.folder !== null && exitOfRun(labs) !== exit.failed) markAsLatest(first.folder)
    return { ...labs, startedAt: begun.startedAt, suites: [first, ...labs.suites], ms: first.ms + labs.ms }
  }
  const run = await withStopSignal(context, runAll).finally(() => {
    roundProgress.end()
    progress.end()
  })
  // Finding no labs is an error, except with `--shard`: there may be fewer labs than CI machines.
  if (run.suites.length === 0 && flags.shard === undefined) throw new UsageError(noLabsMessage(request))
  if (findings !== undefined) print(await findings.lines())
  print(
    run.suites.length === 0
      ? ['nothing to run: the part that --shard selects contains no labs']
      : formatVerdictTable({ ...run, suites: run.suites.map(withShortPath) }),
  )
  const written = await writeResults(context, run, outputs, pages)
  if (context.workflow !== undefined) reportToGithub(context, context.workflow[stream], written, flags)
  const code = exitOfRun(written)
  if (flags.minimise !== true || run.suites.some(({ cut }) => cut === 'interrupted')) return code
  const failed = findings?.headings.length ? findings.headings : shrinkable.slice(0, 1)
  await (await import('./minimise.ts')).minimiseAfterRun({ ...baseContext, stdout: baseContext[stream] }, run, failed, flags)
  // The page of a failure shows its shrunk lab.
  const problems = (await pages?.refresh(failed.map(({ folder }) => folder))) ?? []
  printProblems(context, problems)
  return exitOfRun(withProblems(written, problems))
}

function minimiseHint({ folder }: SuiteResult, shrinkable: readonly SuiteResult[]): string[] {
  if (folder === null || shrinkable.at(-1)?.folder !== folder) return []
  return [`    shrink    ${commandHint(`splitbrain minimise ${shellQuote(displayPath(folder))}`)}`]
}

/**
 * Shortens a bundled lab's path, and appends `--mode`, `--bin` and `--folder` to the command that reproduces a run. Only terminal output
 * gets these flags, because the folder's path is specific to this machine.
 */
function forTerminal(event: RunEvent, { baseDir, mode, bin }: RunLabsRequest): RunEvent {
  if (event.type === 'suite-start' || event.type === 'command') return withShortPath(event)
  if (event.type !== 'suite-end') return event
  const modeFlag = mode === undefined ? '' : ` --mode ${shellQuote(mode)}`
  const binFlag = bin === undefined ? '' : ` --bin ${shellQuote(bin)}`
  const reproduce = `${event.result.reproduce}${modeFlag}${binFlag}${folderFlagFor(baseDir ?? null)}`
  return { ...event, result: { ...withShortPath(event.result), reproduce } }
}

/** The place of a failed command keeps the whole path, so that an editor can open it. */
function withShortPath<Lab extends { readonly file: string }>(lab: Lab): Lab {
  return { ...lab, file: shortLabPath(lab.file) }
}

/** Names a bundled lab in the command that repeats it as `run` accepts it on any machine. */
function withShortCommand(result: SuiteResult): SuiteResult {
  const { file, reproduce } = result
  return { ...result, reproduce: reproduce.replace(shellQuote(file), () => shellQuote(shortLabPath(file))) }
}

function suiteName(suite: Pick<SuiteResult, 'file' | 'mode' | 'configuration'>): string {
  return `${shortLabPath(suite.file)} [${runName(suite)}]`
}

async function toRequest(context: CliContext, paths: readonly string[], flags: RunFlags): Promise<RunLabsRequest> {
  if (flags.update === true && flags.check === true) throw new UsageError('--check and --update cannot be combined')
  if (flags.update === true && paths.includes('-')) throw new UsageError('--update cannot rewrite standard input')
  if (flags.json === '-' && flags.junit === '-') throw new UsageError('only one of --json and --junit can go to standard output')
  if (flags.failed === true && flags.shard !== undefined)
    throw new UsageError("--failed repeats this machine's part of the labs already. Leave out --shard")
  const failed = flags.failed === true ? readFailedTests(flags.folder) : undefined
  const selected = paths.length > 0 ? paths : [...new Set(failed?.map(({ file }) => file))]
  return {
    paths: selected,
    failed,
    exclude: flags.exclude,
    namePattern: flags.testNamePattern,
    recordsFailures: true,
    ...(flags.reporter === 'verbose' && { verbose: true }),
    stdin: paths.includes('-') ? await readAll(context.stdin, MAX_TEXT_BYTES) : null,
    tags: flags.tag,
    note: (text) => printLine(context.stderr, `note: ${text}`),
    jobs: flags.jobs,
    repeat: flags.repeat,
    untilFail: flags.untilFail === true,
    bail: flags.bail === true,
    strict: flags.strict,
    patience: flags.patience,
    realTime: flags.realTime,
    seed: flags.seed ?? null,
    ...(flags.simulated === true && { simulated: true, timing: flags.timing }),
    update: flags.update === true,
    holdFolders: flags.report !== undefined,
    ...(flags.shard === undefined ? {} : { shard: flags.shard }),
    ...(await configurationOptions(flags)),
    ...(flags.bin === undefined ? {} : { bin: flags.bin }),
    ...(await applicationOf(flags)),
    ...baseDirOption(flags),
  }
}

async function applicationOf(flags: RunFlags): Promise<Pick<RunLabsRequest, 'appSettings' | 'appFlags'>> {
  const { app, appFile, appCopies, appEnv, appWrite, appRead, appRate, appRestart, passEnv } = flags
  const given = settingsIn({
    app,
    'app-copies': appCopies,
    'app-env': appEnv,
    'app-write': appWrite,
    'app-read': appRead,
    'app-rate': appRate,
    'app-restart': appRestart,
    'pass-env': passEnv,
  })
  const overrides = [...given, ...settingsIn({ 'app-dir': app === undefined ? undefined : process.cwd() })]
  const described = appFile === undefined ? [] : (await import('../../runner/app-file.ts')).readAppFile(appFile)
  return {
    appSettings: [...described, ...overrides.map((override) => ({ ...override, isOption: true }))],
    appFlags: [...settingsIn({ 'app-file': appFile }), ...given].map(({ name, value }) => ` --${name} ${shellQuote(value)}`).join(''),
  }
}

function settingsIn(values: Readonly<Record<string, string | readonly string[] | undefined>>): SettingChange[] {
  return Object.entries(values).flatMap(([name, given = []]) => [given].flat().map((value) => ({ name, value })))
}

async function listOnly(context: CliContext, request: RunLabsRequest, humanOutput: TextOutput, names: boolean): Promise<number> {
  const all = await context.modules.listLabs({ ...request, isListing: names })
  const labs = ciSliceOf(all, request.shard)
  if (all.length === 0) throw new UsageError(noLabsMessage(request))
  printLines(humanOutput, names ? formatLabList(labs) : [`${plural(labs.length, 'lab')} parsed, no errors`])
  return exit.passed
}

/** Returns the error message for paths and tags that select no lab, so that an empty run does not look like a pass. */
function noLabsMessage({ paths, tags }: RunLabsRequest): string {
  return `no lab in ${paths.join(', ')}${tags.length === 0 ? '' : ` has the tag ${tags.join(' or ')}`}`
}

function printProblems(context: CliContext, problems: readonly string[]): void {
  for (const problem of problems) printLine(context.stderr, `splitbrain: ${problem}`)
}

type ReportFormatters = ReadonlyMap<string, (run: RunResult) => string>

function requestedReports(
  { json, junit, report, withLogs }: RunFlags,
  { env }: CliContext,
  pages: ReportPageWriter | null,
): ReportFormatters {
  const toRepositoryJunit = (run: RunResult): string => toJunit(sharedResult(withRepositoryPaths(run, repositoryRoot(env)), { withLogs }))
  const toSharedJson = (run: RunResult): string => toJson(sharedResult(run, { withLogs }))
  const files = new Map<string, (run: RunResult) => string>()
  if (json !== undefined) files.set(json, toSharedJson)
  if (junit !== undefined) files.set(junit, toRepositoryJunit)
  if (report !== undefined)
    files
      .set(join(report, 'result.json'), (run) => toSharedJson(pages?.withPageNames(run) ?? run))
      .set(join(report, 'junit.xml'), toRepositoryJunit)
  return files
}

/** Returns the run with what could not be written, which decides the exit code. Every report that can be written says the same. */
async function writeResults(
  context: CliContext,
  run: RunResult,
  outputs: ReportFormatters,
  pages: ReportPageWriter | null,
): Promise<RunResult> {
  const files = new Map([...outputs].filter(([file]) => file !== '-'))
  // The files come before the slow pages, since a caller that sent a stop signal may not wait for those.
  const problems = [...writeReports(run, files), ...((await pages?.finish(run)) ?? [])]
  printProblems(context, problems)
  const written = withProblems(run, problems)
  if (problems.length > 0) writeReports(written, files)
  const printed = outputs.get('-')?.(written)
  if (printed !== undefined) context.stdout.write(printed)
  return written
}

function withProblems(run: RunResult, problems: readonly string[]): RunResult {
  return problems.length === 0 ? run : { ...run, unwritten: [...(run.unwritten ?? []), ...problems] }
}

/** Returns the errors. One does not stop the other reports. */
function writeReports(run: RunResult, files: ReportFormatters): readonly string[] {
  return [...files].flatMap(([file, textOf]) => {
    try {
      writeOutput(file, textOf(run))
      return []
    } catch (cause) {
      return messageOf(cause)
    }
  })
}

function reportToGithub(context: CliContext, runner: TextOutput, run: RunResult, { withLogs }: RunFlags): void {
  printLines(runner, githubAnnotations(sharedResult(withRepositoryPaths(run, repositoryRoot(context.env)), { withLogs })))
  const file = context.env.GITHUB_STEP_SUMMARY
  if (file === undefined || file === '') return
  try {
    appendFileSync(file, githubStepSummary(sharedResult(run, { withLogs })))
  } catch (cause) {
    printLine(context.stderr, `splitbrain: the GitHub Actions step summary cannot be written: ${messageOf(cause)}`)
  }
}
