/**
 * The client of the leader-based modes. It runs one operation at a time, and numbers its writes within a session so that each applies once
 * (Raft dissertation §6.3).
 */

import { describeMalformedFence, parseFence } from '../../../models/fencing-token.ts'
import { describeOperand, isOperand, storeOf } from '../../../models/operations.ts'
import { assert } from '../../../protocol/assert.ts'
import { describeBusy } from '../../../protocol/capacity.ts'
import { isNode, PROBE_KEY } from '../../../protocol/endpoint-ids.ts'
import {
  type Control,
  type EndpointId,
  type InspectQuery,
  type MachineTimer,
  OPEN_SESSION,
  type Operation,
  type OperationResult,
} from '../../../protocol/machine.ts'
import type { ClientMachineOptions } from '../../../protocol/mode.ts'
import type { Random } from '../../../protocol/random.ts'
import { aboutRequest, reasonEvent } from '../../../protocol/recorded-reason.ts'
import { NO_SERIAL, type RpcSemantics, readRpcSemantics, rpcSetting } from '../../../protocol/rpc-semantics.ts'
import { shared } from '../../../protocol/shared-knowledge.ts'
import { isTooLarge } from '../../../protocol/size-limits.ts'
import { DisklessMachine } from '../diskless-machine.ts'
import { ZoneDistances } from '../zone-distances.ts'
import { LatencyEstimator } from './latency-estimator.ts'
import { LeaderRouter } from './leader-router.ts'
import { type ClientMessage, type NodeReply, parseNodeReply } from './messages.ts'
import type { ClientProfile } from './mode-parameters.ts'
import { MAX_QUEUED } from './mode-parameters.ts'
import { PendingOperation } from './pending-operation.ts'

const INITIAL_BACKOFF_US = 20_000
const CHANGE_POLL_US = 50_000
/**
 * If every attempt so far was refused, retries stop this long before the deadline. A last attempt that went unanswered would turn a
 * definite failure into an unknown outcome.
 */
const RETRY_CUTOFF_US = 100_000
/** After this many refusals of one operation, the client asks the other nodes whether its leader has been replaced. */
const MAX_LEADER_REFUSALS = 8

export class LeaderClient extends DisklessMachine {
  private readonly clientId: EndpointId
  private readonly profile: ClientProfile
  private rpc: RpcSemantics
  private readonly random: Random
  private readonly distances: ZoneDistances
  protected readonly router: LeaderRouter
  private readonly latency: LatencyEstimator
  private readonly queue: Operation[] = []
  private pending: PendingOperation | null = null
  /** The latest known incarnation of each node. A write names the incarnation that it is addressed to. */
  private readonly incarnations: Map<EndpointId, number>
  private session: { readonly id: number; serial: number } | null = null
  private attempts = 0
  private requests = 0
  /** The total wait of the latest attempts whose operations ended before any attempt timed out. Any message resets it. */
  private silenceUs = 0
  /** Prefix of every request id, so that replies to an earlier incarnation of this client are ignored. */
  private requestPrefix = ''

  constructor(options: ClientMachineOptions, profile: ClientProfile) {
    super()
    const { nodes, random, settings, knowledge } = options
    assert(nodes.length > 0, 'a client needs a node')
    this.clientId = options.id
    this.profile = profile
    this.rpc = readRpcSemantics(settings)
    this.random = random
    this.distances = ZoneDistances.ofMachine(options)
    this.router = shared(knowledge, 'router', () => new LeaderRouter(nodes, random, this.distances))
    this.incarnations = shared(knowledge, 'incarnations', () => new Map())
    this.latency = new LatencyEstimator(shared(knowledge, 'latency', () => ({ us: 0 })))
  }

  protected override get deadlineUs(): number {
    return this.pending === null ? Number.POSITIVE_INFINITY : Math.min(this.pending.retryUs, this.pending.deadlineUs)
  }

