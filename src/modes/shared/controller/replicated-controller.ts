/**
 * A controller replicated over three processes with Raft; the Raft leader is the active controller. A decision is announced once a majority
 * has stored it. Messages that only the active controller may send, such as a primary's lease, wait until a majority has confirmed its
 * leadership. One replica may fail, and two are never active at once.
 */

import type { WipedControllerStatus } from '../../../protocol/controller-majority-loss.ts'
import { isClient } from '../../../protocol/endpoint-ids.ts'
import {
  type Control,
  type EndpointId,
  emptyOutput,
  type Input,
  type InspectQuery,
  type Machine,
  type MachineTimer,
  type Message,
  type Operation,
  type OperationResult,
  type Output,
  type StepInput,
} from '../../../protocol/machine.ts'
import type { HelperMachineOptions, Settings } from '../../../protocol/mode.ts'
import { aboutRequest, type ReasonSubject, reasonEvent } from '../../../protocol/recorded-reason.ts'
import { reached } from '../../../protocol/situations.ts'
import { MS } from '../../../protocol/time.ts'
import { formatDurationRange } from '../../../util/units.ts'
import { RaftClient } from '../../raft/client.ts'
import { RaftNode } from '../../raft/node.ts'
import { parseRaftOptions, presets } from '../../raft/settings.ts'
import type { BriefRaftStatus } from '../../raft/view/node-queries.ts'
import type { NodeReply } from '../client/messages.ts'
import { ZoneDistances } from '../zone-distances.ts'
import type { ControllerHost, ControllerLogic, ControllerLogicFactory } from './controller-interfaces.ts'
import { IncarnationFence, type Incarnations, isIncarnations } from './incarnation-fence.ts'
import { parseDiskLossNotice, Rebootstrap } from './rebootstrap.ts'
import { controllerSituations } from './situations.ts'

/** Wraps a Raft message between replicas, addressed to the embedded Raft node or client. */
interface RaftEnvelope extends Message {
  readonly type: 'council'
  readonly for: 'node' | 'client'
  readonly body: unknown
  readonly incarnations: Incarnations
}

/** The body of an envelope that only tells the receiver the sender's incarnation. */
const HELLO: Message = { type: 'hello' }

interface HeldMessage {
  readonly to: EndpointId
  readonly message: Message
  /** The id of the Raft operation that must succeed before this held-back message is sent. */
  readonly after: number
}

const KEY = 'kept'
const TIMEOUT_US = 2_000_000
const LOSS_NOTICE_INTERVAL_US = 200_000
const CLUSTER_REASON_INTERVAL_US = 100_000
/** Maximum rounds of messages between the embedded Raft node and its client in one step. Real steps need far fewer. */
const MAX_INNER_ROUNDS = 100

export class ReplicatedController implements Machine, ControllerHost {
  readonly #helpers: readonly EndpointId[]
  readonly #replicaIndex: number
  readonly #timeoutUs: number
  readonly #node: RaftNode
  readonly #client: RaftClient
  readonly #logic: ControllerLogic
  /** Restarts the replicas from scratch after all lose their disks; the controller's state can be rebuilt from the servers. */
  readonly #rebootstrap: Rebootstrap
  readonly #fence = new IncarnationFence()
  /** Whether this replica has ever lost its disk. The runtime keeps reporting a loss at every later start, not just the first. */
  #lostDisk = false
  #nextLossNoticeUs = 0
  #nextClusterReasonUs = 0
  /** The term in which this replica is the active controller; null while it is a standby. */
  #activeTerm: number | null = null
  /** The newest state written or queued for the Raft log. */
  #savedState: string | null = null
  #saveOperationId = 0
  /** The latest read of the saved state, and the term in which this replica led when it asked. Only its result can activate the replica. */
  #activationRead: { readonly id: number; readonly term: number } | null = null
  readonly #held: HeldMessage[] = []
  readonly #queued: Operation[] = []
  #running: Operation | null = null
  #lastQueuedId = 0
  #lastCompletedId = 0
  /** The id of the queued Raft read that will confirm that this replica still leads; 0 if no such read is waiting to start. */
  #confirmationId = 0
  #clientDeadlineUs = Number.POSITIVE_INFINITY
  #nodeDeadlineUs = Number.POSITIVE_INFINITY
  #nodeInputs: Input[] = []
  #clientInputs: Input[] = []
  #output: Output = emptyOutput()

