/** Runs one lab in one mode: opens a fresh cluster, runs the blocks in order, then the final checks. */

import { collectEvidence, type Evidence, lastStateOf } from '../lab/application/diagnosis/evidence.ts'
import { type BaselineKind, baselineKindOf, takeBaseline } from '../lab/checks/recovery/baseline.ts'
import { waitUntilReady } from '../lab/context/cluster-readiness.ts'
import { hasNoRequest, outOfScopeOf } from '../lab/expect/check-runner.ts'
import { Lab } from '../lab/lab.ts'
import { writeLabText } from '../lab/results/result-files.ts'
import { healthTimelineOf, operationCountsOf } from '../lab/results/run-totals.ts'
import { type ServerResult, serverResultOf } from '../lab/results/server-result.ts'
import type { TimedVerdict } from '../lab/run/checking/unchecked-operations.ts'
import { Refusal } from '../lab/run/command-outcome.ts'
import { labComputer } from '../lab/run/host/lab-computer.ts'
import { STALL_REPORT_DELAY_MS, watchStalls } from '../lab/run/host/stall-detector.ts'
import type { RunOptions } from '../lab/run/run-options.ts'
import type { RecordedAnswer } from '../language/answers/answer-update.ts'
import type { LabBlock, LabRun } from '../language/lab-file/lab-file-types.ts'
import { exitOfSuite } from '../report/exit-codes.ts'
import { DEFAULT_TABLE_LATENCIES } from '../report/figures.ts'
import type { CaseResult, CheckResult, EarlyEnd, HealthSpan, LabProgress, SuiteResult } from '../report/result.ts'
import { messageOf } from '../util/error-message.ts'
import { exit } from '../util/exit-code-table.ts'
import { EnvironmentFailure, ProgramNotInstalled } from '../util/io/environment-errors.ts'
import { RunClock } from '../util/io/run-clock.ts'
import { BlockRunner, type BlockRunnerOptions, emitBlockStatus, failBlockWithError } from './block-runner.ts'
import { type AnswerRule, BlockState } from './block-state.ts'
import { verifiedClusters, verifyChallenge } from './challenge/verify-challenge.ts'
import { closingLinesOf } from './closing-steps.ts'
import { awaitScheduledCommands, checkBeforeReset, judgeUnderFaults, unreportedViolations } from './cluster-end.ts'
import { requestOverridesOf } from './configuration-changes.ts'
import { CrashEnd, violationsBeforeCrash } from './crash-end.ts'
import { acceptValid, untilNextReset } from './early-end.ts'
import { runFinalChecks } from './final-checks.ts'
import { judgeFinalLosses, judgeWholeHistory } from './history-verdicts.ts'
import { IncidentCollector } from './incident-collector.ts'
import { NOTHING_JUDGED } from './judged-results.ts'
import { LabForecast } from './lab-forecast.ts'
import type { LabSource } from './lab-loader.ts'
import { noteCluster } from './result-notes.ts'
import { type ApplicationResult, applicationResultOf, buildSuiteResult, type ComparisonResult } from './suite-result.ts'

export interface SuiteOptions extends Pick<BlockRunnerOptions, 'onCommand'> {
  readonly source: LabSource
  readonly labRun: LabRun
  readonly run: RunOptions
  readonly round: number
  readonly answers: AnswerRule
  /** Whether a warning leaves the lab without a verdict. Default: what its front matter says. */
  readonly strict?: boolean | undefined
  /** Text to append to the command that repeats the lab. */
  readonly appFlags?: string | undefined
  /**
   * What happens after a block fails. `stop` ends the lab. `next` continues if the block is an exercise's `todo` or `check`, so that later
   * tasks are still scored.
   */
  readonly afterFailure: 'stop' | 'next'
  readonly signal: AbortSignal
  /** Called once the cluster is ready, before the first block. Returns why the cluster is unsuitable, or null. */
  readonly unfit?: (lab: Lab) => string | null
  /** Whether the lab ends soon after a real server has crashed by itself, or logged a fatal line. */
  readonly endsAtCrash?: boolean
  /** Called at the start, before each command, and before the final checks. */
  readonly onProgress?: (progress: LabProgress) => void
  /** Called for each finished block, and at the end for each block that never began. */
  readonly onBlock: (result: CaseResult) => void
}

export interface SuiteOutcome {
  readonly result: SuiteResult
  readonly answers: readonly RecordedAnswer[]
  /** When the cluster became ready, on the clock that timestamps the reported stalls; null if it never did. */
  readonly readyNs: number | null
  /** One message for each file that could not be written to the run folder. */
  readonly unkept: readonly string[]
}

