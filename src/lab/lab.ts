/** A `Lab` executes commands against one running cluster. The prompt, piped input, lab files and TypeScript tests all use it. */

import { Mutex } from 'async-mutex'
import { checkCatalog } from '../checkers/catalog.ts'
import type { Verdict } from '../checkers/checker.ts'
import { typeOfNodeEvent } from '../events/node-event-type.ts'
import { emptyScene, type Scene } from '../events/scene/scene.ts'
import type { Answer, LabEvent, LineOutcome } from '../language/answer-types.ts'
import type { ParsedCommand } from '../language/command-ast.ts'
import { innermostCommand, typedNameOf } from '../language/command-classification.ts'
import { hasEffect, isFaultOrRepair, isPassive } from '../language/command-effect.ts'
import { partsOf, printCommand, wholeZonesOf } from '../language/command-parts.ts'
import { builtInName } from '../language/commands/command-table.ts'
import type { SessionToSave as SavedSession } from '../language/lab-file/session-export.ts'
import { mayStillHappenSuffix } from '../language/line-effect.ts'
import { type Offers, offersAll } from '../language/offers.ts'
import type { LanguageContext } from '../language/parse-context.ts'
import { errorInPartialLine, parseLine } from '../language/parser/command-parser.ts'
import { describeProblem, describeProblemWithoutColumn } from '../language/parser/parse-errors.ts'
import { complete } from '../language/tab-completion.ts'
import { checkNameOf } from '../models/transactions.ts'
import { modes } from '../modes/core-modes.ts'
import { modeArgument } from '../modes/load-mode.ts'
import { initialNodeIds } from '../protocol/endpoint-ids.ts'
import { leaderLabelsOf } from '../protocol/leader-labels.ts'
import { addTotals, type DilationTotals, NO_DILATION } from '../report/dilation.ts'
import type { EarlierCluster } from '../report/earlier-clusters.ts'
import type { Exercised } from '../report/exercised.ts'
import type { SuiteResult } from '../report/result.ts'
import { firstErrorOf, messageOf } from '../util/error-message.ts'
import { commandHintForAnyFolder } from '../util/io/command-hint.ts'
import { LinkedAbortSignal } from '../util/io/linked-abort-signal.ts'
import { runWhenUnlocked } from '../util/io/mutexes.ts'
import { UsageError } from '../util/usage-error.ts'
import type { DashboardEndpoint } from './attach/dashboard-socket.ts'
import { dispatchCommand } from './command-dispatch.ts'
import { clientRequestOf, contextFieldsOf } from './commands/client-request.ts'
import { NOTHING_BROKEN, resolvedFaultText, resolvedParts } from './commands/faults/fault-records.ts'
import type { LabPort } from './commands/lab-interface.ts'
import { EndlessWaitGuard } from './commands/stopped-time/endless-wait-guard.ts'
import { clientOfCommand } from './commands/transactions/open-transactions.ts'
import { beginChange, changeKindOf, isSwitchover } from './context/changes.ts'
import type { CommandAuthor, CommandOrigin, CommandScope } from './context/command-context.ts'
import { ExerciseTally } from './exercised/exercise-tally.ts'
import { AlwaysMonitor, type AlwaysResult } from './expect/always-monitor.ts'
import { runCheck } from './expect/check-runner.ts'
import { testAssumedClaims, testTemporaryOutage } from './expect/warnings/unconfirmed-health.ts'
import { readNodeDetails } from './node-details.ts'
import type { NodeDetails } from './node-details-types.ts'
import { describeEndedCluster, writeEarlierClusters } from './results/earlier-clusters.ts'
import { endSession, type SessionRecord, writeSuiteResult } from './results/result-files.ts'
import { type CheckPolicy, checkPolicyOf } from './run/check-policy.ts'
import { type VerdictCoverage, verdictCoverageOf } from './run/checking/unchecked-operations.ts'
import { type CommandOutcome, outcomeOfError, Refusal, refused, unknown } from './run/command-outcome.ts'
import { newestKeys } from './run/history-queries.ts'
import { labComputer } from './run/host/lab-computer.ts'
import type { LabServices } from './run/injected-services.ts'
import { resumeCommandLine } from './run/resume/resume-command-line.ts'
import { type CloseOptions, Run } from './run/run.ts'
import type { RunOptions } from './run/run-options.ts'
import { accessedKeyOf, keysMentionedIn } from './run/sampling/keys-in-command.ts'
import { seenClusterOf } from './session/seen-cluster.ts'
import { Session } from './session/session.ts'

