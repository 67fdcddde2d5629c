/** One operation of a client at work: its attempts, which of them were refused, and what its end means. */
import type { EndpointId, Operation, OperationResult } from '../../machine/contract.ts'
import type { Rpc } from '../rpc.ts'
import type { Manner } from './manner.ts'
import type { NodeReply } from './messages.ts'

type Reply = Extract<NodeReply, { type: 'reply' }>
type Refusal = Extract<NodeReply, { type: 'refusal' }>
type ChangeReply = Extract<NodeReply, { type: 'change-reply' }>

/** How an operation begins. */
export interface Begun {
  readonly phase: Job['phase']
  readonly request: string
  readonly nowUs: number
  readonly manner: Manner
  readonly rpc: Rpc
}

export class Job {
  readonly #manner: Manner
  readonly operation: Operation
  readonly deadlineUs: number
  /** at-most-once for whatever is no write: to read again does no harm. */
  readonly rpc: Rpc
  /** `open`: the session it needs is being opened; nothing of the operation itself was sent. */
  phase: 'open' | 'run'
  /** Names what was asked in this phase; every attempt of the phase shares it. */
  request: string
  serial = 0
  /** Where the newest attempt went, and its number. */
  target: EndpointId | null = null
  attempt = 0
  /** The newest attempt has neither been answered nor refused. */
  waiting = false
  retryUs: number
  silences = 0
  refusals = 0
  private sent = 0
  private readonly refusedAttempts = new Set<number>()
  private lastCode: string | null = null
  /** The leader that the newest refusal named. */
  private named: EndpointId | null = null
  /** A change of the members begins only in the term and the configuration that its question names; 0 names none. */
  seen = { term: 0, index: 0 }
  /** The term that each attempt of a change named: only the leader of that term can begin it. */
  private readonly namedTerms = new Map<number, number>()
  /** What a change waits for. */
  private waitsFor: string | null = null

  constructor(operation: Operation, { phase, request, nowUs, manner, rpc }: Begun) {
    this.operation = operation
    this.rpc = rpc
    this.#manner = manner
    this.phase = phase
    this.request = request
    this.deadlineUs = nowUs + operation.timeoutUs
    this.retryUs = nowUs
  }

  sentAttempt(attempt: number, target: EndpointId, retryUs: number): void {
    if (this.phase === 'run') this.sent++
    if (this.isChange) this.namedTerms.set(attempt, this.seen.term)
    if (this.isChange && this.seen.term === 0) this.refusedAttempts.add(attempt)
    this.attempt = attempt
    this.target = target
    this.waiting = true
    this.retryUs = retryUs
  }

  /** True if the refusal is of the newest attempt. */
  refusedBy(refusal: Refusal): boolean {
    this.lastCode = refusal.code
    this.named = refusal.leader
    if (this.phase === 'run' && refusal.definite) this.refusedAttempts.add(refusal.attempt)
    if (refusal.attempt !== this.attempt || !this.waiting) return false
    this.waiting = false
    this.refusals++
    return true
  }

  /** A question about the members rather than about data. */
  get isChange(): boolean {
    return this.#manner.changes.includes(this.operation.f)
  }

  /** The leader's answer to a change; null while it goes on. */
  changed({ state, why, term, index, attempt, neverBegun }: ChangeReply, node: EndpointId): OperationResult | null {
    const { id } = this.operation
    this.waiting = false
    this.seen = { term, index }
    this.waitsFor = why
    switch (state) {
      case 'done':
        return { id, outcome: 'ok', node, attempts: this.sent }
      case 'refused':
        this.refusedAttempts.add(attempt)
        for (const [earlier, named] of this.namedTerms) if (neverBegun === true && named === term) this.refusedAttempts.add(earlier)
        return this.giveUp('refused', why)
      case 'slow':
        return { id, outcome: 'info', code: 'slow', why, attempts: this.sent }
      case 'waiting':
      case 'ask-again':
        return null
    }
  }

  enterRun(request: string, serial: number, nowUs: number): void {
    this.phase = 'run'
    this.request = request
    this.serial = serial
    this.waiting = false
    this.retryUs = nowUs
    this.silences = 0
    this.refusals = 0
  }

  /** Every attempt of the operation was definitely refused, or none was made. */
  get certainlyNotDone(): boolean {
    return this.refusedAttempts.size === this.sent
  }