  override pendingTimers(): readonly MachineTimer[] {
    const { pending } = this
    if (pending === null) return []
    const timeout = { name: 'operation-timeout', atUs: pending.deadlineUs }
    return pending.retryUs < pending.deadlineUs ? [{ name: 'retry', atUs: pending.retryUs }, timeout] : [timeout]
  }

  inspect(query: InspectQuery): unknown {
    if (query.what !== 'status') return null
    return {
      queued: this.queue.length,
      busy: this.pending !== null,
      session: this.session?.id ?? null,
      serial: this.session?.serial ?? null,
    }
  }

  protected override start(incarnation: number): void {
    this.requestPrefix = `${incarnation}.${this.random.between(0, 0xffffff).toString(36)}`
  }

  protected override control(control: Control): void {
    if (control.type === 'reach') {
      this.router.setReachable(control.nodes)
      // If the node that the pending operation was sent to is now unreachable, it may never reply, so retry at another node at once.
      const { pending } = this
      if (pending !== null && pending.operation.via === undefined && pending.target !== null && !this.router.canReach(pending.target))
        pending.retryUs = this.nowUs
    }
    if (control.type === 'nodes') this.router.addNodes(control.nodes)
    if (control.type === 'invoke') this.invoke(control.operation)
    if (control.type !== 'set') return
    if (control.name === rpcSetting.name && rpcSetting.choices?.includes(control.value)) this.rpc = readRpcSemantics({ rpc: control.value })
    this.onSettingChanged(control.name, control.value)
  }

  protected onSettingChanged(_name: string, _value: string): void {}

  private invoke(operation: Operation): void {
    const { id } = operation
    const refuse = (code: string, why: string): void => this.emitResult({ id, outcome: 'fail', code, why, attempts: 0 })
    if (isTooLarge(operation.key, operation.value)) {
      refuse('too-large', 'a key is at most 256 bytes, and a value at most 64 kB')
      return
    }
    const { f, key, value, options = {} } = operation
    if (f === OPEN_SESSION) {
      if (this.session === null) this.queue.push(operation)
      else this.emitResult({ id, outcome: 'ok', attempts: 0 })
      return
    }
    const isChange = this.profile.membershipOperations.includes(f)
    if (f !== 'get' && !isChange && storeOf(f) === null) {
      refuse('unsupported', `${this.profile.mode} has no operation ${f}`)
      return
    }
    if (isChange ? !isNode(key) || value !== null : f !== 'get' && !isOperand(f, value)) {
      refuse('malformed', isChange ? `${f} takes a node, such as n6` : describeOperand(f))
      return
    }
    if (options.fence !== undefined && parseFence(options.fence) === null) {
      refuse('malformed', describeMalformedFence(options.fence))
      return
    }
    if (this.queue.length >= MAX_QUEUED) {
      refuse('overloaded', 'this client has too many pending operations; try again later')
      return
    }
    this.queue.push(operation)
  }

  /** Advances operations until the client must wait. Each iteration sends an attempt or completes an operation. */
  protected override work(): void {
    for (;;) {
      if (this.pending === null) {
        const next = this.queue.shift()
        if (next === undefined) return
        this.pending = this.begin(next)
      }
      const { pending } = this
      if (this.nowUs >= pending.deadlineUs) this.timeOut(pending)
      else if (this.nowUs >= pending.retryUs) {
        this.sendAttempt(pending)
        return
      } else return
    }
  }

  /** Operations that are shorter than an attempt's timeout add up to one, or the client would never leave a dead leader. */
  private timeOut(pending: PendingOperation): void {
    const { target, waiting, timeouts, attempt } = pending
    this.silenceUs = waiting && timeouts === 0 ? this.silenceUs + this.latency.elapsedUs(attempt, this.nowUs) : 0
    if (target !== null && this.silenceUs > this.profile.failoverUs[1]) this.router.recordTimeout(target)
    const canReach = (node: EndpointId): boolean => this.router.canReach(node)
    this.output.events.push(reasonEvent({ about: aboutRequest(this.clientId), ...pending.timeoutReason(canReach) }))
    this.complete(pending.timeoutResult(canReach))
  }