/** How many run folders from before a `reset` the lab remembers. Older folders are pruned from disk anyway. */
const MAX_EARLIER_FOLDERS = 20
const COMPLETION_KEY_EVENTS = 500
/** The events on which the `always` rules are evaluated, besides elections. */
const RULE_EVENTS = ['fault', 'undone', 'exit', 'health', 'scheduled']

export interface ExecuteOptions {
  readonly signal?: AbortSignal
  readonly author?: CommandAuthor
  /** Whether the command comes from a lab file instead of the user. The command's events carry this flag too. */
  readonly scripted?: boolean
  /** Whether no other command can be given until this one ends. It then rejects with UsageError if it waits for stopped time. */
  readonly blocksInput?: boolean
  /** An id for this command. If the command has effects after it has answered, their events (of type `late`) carry the id. */
  readonly commandId?: number
  /** The command's line in its lab file, for warnings. */
  readonly line?: number
  readonly checkPolicy?: CheckPolicy
}

export class Lab implements LabPort {
  /** The services supplied when the lab was opened. They are reused after a `reset`. */
  readonly services: LabServices
  readonly session: Session
  readonly always: AlwaysMonitor
  /** Run folders of the most recent clusters that `reset` replaced, newest last. */
  readonly earlier: string[] = []
  #earlierClusters: readonly EarlierCluster[] = []
  #run: Run
  readonly #tally = new ExerciseTally()
  #earlierLagMs = 0
  #earlierDilation = NO_DILATION
  readonly #stopping = new AbortController()
  readonly #listeners = new Set<(event: LabEvent) => void>()
  #unsubscribe: () => void = () => {}
  /** The run whose events are forwarded to the listeners; null during a reset. */
  #subscribedRun: Run | null = null
  #runWithResult: Run | null = null
  #closing: Promise<void> | null = null
  readonly #resets = new Mutex()
  /** The empty scene that is shown during a reset. */
  #placeholderScene: Scene | null = null

  /** During an exercise, returns the worksheet text with the student's solution filled in, for `save` to write. Otherwise null. */
  handout: ((file: string) => string) | null = null

  /** During a challenge, answers each line of `do` in the lab's place. */
  referee: ((line: string) => Promise<Answer>) | null = null

  /** Called with the line of a `reset`, before the cluster is replaced. If it rejects, the cluster stays. */
  beforeReset: ((line: number | undefined) => Promise<void>) | null = null

  /** Limits help and completion. A host that refuses some commands, as the page does, sets it. */
  offers: Offers = offersAll

  #dashboard: DashboardEndpoint | null = null

  static async open(options: RunOptions, startedAt?: bigint, signal?: AbortSignal): Promise<Lab> {
    const lab = new Lab(await Run.open(options, startedAt, signal))
    if (options.resumeFrom !== undefined) void lab.#resets.runExclusive(() => lab.run.resume())
    if (options.attach !== false) lab.#dashboard = await labComputer().openDashboard(lab)
    return lab
  }