/**
 * Runs one lab in one mode. Never rejects: all failures are reported in the result. The result's folder is still marked as in use, because
 * a parallel run could prune it before it shows a failure. The caller stores the result there, and then calls `releaseRunFolder`.
 */
export async function runSuite(options: SuiteOptions): Promise<SuiteOutcome> {
  if (options.labRun.challenge !== undefined) await labComputer().fixTiming()
  return new SuiteRunner(options).run()
}

const INTERRUPTION_LABELS = { 'time-limit': 'the time limit', interrupted: 'ctrl-C' } as const
const RESET_LABEL = 'a check that did not pass'
const CRASH_LABEL = "a server's failure"

class SuiteRunner {
  readonly #options: SuiteOptions
  readonly #blocks: readonly BlockState[]
  readonly #reported = new Set<BlockState>()
  readonly #incidents: IncidentCollector
  readonly #stopping = new AbortController()
  /** The clock of the whole lab. Unlike a run's own clock, it does not restart at a `reset`. */
  readonly #clock = new RunClock()
  readonly #forecast: LabForecast
  readonly #baselineKind: BaselineKind | null
  readonly #crashEnd = new CrashEnd(() => this.#endAtCrash())
  #cut: EarlyEnd = 'none'
  #hasEndedAtCrash = false
  #hasEndedAtReset = false
  #lacksProgram = false
  /** The checks before a `reset` that did not pass, and all those of a `reset` at which the lab ended. */
  readonly #checksBeforeResets: CheckResult[] = []
  #limit: NodeJS.Timeout | undefined
  #readyNs: number | null = null
  /** The run folder to which the lab's text was last written. */
  #folder = ''
  #servers: ServerResult = {}
  #application: ApplicationResult = {}
  #evidence: Evidence | undefined
  readonly #outOfScope: string[] = []
  /** The time that the checks before resets took, which the time limit leaves out. */
  #resetCheckMs = 0
  #resetCheckStartMs: number | null = null
  #verdicts: SuiteResult['verdicts'] = []
  #operations: SuiteResult['operations'] = { ok: 0, fail: 0, info: 0 }
  #comparison: ComparisonResult = {}
  /** The verdict of `nothing-lost` on the whole history, for the figures. */
  #losses: TimedVerdict | null = null
  readonly #writeErrors: string[] = []

  constructor(options: SuiteOptions) {
    this.#options = options
    this.#incidents = new IncidentCollector(options.labRun, () => this.#clock.nowNs())
    const blocks = options.labRun.parts.filter((part): part is LabBlock => part.kind === 'lab')
    this.#blocks = blocks.map((block) => new BlockState(options.source.file, block, options.answers))
    this.#forecast = new LabForecast(options.labRun, performance.now())
    this.#baselineKind = options.source.lab.checks ? baselineKindOf(options.labRun) : null
    if (options.endsAtCrash === true && options.run.mode.driver !== undefined)
      this.#incidents.onServerIncident = (incident) => this.#crashEnd.onIncident(incident)
  }

