/** Executes one simulated run: first clients work while faults are injected, then a recovery phase checks liveness and the final state. */

import type { HistoryEvent } from '../../history/event-types.ts'
import type { EndpointId, Operation, OperationResult } from '../../protocol/machine.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import type { FaultView } from '../../protocol/mode.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import { observeSituations, type Situation } from '../../protocol/situations.ts'
import { MS, SECOND } from '../../protocol/time.ts'
import { SimHistoryRecorder } from '../invariants/history-recorder.ts'
import { type SimNodeView, Stall, Violation } from '../invariants/invariant-checker.ts'
import {
  applyLastingFaults,
  describeLastingFaults,
  drawLastingFaults,
  LASTING_SHARE,
  type LastingFaults,
} from '../liveness/lasting-faults.ts'
import type { RecordedAction } from '../nemesis/fault-actions.ts'
import { FaultInjector } from '../nemesis/fault-injector.ts'
import { formatLinks, type Link } from '../nemesis/links.ts'
import { type LoadPace, type LongFaultHost, runLongFaults } from '../nemesis/long-faults.ts'
import { Nemesis } from '../nemesis/nemesis.ts'
import { longestOutageUs } from '../nemesis/outage-length.ts'
import { ADMIN_CLIENT, type SendRequest } from '../nemesis/scripted-fault.ts'
import { TimedFaults } from '../nemesis/timed-faults.ts'
import { type ClientRequest, type DirectedPhase, FRESH_CLIENT, type RecoveryPhase, type RunAccess, type SimTest } from '../sim-test.ts'
import { MAX_WAKE_US, type SimEndpoint } from '../world/endpoint.ts'
import type { HeldDatagram } from '../world/network.ts'
import type { SimTrace } from '../world/trace.ts'
import { World, type WorldObserver } from '../world/world.ts'
import { ReadBacks } from './read-backs.ts'
import { givesUpAtRecovery, type MemberChange, staleProfileOf } from './scenario.ts'

const POLL_US = 20 * MS
/** How long clients keep sending requests after the last fault. */
export const TRAILING_LOAD_US = 300 * MS
const FRESH_TIMEOUT_US = 10 * SECOND

interface SimClientState {
  readonly id: EndpointId
  readonly process: SimEndpoint
  pending: { readonly request: ClientRequest; readonly operation: Operation; readonly done?: (result: OperationResult) => void } | null
}

export interface SimStats {
  readonly virtualMs: number
  readonly steps: number
  readonly messages: number
  readonly crashes: number
  readonly powerCuts: number
  readonly opsOk: number
  readonly opsFail: number
  readonly opsInfo: number
  readonly faults: number
  /** Mode-specific event counts, such as `elections`. */
  readonly marks: Readonly<Record<string, number>>
  readonly situations: readonly string[]
}

export interface SimRunOptions {
  readonly mode: MachineMode
  readonly bug: string
  readonly test: SimTest
  readonly trace: SimTrace
  /** Whether the run has only the recovery phase. */
  readonly skipsFaultPhase?: boolean | undefined
  readonly observer?: WorldObserver | undefined
  readonly onHandler?: RunAccess['onHandler']
  readonly isForFile?: RunAccess['isForFile']
}

export class SimRun implements RecoveryPhase {
  readonly #mode: MachineMode
  readonly #test: SimTest
  readonly #world: World
  readonly #observer: SimRunOptions['observer']
  readonly #recorder = new SimHistoryRecorder()
  readonly #injector: FaultInjector
  readonly #nemesis: Nemesis
  readonly #skipsFaultPhase: boolean
  readonly #random: Random
  readonly #adminRandom: Random
  readonly #clients = new Map<EndpointId, SimClientState>()
  readonly #outcomes = { ok: 0, fail: 0, info: 0 }
  #isLoadRunning = true
  #pace: LoadPace
  /** When the random faults ended; null if the run has none, or while they last. */
  #faultsEndedUs: number | null = null
  readonly #situations = new Set<string>()
  #operations = 0
  #oldClients: readonly SimClientState[] = []
  okUnderFaults = 0