  private constructor(run: Run) {
    this.#run = run
    this.services = run.options.services ?? {}
    this.session = new Session(run.options.patience)
    this.always = new AlwaysMonitor(() => this.#scope(this.#stopping.signal, 'lab'))
    this.#subscribeTo(run)
  }

  get run(): Run {
    return this.#run
  }

  get dashboard(): DashboardEndpoint | null {
    return this.#dashboard
  }

  /** The latest verdict of each check, with the number of operations that it does not cover. */
  get judged(): readonly VerdictCoverage[] {
    return verdictCoverageOf(this.#run.record.checked, this.#run.history.events(), this.#run.mode)
  }

  /** The faults and successful operations so far, on all clusters of this lab. */
  get exercised(): Exercised {
    return this.#tally.summary(this.#run)
  }

  /** The current time in nanoseconds since the run began, as used in the view model (`Scene`). */
  nowNs(): number {
    return this.#placeholderScene === null ? this.#run.clock.nowNs() : 0
  }

  /** The milliseconds by which slow motion and dilation have put lab time behind the host's, in all runs of this lab. */
  get lagMs(): number {
    return this.#earlierLagMs + this.#run.clock.lagMs
  }

  /** How long all runs of this lab have waited for the machine. */
  get dilation(): DilationTotals {
    return addTotals(this.#earlierDilation, this.#run.dilation?.totals)
  }

  get stopped(): AbortSignal {
    return this.#stopping.signal
  }

  get folder(): string {
    return this.#run.folder.path
  }

  get language(): LanguageContext {
    return {
      mode: this.#run.mode,
      modes: [...modes.values()],
      nodes: this.#run.cluster.ids,
      zones: this.#run.plan.zones?.layout.names ?? [],
      variables: [...this.session.variables.keys()],
      checkers: [...checkCatalog.values()],
      courseTerms: this.services.course?.terms ?? [],
      offers: this.offers,
      shellHint: commandHintForAnyFolder,
    }
  }

  /** Parses and executes one line. Rejects with UsageError on a syntax error, and also rejects if the lab itself has failed. */
  async do(line: string, executeOptions: ExecuteOptions = {}): Promise<Answer> {
    if (this.referee !== null) return this.referee(line)
    // Parse after any pending reset, because a reset may change the mode and so the grammar.
    return this.#afterResets(() => this.#execute(this.parse(line), executeOptions), executeOptions)
  }

  parse(line: string): ParsedCommand {
    const parsed = parseLine(line, this.language)
    if (!parsed.ok) throw new UsageError(describeProblem(parsed.error), describeProblemWithoutColumn(parsed.error), parsed.error.correction)
    return parsed.command
  }

  /** Executes a command, emits its events and records it in the transcript. Stops waiting when `signal` aborts or the lab closes. */
  async execute(command: ParsedCommand, executeOptions: ExecuteOptions = {}): Promise<Answer> {
    return this.#afterResets(() => this.#execute(command, executeOptions), executeOptions)
  }

  /**
   * Runs `work` after any pending reset. A command issued by chaos or by the lab itself runs at once, since the reset may be waiting for
   * it.
   */
  async #afterResets(work: () => Promise<Answer>, { signal, author = 'person' }: ExecuteOptions): Promise<Answer> {
    if (author !== 'person') return work()
    return (
      (await runWhenUnlocked(this.#resets, work, signal)) ?? {
        ...refused('the command was cancelled while it waited for the new cluster to start'),
        ms: 0,
      }
    )
  }

  async #execute(
    command: ParsedCommand,
    { signal, author = 'person', scripted = false, blocksInput, commandId, line: fileLine, checkPolicy }: ExecuteOptions,
  ): Promise<Answer> {
    if (command.name === 'nothing') return { status: 'ok', ms: 0 }
    if (this.#closing !== null) return { ...refused('the lab is closed'), ms: 0 }
    const { run } = this
    const isOfTest = this.session.isTest && author === 'person'
    if (isOfTest && hasEffect(command, 'repair', 'setting', 'membership'))
      await testAssumedClaims(this, { restartsNodes: command.name === 'recover' })
    if (isOfTest && hasEffect(command, 'claim', 'wait')) testTemporaryOutage(this)
    const line = {
      text: command.text,
      speed: run.clock.speed,
      startNs: run.clock.nowNs(),
      endNs: null as number | null,
      answer: null as Answer | null,
      seen: author === 'person' && !scripted ? seenClusterOf(run, this.session) : undefined,
    }
    if (author === 'person') this.session.transcript.push(line)
    const by = scripted ? { author, scripted } : { author }
    run.credentials.addFromCommand(command.text)
    const request = clientRequestOf(run, command)
    const isOfOperator = run.mode.driver !== undefined && hasEffect(command, 'action', 'membership')
    run.events.emit('command', command.text, {
      ...by,
      ...(isOfOperator && { isOfOperator }),
      ...(request && { request }),
      time: line.startNs,
    })
    run.sceneTracker.noteMentionedKeys(keysMentionedIn(command))
    const key = accessedKeyOf(command)
    if (key !== null) run.sceneTracker.noteAccessedKey(key)
    const guard = blocksInput === true ? new EndlessWaitGuard(run, command) : null
    using linkedSignal = new LinkedAbortSignal(this.#stopping.signal, signal, guard?.signal)
    try {
      const origin = { author, commandId, line: fileLine, scripted, checkPolicy }
      const work = this.#trackPending(command, this.perform(command, linkedSignal.signal, origin), author)
      const done = await Promise.race([work, linkedSignal.whenAborted.then(() => interrupted(command))])
      const answer: Answer = { ...done, ms: (run.clock.nowNs() - line.startNs) / 1e6 }
      line.endNs = run.clock.nowNs()
      line.answer = answer
      this.#emitAnswer(run, { command: command.text, answer, ...by, sinceNs: line.startNs, ...contextFieldsOf(run, request, answer) })
      if (author === 'person') run.sceneTracker.refreshView()
      guard?.signal.throwIfAborted()
      if (!linkedSignal.signal.aborted) await this.always.afterCommand()
      return answer
    } finally {
      guard?.release()
    }
  }

  /** Delivers the answer to the listeners even if a reset has closed the command's event stream in the meantime. */
  #emitAnswer(run: Run, fields: Readonly<Record<string, unknown>>): void {
    run.events.emit('answer', undefined, fields)
    if (run === this.#subscribedRun) return
    for (const listener of this.#listeners) listener({ time: run.clock.nowNs(), type: 'answer', ...fields })
  }

  /** Runs a command's effect. Shared by top-level commands and those nested in `at`, `after` or `every`. */
  async perform(command: ParsedCommand, signal: AbortSignal, origin: CommandOrigin): Promise<CommandOutcome> {
    const { run } = this
    const { author, commandId, line, scripted, checkPolicy } = origin
    if (run.failure !== null) return refused(`the lab stopped on an error: ${run.failure.message}`)
    // An `expect` may wait, and then says so itself.
    const staysIdle = isPassive(command) || command.effect === 'claim'
    if (author === 'person' && !leavesClaimsTrue(command)) this.session.continuedWatches.stop()
    const takeUseBack = author === 'person' ? this.session.noteUsed(typedNameOf(command), staysIdle) : null
    const faults = run.history.recorder.faults().length
    const beganNs = run.clock.nowNs()
    const live = command.name === 'restart' ? run.processViews().flatMap(({ id, state }) => (state === 'live' ? [id] : [])) : []
    if (hasEffect(command, 'action', 'membership')) run.record.recovery.noteAction(beganNs)
    // Both end connections, as a fault does.
    const isRestart = command.name === 'restart' || (command.name === 'recover' && run.injected.lastFault !== null)
    const disturbs = isSwitchover(run, command) || isRestart || command.effect === 'fault'
    const takeFaultBack = disturbs ? run.injected.beginFault(command.text) : null
    const kind = changeKindOf(run, command)
    const endChange = kind === null ? null : beginChange(this, kind, command.text, (author === 'chaos' && run.injected.chaos) || command)
    const scope = { ...this.#scope(signal, author), commandId, line, scripted, checkPolicy }
    const work = dispatchCommand(this, scope, command).catch(outcomeOfError)
    if (author === 'person') run.faultWatch.onCommand(command, work)
    if (author === 'person') run.record.stepOrigin.noteCommand(command, beganNs, work)
    const done = await (isFaultOrRepair(command) ? this.always.duringFault(work) : work).catch((error: unknown) => {
      endChange?.(null)
      throw error
    })
    if (author === 'person') this.session.addedWaits.afterCommand(command, run.clock.nowNs())
    const newFaults = run.history.recorder.faults().slice(faults)
    const restartsLive = newFaults.some(({ kind, nodes }) => kind === 'restart' && nodes.some((id) => live.includes(id)))
    // Unlike `leave`, `remove` takes a node away without a handover.
    const isAbrupt = isSwitchover(run, command) || command.name === 'remove'
    if (done.status === 'refused' || done.text === NOTHING_BROKEN) endChange?.(null)
    else endChange?.(restartsLive || isAbrupt ? 'fault' : kind)
    if (done.status === 'refused') {
      takeUseBack?.()
      takeFaultBack?.()
    }
    if (isAbrupt && done.status === 'ok' && run === this.#subscribedRun) this.#tally.struck(run, command.text, author)
    // A rolling restart that fails has still stopped a server.
    const tookEffect = 'rolling' in command ? done.status !== 'refused' : done.status === 'ok'
    if (isFaultOrRepair(command) && tookEffect && done.text !== NOTHING_BROKEN) {
      const change = command.effect === 'fault' ? 'fault' : 'undone'
      const zones = wholeZonesOf(command)
      const place = zones.map((name) => `zone ${name}: `).join('')
      const text = author === 'person' ? undefined : `${author}: ${place}${done.text ?? command.text}`
      const resolved = resolvedFaultText(command, newFaults)
      // A zone's name says more than the list of its nodes and clients.
      const shown = zones.length === 0 ? resolved : printCommand(partsOf(command))
      if (run === this.#subscribedRun) {
        if (change === 'fault' || restartsLive) this.#tally.struck(run, shown, author)
        else this.#tally.update(run)
      }
      const parts = resolvedParts(command, newFaults)
      const whole = printCommand(parts)
      run.events.emit(change, text, {
        command: shown,
        ...(whole !== shown && { resolved: whole }),
        ...run.record.faultPairing.record(change, parts),
        author,
        beganNs,
        ...(restartsLive && change === 'undone' && { restartsLive }),
      })
    }
    return done
  }

  /** Executes one line on behalf of chaos or the lab itself. Never rejects. */
  async typeAs(author: CommandAuthor, line: string): Promise<LineOutcome> {
    try {
      const answer = await this.execute(this.parse(line), { author })
      return {
        ok: answer.status === 'ok',
        text: answer.text ?? answer.status,
        code: answer.code,
        ...(answer.status === 'unknown' && { isUnknown: true }),
      }
    } catch (error) {
      const text = messageOf(error)
      this.#run.events.emit('note', `${author}: ${line}: ${text}`)
      return { ok: false, text }
    }
  }

  expect(text: string): Promise<Answer> {
    return this.do(`expect ${text}`)
  }

  /** Runs the named check. Rejects with UsageError if it does not exist. */
  check(name: string): Promise<Verdict> {
    return this.#check(name, 'reads')
  }

  /** Like `check`, but it may consume the jobs of a queue and the events of a watch. */
  finalCheck(name: string): Promise<Verdict> {
    return this.#check(name, 'final')
  }

  #check(name: string, wanted: CheckPolicy): Promise<Verdict> {
    const { mode, options } = this.#run
    return runCheck(this.#run, mode.data?.transactions === undefined ? name : checkNameOf(name), checkPolicyOf(options, wanted))
  }

  /** Writes a lesson's result to the run folder, in the place of the one that the session's end would write. */
  storeResult(result: SuiteResult): void {
    writeSuiteResult(result)
    this.#runWithResult = this.#run
  }

  nodeDetails(id: string): Promise<NodeDetails> {
    return readNodeDetails(this.#scope(this.#stopping.signal, 'lab'), id)
  }

  on(_name: 'event', listener: (event: LabEvent) => void): () => void {
    this.#listeners.add(listener)
    for (const event of announcementsOf(this.#run)) listener(event)
    return () => this.#listeners.delete(listener)
  }

  complete(line: string, cursor: number): { readonly from: number; readonly candidates: readonly string[] } {
    return complete(line, cursor, this.language, {
      nodes: this.#run.cluster.ids,
      helpers: this.#run.cluster.helperIds,
      keys: newestKeys(this.#run.history.events(), COMPLETION_KEY_EVENTS).sort(),
      clients: this.#run.clientIds,
      settings: this.#run.settings,
      variables: [...this.session.variables.keys()],
      events: this.#run.sceneTracker.book.newestNames(),
      files: /^\s*(play|run)\s/.test(line) ? (this.services.course?.lessonNames() ?? []) : [],
    })
  }

  builtInName(name: string): string {
    return builtInName(this.#run.mode, name)
  }

  wrongSoFar(line: string, cursor: number): string | null {
    // A challenge has lines that are no commands.
    return this.referee === null ? errorInPartialLine(line, cursor, this.language) : null
  }

  get scene(): Scene {
    return this.#placeholderScene ?? this.#run.sceneTracker.scene
  }

  get setup(): Pick<SavedSession, 'mode' | 'nodes' | 'seed' | 'settings'> & { readonly modeArgument?: string } {
    const { mode, nodes, seed, given } = this.#run.options
    const settings = given.filter(({ name }) => !['mode', 'nodes', 'seed'].includes(name))
    return { mode: mode.name, nodes, seed: String(seed), settings, ...(mode.source !== undefined && { modeArgument: modeArgument(mode) }) }
  }

  /** The command line, with `--resume`, that starts this lab again; empty unless the lab was resumed from an earlier run. */
  get again(): string {
    return resumeCommandLine(this.#run.options)
  }

  /** Resolves when commands may start. A resumed run first reads the data that the earlier run left. */
  ready(): Promise<void> {
    return this.#resets.waitForUnlock()
  }

  /** Whether the cluster is being replaced, in which case no check can run. */
  get resetting(): boolean {
    return this.#resets.isLocked()
  }

  /**
   * Replaces the cluster and its history. The callback `options` is called only once any earlier reset has finished. `names` says whether
   * numeric variables and `always` rules are kept. `line` is that of the command. If the new cluster fails to start, the lab closes.
   */
  reset(options: () => RunOptions | Promise<RunOptions>, names: 'kept' | 'forgotten' = 'kept', line?: number): Promise<void> {
    return this.#resets.runExclusive(async () => this.#reset(await options(), names, line))
  }

  async #reset(options: RunOptions, names: 'kept' | 'forgotten', line: number | undefined): Promise<void> {
    this.#refuseClosed()
    if (names === 'forgotten') this.always.disarm()
    await this.#run.endSlowMotion()
    await this.beforeReset?.(line)
    await this.always.acrossReset(async () => {
      this.#unsubscribe()
      this.#subscribedRun = null
      const { mode, nodes, settings } = options
      this.#placeholderScene = emptyScene(mode.name, initialNodeIds(mode, nodes, settings), mode.display?.banner)
      try {
        const { folder } = this
        this.session.stopRepeating()
        const record = await this.#sessionRecord(this.always.brokenIn(this.#run))
        this.#earlierClusters = names === 'kept' ? [...this.#earlierClusters, describeEndedCluster(this.#run, record)] : []
        await this.#endSession(record)
        const next = await this.#openNext(options)
        this.#earlierLagMs = this.lagMs
        this.#earlierDilation = this.dilation
        this.#run = next
        this.#tally.startCluster(names === 'kept' ? record.exercised : null)
        this.earlier.push(folder)
        if (this.earlier.length > MAX_EARLIER_FOLDERS) this.earlier.shift()
        writeEarlierClusters(next.folder.path, this.#earlierClusters)
      } catch (error) {
        // Ignore a failure to close here, so that the original error is rethrown. Later callers of `close` still get that failure.
        this.close().catch(() => {})
        throw error
      } finally {
        this.#placeholderScene = null
      }
      if (names === 'kept') this.session.forgetRun()
      else this.session.forgetAll()
      this.#subscribeTo(this.#run)
    })
  }

  /** Starts the new cluster of a reset, and closes it again if the lab was closed in the meantime. */
  async #openNext(options: RunOptions): Promise<Run> {
    const run = await Run.open(options)
    if (this.#closing !== null) await run.close()
    this.#refuseClosed()
    return run
  }

  #refuseClosed(): void {
    if (this.#closing !== null) throw new Refusal('the lab is closed')
  }

  /** Evaluates the remaining `always` rules a last time, then shuts the lab down. */
  close(options?: CloseOptions): Promise<void> {
    this.#closing ??= this.#close(options)
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(options?: CloseOptions): Promise<void> {
    await this.#resets.waitForUnlock()
    // If a reset failed, the old run has already ended and written its result.
    const ended = this.#run.ending.aborted
    await this.#run.endSlowMotion()
    let judged: readonly AlwaysResult[] = []
    const closers = new AsyncDisposableStack()
    closers.defer(() => this.#dashboard?.close())
    closers.defer(async () => (ended ? this.#run.close(options) : this.#endSession(await this.#sessionRecord(judged), options)))
    closers.defer(() => this.#stopping.abort())
    closers.defer(() => void this.session.stopRepeating())
    closers.defer(async () => {
      const run = this.#run
      if (ended) this.always.close()
      else judged = (await this.always.finish({ patient: false })).filter(({ brokenIn }) => brokenIn === null || brokenIn === run)
    })
    await closers.disposeAsync().catch((error) => Promise.reject(firstErrorOf(error)))
  }

  #endSession(record: SessionRecord, options?: CloseOptions): Promise<void> {
    return endSession(this.#run, this.#run === this.#runWithResult ? null : record, options)
  }

  /** Ends the cluster's background work, and returns what the session adds to the cluster's result. */
  async #sessionRecord(alwaysResults: readonly AlwaysResult[]): Promise<SessionRecord> {
    await this.session.warnOfUntested(this.#run)
    return { alwaysResults, warnings: this.session.warnings, exercised: this.exercised }
  }

  #scope(signal: AbortSignal, author: CommandAuthor): CommandScope {
    return { run: this.#run, session: this.session, signal, author }
  }

  /**
   * Registers a command as pending, so that the lab command `await` waits for it. An `await` is never registered, even inside `at`, or it
   * would wait for itself.
   */
  #trackPending(command: ParsedCommand, work: Promise<CommandOutcome>, author: CommandAuthor): Promise<CommandOutcome> {
    const inner = innermostCommand(command)
    if (author !== 'person' || inner.name === 'await') return work
    const pending = { client: clientOf(this.#run, inner), work }
    this.session.pending.add(pending)
    const ended = (): boolean => this.session.pending.delete(pending)
    work.then(ended, ended)
    return work
  }

  /** Subscribes to a run's events, and replays those that it has already emitted, because the first election may be over by now. */
  #subscribeTo(run: Run): void {
    const { event: elected } = leaderLabelsOf(run.mode)
    for (const event of run.events.recent()) this.session.onEvent(event, elected)
    for (const event of announcementsOf(run)) for (const listener of this.#listeners) listener(event)
    this.#subscribedRun = run
    this.#unsubscribe = run.events.listen((event) => {
      this.session.onEvent(event, elected)
      this.#tally.onEvent(run, event)
      if (RULE_EVENTS.includes(event.type) || typeOfNodeEvent(event) === elected) void this.always.pollNow()
      for (const listener of this.#listeners) listener(event)
    })
  }
}

/** Returns the events from a run's start that every listener must get, although none was listening yet. */
function announcementsOf(run: Run): LabEvent[] {
  return run.events.recent().filter((event) => event.isAnnouncement === true)
}

/** A check makes final reads, which may repair a replica. Before a `reset`, the watches run to their end. */
function leavesClaimsTrue(command: ParsedCommand): boolean {
  if (command.name === 'expect')
    return command.expectation.claim.kind !== 'statement' || command.expectation.claim.statement.kind !== 'verdict'
  return command.name === 'reset' || (command.name !== 'check' && hasEffect(command, 'wait', 'look'))
}

function interrupted({ text }: ParsedCommand): CommandOutcome {
  return unknown('interrupted', `the command was cancelled${mayStillHappenSuffix(text)}`)
}

function clientOf(run: Run, command: ParsedCommand): string | null {
  return 'options' in command ? clientOfCommand(run, command) : null
}