  async run(): Promise<SuiteOutcome> {
    const startedMs = performance.now()
    const { signal, source, labRun, run } = this.#options
    let lab: Lab | null = null
    let suspendedMs = 0
    const stopWatching = watchStalls(
      ({ stopped, labMs }) => {
        // In slow motion, the rest of the suspension is already part of the lag.
        if (stopped) suspendedMs += labMs
      },
      () => lab?.run.clock,
    )
    this.#startLimit(
      source.lab.limitMs * run.patience * (labRun.challenge === undefined ? 1 : verifiedClusters(labRun.challenge)),
      () => (this.#resetCheckStartMs ?? performance.now()) - this.#resetCheckMs - startedMs - suspendedMs - (lab?.lagMs ?? 0),
    )
    const interrupt = (): void => this.#stop('interrupted')
    signal.addEventListener('abort', interrupt, { once: true })
    if (signal.aborted) interrupt()
    this.#options.onProgress?.(this.#forecast.atStart())
    lab = await this.#open()
    const { checks, healthTimeline } = lab === null ? { checks: [], healthTimeline: [] } : await this.#runInLab(lab)
    clearTimeout(this.#limit)
    this.#crashEnd.cancel()
    stopWatching()
    signal.removeEventListener('abort', interrupt)
    for (const block of this.#blocks) this.#report(block)
    const result = this.#result(checks, healthTimeline, lab, performance.now() - startedMs)
    return { result, answers: this.#blocks.flatMap((block) => block.answers), readyNs: this.#readyNs, unkept: this.#writeErrors }
  }

  /** The time limit counts lab time, which passes no faster than the host's. A suspension, which is reported just after its end, does not count. */
  #startLimit(limitMs: number, elapsedMs: () => number): void {
    const onTimer = (): void => (elapsedMs() >= limitMs ? this.#stop('time-limit') : this.#startLimit(limitMs, elapsedMs))
    this.#limit = setTimeout(() => {
      this.#limit = setTimeout(onTimer, STALL_REPORT_DELAY_MS)
    }, limitMs - elapsedMs())
  }

  async #open(): Promise<Lab | null> {
    if (this.#stopping.signal.aborted) return null
    try {
      return await Lab.open(this.#options.run, undefined, this.#options.signal)
    } catch (error) {
      if (this.#options.signal.aborted) return null
      this.#lacksProgram = error instanceof ProgramNotInstalled
      this.#blocks[0]?.fail('environment', messageOf(error))
      return null
    }
  }

  async #runInLab(lab: Lab): Promise<{ readonly checks: readonly CheckResult[]; readonly healthTimeline: readonly HealthSpan[] }> {
    let checks: readonly CheckResult[] = []
    let healthTimeline: readonly HealthSpan[] = []
    this.#incidents.subscribe(lab)
    lab.session.isTest = this.#options.labRun.challenge === undefined
    lab.always.explainViolation = async (run, rule) => (await import('../lab/why/failure-cause.ts')).explainBrokenRule(run, rule)
    lab.beforeReset = (line) => this.#checkBeforeReset(lab, line)
    try {
      await waitUntilReady(lab, this.#stopping.signal)
      this.#readyNs = this.#clock.nowNs()
      const unfit = this.#options.unfit?.(lab) ?? null
      if (unfit !== null) throw new EnvironmentFailure(unfit)
      await this.#takeBaseline(lab)
      const startNs = lab.run.clock.nowNs()
      lab.session.markNs = startNs
      await this.#runBlocks(lab)
      // A load may run on until the final checks stop it, for a time that differs between configurations.
      if (this.#shouldContinue && lab.run.record.periods.current !== null) lab.run.record.periods.change(null, lab.run.clock.nowNs())
      await this.#crashEnd.whenDue()
      if (this.#hasEndedAtReset) await lab.ready()
      if (this.#shouldContinue) await awaitScheduledCommands(lab, this.#stopping.signal, { ofRepeatedOnly: false })
      const lastState = lab.resetting ? null : await lastStateOf(lab.run)
      // In a lab that ended early, background work had no chance to succeed.
      const { background, unusedNames, assumedClaims } = lab.session
      if (!this.#shouldContinue) for (const awaited of [background, unusedNames, assumedClaims, lab.run.faultWatch]) awaited.clear()
      // The time limit covers only the blocks; the final checks have their own timeouts.
      clearTimeout(this.#limit)
      await this.#storeLabText(lab)
      for (const block of this.#blocks) if (!block.begun) emitBlockStatus(lab, block, 'skipped')
      healthTimeline = healthTimelineOf(lab, startNs)
      this.#verdicts = this.#incidents.verdicts
      this.#operations = operationCountsOf(lab)
      const { signal, source, labRun } = this.#options
      if (labRun.configuration !== undefined) this.#noteConfigurationChanges()
      if (this.#shouldContinue && !lab.resetting) await judgeUnderFaults(lab, signal)
      if (!lab.resetting && !signal.aborted) {
        const finalChecks = await this.#runFinalChecks(lab)
        if (!signal.aborted) checks = [...finalChecks, ...(await unreportedViolations(lab, labRun, finalChecks))]
        // Not every final check has an event.
        if (checks.some(({ verdict }) => verdict === 'invalid')) lab.run.keepSettingsForShrinking()
        if (source.lab.checks) this.#outOfScope.push(...outOfScopeOf(lab.run))
        if (this.#hasTable(lab)) this.#losses = await judgeFinalLosses(lab.run, source.lab.checks && this.#shouldContinue, signal)
        if (labRun.configuration !== undefined || labRun.hasOtherModes) await this.#judgeHistory(lab, checks)
        await lab.run.pollHost()
      }
      if (!lab.resetting) this.#application = applicationResultOf(lab)
      if (!signal.aborted) this.#evidence = collectEvidence(lab.run, lastState)
      if (signal.aborted) lab.always.close()
    } catch (error) {
      failBlockWithError(this.#blocks.findLast((block) => block.begun) ?? this.#blocks[0], error)
    }
    this.#servers = serverResultOf(lab.run)
    await this.#tolerateWriteError(() => lab.close({ holdsFolder: true })).catch((error: unknown) =>
      failBlockWithError(this.#blocks.at(-1), error),
    )
    if (this.#hasTable(lab)) await this.#measureFigures(lab)
    return { checks: [...this.#checksBeforeResets, ...checks], healthTimeline }
  }

  async #runBlocks(lab: Lab): Promise<void> {
    const { source, labRun, run: options } = this.#options
    const { challenge } = labRun
    const runner = this.#createRunner(lab)
    if (challenge !== undefined)
      return verifyChallenge({ lab, file: source.file, challenge, options, signal: this.#stopping.signal }, runner, this.#blocks)
    for (const block of this.#blocks) {
      if (!this.#shouldContinue || this.#checksFailedTodo(block)) continue
      await this.#storeLabText(lab)
      await runner.run(block, () => this.#shouldContinue)
    }
    await runner.settle()
  }

  async #runFinalChecks(lab: Lab): Promise<readonly CheckResult[]> {
    const { source, labRun, signal } = this.#options
    this.#options.onProgress?.(this.#forecast.begin(null, performance.now()))
    if (this.#hasEndedAtReset) return [...this.#checksBeforeResets.splice(0), ...(await runFinalChecks(lab, false, labRun, signal))]
    if (this.#hasEndedAtCrash) return violationsBeforeCrash(lab, labRun.addedChecks ?? [], signal)
    const hasFailed = this.#blocks.some(({ status }) => status === 'failed')
    if (this.#shouldContinue || hasFailed) return runFinalChecks(lab, source.lab.checks, labRun, signal)
    const reached = untilNextReset(labRun, Math.max(...this.#blocks.map(({ lastLine }) => lastLine)))
    return (await runFinalChecks(lab, source.lab.checks, reached, signal)).map(acceptValid)
  }

  #noteConfigurationChanges(): void {
    const changes = requestOverridesOf(this.#options.labRun, this.#options.run)
    this.#comparison = changes.length === 0 ? {} : { configurationChanges: changes }
  }

  #hasTable({ run }: Lab): boolean {
    return this.#options.labRun.configuration !== undefined || run.record.periods.names.length > 0
  }

  /** Call after the cluster has ended, which a long computation would stall. */
  async #measureFigures({ run }: Lab): Promise<void> {
    const { measureFigures } = await import('../lab/expect/figures/run-figures.ts')
    const { latencies = DEFAULT_TABLE_LATENCIES } = this.#options.source.lab
    const figures = measureFigures(run, { latencies, hasEndedEarly: !this.#shouldContinue, losses: this.#losses })
    this.#comparison = { ...this.#comparison, figures }
  }

  async #judgeHistory({ run }: Lab, finalChecks: readonly CheckResult[]): Promise<void> {
    const { source, labRun, signal } = this.#options
    const addsLinearizable = source.lab.checks && labRun.configuration !== undefined
    this.#comparison = { ...this.#comparison, historyVerdicts: await judgeWholeHistory(run, { finalChecks, addsLinearizable, signal }) }
  }

  /** Makes the checks that the lab's end would make. If one does not pass, the lab ends on this cluster, whose folder has the evidence. */
  async #checkBeforeReset(lab: Lab, line: number | undefined): Promise<void> {
    if (!lab.session.isTest) return
    await awaitScheduledCommands(lab, this.#stopping.signal, { ofRepeatedOnly: false })
    const startMs = performance.now()
    this.#resetCheckStartMs = startMs
    const { source, labRun, afterFailure } = this.#options
    const checks = await checkBeforeReset(lab, source.lab.checks, labRun, line, this.#stopping.signal).finally(() => {
      this.#resetCheckMs += performance.now() - startMs
      this.#resetCheckStartMs = null
    })
    if (this.#stopping.signal.aborted) return
    const failed = checks.filter(({ passed }) => !passed)
    if (failed.length > 0 && afterFailure === 'stop') {
      this.#checksBeforeResets.push(...checks)
      this.#hasEndedAtReset = true
      this.#stopping.abort()
      throw new Refusal('the checks before the reset did not pass')
    }
    this.#checksBeforeResets.push(...failed)
    const caveats = checks.flatMap(({ name, notRuledOut }) => (notRuledOut === undefined ? [] : `${name}: ${notRuledOut}`))
    const unchecked = source.lab.checks && !hasNoRequest(lab.run) ? outOfScopeOf(lab.run) : []
    this.#outOfScope.push(...[...caveats, ...unchecked].map((clause) => `before a reset, ${clause}`))
    noteCluster(lab.run, lab.session)
  }

  /** Calls `write`. If writing to the run folder fails, the error is recorded but changes no verdict. */
  async #tolerateWriteError(write: () => void | Promise<void>): Promise<void> {
    try {
      await write()
    } catch (error) {
      if (!(error instanceof EnvironmentFailure)) throw error
      this.#writeErrors.push(error.message)
    }
  }

  /** Saves the lab's text in the current run folder. Each `reset` creates a new folder, which needs its own copy. */
  async #storeLabText({ folder, run }: Lab): Promise<void> {
    const { source } = this.#options
    if (folder !== this.#folder) await this.#tolerateWriteError(() => writeLabText(folder, run.credentials.mask(source.text)))
    this.#folder = folder
  }

  async #takeBaseline(lab: Lab): Promise<void> {
    if (this.#baselineKind !== null && !lab.resetting) await takeBaseline(lab.run, this.#baselineKind, this.#stopping.signal)
  }

  #createRunner(lab: Lab): BlockRunner {
    return new BlockRunner({
      lab,
      signal: this.#stopping.signal,
      nowNs: () => this.#clock.nowNs(),
      cut: () => this.#whyCut,
      onStep: ({ line }) => this.#options.onProgress?.(this.#forecast.begin(line, performance.now())),
      prepareCluster: () => this.#takeBaseline(lab),
      closingLines: closingLinesOf(this.#options.labRun),
      explainsFailures: true,
      onCommand: this.#options.onCommand,
      onOver: (block) => this.#report(block),
    })
  }

  get #whyCut(): string | null {
    if (this.#cut !== 'none') return INTERRUPTION_LABELS[this.#cut]
    if (this.#hasEndedAtReset) return RESET_LABEL
    return this.#hasEndedAtCrash ? CRASH_LABEL : null
  }

  get #shouldContinue(): boolean {
    return !this.#stopping.signal.aborted && !this.#blocks.some((block) => block.wrong && !this.#isFailureTolerated(block))
  }

  #isFailureTolerated({ block, broken }: BlockState): boolean {
    return this.#options.afterFailure === 'next' && block.role.kind !== 'steps' && !broken
  }

  #checksFailedTodo({ block: { role } }: BlockState): boolean {
    if (role.kind !== 'check') return false
    return this.#blocks.some(({ block, wrong }) => wrong && block.role.kind === 'todo' && block.role.name === role.name)
  }

  #report(block: BlockState): void {
    if (this.#reported.has(block)) return
    this.#reported.add(block)
    this.#options.onBlock(block.result(this.#incidents.stalls))
  }

  #endAtCrash(): void {
    this.#hasEndedAtCrash = true
    this.#stopping.abort()
  }

  #stop(cut: Exclude<EarlyEnd, 'none'>): void {
    // Ctrl-C takes precedence over an expired time limit.
    if (this.#cut === 'none' || cut === 'interrupted') this.#cut = cut
    this.#stopping.abort()
  }

  #result(checks: readonly CheckResult[], healthTimeline: readonly HealthSpan[], lab: Lab | null, ms: number): SuiteResult {
    const result = buildSuiteResult({
      ...this.#options,
      blocks: this.#blocks,
      witness: this.#incidents,
      checks,
      outOfScope: this.#outOfScope,
      warnings: lab?.session.warnings ?? [],
      session: lab?.session,
      exercised: lab?.exercised,
      servers: this.#servers,
      application: this.#application,
      evidence: this.#evidence,
      verdicts: this.#verdicts,
      operations: this.#operations,
      comparison: this.#comparison,
      healthTimeline,
      dilation: lab?.dilation,
      cut: this.#cut,
      folder: lab?.folder ?? null,
      earlier: lab?.earlier ?? [],
      ms,
    })
    if (this.#lacksProgram) return { ...result, lacksProgram: true }
    const hasMeasured = result.figures?.periods.some(({ sent }) => sent > 0) === true
    const hasJudged = hasMeasured || lab?.session.hasJudged === true || this.#options.labRun.challenge !== undefined
    if (hasJudged || exitOfSuite({ ...result, warnings: [] }) !== exit.passed) return result
    return { ...result, warnings: [...(result.warnings ?? []), { ...NOTHING_JUDGED, file: result.file }] }
  }
}
