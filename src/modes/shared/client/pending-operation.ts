/** Tracks one client operation in flight: the attempts sent and refused, and the resulting outcome (ok, fail, or info for unknown). */

import type { EndpointId, Operation, OperationResult } from '../../../protocol/machine.ts'
import { durationSetting, type ReasonDetails } from '../../../protocol/recorded-reason.ts'
import { NEVER_REPEATS, type RpcSemantics } from '../../../protocol/rpc-semantics.ts'
import type { NodeReply } from './messages.ts'
import type { ClientProfile } from './mode-parameters.ts'
import { outcomeOfStore } from './store-outcome.ts'

type Reply = Extract<NodeReply, { type: 'reply' }>
type Refusal = Extract<NodeReply, { type: 'refusal' }>
type ChangeReply = Extract<NodeReply, { type: 'change-reply' }>

export interface PendingOperationOptions {
  readonly phase: PendingOperation['phase']
  readonly request: string
  readonly nowUs: number
  readonly profile: ClientProfile
  readonly rpc: RpcSemantics
}

export class PendingOperation {
  readonly #profile: ClientProfile
  readonly operation: Operation
  readonly deadlineUs: number
  /**
   * The operation's retry semantics, such as at-most-once. Only writes have a choice: all other operations are harmless to retry, and
   * always use at-most-once.
   */
  readonly rpc: RpcSemantics
  /** `open` while the client is still opening a session; `run` once the operation itself can be sent. */
  phase: 'open' | 'run'
  /** The request id, shared by all attempts of the current phase. */
  request: string
  serial = 0
  target: EndpointId | null = null
  attempt = 0
  /** Whether the latest attempt still awaits a reply or refusal. */
  waiting = false
  retryUs: number
  timeouts = 0
  refusals = 0
  /** The nodes that have left an attempt unanswered until the next one, and have sent nothing since. */
  silent: readonly EndpointId[] = []
  private sent = 0
  private readonly refusedAttempts = new Set<number>()
  private lastCode: string | null = null
  private leaderHint: EndpointId | null = null
  /** The leader's term and configuration index as last reported; 0 until known. A membership change starts only if they still match. */
  seen = { term: 0, index: 0 }
  /** For a membership change, the term sent with each attempt, by attempt number. Only that term's leader can start the change. */
  private readonly attemptTerms = new Map<number, number>()
  private waitReason: string | null = null

  constructor(operation: Operation, { phase, request, nowUs, profile, rpc }: PendingOperationOptions) {
    this.operation = operation
    this.rpc = rpc
    this.#profile = profile
    this.phase = phase
    this.request = request
    this.deadlineUs = nowUs + operation.timeoutUs
    this.retryUs = nowUs
  }

  recordAttempt(attempt: number, target: EndpointId, retryUs: number): void {
    if (this.phase === 'run') this.sent++
    if (this.isChange) this.attemptTerms.set(attempt, this.seen.term)
    if (this.isChange && this.seen.term === 0) this.refusedAttempts.add(attempt)
    this.attempt = attempt
    this.target = target
    this.waiting = true
    this.retryUs = retryUs
  }

  /** Records a node's refusal. Returns true if it answers the latest attempt, and that attempt had no answer yet. */
  handleRefusal(refusal: Refusal): boolean {
    this.lastCode = refusal.code
    this.leaderHint = refusal.leader
    if (this.phase === 'run' && refusal.definite) this.refusedAttempts.add(refusal.attempt)
    if (refusal.attempt !== this.attempt || !this.waiting) return false
    this.waiting = false
    this.refusals++
    return true
  }

  get isChange(): boolean {
    return this.#profile.membershipOperations.includes(this.operation.f)
  }

  /** Returns the result of a membership change, or null while the change is in progress. */
  handleChangeReply({ state, why, term, index, attempt, neverBegun }: ChangeReply, node: EndpointId): OperationResult | null {
    const { id } = this.operation
    this.waiting = false
    this.seen = { term, index }
    this.waitReason = why
    switch (state) {
      case 'done':
        return { id, outcome: 'ok', node, attempts: this.sent }
      case 'refused':
        this.refusedAttempts.add(attempt)
        for (const [earlier, namedTerm] of this.attemptTerms)
          if (neverBegun === true && namedTerm === term) this.refusedAttempts.add(earlier)
        return this.giveUp('refused', why)
      case 'slow':
        return { id, outcome: 'info', code: 'slow', why, attempts: this.sent }
      case 'waiting':
      case 'ask-again':
        return null
    }
  }

  startRunPhase(request: string, serial: number, nowUs: number): void {
    this.phase = 'run'
    this.request = request
    this.serial = serial
    this.waiting = false
    this.retryUs = nowUs
    this.timeouts = 0
    this.refusals = 0
  }

  get isDefinitelyNotApplied(): boolean {
    return this.refusedAttempts.size === this.sent
  }