  private begin(operation: Operation): PendingOperation {
    const isWrite = storeOf(operation.f) !== null
    const phase = (isWrite && this.session === null) || operation.f === OPEN_SESSION ? 'open' : 'run'
    const rpc = isWrite ? this.rpc : 'at-most-once'
    const pending = new PendingOperation(operation, { phase, request: this.nextRequestId(), nowUs: this.nowUs, profile: this.profile, rpc })
    if (isWrite && this.session !== null) pending.serial = this.nextSerial(pending)
    return pending
  }

  private nextSerial({ rpc }: PendingOperation): number {
    assert(this.session !== null, 'only a session has numbers')
    return rpc === 'at-most-once' ? ++this.session.serial : NO_SERIAL
  }

  private sendAttempt(pending: PendingOperation): void {
    if (pending.waiting && pending.target !== null) {
      pending.timeouts++
      if (!pending.silent.includes(pending.target)) pending.silent = [...pending.silent, pending.target]
      this.router.recordTimeout(pending.target)
    }
    if (pending.rpc === 'maybe' && !pending.isDefinitelyNotApplied) {
      pending.retryUs = pending.deadlineUs
      return
    }
    // Do not retry just before the deadline: an unanswered attempt would turn a definite failure into an unknown outcome.
    const cutoffUs = RETRY_CUTOFF_US + this.distances.longestUs
    if (pending.refusals > 0 && pending.isDefinitelyNotApplied && pending.deadlineUs - this.nowUs < cutoffUs) {
      pending.retryUs = pending.deadlineUs
      return
    }
    const target = this.targetOf(pending)
    if (target === null) {
      pending.waiting = false
      pending.retryUs = this.nowUs + this.backoffUs(pending)
      return
    }
    this.attempts++
    pending.recordAttempt(this.attempts, target, this.nowUs + this.attemptTimeoutUs(pending, target))
    this.latency.recordSent(this.attempts, this.nowUs)
    this.output.send.push({ to: target, message: this.messageOf(pending) })
  }

  protected targetOf(pending: PendingOperation): EndpointId | null {
    return pending.operation.via ?? this.router.choose()
  }

  protected readExtras(): Partial<Extract<ClientMessage, { type: 'read' }>> {
    return {}
  }

  private messageOf(pending: PendingOperation): ClientMessage {
    const { request, attempt, serial } = pending
    const { f, key, value, options } = pending.operation
    if (pending.phase === 'open') return { type: 'open', request, attempt }
    if (f === 'get') return { type: 'read', request, attempt, key, ...this.readExtras() }
    if (pending.isChange) {
      const standby = pending.operation.options?.as === 'learner'
      return { type: 'change', request, attempt, f, node: key, standby, ...pending.seen }
    }
    assert(this.session !== null, 'a write needs a session')
    const incarnation = this.incarnations.get(pending.target ?? '') ?? 0
    const fence = options?.fence === undefined ? {} : { fence: options.fence }
    const op = options?.op === undefined ? {} : { op: options.op }
    return { type: 'write', request, attempt, life: incarnation, session: this.session.id, serial, f, key, value, ...fence, ...op }
  }

  /**
   * The reply timeout: about half the shortest failover time, and longer after timeouts or when measured latency is high. It starts when
   * the distances allow an answer.
   */
  private attemptTimeoutUs(pending: PendingOperation, target: EndpointId): number {
    const [minGapUs, maxGapUs] = this.profile.failoverUs
    const baseUs = minGapUs / (this.router.suspectsLeader ? 4 : 2)
    const waitUs = Math.min(baseUs * 1.5 ** Math.min(pending.timeouts, 8), maxGapUs)
    const travelUs = this.travelUs(pending, target)
    return travelUs + this.jitter(Math.max(waitUs, this.latency.minTimeoutUs - travelUs))
  }

