/** A guided run on the fast engine. It keeps to the fault model: before each step, it first makes those that may wait no longer. */
import type { Id } from '../../protocol/public/types.ts'
import { MS } from '../../protocol/time.ts'
import { type DiskView, LostDisks } from '../../sim/schedule/lost-disks.ts'
import { STEP_US } from '../../sim/schedule/schedule-run.ts'
import type { ClientRequest } from '../../sim/sim-test.ts'
import { diskViewOf } from '../engine/disk-view.ts'
import type { Engine } from '../engine/engine.ts'
import { copyCluster } from '../engine/snapshots.ts'
import { type Call, type ClusterState, type EngineChoice, type Manner, NEVER, type Packet, type Process, toArray } from '../engine/types.ts'
import { HEALED, has, Network } from './network.ts'
import type { Scope } from './scope.ts'

/** The held messages that a run keeps for each server. The others are lost. */
const HELD_PER_SERVER = 8
/** A message or a drifting clock is dealt with this long before its limit, since the steps until then take time too. */
const MARGIN_US = 15 * MS
/** An epoch ends only between runs. These limits bound one run of a protocol whose state or messages grow fast. */
const MAX_CACHE_BYTES = 150 * 1024 * 1024
const MAX_PENDING = 10_000

/** All state of a run. A copy is a snapshot. */
export interface RunState {
  readonly cluster: ClusterState
  readonly network: Network
  lostDisks: LostDisks
  /** The node whose clock drifts. */
  drift: { readonly node: Id; readonly untilUs: number } | null
  /** The time until which the run may have faults. All of them lie within the length of one, so no combination exceeds the model. */
  faultsUntilUs: number
  /** The length of the run, without routine steps such as heartbeats. */
  cost: number
  operations: number
  /** The set of operations that a server has answered, whether or not the answer arrived. */
  answered: number
  /** Whether a write has succeeded. */
  hasWritten: boolean
  crashes: number
  wipes: number
}

export function copyRunState(state: RunState): RunState {
  const { lostDisks, drift, faultsUntilUs, cost, operations, answered, hasWritten, crashes, wipes } = state
  const cluster = copyCluster(state.cluster)
  return { cluster, network: state.network.copy(), lostDisks, drift, faultsUntilUs, cost, operations, answered, hasWritten, crashes, wipes }
}

/** Called after each step, with its process as it was before, and the message if it was a delivery. */
export type StepListener = (before: Readonly<Process>, packet: Packet | null) => void

export class GuidedRun {
  readonly scope: Scope
  readonly engine: Engine
  /** The counts over all runs. */
  readonly totals = { steps: 0, operations: 0, succeeded: 0 }
  state: RunState
  onStep: StepListener | null = null
  readonly #disks: DiskView
  /** The processes that may not pause. */
  readonly #punctual: readonly number[]
  readonly #timerChoices: readonly EngineChoice[]

  constructor(scope: Scope) {
    const { engine, faults, servers, clients } = scope
    const { cluster } = engine
    const network = new Network(toArray(cluster.lastPacket), [], HEALED, faults.loss ? HELD_PER_SERVER * servers.length : NEVER)
    this.scope = scope
    this.engine = engine
    this.state = {
      cluster,
      network,
      lostDisks: new LostDisks(),
      drift: null,
      faultsUntilUs: NEVER,
      cost: 0,
      operations: 0,
      answered: 0,
      hasWritten: false,
      crashes: 0,
      wipes: 0,
    }
    this.#disks = diskViewOf(engine)
    this.#punctual = faults.pause ? clients : [...servers, ...clients]
    this.#timerChoices = engine.setup.ids.map((node) => ({ does: 'timer', node }))
  }

  get isOver(): boolean {
    const { cluster, network } = this.state
    const isTooLarge = this.engine.cache.bytes > MAX_CACHE_BYTES || network.ready.length + network.held.length > MAX_PENDING
    return cluster.violated !== null || isTooLarge
  }

  restore(snapshot: RunState): void {
    this.state = copyRunState(snapshot)
    this.engine.cluster = this.state.cluster
  }

  /** Call before the first move that may be a fault. */
  beginFaults(): void {
    const { state } = this
    state.faultsUntilUs = Math.min(state.faultsUntilUs, state.cluster.nowUs + this.scope.model.outageUs - MARGIN_US)
  }

  idOf(process: number): Id {
    return this.engine.setup.ids[process] as Id
  }

  isTooOld({ sentUs }: Packet): boolean {
    return this.state.cluster.nowUs + STEP_US - sentUs > this.scope.maxAgeUs
  }

  /** Returns what the receiver would do with the message in the next step; null if it cannot arrive now. */
  preview(packet: Packet): Call | null {
    const receiver = this.engine.process(packet.input.to)
    if (!receiver.isUp || this.isTooOld(packet)) return null
    return this.engine.cache.call(receiver, packet.input, this.state.cluster.nowUs + STEP_US)
  }

  /** Whether the receiver would send a message before its write is synced. The write may come from a later handler of the same step. */
  sendsBeforeSync(packet: Packet): boolean {
    const { engine } = this
    if (!engine.process(packet.input.to).isUp || this.isTooOld(packet)) return false
    engine.cluster = copyCluster(this.state.cluster)
    engine.deliver(packet, { unsynced: true })
    const doesSend = engine.turns.sent.length > 0 && engine.process(packet.input.to).writes.length > 0
    engine.cluster = this.state.cluster
    return doesSend
  }