  timeoutResult(canReach: (node: EndpointId) => boolean): OperationResult {
    if (this.waitReason !== null) return this.giveUp(null, this.waitReason)
    if (!this.isDefinitelyNotApplied || this.failCode() !== this.#profile.phrases.code) return this.giveUp(null, 'no answer in time')
    const suffix = this.operation.f === 'get' ? '' : '; nothing was written'
    return this.giveUp(null, `${this.whyLeaderless(canReach)}${suffix}`)
  }

  /** Returns what the client lacked when the operation's time ran out. */
  timeoutReason(canReach: (node: EndpointId) => boolean): ReasonDetails {
    const { target, leaderHint, operation } = this
    const givesUp = { decision: 'gives-up', setting: durationSetting('timeout', operation.timeoutUs) } as const
    if (target === null) return { ...givesUp, code: 'no-route', rule: 'it sent nothing, because its links to all servers are cut' }
    if (this.waitReason !== null) return { ...givesUp, code: 'change-unfinished', rule: this.waitReason }
    if (leaderHint !== null && operation.via === undefined && !canReach(leaderHint))
      return { ...givesUp, code: 'no-route', rule: `${this.#profile.phrases.leads(leaderHint)}, but the link to it is cut` }
    if (this.rpc === 'maybe' && !this.isDefinitelyNotApplied) return { ...givesUp, ...NEVER_REPEATS, from: this.waiting ? [target] : [] }
    // The deadline may have cut the last attempt short, so that one counts only if it was the first.
    const from = this.waiting && this.timeouts + this.refusals === 0 ? [target] : this.silent
    if (from.length > 0) return { ...givesUp, code: 'unanswered', from }
    return { ...givesUp, code: 'refused', rule: 'no server that it asked had served the request' }
  }

  /** Explains why no leader was found, stating only what this client observed, since a leader may exist out of its reach. */
  private whyLeaderless(canReach: (node: EndpointId) => boolean): string {
    const { via } = this.operation
    if (this.target === null) return 'this client cannot reach any server'
    if (this.leaderHint === null && via !== undefined) return `${via} ${this.#profile.phrases.knowsNone}`
    if (this.leaderHint === null) return `none of the servers that this client reaches ${this.#profile.phrases.knowsOne}`
    const leaderText = this.#profile.phrases.leads(this.leaderHint)
    if (this.lastCode === 'no-lease') return `${leaderText}, but its lease has expired`
    // The operation was pinned (`via`) to a node other than the leader. The leader was never asked, so do not call it unresponsive.
    if (via !== undefined && via !== this.leaderHint) return `${via} cannot answer yet; ${leaderText}`
    return canReach(this.leaderHint) ? `${leaderText}, but does not answer` : `${leaderText}, but this client cannot reach it`
  }

  /** Builds the result of an abandoned operation: `fail` if it certainly had no effect, otherwise `info` (outcome unknown). */
  giveUp(code: string | null, why: string): OperationResult {
    const { id } = this.operation
    if (!this.isDefinitelyNotApplied)
      return { id, outcome: 'info', code: code ?? 'timeout', why: `${why}; it may still happen`, attempts: this.sent }
    return { id, outcome: 'fail', code: code ?? this.failCode(), why, attempts: this.sent }
  }

  private failCode(): string {
    const { code } = this.#profile.phrases
    if (this.lastCode === null) return this.target === null ? code : 'timeout'
    if (this.lastCode === 'other-life') return 'timeout'
    return ['stepped-down', 'no-leader', 'no-lease'].includes(this.lastCode) ? code : this.lastCode
  }

  /**
   * For a write sent without deduplication, adds to the result the number of attempts that may have been applied (`copies`). If there were
   * several, a failure becomes an unknown outcome, since an earlier attempt may have succeeded.
   */
  withCopies(result: OperationResult): OperationResult {
    const copies = this.sent - this.refusedAttempts.size
    if (this.rpc === 'at-most-once' || copies === 0) return result
    const facts = { ...result.facts, copies }
    if (result.outcome !== 'fail' || copies === 1) return { ...result, facts }
    const { was: _, ...rest } = result
    return { ...rest, outcome: 'info', why: `${rest.why}; but an earlier copy of this request may have been carried out`, facts }
  }

  resultOf(reply: Reply, node: EndpointId): OperationResult {
    const base = { id: this.operation.id, node, attempts: this.sent, ...(reply.facts === undefined ? {} : { facts: reply.facts }) }
    // The outcome is unknown even after a single attempt: a duplicate made by the network may have run before the session expired.
    if (reply.status === 'expired')
      return {
        ...base,
        outcome: 'info',
        code: 'expired',
        why: 'the client session expired, so the servers cannot tell whether this write was applied',
      }
    return Object.assign(base, outcomeOfStore(this.operation, reply))
  }
}