  /** The longest that distances add to an attempt. A leader asks its followers before it answers, and for a read a follower asks the leader. */
  private travelUs({ operation }: PendingOperation, target: EndpointId): number {
    const mayBeFollowerRead = operation.f === 'get' && !this.router.isLeader(target)
    return this.distances.roundTripUs(target) + (mayBeFollowerRead ? this.distances.replicatedRequestUs : this.distances.longestUs)
  }

  /**
   * Returns the wait before retrying after a refusal. The wait grows exponentially with the number of refusals. It is longer if the refusal
   * was slow to arrive (`tookUs`, without the distance), which indicates a busy node.
   */
  private backoffUs(pending: PendingOperation, tookUs = 0): number {
    const [minGapUs, maxGapUs] = this.profile.failoverUs
    const waitUs = Math.min(INITIAL_BACKOFF_US * 1.5 ** Math.min(pending.refusals, 8), minGapUs / 4)
    return this.jitter(Math.max(waitUs, Math.min(2 * tookUs, maxGapUs)))
  }

  private jitter(us: number): number {
    return Math.round(us * (0.75 + this.random.next() / 2))
  }

  protected override receive(from: EndpointId, raw: unknown): void {
    const message = parseNodeReply(raw)
    const { pending } = this
    if (message === null) return
    this.silenceUs = 0
    if (message.type === 'reply' || message.type === 'refusal')
      this.incarnations.set(from, Math.max(message.life, this.incarnations.get(from) ?? 0))
    if (pending === null) return
    if (pending.silent.includes(from)) pending.silent = pending.silent.filter((node) => node !== from)
    if (message.type === 'queued') {
      const isAwaited = message.request === pending.request && message.attempt === pending.attempt && pending.waiting
      if (isAwaited) pending.retryUs = this.nowUs + message.doneInUs + this.attemptTimeoutUs(pending, from)
      return
    }
    if (message.type !== 'change-reply' && message.request === this.inquiryRequest) {
      if (this.router.adoptNewerLeader(message.leader, message.term) && !pending.waiting) pending.retryUs = this.nowUs
      return
    }
    if (message.type === 'reply' && message.request === pending.request) {
      this.handleReply(pending, from, message)
      return
    }
    if (message.type === 'refusal' && message.request === pending.request) this.handleRefusal(pending, from, message)
    if (message.type === 'change-reply' && message.request === pending.request) this.handleChangeReply(pending, from, message)
  }

  protected onReply(_reply: Extract<NodeReply, { type: 'reply' }>): void {}

  private handleReply(pending: PendingOperation, from: EndpointId, reply: Extract<NodeReply, { type: 'reply' }>): void {
    this.onReply(reply)
    if (reply.leader === from) this.router.confirmLeader(from, reply.term)
    // A follower has served this read. Across zones that is a detour, so the next request goes to the leader that it names.
    else if (this.distances.exist) this.router.applyHint(from, reply.leader, reply.term)
    // The duration of a membership change is not a latency sample.
    if (!pending.isChange) this.latency.recordReply(reply.heard, this.nowUs, 2 * this.profile.failoverUs[1])
    if (pending.phase === 'open') {
      this.session = { id: reply.session, serial: 0 }
      if (pending.operation.f === OPEN_SESSION) this.complete({ id: pending.operation.id, outcome: 'ok', attempts: 0 })
      else pending.startRunPhase(this.nextRequestId(), this.nextSerial(pending), this.nowUs)
      return
    }
    this.complete(pending.resultOf(reply, from))
  }

  private handleChangeReply(pending: PendingOperation, from: EndpointId, reply: Extract<NodeReply, { type: 'change-reply' }>): void {
    // Ignore a delayed reply to an earlier attempt: it would roll back the known term and configuration index.
    if (reply.attempt !== pending.attempt) return
    // Only a node can be recorded as the leader: a controller may answer membership changes, but must not receive writes.
    if (isNode(from)) this.router.confirmLeader(from, reply.term)
    const result = pending.handleChangeReply(reply, from)
    if (result !== null) this.complete(result)
    else pending.retryUs = this.nowUs + (reply.state === 'ask-again' ? 0 : CHANGE_POLL_US)
  }