  /** The caller has taken the message from the network. It is lost if it cannot arrive now. */
  deliver(packet: Packet, manner?: Manner): void {
    const { held } = this.state.network
    // A snapshot after one of these timers must still have the message.
    held.push(packet)
    this.#fireOverdueTimers()
    held.pop()
    const before = this.engine.process(packet.input.to)
    if (this.isOver || !before.isUp || this.isTooOld(packet)) return
    this.engine.deliver(packet, manner)
    this.#afterStep(before, packet)
  }

  /** Fires the next timer of the process, or makes one step that must come before it. */
  fire(process: number): void {
    const { network, drift } = this.state
    const first = this.#earliest(this.#punctual, this.engine.process(process).deadlineUs) ?? process
    const atUs = Math.max(this.state.cluster.nowUs, this.engine.process(first).deadlineUs)
    if (atUs >= this.state.faultsUntilUs) return
    const oldest = this.scope.faults.loss ? undefined : network.oldest()
    if (oldest !== undefined && oldest.sentUs + this.scope.model.pendingUs - MARGIN_US < atUs) {
      network.remove(oldest)
      this.deliver(oldest)
    } else if (drift !== null && drift.untilUs < atUs) this.endDrift(drift.untilUs)
    else this.#apply(first, this.#timerChoices[first] as EngineChoice)
  }

  /** Fires the timer that is due first. Returns false if there is none. */
  fireNext(): boolean {
    const first = this.#earliest(this.scope.servers, NEVER, this.state.network.faults.paused) ?? this.#earliest(this.scope.clients, NEVER)
    if (first !== undefined) this.fire(first)
    return first !== undefined
  }

  /** The client must be idle. */
  invoke(client: number, request: ClientRequest, timeoutUs: number): void {
    const { state } = this
    this.#fireOverdueTimers()
    state.cost++
    state.operations++
    this.totals.operations++
    this.#apply(client, { does: 'invoke', client: this.idOf(client), request, timeoutUs })
    state.lostDisks = state.lostDisks.afterInvocation(this.idOf(client), this.#disks)
  }

  crash(server: number, does: 'kill' | 'power-cut'): void {
    this.state.crashes++
    this.state.cost++
    this.#apply(server, { does, node: this.idOf(server) })
  }

  mayWipe(process: number): boolean {
    return process < this.scope.nodes.length && this.state.lostDisks.nodes.length < Number(this.scope.scenario.wipes)
  }

  wipe(node: number): void {
    const { state } = this
    state.wipes++
    state.lostDisks = state.lostDisks.afterWipe(this.idOf(node))
    // No snapshot may lie between the two steps, since a protocol may allow wipes but no crashes.
    if (!this.isOver) this.engine.apply({ does: 'kill', node: this.idOf(node) })
    this.#apply(node, { does: 'wipe', node: this.idOf(node) })
  }

  restart(server: number): void {
    this.#fireOverdueTimers()
    if (!this.engine.process(server).isUp) this.#apply(server, { does: 'restart', node: this.idOf(server) })
  }

  lie(node: number, how: string | null): void {
    this.#fireOverdueTimers()
    if (this.engine.process(node).lie !== how) this.#apply(node, { does: 'lie', node: this.idOf(node), how })
  }

  /** The drift lasts as long as a fault of this seed may. */
  beginDrift(node: number, rate: number, jumpMs: number): void {
    this.endDrift()
    this.#fireOverdueTimers()
    this.state.cost++
    this.state.drift = { node: this.idOf(node), untilUs: this.state.cluster.nowUs + this.scope.scenario.faultHoldUs - MARGIN_US }
    this.#apply(node, { does: 'clock', node: this.idOf(node), rate, jumpMs })
  }

  endDrift(atUs = this.state.cluster.nowUs): void {
    const { drift } = this.state
    this.state.drift = null
    if (drift !== null) this.#apply(this.engine.indexOf(drift.node), { does: 'clock', node: drift.node, rate: 1, jumpMs: 0, atUs })
  }

  #fireOverdueTimers(): void {
    const { cluster, drift } = this.state
    if (drift !== null && drift.untilUs < cluster.nowUs) this.endDrift()
    for (const process of this.#punctual)
      if (this.engine.process(process).deadlineUs < cluster.nowUs) this.#apply(process, this.#timerChoices[process] as EngineChoice)
  }

  /** Returns the process whose timer is due first, if that is before `limitUs`. */
  #earliest(processes: readonly number[], limitUs: number, excluded = 0): number | undefined {
    let first: number | undefined
    let firstUs = limitUs
    for (const process of processes) {
      const { deadlineUs } = this.engine.process(process)
      if (deadlineUs >= firstUs || has(excluded, process)) continue
      first = process
      firstUs = deadlineUs
    }
    return first
  }

  #apply(process: number, choice: EngineChoice): void {
    if (this.isOver) return
    const before = this.engine.process(process)
    this.engine.apply(choice)
    this.#afterStep(before, null)
  }

  #afterStep(before: Readonly<Process>, packet: Packet | null): void {
    const { state, totals, engine } = this
    const { lastMark, nowUs } = state.cluster
    totals.steps++
    for (const sent of engine.turns.sent) state.network.ready.push(sent)
    if (lastMark?.atUs === nowUs && lastMark.invocation.input.to === before.index && lastMark.result?.ok === true) {
      totals.succeeded++
      if (engine.setup.program.operations[lastMark.invocation.request.f]?.readOnly !== true) state.hasWritten = true
      state.lostDisks = state.lostDisks.afterSuccess(this.idOf(before.index), this.#disks)
    }
    this.onStep?.(before, packet)
  }
}