  /** Its time is over. `mayAsk`: whether the client reaches a node. */
  late(mayAsk: (node: EndpointId) => boolean): OperationResult {
    if (this.waitsFor !== null) return this.giveUp(null, this.waitsFor)
    if (!this.certainlyNotDone || this.failCode() !== this.#manner.words.code) return this.giveUp(null, 'no answer in time')
    const nothing = this.operation.f === 'get' ? '' : '; nothing was written'
    return this.giveUp(null, `${this.whyLeaderless(mayAsk)}${nothing}`)
  }

  /** That there is no leader is more than a client can know. */
  private whyLeaderless(mayAsk: (node: EndpointId) => boolean): string {
    const { via } = this.operation
    if (this.target === null) return 'this client reaches no server'
    if (this.named === null && via !== undefined) return `${via} ${this.#manner.words.knowsNone}`
    if (this.named === null) return `none of the servers that this client reaches ${this.#manner.words.knowsOne}`
    const leads = this.#manner.words.leads(this.named)
    if (this.lastCode === 'no-lease') return `${leads}, but its lease is over`
    // Nobody asked the one that leads, so nothing is known of it.
    if (via !== undefined && via !== this.named) return `${via} cannot answer yet; ${leads}`
    return mayAsk(this.named) ? `${leads}, but does not answer` : `${leads}, but this client does not reach it`
  }

  /** What it means to stop trying now. */
  giveUp(code: string | null, why: string): OperationResult {
    const { id } = this.operation
    if (!this.certainlyNotDone)
      return { id, outcome: 'info', code: code ?? 'timeout', why: `${why}; it may still happen`, attempts: this.sent }
    return { id, outcome: 'fail', code: code ?? this.failCode(), why, attempts: this.sent }
  }

  private failCode(): string {
    const { code } = this.#manner.words
    if (this.lastCode === null) return this.target === null ? code : 'timeout'
    if (this.lastCode === 'other-life') return 'timeout'
    return ['stepped-down', 'no-leader', 'no-lease'].includes(this.lastCode) ? code : this.lastCode
  }

  /**
   * Of a write without a number: how many copies may have been carried out. What a later one was refused, such as a cas that finds its own new value,
   * says nothing of those before it.
   */
  withCopies(result: OperationResult): OperationResult {
    const copies = this.sent - this.refusedAttempts.size
    if (this.rpc === 'at-most-once' || copies === 0) return result
    const facts = { ...result.facts, copies }
    if (result.outcome !== 'fail' || copies === 1) return { ...result, facts }
    const { was: _, ...told } = result
    return { ...told, outcome: 'info', why: `${told.why}; but an earlier copy of this request may have been carried out`, facts }
  }

  answered(reply: Reply, node: EndpointId): OperationResult {
    const base = { id: this.operation.id, node, attempts: this.sent, ...(reply.facts === undefined ? {} : { facts: reply.facts }) }
    switch (reply.status) {
      case 'ok':
        return { ...base, outcome: 'ok', ...(this.operation.f === 'get' || reply.value !== null ? { value: reply.value } : {}) }
      case 'conflict':
        return { ...base, outcome: 'fail', code: 'conflict', why: conflictWords(this.operation, reply.value), was: reply.value }
      case 'not-a-number':
        return { ...base, outcome: 'fail', code: 'not-a-number', why: 'the value there, or the operand, is not a decimal' }
      case 'too-large':
        return { ...base, outcome: 'fail', code: 'too-large', why: 'the result would be too large' }
      case 'expired':
        // Even after a single attempt: the network may have doubled it, and the first copy may have run before the session went.
        return { ...base, outcome: 'info', code: 'expired', why: 'the session is gone, and with it the memory of what was applied' }
      default:
        return { ...base, outcome: 'fail', code: reply.status, why: reply.why ?? reply.status }
    }
  }
}

/** A letter with an accent can be stored as one sign or as two. The store compares signs, and people cannot see the difference. */
function conflictWords({ value }: Operation, was: string | null): string {
  const expected: unknown = Array.isArray(value) ? value[0] : null
  const looksSame = typeof expected === 'string' && expected.normalize() === was?.normalize()
  return `the value was ${was ?? 'none'}${looksSame ? '; it looks the same, but its accents are stored in another way' : ''}`
}