  private handleRefusal(pending: PendingOperation, from: EndpointId, refusal: Extract<NodeReply, { type: 'refusal' }>): void {
    const tookUs = this.latency.elapsedUs(refusal.attempt, this.nowUs) - this.distances.roundTripUs(from)
    const isLatest = pending.handleRefusal(refusal)
    if (refusal.nodes !== undefined) this.router.setMembers(refusal.nodes)
    const { via, f } = pending.operation
    if (refusal.code === 'too-large') {
      this.complete(pending.giveUp('too-large', 'a key is at most 256 bytes, and a value at most 64 kB'))
      return
    }
    if (refusal.code === 'busy') {
      if (isLatest) this.complete(pending.giveUp('busy', describeBusy(from)))
      return
    }
    const otherLeader = refusal.leader !== from ? refusal.leader : null
    // The user pinned the operation to one node (`via`), and that node names another leader: fail a write at once. A read keeps retrying,
    // since the node may still become leader.
    if (via !== undefined && f !== 'get' && refusal.code === 'no-leader' && otherLeader !== null) {
      this.complete(pending.giveUp('no-leader', this.profile.phrases.otherLeads(via, otherLeader)))
      return
    }
    if (refusal.code === 'other-life') {
      // The attempt was addressed to the wrong incarnation of the node. The refusal gives the current one, so retry at once.
      if (refusal.leader === from) this.router.confirmLeader(from, refusal.term)
      if (isLatest) pending.retryUs = this.nowUs
      return
    }
    const isFromLeader = refusal.code === 'overloaded' || refusal.code === 'handing-over' || refusal.code === 'no-lease'
    const hasNewHint = !isFromLeader && this.applyLeaderHint(from, refusal)
    // A node that is cut off from its peers would refuse this client for ever: it may not know that it was appointed, or replaced.
    const mayBeCutOff = refusal.code === 'no-lease' || (!hasNewHint && pending.refusals > MAX_LEADER_REFUSALS)
    if (mayBeCutOff && via === undefined) this.askForNewerLeader(from)
    if (isLatest) pending.retryUs = this.nowUs + (hasNewHint && via === undefined ? 0 : this.backoffUs(pending, tookUs))
    // This late refusal answers an earlier attempt, but it names a leader other than the current target, so retry there at once.
    else if (hasNewHint && via === undefined && refusal.leader !== pending.target) pending.retryUs = this.nowUs
  }

  /** Sends a read and not the operation, since a write that a dead node left unanswered would turn a definite failure into an unknown one. */
  private askForNewerLeader(refuser: EndpointId): void {
    const to = this.router.alternativeTo(refuser)
    const message: ClientMessage = { type: 'read', request: this.inquiryRequest, attempt: 0, key: PROBE_KEY }
    if (to !== null) this.output.send.push({ to, message })
  }

  private get inquiryRequest(): string {
    return `${this.requestPrefix}.0`
  }

  /** Passes the leader named in a refusal to the router. Returns true if there is a new node to try immediately. */
  private applyLeaderHint(from: EndpointId, { leader, term }: Extract<NodeReply, { type: 'refusal' }>): boolean {
    if (leader !== from) return this.router.applyHint(from, leader, term)
    this.router.confirmLeader(from, term)
    return true
  }

  private complete(result: OperationResult): void {
    const { pending } = this
    // After a deduplicated write ends with an unknown outcome, abandon the session. That write may still be applied, and its order relative
    // to the session's next write would be unknown.
    const mustDropSession = pending?.rpc === 'at-most-once' || result.code === 'expired'
    if (result.outcome === 'info' && mustDropSession && storeOf(pending?.operation.f ?? '') !== null) this.session = null
    this.pending = null
    this.emitResult(pending?.withCopies(result) ?? result)
  }

  private emitResult(result: OperationResult): void {
    this.output.results.push(result)
  }

  private nextRequestId(): string {
    this.requests++
    this.latency.startRequest()
    return `${this.requestPrefix}.${this.requests}`
  }
}
