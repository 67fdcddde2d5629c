/** A `Run` is one running cluster with its network, clients and history. It holds all fault state, so `reset` just opens a new one. */

import { randomInt } from 'node:crypto'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { isAppCopy } from '../../application/app-spec.ts'
import type { Cluster } from '../../cluster/cluster.ts'
import type { ClusterEvent } from '../../cluster/cluster-types.ts'
import type { HealthEvent, HealthMonitor } from '../../cluster/health/health-monitor.ts'
import { isOutageCode } from '../../cluster/health/operation-evidence.ts'
import { INSPECT_TIMEOUT_MS } from '../../cluster/read-only-cluster.ts'
import type { Driver } from '../../drivers/driver.ts'
import { checkServersInstalled } from '../../drivers/registry.ts'
import { credentialsOfRun } from '../../drivers/run-credentials.ts'
import type { Fault, OperationRequest } from '../../history/event-types.ts'
import { HISTORY_TAIL_FILE } from '../../history/history-tail.ts'
import { OperationTexts } from '../../history/operation-texts.ts'
import { membershipCommands } from '../../language/commands/membership-syntax.ts'
import { NetworkPlan } from '../../network/fault-plan.ts'
import type { Network } from '../../network/types.ts'
import { ZoneMap } from '../../network/zone-map.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import type { EndpointId, ProcessQuery } from '../../protocol/machine.ts'
import { JOURNAL_EVENT } from '../../protocol/machine.ts'
import type { ClusterSummary, EventOrigin, Mode, NodeView, RunObserver, Settings } from '../../protocol/mode.ts'
import { findModeCommand, isOwnOperation } from '../../protocol/mode-commands.ts'
import { NOT_INHERITED } from '../../protocol/program-environment.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import { isReasonEvent } from '../../protocol/recorded-reason.ts'
import { parseZoneLayout } from '../../protocol/zones.ts'
import type { Credentials } from '../../secrets/credentials.ts'
import { firstErrorOf } from '../../util/error-message.ts'
import { EnvironmentFailure, NodeDidNotStart } from '../../util/io/environment-errors.ts'
import { KeyedMutex } from '../../util/io/mutexes.ts'
import { pauseWhileSuspended } from '../../util/io/process-suspension.ts'
import { RunClock } from '../../util/io/run-clock.ts'
import { timeUserCallbacks } from '../../util/user-callbacks.ts'
import type { Client, LoadPlan, TimedResult } from '../../workload/types.ts'
import { describeActiveFaults } from './active-faults.ts'
import { AppSupervisor } from './application/app-supervisor.ts'
import { ApplicationLinks } from './application/application-links.ts'
import { ApplicationState } from './application/application-state.ts'
import type { LoadRunner } from './clients/load-runner.ts'
import { isPlainRequest } from './clients/operation-reports.ts'
import { FaultWatch } from './fault-watch.ts'
import { labComputer } from './host/lab-computer.ts'
import { type ThreadStall, watchStalls } from './host/stall-detector.ts'
import { ElectionExplainer } from './host/stall-election-explainer.ts'
import { StallReporter } from './host/stall-reporter.ts'
import { TimeDilation } from './host/time-dilation.ts'
import { InjectedFaults } from './injected-faults.ts'
import { LabRecord } from './lab-record.ts'
import { LeaveTracker } from './membership/leave-tracker.ts'
import { MembershipClient } from './membership/membership-client.ts'
import { emitClusterEvent, emitHealthEvent, emitSample, startedFields } from './recording/event-emitters.ts'
import { EventStream } from './recording/event-stream.ts'
import { HistoryLog } from './recording/history-log.ts'
import { HistoryTailLog } from './recording/history-tail-log.ts'
import { recordLogSizes } from './recording/log-sizes.ts'
import { saveMaskedSettings, showsViolation } from './recording/masked-settings.ts'
import { type RunFolder, releaseRunFolder, removeRunFolder, runFolderAt } from './recording/run-folder.ts'
import { SceneTracker } from './recording/view-model-tracker.ts'
import { DataCopy, earlierHistoryPath } from './resume/data-copy.ts'
import { reportInitialLogs } from './resume/initial-logs.ts'
import { resumeRun } from './resume/resume-run.ts'
import { isExcludedByDiskLoss, openRunComponents, type RunComponents, type RunContext } from './run-components.ts'
import type { RunPort } from './run-interface.ts'
import { FIRST_CLIENT, type RunOptions } from './run-options.ts'
import { lengthenedTimeoutsNote } from './run-zones.ts'