  constructor({ mode, bug, test, trace, skipsFaultPhase = false, observer, onHandler, isForFile }: SimRunOptions) {
    this.#mode = mode
    this.#observer = observer
    this.#skipsFaultPhase = skipsFaultPhase
    const { scenario, checker } = test
    this.#test = test
    this.#pace = { thinkUs: scenario.thinkUs, blockingClients: [], noTimeoutUntilUs: 0 }
    this.#random = seededRandom(`${scenario.seed}/clients`)
    this.#adminRandom = seededRandom(`${scenario.seed}/members`)
    const access: RunAccess = {
      bug,
      history: this.history,
      now: () => this.nowUs,
      clockOf: (id) => (this.#world.process(id) as SimEndpoint).clock,
      addRow: trace.isRead ? (text) => trace.addRow(this.nowUs, text) : null,
      onHandler,
      isForFile,
      onDeadlineRemoved: (node) => observer?.onInput?.({ does: 'keep-waiting', node }, this.nowUs),
      onFiltered: observer?.onFiltered?.bind(observer),
      readLog: (id) => this.#world.servers.find((process) => process.id === id)?.readLog() ?? [],
    }
    this.#world = new World({
      mode: test.instrument?.(mode, access) ?? mode,
      ...{ bug, scenario, checker, trace, observer },
      onResult: (id, result) => this.#onResult(id, result),
      onAdminRequest: () => this.#sendAdminRequest(),
      onMembershipChange: (what, node, done) => this.#changeMembership(what, node, done),
    })
    this.#injector = new FaultInjector(this.#world)
    this.#nemesis = new Nemesis(this.#injector, scenario, seededRandom(`${scenario.seed}/nemesis`), {
      situations: mode.situations ?? [],
      scripts: test.scriptedFaults ?? [],
      ask: this.#trySend,
    })
  }

  readonly #trySend: SendRequest = (id, request, timeoutUs, done) => {
    const client = this.#client(id)
    if (client.pending !== null) return false
    this.#send(client, request, timeoutUs, done)
    return true
  }

  get world(): World {
    return this.#world
  }

  get nowUs(): number {
    return this.#world.now()
  }

  get faultActions(): readonly RecordedAction[] {
    return this.#injector.actions
  }

  /** How long the longest of the random faults lasted; null if the run has none. */
  get longestFaultUs(): number | null {
    if (this.#skipsFaultPhase || this.#test.direct !== undefined) return null
    return longestOutageUs(this.faultActions, this.#faultsEndedUs ?? this.nowUs)
  }

  get history(): readonly HistoryEvent[] {
    return this.#recorder.history
  }

  stats(): SimStats {
    const { ok, fail, info } = this.#outcomes
    const faults = Object.values(this.#nemesis.counts).reduce((sum, count) => sum + count, 0)
    const counts = { ...this.#world.stats, opsOk: ok, opsFail: fail, opsInfo: info, faults }
    return { virtualMs: Math.round(this.nowUs / MS), ...counts, marks: this.#test.checker.counters, situations: [...this.#situations] }
  }

  /** Runs the fault phase and then the recovery phase. Throws Violation, or any error that protocol code throws. */
  execute(): void {
    const onReached = (situation: Situation): void => {
      this.#situations.add(situation.name)
      if (!this.#skipsFaultPhase && this.#test.direct === undefined) this.#nemesis.onReached(situation, this.#world.running)
    }
    observeSituations(onReached, () => {
      this.#runFaultPhase()
      const random = seededRandom(`${this.#test.scenario.seed}/lasting faults`)
      const mayLast = !this.#skipsFaultPhase && this.#test.direct === undefined && random.chance(LASTING_SHARE)
      this.#runRecoveryPhase(mayLast ? this.drawLastingFaults(random) : null)
    })
  }

  /** Starts the servers and clients for a schedule, which replaces the fault phase. `capture` gets every datagram that is sent. */
  startManually(capture: Parameters<World['beginManual']>[1]): void {
    this.#isLoadRunning = false
    this.#world.boot()
    for (const id of this.#test.scenario.clients) this.#client(id)
    this.#world.beginManual(MAX_WAKE_US, capture)
  }

  get oldClients(): readonly EndpointId[] {
    return this.#oldClients.flatMap(({ id, process }) => (process.state === 'up' ? [id] : []))
  }

  giveUp(client: EndpointId): void {
    this.#observer?.onInput?.({ does: 'give-up', node: client }, this.nowUs)
    this.#client(client).process.control({ type: 'give-up' })
  }

  isBusy(client: EndpointId): boolean {
    return (this.#clients.get(client)?.pending ?? null) !== null
  }

  /** Begins an operation of an idle client. */
  invoke(client: EndpointId, request: ClientRequest, timeoutUs: number): void {
    this.#send(this.#client(client), request, timeoutUs)
  }

  /** Ends the operation that a crashed client had in flight, with an unknown outcome. */
  abandon(id: EndpointId): void {
    const operation = this.#clients.get(id)?.pending?.operation
    if (operation !== undefined) this.#world.onResult(id, { id: operation.id, outcome: 'info', code: 'timeout', attempts: 1 })
  }

  /** Runs the recovery phase after a schedule. */
  recover(inFlight: readonly HeldDatagram[], lasting: LastingFaults | null = null): void {
    this.#world.endManual(inFlight)
    for (const id of this.#clients.keys()) if (givesUpAtRecovery(this.#test.scenario, id) && this.isBusy(id)) this.giveUp(id)
    this.#runRecoveryPhase(lasting)
  }

  /** Returns faults under which the protocol should make progress from its present state; null if there are none. */
  drawLastingFaults(random: Random): LastingFaults | null {
    return this.#test.progress === undefined ? null : drawLastingFaults(this.#world, this.#test.progress, random)
  }

  nodeViews(): readonly SimNodeView[] {
    return this.#world.nodeViews()
  }

  advance(us: number): void {
    this.#world.runUntil(this.nowUs + us)
  }

  settle(withinUs: number, when: string): void {
    const deadline = this.nowUs + withinUs
    for (;;) {
      const waiting = [...this.#clients.values()].find((client) => client.pending !== null)
      const why =
        waiting === undefined ? this.#test.checker.unsettledReason(this.#world.nodeViews()) : `${waiting.id} still waits for its answer`
      if (why === null) return
      if (this.nowUs >= deadline) throw new Stall('liveness', `${withinUs / SECOND} s ${when}: ${why}`)
      this.#world.runUntil(this.nowUs + POLL_US)
    }
  }

  mustSucceed(request: ClientRequest, client = FRESH_CLIENT): OperationResult {
    const result = this.tryRequest(request, FRESH_TIMEOUT_US, client)
    if (result.outcome === 'ok') return result
    const whose = client === FRESH_CLIENT ? '' : ` of ${client}`
    throw new Stall('liveness', `after all faults had ended, the operation "${request.f} ${request.key}"${whose} did not succeed`)
  }

  tryRequest(request: ClientRequest, timeoutUs: number, id = FRESH_CLIENT): OperationResult {
    const client = this.#client(id)
    const results: OperationResult[] = []
    this.#send(client, request, timeoutUs, (result) => results.push(result))
    this.#world.runUntil(this.nowUs + timeoutUs + SECOND, () => client.pending === null)
    const [result] = results
    if (result === undefined) throw new Violation('client', `${id} got no result for its ${request.f}`)
    return result
  }

  cut(links: readonly Link[]): void {
    this.#world.log(`cut ${formatLinks(links)}`)
    for (const [from, to] of links) this.#world.network.cut(from, to)
  }

  heal(): void {
    this.#world.log('heal')
    this.#world.healNetwork()
  }

  faultView(): FaultView {
    const { network } = this.#world
    const up = new Set(this.#world.nodes.flatMap((node) => (node.state === 'up' && !this.#world.isAmnesiac(node) ? [node.id] : [])))
    const open = (from: EndpointId, to: EndpointId): boolean => !network.isCut(from, to)
    return {
      members: this.#world.nodes.flatMap(({ id, incarnation }) => (incarnation > 0 ? [id] : [])),
      settings: this.#test.scenario.settings,
      nodes: this.#world.views(),
      helpers: this.#world.views(this.#world.helpers),
      helpersDown: [],
      isUp: (id) => up.has(id),
      isOpen: open,
      isLinked: (a, b) => open(a, b) && open(b, a),
      isImpaired: false,
    }
  }

  #runFaultPhase(): void {
    this.#world.boot()
    const { scenario } = this.#test
    if (this.#test.direct !== undefined) {
      this.#runDirected(this.#test.direct)
      return
    }
    if (this.#skipsFaultPhase) {
      this.#world.runUntil(0)
      return
    }
    for (const id of scenario.clients) this.#scheduleRequest(this.#client(id))
    const hasSucceeded = (): boolean => this.#outcomes.ok > 0
    const setPace = (pace: LoadPace): void => {
      this.#pace = pace
    }
    const host = { world: this.#world, injector: this.#injector, nemesis: this.#nemesis, scenario, hasSucceeded, setPace }
    const readBacks = this.#test.drawReadBacks?.() ?? null
    if (readBacks !== null) new ReadBacks({ ...host, send: this.#trySend, isLoadRunning: () => this.#isLoadRunning }, readBacks).start()
    const timed = this.#test.drawTimedFaults?.() ?? null
    if (timed === null) this.#runRandomFaults(host)
    else new TimedFaults(host, timed).run()
    this.#faultsEndedUs = this.nowUs
    this.okUnderFaults = this.#outcomes.ok
  }

  #runRandomFaults(host: LongFaultHost): void {
    const { scenario, minOkOps, wantedOkOps = minOkOps } = this.#test
    const stale = staleProfileOf(scenario)
    if (stale !== null) this.#world.aimStaleMessages(stale)
    this.#nemesis.start()
    this.#world.runUntil(scenario.faultPhaseUs)
    while (this.#outcomes.ok < wantedOkOps && this.nowUs < scenario.maxFaultPhaseUs) this.advance(SECOND)
    const plan = this.#test.drawLongFaults?.() ?? null
    if (plan !== null) runLongFaults(host, plan)
  }

  #runDirected(direct: (phase: DirectedPhase) => void): void {
    const world = this.#world
    this.#isLoadRunning = false
    direct({
      world,
      send: this.#trySend,
      noteFault: (kind, text) => this.#observer?.onScriptedFault?.({ atUs: this.nowUs, kind, text }),
      client: (id) => this.#client(id).process,
      abandon: (id) => this.abandon(id),
    })
    for (const { process } of this.#clients.values()) if (process.state === 'asleep') world.resume(process)
    this.okUnderFaults = this.#outcomes.ok
  }

  #runRecoveryPhase(lasting: LastingFaults | null): void {
    this.#observer?.onInput?.({ does: 'recover', ...lasting }, this.nowUs)
    this.#oldClients = [...this.#clients.values()].filter(({ id }) => id !== ADMIN_CLIENT && id !== FRESH_CLIENT)
    this.#test.onFaultsEnd?.()
    this.#injector.stop()
    this.endFaults(lasting)
    this.#world.runUntil(this.nowUs + TRAILING_LOAD_US)
    this.#isLoadRunning = false
    if (lasting !== null) {
      this.#test.progress?.check(this, lasting)
      this.endFaults(null)
      // The nodes that have just restarted must read their disks before a check looks at them.
      this.advance(POLL_US)
    }
    this.#test.checkRecovery(this)
  }

  endFaults(lasting: LastingFaults | null): void {
    this.#world.log(lasting === null ? 'peace: every fault is over' : describeLastingFaults(lasting))
    this.#nemesis.stop([...(lasting?.down ?? []), ...(lasting?.asleep ?? [])])
    this.#world.healNetwork()
    if (lasting !== null) applyLastingFaults(this.#world, lasting)
  }

  /**
   * Requests a membership change; returns false if the admin client is busy. If the mode does not keep membership in its log, a leave
   * request may go to any node.
   */
  #changeMembership(f: MemberChange, node: EndpointId, done: (certain: boolean) => void): boolean {
    const admin = this.#client(ADMIN_CLIENT)
    if (admin.pending !== null) return false
    const ended = ({ outcome }: OperationResult): void => done(outcome === 'ok')
    const { nodes, timeoutUs } = this.#test.scenario
    if (this.#mode.membership?.isInLog === true) {
      const options = f === 'join' && this.#adminRandom.chance(0.3) ? { options: { as: 'learner' } } : {}
      this.#send(admin, { f, key: node, value: null, ...options }, timeoutUs, ended)
      return true
    }
    const others = f === 'leave' && this.#adminRandom.chance(0.5) ? nodes.filter((id) => id !== node) : []
    const via = others.length === 0 ? {} : { via: this.#adminRandom.pick(others) }
    this.#send(admin, { f, key: node, value: null, ...via }, timeoutUs, ended)
    return true
  }

  #sendAdminRequest(): string | null {
    const admin = this.#client(ADMIN_CLIENT)
    const request = admin.pending === null ? this.#test.drawAdminRequest?.(this.#adminRandom, this.#world) : null
    if (request === undefined || request === null) return null
    this.#send(admin, request, this.#test.scenario.timeoutUs)
    return `${request.f} ${request.key}${typeof request.value === 'string' ? ` ${request.value}` : ''}`
  }

  /** Returns a client, which is started if it is new. */
  #client(id: EndpointId): SimClientState {
    return this.#clients.getOrInsertComputed(id, () => ({ id, process: this.#world.addClient(id), pending: null }))
  }

  /** Clients that send together wait for the next multiple of the mean think time, in whole milliseconds. */
  #drawThinkUs(): number {
    const { thinkUs } = this.#pace
    if (this.#test.sendsTogether !== true) return this.#random.between(1, thinkUs * 2)
    const periodUs = Math.ceil(thinkUs / MS) * MS
    return periodUs - (this.nowUs % periodUs)
  }

  #scheduleRequest(client: SimClientState): void {
    const { timeoutUs } = this.#test.scenario
    this.#world.at(this.nowUs + this.#drawThinkUs(), () => {
      // Send only if the client is idle. A scripted fault may have given it a request, whose completion will schedule the next one.
      if (!this.#isLoadRunning || this.#pace.hasEnded === true || client.pending !== null) return
      const extraTimeoutUs = this.#pace.blockingClients.includes(client.id) ? Math.max(0, this.#pace.noTimeoutUntilUs - this.nowUs) : 0
      this.#send(client, this.#test.workload.next(client.id, this.#random), timeoutUs + extraTimeoutUs)
    })
  }

  #send(client: SimClientState, request: ClientRequest, timeoutUs: number, done?: (result: OperationResult) => void): void {
    const operation = { id: ++this.#operations, ...request, timeoutUs }
    client.pending = { request, operation, ...(done !== undefined && { done }) }
    this.#test.workload.onRequest?.(client.id, request, this.nowUs)
    if (client.id !== ADMIN_CLIENT) this.#recorder.invoked(client.id, request, this.nowUs)
    this.#world.invoke(client.id, operation)
  }

  #onResult(id: EndpointId, result: OperationResult): void {
    const client = this.#clients.get(id)
    const pending = client?.pending
    if (client === undefined || pending === null || pending === undefined || pending.operation.id !== result.id) {
      throw new Violation('client', `${id} answered operation ${result.id}, which was not pending`)
    }
    client.pending = null
    this.#outcomes[result.outcome]++
    if (id !== ADMIN_CLIENT) this.#recorder.ended(id, pending.request, result, this.nowUs)
    this.#test.workload.onResult(id, result, pending.request)
    pending.done?.(result)
    if (!this.#world.isManual && this.#test.scenario.clients.includes(id)) this.#scheduleRequest(client)
  }
}