  constructor(options: Pick<HelperMachineOptions, 'id' | 'helpers' | 'random' | 'settings'>, createLogic: ControllerLogicFactory) {
    const { id, helpers, random } = options
    this.#helpers = helpers
    this.#replicaIndex = helpers.indexOf(id)
    const members = helpers.map((_, i) => nodeAt(i))
    const distances = ZoneDistances.ofMachine(options)
    const settings = replicaSettings(distances)
    this.#timeoutUs = TIMEOUT_US + distances.replicatedRequestUs
    this.#node = new RaftNode({ id: nodeAt(this.#replicaIndex), members, settings, bug: 'none', random })
    this.#client = new RaftClient({ id: clientAt(this.#replicaIndex), nodes: members, settings, random })
    this.#logic = createLogic(this)
    this.#rebootstrap = new Rebootstrap(id, helpers)
  }

  step({ nowUs, wallMs, inputs }: StepInput): Output {
    this.#logic.setTime(nowUs)
    const received: Extract<Input, { kind: 'message' }>[] = []
    for (const input of inputs) if (!this.#routeInput(input) && input.kind === 'message') received.push(input)
    this.#runRaft(nowUs, wallMs)
    this.#announceDiskLoss(nowUs)
    for (const { from, message } of received) this.#handleMessage(from, message, nowUs)
    if (this.#activeTerm !== null) this.#logic.decide()
    this.#startNextOperation()
    this.#runRaft(nowUs, wallMs)
    const output = this.#output
    this.#output = emptyOutput()
    const logicDeadlineUs = this.#activeTerm === null ? Number.POSITIVE_INFINITY : this.#logic.deadlineUs
    const lossNoticeUs = this.#node.lostIn > 0 ? this.#nextLossNoticeUs : Number.POSITIVE_INFINITY
    output.deadlineUs = Math.min(this.#nodeDeadlineUs, this.#clientDeadlineUs, logicDeadlineUs, lossNoticeUs)
    return output
  }

  shownState(): object {
    const { role, term, vote, commit, log } = this.#node.shownState() as Readonly<Record<string, unknown>>
    return { ...(this.inspect({ what: 'status' }) as object), raftRole: role, term, vote, commit, log }
  }

  pendingTimers(): readonly MachineTimer[] {
    return this.#node.pendingTimers()
  }

  inspect({ what }: InspectQuery): unknown {
    if (what !== 'status') return null
    if (this.#activeTerm !== null) return this.#logic.status
    const { value } = this.#node.inspect({ what: 'peek', key: KEY }) as { readonly value: string | null }
    const standby = this.#logic.standbyStatus(value)
    if (this.#node.lostIn === 0) return standby
    const wipedStatus: WipedControllerStatus = { council: this.#helpers }
    return Object.assign({ lostSeat: wipedStatus }, standby)
  }

  #routeInput(input: Input): boolean {
    if (input.kind === 'message') {
      if (this.#handleDiskLossNotice(input.from, input.message)) return true
      const envelope = parseEnvelope(input.message)
      const from = this.#helpers.indexOf(input.from)
      if (envelope === null || from < 0) return false
      if (!this.#fence.admits(input.from, envelope.incarnations)) this.#deliver(nodeAt(from), HELLO)
      else if ((envelope.body as Message | null)?.type === HELLO.type) return true
      else if (envelope.for === 'node')
        this.#nodeInputs.push({ kind: 'message', from: senderOf(envelope.body, from), message: envelope.body })
      else this.#clientInputs.push({ kind: 'message', from: nodeAt(from), message: envelope.body })
      return true
    }
    if (input.kind === 'control') {
      if (input.control.type === 'set') this.#logic.set(input.control.name, input.control.value)
      if (input.control.type === 'nodes') this.#logic.updateNodes?.(input.control.nodes)
      return true
    }
    this.#nodeInputs.push(input.kind === 'start' ? this.#raftStartInput(input) : input)
    if (input.kind === 'start') this.#start(input)
    if (input.kind === 'tick') this.#clientInputs.push(input)
    return true
  }

  #start(input: Extract<Input, { kind: 'start' }>): void {
    this.#clientInputs.push({ ...input, log: [], bulk: [] })
    this.#fence.start(input.incarnation)
    if (input.incarnation > 1) for (const peer of this.#helpers.keys()) if (peer !== this.#replicaIndex) this.#deliver(nodeAt(peer), HELLO)
  }

  /**
   * Builds the embedded Raft node's start input. A disk loss is passed on only if the log is empty: a log written since the loss already
   * records whether the replica was readmitted.
   */
  #raftStartInput(input: Extract<Input, { kind: 'start' }>): Input {
    this.#lostDisk = input.lostDisk
    return { ...input, lostDisk: input.lostDisk && input.log.length === 0 }
  }

  #announceDiskLoss(nowUs: number): void {
    if (this.#node.lostIn === 0 || nowUs < this.#nextLossNoticeUs) return
    this.#nextLossNoticeUs = nowUs + LOSS_NOTICE_INTERVAL_US
    const message = this.#rebootstrap.notice(this.#node.lostIn)
    for (const to of this.#helpers)
      if (message !== null && to !== this.#helpers[this.#replicaIndex]) this.#output.send.push({ to, message })
  }

  #handleDiskLossNotice(from: EndpointId, raw: unknown): boolean {
    const loss = parseDiskLossNotice(raw)
    if (loss === null) return false
    const { lostIn } = this.#node
    if (this.#rebootstrap.receive(from, loss, lostIn)) {
      this.#node.rebootstrap()
      this.#nodeInputs.push({ kind: 'tick' })
    }
    if (lostIn !== 0 || !loss.asks) return true
    const { last, vote } = this.#node.inspect({ what: 'status', brief: true }) as BriefRaftStatus
    const message = this.#rebootstrap.replyTo(from, loss, last === 0 && vote === null)
    if (message !== null) this.#output.send.push({ to: from, message })
    return true
  }

  #runRaft(nowUs: number, wallMs: number): void {
    for (let round = 0; round < MAX_INNER_ROUNDS && this.#nodeInputs.length + this.#clientInputs.length > 0; round++) {
      if (this.#nodeInputs.length > 0) this.#stepNode({ nowUs, wallMs, inputs: this.#nodeInputs.splice(0) })
      if (this.#clientInputs.length > 0) this.#stepClient({ nowUs, wallMs, inputs: this.#clientInputs.splice(0) })
    }
  }

  #stepNode(input: StepInput): void {
    const { send, sendAfter, store, compact, deadlineUs } = this.#node.step(input)
    this.#output.store.push(...store)
    this.#output.compact.push(...compact)
    this.#nodeDeadlineUs = deadlineUs
    for (const { to, message } of send) this.#deliver(to, message)
    for (const { to, message, stream, upTo } of sendAfter)
      this.#output.sendAfter.push(Object.assign(this.#wrap(to, message), { stream, upTo }))
    this.#trackLeadership()
  }

  #stepClient(input: StepInput): void {
    const { send, results, deadlineUs } = this.#client.step(input)
    this.#clientDeadlineUs = deadlineUs
    for (const { to, message } of send) this.#deliver(to, message)
    for (const result of results) this.#handleResult(result)
  }

  #deliver(to: EndpointId, message: Message): void {
    if (to === nodeAt(this.#replicaIndex)) this.#nodeInputs.push({ kind: 'message', from: clientAt(this.#replicaIndex), message })
    else if (to === clientAt(this.#replicaIndex)) this.#clientInputs.push({ kind: 'message', from: nodeAt(this.#replicaIndex), message })
    else this.#output.send.push(this.#wrap(to, message))
  }

  #wrap(to: EndpointId, body: Message): { readonly to: EndpointId; readonly message: RaftEnvelope } {
    const peer = this.#helpers[Number(to.slice(1)) - 1] ?? ''
    const incarnations = this.#fence.stampFor(peer)
    return { to: peer, message: { type: 'council', for: to.startsWith('n') ? 'node' : 'client', body, incarnations } }
  }

  /** Activates this replica once it is the Raft leader and has read the saved state, and deactivates it when that leadership ends. */
  #trackLeadership(): void {
    const { role, term } = this.#node.inspect({ what: 'status', brief: true }) as BriefRaftStatus
    const isLeader = role === 'leader'
    if (this.#activeTerm !== null && (!isLeader || this.#activeTerm !== term)) this.#deactivate()
    if (isLeader && this.#activeTerm === null && this.#running === null && this.#queued.length === 0)
      this.#activationRead = { id: this.#enqueue('get', null), term }
  }

  #deactivate(): void {
    if (this.#held.length > 0) reached(controllerSituations.deposed)
    this.#activeTerm = null
    this.#held.length = 0
    this.#queued.length = 0
    // The queued read that confirms leadership was just dropped. Clear its id, or no later term would ever queue another.
    this.#confirmationId = 0
    this.#lastCompletedId = this.#lastQueuedId
  }

  #enqueue(f: 'get' | 'cas', value: Operation['value']): number {
    this.#lastQueuedId++
    // Use only the local Raft node: a reply from another node would not prove that this replica leads.
    this.#queued.push({ id: this.#lastQueuedId, f, key: KEY, value, timeoutUs: this.#timeoutUs, via: nodeAt(this.#replicaIndex) })
    return this.#lastQueuedId
  }

  #startNextOperation(): void {
    if (this.#running !== null) return
    const next = this.#queued.shift()
    if (next === undefined) return
    this.#running = next
    if (next.id === this.#confirmationId) this.#confirmationId = 0
    this.#clientInputs.push(control({ type: 'invoke', operation: next }))
  }

  #handleResult(result: OperationResult): void {
    const operation = this.#running
    this.#running = null
    if (operation === null || operation.id !== result.id) return
    const { role, term } = this.#node.inspect({ what: 'status', brief: true }) as BriefRaftStatus
    const isLeader = role === 'leader' && (this.#activeTerm === null || this.#activeTerm === term)
    if (result.outcome !== 'ok' || !isLeader) {
      this.#deactivate()
      return
    }
    if (this.#activeTerm === null) {
      // An operation of an earlier term can succeed after a re-election. Its result is not the saved state, which must be read anew.
      if (this.#activationRead?.id !== operation.id || this.#activationRead.term !== term) {
        this.#trackLeadership()
        return
      }
      this.#savedState = result.value ?? null
      this.#activeTerm = term
      if (this.#savedState !== null) reached(controllerSituations.tookOver)
      this.#logic.activate(this.#savedState, this.#lostDisk && this.#savedState === null)
    }
    this.#lastCompletedId = Math.max(this.#lastCompletedId, operation.id)
    const released = this.#held.filter(({ after }) => after <= this.#lastCompletedId)
    this.#held.splice(0, released.length)
    for (const { to, message } of released) this.#output.send.push({ to, message })
    this.#startNextOperation()
  }

  /** A client's message concerns its own request. A server that gets no answer, such as no new lease, may hold up every request. */
  #recordNoMajority(sender: EndpointId, nowUs: number): void {
    if (!isClient(sender) && nowUs < this.#nextClusterReasonUs) return
    const silent = this.#node.silentVoters
    const from = this.#helpers.filter((_, i) => silent.includes(nodeAt(i)))
    if (2 * from.length < this.#helpers.length) return
    if (!isClient(sender)) this.#nextClusterReasonUs = nowUs + CLUSTER_REASON_INTERVAL_US
    const about: ReasonSubject = isClient(sender) ? aboutRequest(sender) : { kind: 'cluster' }
    const rule = `it decides nothing without a majority of ${this.#helpers.join(' ')}`
    this.#output.events.push(reasonEvent({ about, code: 'no-majority', decision: 'waits', waitsFor: 'votes', from, rule }))
  }

  #handleMessage(from: EndpointId, raw: unknown, nowUs: number): void {
    if (this.#activeTerm !== null) {
      this.#logic.receive(from, raw)
      return
    }
    this.#recordNoMajority(from, nowUs)
    // A standby refuses change requests, so that the client tries the next replica.
    const { type, request, attempt } = (raw ?? {}) as Readonly<Record<string, unknown>>
    if (type !== 'change' || typeof request !== 'string' || typeof attempt !== 'number') return
    const refusal: NodeReply = { type: 'refusal', request, attempt, code: 'no-leader', definite: true, term: 0, leader: null, life: 1 }
    const message = this.#node.lostIn > 0 ? { ...refusal, lostDisk: true } : refusal
    this.#output.send.push({ to: from, message })
  }

  persist(text: string): void {
    this.#saveOperationId = this.#enqueue('cas', [this.#savedState, text])
    this.#savedState = text
  }

  get isDurable(): boolean {
    return this.#saveOperationId <= this.#lastCompletedId
  }

  sendWhenDurable(to: EndpointId, message: Message, asDecider: boolean): void {
    // One Raft read confirms leadership for all messages of this step.
    if (asDecider && this.#confirmationId === 0) this.#confirmationId = this.#enqueue('get', null)
    const after = this.#lastQueuedId
    if (after <= this.#lastCompletedId) this.#output.send.push({ to, message })
    else this.#held.push({ to, message, after })
  }

  emit(type: string, fields: Readonly<Record<string, unknown>>): void {
    this.#output.events.push({ type, ...fields })
  }
}

/** No setting changes the replicas' election timeout, so it grows by itself to outlast the two round trips of an election. */
function replicaSettings({ longestUs }: ZoneDistances): Settings {
  const fast = presets.fast ?? {}
  const { electionMinUs, electionMaxUs } = parseRaftOptions(fast)
  const factor = 1 + Math.floor((2 * longestUs) / electionMinUs)
  return { ...fast, election: formatDurationRange({ lowMs: (factor * electionMinUs) / MS, highMs: (factor * electionMaxUs) / MS }) }
}

function nodeAt(replicaIndex: number): EndpointId {
  return `n${replicaIndex + 1}`
}

function clientAt(replicaIndex: number): EndpointId {
  return `c${replicaIndex + 1}`
}

function control(given: Control): Input {
  return { kind: 'control', control: given }
}

function parseEnvelope(raw: unknown): RaftEnvelope | null {
  const message = raw as Partial<RaftEnvelope> | null
  if (typeof message !== 'object' || message?.type !== 'council' || !isIncarnations(message.incarnations)) return null
  return message.for === 'node' || message.for === 'client' ? (message as RaftEnvelope) : null
}

const CLIENT_MESSAGE_TYPES: readonly unknown[] = ['open', 'write', 'read', 'change']

/**
 * Returns the id under which a Raft message from a replica is delivered: that of the replica's embedded Raft client or of its embedded Raft
 * node, depending on the message type.
 */
function senderOf(body: unknown, replicaIndex: number): EndpointId {
  const { type } = (body ?? {}) as { readonly type?: unknown }
  return CLIENT_MESSAGE_TYPES.includes(type) ? clientAt(replicaIndex) : nodeAt(replicaIndex)
}