/** If the lab stalls for this long, it is competing for CPU and not merely busy, so the priority of the node processes is lowered. */
const LONG_STALL_MS = 200
/** The lab time that a message takes in slow motion: half a second on the screen at speed 1/20. */
const TRANSIT_MS = 25
/** An election needs four messages in a row, with the pre-vote, and should end within half a timeout. */
const TRANSITS_PER_TIMEOUT = 8

export interface CloseOptions {
  /** Set by a caller that writes to the run folder after the run has closed, and then calls `releaseRunFolder`. */
  readonly holdsFolder?: boolean
}

export class Run implements RunPort {
  readonly options: RunOptions
  readonly folder: RunFolder
  readonly clock: RunClock
  /** Null if lab time does not wait for the machine. */
  readonly dilation: TimeDilation | null
  readonly credentials: Credentials
  readonly events: EventStream
  readonly history: HistoryLog
  readonly sceneTracker: SceneTracker
  /** The mode's receiver of the events of all processes, if it has one. */
  readonly observer: RunObserver | undefined
  readonly plan: NetworkPlan
  /** The seeded random stream that resolves sets such as `random(2)` and `follower`. */
  readonly random: Random
  readonly record: LabRecord
  readonly injected: InjectedFaults
  readonly faultWatch = new FaultWatch(this)
  readonly turns = new KeyedMutex()
  readonly application = { links: new ApplicationLinks(this), state: new ApplicationState(), supervisor: new AppSupervisor(this) }
  readonly membership = { client: new MembershipClient(this), leaving: new LeaveTracker(this) }
  /** The hidden settings of the nodes that lie or have lied (`ModeFaults.lies`). Unlike those that `set` changed, they end with this run. */
  readonly #lieSettings: Record<string, string> = {}
  #components: RunComponents | null = null
  /** A random id carried in every datagram, so that datagrams from other processes on the host are rejected. */
  readonly runId = randomInt(1, 0xffffffff)
  readonly #ending = new AbortController()
  readonly #stallReporter: StallReporter
  readonly #closers = new AsyncDisposableStack()
  #failure: Error | null = null
  #closing: Promise<void> | null = null

  /** Opens a run. If that fails because of the host, the relay or a node, closes whatever was already opened and rejects. */
  static async open(options: RunOptions, startedAt?: bigint, signal?: AbortSignal): Promise<Run> {
    const { resumeFrom: goesOnFrom, baseDir } = options
    // A missing server must be reported before the run folder is made.
    await checkServersInstalled(options)
    if (options.isChallenge) await labComputer().fixTiming()
    const data = goesOnFrom === undefined ? null : await DataCopy.of(goesOnFrom.folder, baseDir)
    const run = newRun(() => new Run(options, startedAt), data)
    try {
      data?.moveTo(run.folder.path)
      if (goesOnFrom !== undefined) await reportInitialLogs(run.folder.path, run.observer)
      await run.#open(signal)
    } catch (error) {
      await run.close()
      if (error instanceof NodeDidNotStart && options.mode.driver !== undefined) error.message += `\n${NOT_INHERITED}`
      // Remove the folder of a failed resume, which would otherwise become the latest run.
      if (goesOnFrom === undefined) throw error
      removeRunFolder(run.folder.path)
      throw error instanceof NodeDidNotStart
        ? new EnvironmentFailure(`${goesOnFrom.name} cannot be resumed: ${error.message}`, error)
        : error
    }
    return run
  }

