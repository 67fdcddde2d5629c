/** Lets a cluster of the fast engine run by itself for the final operations. Each message takes the same time, and a disk write takes none. */
import type { OperationResult } from '../../protocol/machine.ts'
import type { Id, Op } from '../../protocol/public/types.ts'
import { SECOND } from '../../protocol/time.ts'
import type { LastingFaults } from '../../sim/liveness/lasting-faults.ts'
import { type ClientRequest, FRESH_CLIENT } from '../../sim/sim-test.ts'
import { FAULT_FREE_NETWORK } from '../../sim/world/network.ts'
import { operationOf } from '../../user-protocol/interned/state.ts'
import { toOperationResult } from '../../user-protocol/operations.ts'
import { isClientId } from '../../user-protocol/resolved-definition.ts'
import type { Engine } from '../engine/engine.ts'
import { type EngineChoice, type HistoryMark, NEVER, type Packet, type Process, toArray } from '../engine/types.ts'
import type { OperationsInFlight } from '../final-operations.ts'
import type { FinalPhase } from '../final-requests.ts'
import { CustomWorkload } from '../workload.ts'
import type { TrialCluster } from './trial-cluster.ts'

const DELAY_US = FAULT_FREE_NETWORK.minDelayUs + FAULT_FREE_NETWORK.jitterUs / 2
/** Limit on the steps and on the messages of the phase, for a protocol whose messages never end. */
const MAX_STEPS = 100_000
const TIMED_OUT: OperationResult = { id: 0, outcome: 'info', code: 'timeout', attempts: 1 }

export class EnginePhase implements FinalPhase, OperationsInFlight {
  readonly workload: CustomWorkload
  readonly oldClients: readonly Id[]
  readonly #cluster: TrialCluster
  readonly #engine: Engine
  /** The messages in the order of their arrival. Those before `#arrived` are no longer in flight. */
  readonly #packets: Packet[]
  readonly #results = new Map<Id, OperationResult>()
  #arrived = 0
  #steps = 0
  #lasting: LastingFaults | null = null
  /** The number of marks of the history that the workload has seen. */
  #marks = 0