  private constructor(options: RunOptions, startedAt?: bigint) {
    this.options = options
    const layout = parseZoneLayout(options.settings)
    this.plan = new NetworkPlan(layout === null ? null : new ZoneMap(layout))
    this.injected = new InjectedFaults(this.plan)
    this.observer = options.mode.observers?.createRunObserver?.()
    this.random = seededRandom(`${options.seed}/lab`)
    this.folder = options.folder === undefined ? labComputer().makeRunFolder(options.baseDir, options.seed) : runFolderAt(options.folder)
    // A folder that is used again may hold the changes of an earlier run.
    rmSync(this.folder.speed, { force: true })
    this.clock = new RunClock(startedAt, undefined, this.folder.speed)
    const nowNs = (): number => this.clock.nowNs()
    this.credentials = credentialsOfRun(process.env, options)
    this.events = new EventStream(this.folder.events, nowNs, this.credentials)
    this.dilation = waitsForMachine(options) ? new TimeDilation(this.clock, this.folder.lease, this.events) : null
    this.record = new LabRecord(options.settings)
    this.events.listen((event) => this.record.timeline.onEvent(event))
    this.events.listen((event) => this.record.stalls.onEvent(event, leaderLabelsOf(options.mode).event))
    this.events.listen((event) => this.record.faultPeriods.endDiskLosses(this, event.time))
    this.sceneTracker = new SceneTracker(this.events, options)
    const onFull = (why: string): void => this.events.emit('note', why)
    const onUnwritable = (error: Error): void => this.#fail(error)
    this.history = new HistoryLog(this.folder.history, {
      nowNs,
      onFull,
      onUnwritable,
      // Only a run of state machines can be resumed.
      ...(options.mode.driver === undefined && { tail: new HistoryTailLog(join(this.folder.path, HISTORY_TAIL_FILE)) }),
      limit: options.historyEvents,
      answerCodes: options.mode.data?.answerCodes,
      texts: new OperationTexts(options.mode),
    })
    this.#stallReporter = new StallReporter(this.events, this.ending)
    if (hasRealUserCode(options)) {
      const timer = this.clock.timeUserCode()
      timer.onSlow = (who, handler) => this.#stallReporter.onSlowHandler(who, handler)
      this.#closers.defer(timeUserCallbacks(timer))
    }
    const stopStalls = watchStalls(
      (stall) => this.#onStall(stall),
      () => this.clock,
    )
    this.#closers.defer(() => this.events.close())
    this.#closers.defer(() => this.history.close())
    this.#closers.defer(() => this.dilation?.close())
    this.#closers.defer(stopStalls)
    this.#closers.defer(this.#explainElections())
  }

  get mode(): Mode {
    return this.options.mode
  }

  get cluster(): Cluster {
    return this.#openComponents.cluster
  }

  get health(): HealthMonitor {
    return this.#openComponents.health
  }

  get network(): Network {
    return this.driver.network
  }

  get driver(): Driver {
    return this.#openComponents.driver
  }

  get load(): LoadRunner {
    return this.#openComponents.load
  }

  /** Set when the relay, the health probe or the load generator has failed and the lab cannot continue. */
  get failure(): Error | null {
    return this.#failure
  }

  get ending(): AbortSignal {
    return this.#ending.signal
  }

  get clientIds(): readonly EndpointId[] {
    return this.#components?.clients.ids ?? []
  }

  views(): readonly NodeView[] {
    return this.#components?.cluster.views() ?? []
  }

  lostForGood(id: EndpointId): boolean {
    return isExcludedByDiskLoss(this.options, this.cluster, id)
  }

  processViews(): readonly NodeView[] {
    return [...this.views(), ...(this.#components?.cluster.helperViews() ?? [])]
  }

  /** The current settings, including changes by `set`. */
  get settings(): Settings {
    return {
      ...this.options.settings,
      ...Object.fromEntries(this.record.settingChanges.map(({ name, value }) => [name, value])),
      ...this.#lieSettings,
    }
  }

  summary(): ClusterSummary {
    return this.mode.health.summarize(this.views(), this.settings, this.#components?.cluster.helperViews())
  }

  faults(): readonly string[] {
    return describeActiveFaults(this.cluster, this.plan, (id) => this.lostForGood(id))
  }

  /** Fetches a fresh status from every running process. One that does not answer keeps its last status. */
  async refresh(): Promise<void> {
    const live = this.processViews().filter((view) => view.state === 'live')
    await Promise.all(live.map((view) => this.cluster.refresh(view.id)))
  }

  /** Queries a node's state machine. Resolves to null if the node is not live or the query times out. */
  inspect(id: EndpointId, query: ProcessQuery): Promise<unknown> {
    return this.cluster.inspect(id, query, INSPECT_TIMEOUT_MS * this.options.patience)
  }

  client(id: EndpointId): Promise<Client> {
    return this.#openComponents.clients.get(id)
  }

  /** Invokes and records one operation, once the client's earlier operations have ended. Aborting the signal `until` abandons it. */
  async operate(id: EndpointId, request: OperationRequest, until?: AbortSignal): Promise<TimedResult> {
    const isInternal = this.mode.data?.isInternalKey?.(request.key, this.settings) === true
    const isOwn = request.data === undefined && isOwnOperation(this.mode, request.f)
    const about = isInternal ? 'cluster' : isOwn ? 'own' : undefined
    const beginNs = this.clock.nowNs()
    const client = await this.client(id)
    const result = await client.invoke(about === undefined ? request : { ...request, about }, until === undefined ? {} : { until })
    if (request.options !== undefined) this.record.timeline.noteOptions(id, beginNs, this.clock.nowNs(), request.options)
    // While a transaction is open, an operation may be waiting for its locks.
    if (!isInternal && isPlainRequest(request) && this.history.recorder.openTransactions.size === 0) {
      const error = result.outcome === 'ok' ? null : (result.code ?? 'timeout')
      this.health.onOperation({ ...request, client: id, error, startMs: result.startNs / 1e6, endMs: result.endNs / 1e6 })
      if (error !== null || this.health.observed.state !== 'healthy') this.health.evaluate()
    }
    const { exceededTimeout } = this.health
    if (exceededTimeout === null || !isOutageCode(result.code)) return result
    return { ...result, note: result.note === undefined ? exceededTimeout : `${result.note}; ${exceededTimeout}` }
  }

  /** Applies the fault plan to the relay atomically, records the fault, and updates which nodes each client may contact. */
  async applyNetwork(fault: Fault): Promise<void> {
    const atNs = await this.network.apply(this.plan.takeUpdates())
    this.history.recorder.fault(fault, atNs)
    this.record.faultPeriods.update(this, fault, atNs)
    this.faultWatch.update()
    this.application.links.note(atNs)
    await this.#openComponents.clients.reach()
    await this.load.reach((id) => this.plan.destinationsOf(id, this.cluster.ids))
    this.health.onFaultsChanged()
    this.sceneTracker.sampleNow()
  }

  async set(name: string, value: string): Promise<void> {
    this.cluster.set(name, value)
    this.health.set(name, value)
    this.record.recovery.earlierSettings.push({ settings: this.settings, untilNs: this.clock.nowNs() })
    this.record.settingChanges.push({ name, value })
    this.events.emit('setting', undefined, { name, value })
    await this.#openComponents.clients.set(name, value)
    await this.load.set(name, value)
    // A setting can stop or restore service as a fault does. While time stands still, no probe could confirm the health again.
    if (this.clock.speed > 0) this.health.onFaultsChanged()
    if (this.clock.speed < 1) await this.#updateTransitTime()
  }

  /** Changes the speed of lab time, and resolves when the change is in effect. Needs a mode of our own runtime. */
  async setSpeed(speed: number): Promise<void> {
    await this.#updateTransitTime()
    await this.clock.setSpeed(speed)
    emitSample(this.events, { type: 'speed', speed: this.clock.speed })
  }

  /** Ends slow motion, so that the last checks and the shutdown take their usual time. If that fails, they are only slower. */
  async endSlowMotion(): Promise<void> {
    if (this.clock.speed < 1 || this.clock.isStopping) await this.setSpeed(1).catch(() => {})
  }

  /** Keeps the time that a message takes in slow motion well below the mode's failure timeout, so that no node is suspected because of it. */
  async #updateTransitTime(): Promise<void> {
    const timeoutMs = this.mode.health.failureTimeoutMs?.(this.settings) ?? Number.POSITIVE_INFINITY
    await this.driver.setTransitTime?.(Math.max(0, Math.min(TRANSIT_MS, timeoutMs / TRANSITS_PER_TIMEOUT)))
  }

  /** Makes a node lie, or honest with null. The fault survives the node's restarts. */
  setLie(id: EndpointId, lie: string | null): void {
    const name = this.mode.faults?.lies?.settingOf(id)
    if (name === undefined || (lie === null && !(name in this.#lieSettings))) return
    this.#lieSettings[name] = lie ?? ''
    this.cluster.set(name, lie ?? '')
    this.cluster.markLie(id, lie)
  }

  recordFault(fault: Fault): void {
    const recorded = this.history.recorder.fault(fault)
    this.record.stalls.onFault(recorded, (id) => this.#canLead(id))
    if (this.#components !== null) this.record.faultPeriods.update(this, fault, recorded.time)
    this.faultWatch.update()
    this.#components?.health.onFaultsChanged()
    this.sceneTracker.sampleNow()
  }

  async pollHost(): Promise<void> {
    await this.#components?.watch.poll()
  }

  /** Returns the number of datagrams delivered between nodes so far. */
  async passedMessages(): Promise<number> {
    const { links } = await this.network.report()
    const between = Object.entries(links).filter(([name]) => name.split('>').every(isNode))
    return between.reduce((sum, [, link]) => sum + link.passed, 0)
  }

  /** Reads the data of the resumed run, if there is one. No operation may start before this resolves. */
  async resume(): Promise<void> {
    const { resumeFrom: goesOnFrom } = this.options
    if (goesOnFrom === undefined) return
    this.#closers.defer(() => rmSync(earlierHistoryPath(this.folder.path), { force: true }))
    try {
      this.record.noteInitialKeys(await resumeRun(this, goesOnFrom))
    } catch (error) {
      this.#fail(error instanceof Error ? error : new Error(String(error)))
    }
  }

  async startLoad(plan: LoadPlan): Promise<void> {
    const earlierNs = this.history.recorder.completeUpToNs
    await this.load.start(plan)
    this.record.requests.beginLoad(earlierNs)
    for (const id of plan.clients) this.plan.addEndpoint(id)
    await this.network.apply(this.plan.takeUpdates())
    await this.load.reach((id) => this.plan.destinationsOf(id, this.cluster.ids))
  }

  close({ holdsFolder = this.options.holdFolder === true }: CloseOptions = {}): Promise<void> {
    this.#closing ??= this.#close(holdsFolder)
    return this.#closing
  }

  /** Call when the run has a violation. */
  keepSettingsForShrinking(): void {
    const { credentials, folder, options } = this
    saveMaskedSettings(folder.path, { ...credentials.maskedAmong(options.settings), ...Object.fromEntries(credentials.maskedCommands) })
  }

  async #open(signal?: AbortSignal): Promise<void> {
    // The servers of a driver read the host's clock, which cannot stop.
    if (this.mode.driver === undefined) this.#closers.defer(pauseWhileSuspended(this.clock))
    const components = await openRunComponents(this.#context(), this.#closers, signal)
    this.#components = components
    this.dilation?.startReporting()
    if (this.mode.driver !== undefined) this.#closers.defer(recordLogSizes(this.folder, this.events, () => this.clock.nowNs()))
    const masked = this.credentials.maskedAmong(this.options.settings)
    if (this.mode.driver !== undefined) this.events.listen((event) => showsViolation(event) && this.keepSettingsForShrinking())
    this.events.emit('started', undefined, startedFields(this.options, components, Object.keys(masked)))
    this.#closers.defer(this.sceneTracker.startSampling(this, components.watch))
    const lengthened = lengthenedTimeoutsNote(this.options)
    if (lengthened !== null) this.events.emit('note', lengthened, { isAnnouncement: true })
    if (this.options.speed !== undefined) await this.setSpeed(this.options.speed)
    if (!this.mode.operations.includes('get') && this.mode.data?.http === undefined) await this.#announceAddresses()
  }

  /** Tells the user where their own application can reach servers for which the lab has no client. */
  async #announceAddresses(): Promise<void> {
    for (const { node, address, leadsTo } of (await this.driver.accessPoints?.(FIRST_CLIENT)) ?? [])
      if (leadsTo === undefined) this.events.emit('note', `your application reaches ${node} at ${address}`, { isAnnouncement: true })
  }

  #explainElections(): () => void {
    const explainer = new ElectionExplainer({
      elected: leaderLabelsOf(this.mode).event,
      minStallMs: () => this.mode.health.failureTimeoutMs?.(this.settings) ?? Number.POSITIVE_INFINITY,
      hasActiveFault: () => this.#components === null || this.faults().length > 0,
      changesRoles: (word) =>
        membershipCommands.some(({ name }) => name === word) || findModeCommand(this.mode, 'administration', word) !== undefined,
      lastFaultChangeNs: () => this.history.recorder.faults().at(-1)?.time ?? Number.NEGATIVE_INFINITY,
      // Defer the stall explanation until all listeners have received the event that it explains.
      report: (text) => queueMicrotask(() => this.events.emit('stall', text)),
    })
    return this.events.listen((event) => explainer.onEvent(event))
  }

  #context(): RunContext {
    const { options, folder, clock, credentials, events, history, plan, runId } = this
    const currentSettings = (): Settings => this.settings
    return {
      options,
      folder,
      clock,
      credentials,
      events,
      history,
      plan,
      runId,
      get settings() {
        return currentSettings()
      },
      observer: this.observer,
      // A load without a limit measures the machine, so it runs in real time.
      onDriver: (driver) => this.dilation?.startPacing(driver, () => this.#components?.load.rate === 0),
      placeClients: (zones) => this.#placeClients(zones),
      onKilled: (id) => this.observer?.onCrash(this.#originOf(id)),
      onCluster: (event) => this.#onClusterEvent(event),
      onHealth: (event) => this.#onHealthEvent(event),
      onFailure: (error) => this.#fail(error),
    }
  }

  /** Puts clients into their zones, where the faults of those zones cover them. The caller then applies the plan to the network. */
  #placeClients(zones: Readonly<Record<EndpointId, string>>): void {
    for (const [id, zone] of Object.entries(zones)) {
      this.plan.addEndpoint(id)
      this.plan.zones?.move(id, zone)
    }
    this.injected.undoStack.network.repeat()
    if (this.#components === null) return
    this.record.faultPeriods.extendToClients(this.plan, this.clock.nowNs())
    this.sceneTracker.sampleNow()
  }

  get #openComponents(): RunComponents {
    if (this.#components === null) throw new Error('the run is not open yet')
    return this.#components
  }

  #originOf(id: EndpointId): EventOrigin {
    return { id, incarnation: this.#components?.cluster.incarnationOf(id) ?? 1, atMs: this.clock.nowNs() / 1e6 }
  }

  #onClusterEvent(event: ClusterEvent): void {
    if (event.type === 'stall') {
      this.#stallReporter.onNodeStall(event.node, event)
      this.#components?.health.onNodeStall(event.labMs)
      return
    }
    if (event.type === 'node') {
      const { node, incarnation, startsMessage } = event
      if (isReasonEvent(event.event)) {
        this.events.recordReason(node, event.event.reason)
        return
      }
      this.observer?.onEvent({ ...this.#originOf(node), ...(incarnation && { incarnation }), startsMessage }, event.event)
      if (event.event.type === JOURNAL_EVENT) return
    }
    if (event.type === 'exit') this.observer?.onCrash(this.#originOf(event.node))
    if (event.type === 'exit' && this.application.supervisor.isDeploying(event.node)) {
      this.events.emit('note', `${event.node} exited before it had acknowledged a write, which is no crash`)
      this.health.onFaultsChanged()
      void this.application.supervisor.onExit(event.node, event.command)
      return
    }
    emitClusterEvent(this.events, this.mode, event, this.#components === null)
    if (event.type !== 'exit') return
    if (this.#components === null && this.options.resumeFrom !== undefined)
      this.injected.damaged.set(event.node, 'it started with the disk of an earlier run, which may be damaged')
    this.recordFault({ kind: 'exit', nodes: [event.node], text: `${event.node} ${event.reason}` })
    if (this.#components !== null && isAppCopy(event.node)) this.application.state.firstCrash ??= this.driver.applicationRecord?.lastExit
    void this.application.supervisor.onExit(event.node, event.command)
  }

  #onHealthEvent(event: HealthEvent): void {
    if (event.type === 'probe-failed') this.#fail(new Error(event.why))
    else emitHealthEvent(this.events, event)
  }

  #fail(error: Error): void {
    this.#failure ??= error
    this.events.emit('failure', `the lab stopped on an error: ${error.message}`, { failed: true })
  }

  #canLead(id: EndpointId): boolean {
    const views = this.views()
    const live = views.flatMap((view) => (view.state === 'live' ? [view.id] : []))
    return live.includes(id) && 2 * (this.plan.reachableFrom(id, live) ?? live).length > views.length
  }

  #onStall(stall: ThreadStall): void {
    this.#stallReporter.onLabStall(stall)
    if (!stall.stopped && stall.ms >= LONG_STALL_MS) this.#components?.cluster.lowerNodePriority()
  }

  async #close(holdsFolder: boolean): Promise<void> {
    this.#ending.abort()
    this.injected.chaos?.cancel()
    this.dilation?.stop()
    await this.endSlowMotion()
    try {
      await this.#closers.disposeAsync()
    } catch (error) {
      throw firstErrorOf(error)
    } finally {
      if (!holdsFolder) releaseRunFolder(this.folder.path)
    }
  }
}

/** The programs of a driver read the host's clock, and a simulated computer never stalls. */
function waitsForMachine({ mode, realTime }: RunOptions): boolean {
  return realTime !== true && mode.driver === undefined && labComputer().simulation() === null
}

function hasRealUserCode({ mode }: RunOptions): boolean {
  return mode.source !== undefined && mode.driver === undefined && labComputer().simulation() === null
}

/** Constructs the run with `make`. If that throws, discards the data that was copied for a resume. */
function newRun(make: () => Run, data: DataCopy | null): Run {
  try {
    return make()
  } catch (error) {
    data?.discard()
    throw error
  }
}