  constructor(cluster: TrialCluster, inFlight: readonly Packet[]) {
    this.#cluster = cluster
    this.#engine = cluster.engine
    this.#packets = [...inFlight]
    this.workload = new CustomWorkload(cluster.engine.setup.program, cluster.scenario, () => this.nowUs)
    this.oldClients = cluster.engine.setup.ids.filter((id) => isClientId(id) && id !== FRESH_CLIENT && this.#process(id).isUp)
    this.#updateWorkload()
  }

  get nowUs(): number {
    return this.#engine.cluster.nowUs
  }

  endFaults(lasting: LastingFaults | null): void {
    const atUs = this.nowUs
    this.#lasting = lasting
    for (const node of this.#engine.setup.ids) {
      const { isUp, lie, writes, batch } = this.#process(node)
      const staysDown = lasting?.down?.includes(node) === true
      if (!staysDown && writes.length + batch.length > 0) this.#apply({ does: 'sync', node, stream: 'log', atUs })
      if (isClientId(node)) continue
      this.#apply({ does: 'clock', node, rate: 1, jumpMs: 0, atUs })
      if (lie !== null) this.#apply({ does: 'lie', node, how: null, atUs })
      if (isUp === staysDown) this.#apply({ does: isUp ? 'kill' : 'restart', node, atUs })
    }
  }

  advance(us: number): void {
    this.#runUntil(this.nowUs + us, () => false)
  }

  settle(withinUs: number): void {
    this.#runUntil(this.nowUs + withinUs, () => this.#engine.cluster.processes.every(({ invocation }) => invocation === null))
  }

  tryRequest(request: ClientRequest, timeoutUs: number, client = FRESH_CLIENT): OperationResult {
    const index = this.#engine.indexOf(client)
    this.#results.delete(client)
    const { isUp, incarnation, invocation } = this.#engine.process(index)
    // A client stays busy once the phase makes no more steps, and a schedule may have killed it. Its request then only times out.
    if (invocation === null && (isUp || incarnation === 0)) this.#apply({ does: 'invoke', client, request, timeoutUs })
    else if (!isUp) this.advance(timeoutUs)
    this.#runUntil(this.nowUs + timeoutUs + SECOND, () => this.#engine.process(index).invocation === null)
    return this.#results.get(client) ?? TIMED_OUT
  }

  isBusy(client: Id): boolean {
    return this.#process(client).invocation !== null
  }

  giveUp(client: Id): void {
    this.#apply({ does: 'give-up', node: client, atUs: this.nowUs })
  }

  removeDeadlines(): Op[] {
    const operations = this.#engine.cluster.processes.flatMap(({ state }) => operationOf(state) ?? [])
    const unpinned = operations.filter(({ via }) => via === undefined)
    for (const { client } of unpinned) this.#apply({ does: 'keep-waiting', node: client, atUs: this.nowUs })
    return unpinned
  }

  isInFlight({ client, id }: Op): boolean {
    return operationOf(this.#process(client).state)?.id === id
  }

  hasReply({ client, id }: Op): boolean {
    const { index, invocation } = this.#process(client)
    let step = this.#engine.cluster.lastStep
    for (let left = this.#engine.cluster.stepCount - (invocation?.step ?? 0); step !== null && left > 0; left--, step = step.previous) {
      const input = step.packet?.input
      if (input?.to === index && input.name === '$reply' && input.content.get('id') === id) return true
    }
    return false
  }

  #runUntil(endUs: number, isDone: () => boolean): void {
    while (!isDone()) {
      if (this.#step(endUs)) continue
      this.#engine.cluster.nowUs = endUs
      break
    }
    this.#updateWorkload()
  }

  /** Makes the next step, and returns false if there is none until `endUs`. */
  #step(endUs: number): boolean {
    const { cluster, setup, turns } = this.#engine
    if (cluster.violated !== null || Math.max(++this.#steps, this.#packets.length) > MAX_STEPS || this.#cluster.isFull) return false
    const packet = this.#packets[this.#arrived]
    let atUs = packet === undefined ? NEVER : packet.sentUs + DELAY_US
    let node: Id | undefined
    for (const { index, deadlineUs } of cluster.processes) {
      if (deadlineUs >= atUs || this.#isAsleep(index)) continue
      atUs = deadlineUs
      node = setup.ids[index]
    }
    if (atUs > endUs) return false
    if (node !== undefined) this.#apply({ does: 'timer', node, atUs })
    else if (packet !== undefined) {
      this.#arrived++
      if (this.#isLost(packet)) return true
      this.#engine.deliver(packet, { atUs })
      this.#packets.push(...turns.sent)
    }
    return true
  }

  #isAsleep(index: number): boolean {
    return this.#lasting?.asleep?.includes(this.#engine.setup.ids[index] as Id) === true
  }

  #isLost({ input }: Packet): boolean {
    const { ids } = this.#engine.setup
    const isCut = this.#lasting?.cut?.some(([from, to]) => from === ids[input.from] && to === ids[input.to]) === true
    return isCut || this.#isAsleep(input.to) || !this.#engine.process(input.to).isUp
  }

  #apply(choice: EngineChoice): void {
    this.#cluster.apply(choice)
    this.#packets.push(...this.#engine.turns.sent)
  }

  #updateWorkload(): void {
    const marks = toArray(this.#engine.cluster.lastMark)
    for (const mark of marks.slice(this.#marks)) this.#tellWorkload(mark)
    this.#marks = marks.length
  }

  #tellWorkload({ invocation: { input, request, timeoutUs }, result, atUs }: HistoryMark): void {
    const { ids, program } = this.#engine.setup
    const client = ids[input.to] as Id
    if (result === undefined) this.workload.onRequest(client, request, atUs)
    if (!result) return
    const ended = toOperationResult({ id: 0, timeoutUs, ...request }, result, program)
    this.#results.set(client, ended)
    this.workload.onEnded(client, result)
    this.workload.onResult(client, ended)
  }

  #process(id: Id): Readonly<Process> {
    return this.#engine.process(this.#engine.indexOf(id))
  }
}
