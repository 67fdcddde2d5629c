/**
 * The invariants of transactions. They see each change of a group's transaction state as its log entry commits, and what each client asks
 * and is told. Two-phase commit is checked in atomic-commit.ts, and reads in version-history.ts.
 */
import { TransactionNumbering } from '../../../../history/transaction-numbering.ts'
import { WHOLE_TRANSACTIONS } from '../../../../models/transactions.ts'
import type { EndpointId, Operation, OperationResult } from '../../../../protocol/machine.ts'
import { reached } from '../../../../protocol/situations.ts'
import { type NodeStep, Violation } from '../../../../sim/invariants/invariant-checker.ts'
import { situations } from '../../situations.ts'
import type { Outcome, PrepareRequest, ReadRequest, TransactionReply, TransactionRequest } from '../../transactions/messages.ts'
import type { PeerMessage } from '../../transactions/server/peer-messages.ts'
import type { LockHolder, TransactionChange } from '../../transactions/status.ts'
import { CommitLedger } from './atomic-commit.ts'
import { type Read, VersionHistory } from './version-history.ts'

interface ClientState {
  /** The operation in flight. `since` is set for a plain read: see `VersionHistory.currentTimestampOf`. */
  pending: { readonly operation: Operation; readonly mark: { readonly txn?: number }; readonly since: number | null } | null
  /** The attempts for which the client has sent a prepare since it last reported an outcome. */
  readonly attempts: Set<string>
}

export class TransactionInvariants {
  readonly commits = new CommitLedger()
  /** Returns the true time as a timestamp. The invariant checker sets it once the simulated world exists. */
  trueTime: () => number = () => 0
  readonly #versions = new VersionHistory()
  readonly #ownerOf: (key: string) => string | null
  readonly #hasEnded: (group: string, id: string) => boolean
  readonly #holders = new Map<string, readonly LockHolder[]>()
  readonly #interactive = new TransactionNumbering()
  readonly #clients = new Map<EndpointId, ClientState>()
  /** The reads that clients have sent, by client and request. Null once the client has an answer. */
  readonly #reads = new Map<string, (ReadRequest & { readonly since: number }) | null>()
  /** What each attempt has read under locks. */
  readonly #lockedReads = new Map<string, Read[]>()
  /** The first prepare of each attempt, and the true time at which it was sent. */
  readonly #prepares = new Map<string, PrepareRequest & { readonly sentAt: number }>()

  /** `ownerOf` returns the group that serves a key, or null while its shard migrates. `hasEnded` tells whether a group's log ends an attempt. */
  constructor(ownerOf: (key: string) => string | null, hasEnded: (group: string, id: string) => boolean) {
    this.#hasEnded = hasEnded
    this.#ownerOf = ownerOf
  }

  onChange(group: string, change: TransactionChange): void {
    if (change.kind === 'prepared') {
      reached(situations.txnPrepared)
      this.commits.onVote(change.id, group, change)
    } else if (change.kind === 'decided') this.onDecision(group, change.id, change.outcome)
    else if (change.kind === 'written') this.#onWritten(group, change)
    else if (change.wasPrepared) {
      if (typeof change.outcome !== 'number') reached(situations.txnAbortedAfterVote)
      this.#onOutcome(change.id, group, change.outcome)
    }
  }

  onDecision(coordinator: string, id: string, outcome: Outcome): void {
    if (typeof outcome === 'number' && this.commits.votesOf(id).length > 1) reached(situations.txnDecidedAcrossGroups)
    if (outcome === 'conflict') reached(situations.txnSecondCommitter)
    if (outcome === 'moved') reached(situations.txnShardMoved)
    this.#onOutcome(id, coordinator, outcome)
  }

  /** Takes a group's current locks. Shards never overlap, so locks can conflict only within the group that serves the key. */
  onLocks(group: string, holders: readonly LockHolder[]): void {
    this.#holders.set(group, holders)
    for (const { id, shared, exclusive } of holders) {
      const stray = [...shared, ...exclusive].find((key) => this.#ownerOf(key) !== group)
      if (stray !== undefined)
        throw new Violation('locks', `the transaction "${id}" has a lock on the key "${stray}" in ${group}, which does not serve that key`)
      for (const key of exclusive) this.#checkNoOtherLock(group, key, id, 'has an exclusive lock on')
    }
  }

  /** Checks that a site's message reports only what its log has committed, since the receiver acts on it for good. */
  onSiteMessage(site: string, message: PeerMessage | TransactionReply): void {
    const claim = this.#unloggedClaimOf(site, message)
    if (claim !== null) throw new Violation('logged before sent', `${site} ${claim} before this is recorded in its log`)
  }

  #unloggedClaimOf(site: string, message: PeerMessage | TransactionReply): string | null {
    const holderOf = (id: string): LockHolder | undefined => this.#holders.get(site)?.find((holder) => holder.id === id)
    const isOver = (id: string): boolean => holderOf(id) === undefined && this.#hasEnded(site, id)
    switch (message.type) {
      case 'txn-vote': {
        const { id, vote } = message
        return typeof vote === 'number' && this.commits.voteOf(id, site)?.timestamp !== vote
          ? `votes to commit the transaction "${id}"`
          : null
      }
      case 'txn-decision':
      case 'txn-outcome': {
        // An abort needs no entry of its own: a coordinator presumes it once the client has begun a later attempt.
        const { id, outcome } = message
        return typeof outcome === 'number' && this.commits.timestampOf(id) === null
          ? `announces the commit of the transaction "${id}"`
          : null
      }
      case 'txn-confirm':
        return isOver(message.id) ? null : `confirms the commit of the transaction "${message.id}"`
      case 'txn-released':
        // A release leaves a prepared transaction to its coordinator.
        return isOver(message.id) || holderOf(message.id)?.prepared ? null : `reports the release of the transaction "${message.id}"`
      default:
        return null
    }
  }

  onClientStep({ node, input, output }: NodeStep): void {
    const client = this.#clients.getOrInsertComputed(node, () => ({ pending: null, attempts: new Set() }))
    for (const item of input.inputs) {
      if (item.kind === 'message') this.#onReply(node, client, item.message as TransactionReply)
      else if (item.kind === 'control' && item.control.type === 'invoke') this.#onInvoke(node, client, item.control.operation)
    }
    for (const { message } of output.send) this.#onRequest(node, client, message as TransactionRequest)
    for (const result of output.results) this.#onResult(node, client, result)
  }

  #checkNoOtherLock(group: string, key: string, id: string, action: string): void {
    const rival = this.#holders.get(group)?.find((other) => other.id !== id && [...other.shared, ...other.exclusive].includes(key))
    if (rival !== undefined)
      throw new Violation(
        'locks',
        `the transaction "${id}" ${action} the key "${key}" in ${group}, while the transaction "${rival.id}" has a lock on it`,
      )
  }

  #onWritten(group: string, version: Extract<TransactionChange, { kind: 'written' }>): void {
    const { writer, key, value, timestamp } = version
    this.#checkNoOtherLock(group, key, writer, 'writes')
    this.commits.onVersion(writer, key, value, timestamp)
    this.#versions.onVersion(key, version, this.#prepares.get(writer)?.snapshot)
  }

  #onOutcome(id: string, site: string, outcome: Outcome): void {
    if (!this.commits.onOutcome(id, site, outcome) || typeof outcome !== 'number') return
    for (const read of this.#lockedReads.get(id) ?? []) this.#versions.onCommittedRead(id, read, outcome)
    const prepare = this.#prepares.get(id)
    if (prepare?.plan.isolation === 'strict' && outcome < prepare.sentAt)
      throw new Violation(
        'true time',
        `the timestamp of the transaction "${id}" is too early for strict isolation: it is ${prepare.sentAt - outcome} µs before the start of the commit`,
      )
  }

  #onInvoke(node: EndpointId, client: ClientState, operation: Operation): void {
    const mark = this.#interactive.invoked(node, { ...operation, timeoutMs: 0 })
    const isPlainRead = operation.f === 'get' && mark.txn === undefined && operation.options?.at === undefined
    client.pending = { operation, mark, since: isPlainRead ? this.#versions.currentTimestampOf(operation.key) : null }
  }

  #onRequest(node: EndpointId, client: ClientState, request: TransactionRequest): void {
    if (request.type === 'txn-read' && !this.#reads.has(`${node} ${request.request}`))
      this.#reads.set(`${node} ${request.request}`, { ...request, since: this.#versions.currentTimestampOf(request.key) })
    if (request.type !== 'txn-prepare' || this.#prepares.has(request.txn.id)) return
    this.#prepares.set(request.txn.id, { ...request, sentAt: this.trueTime() })
    client.attempts.add(request.txn.id)
  }

  #onReply(node: EndpointId, client: ClientState, reply: TransactionReply): void {
    if (reply.type === 'txn-value') this.#onValue(node, reply)
    if (reply.type === 'txn-held') reached(situations.txnHeld)
    if (reply.type === 'txn-refused' && reply.code === 'too-old') reached(situations.txnReadTooOld)
    // A coordinator may forget an outcome once the client has moved on, so only an outcome that the client waits for has to be true.
    if (reply.type !== 'txn-outcome' || !client.attempts.has(reply.id)) return
    this.#onOutcome(reply.id, node, reply.outcome)
    this.#checkCommitWait(node, reply.id)
    if (typeof reply.outcome !== 'number') return
    for (const { writes } of this.commits.votesOf(reply.id)) for (const [key] of writes) this.#versions.onAcknowledged(key, reply.outcome)
  }

  #onValue(node: EndpointId, { request, value, version }: Extract<TransactionReply, { type: 'txn-value' }>): void {
    const asked = this.#reads.get(`${node} ${request}`)
    if (asked === undefined || asked === null) return
    this.#reads.set(`${node} ${request}`, null)
    const { txn, key, at, lock, since } = asked
    this.#checkCommitWait(node, version)
    if (at === undefined) this.#versions.checkFreshRead(txn.id, key, value, since)
    else this.#versions.onSnapshotRead(txn.id, { key, value, version }, at)
    if (at !== undefined && at < since) reached(situations.txnOldVersionRead)
    // A read that arrives after the prepare was sent belongs to a step that the client had given up.
    if (lock === undefined || this.#prepares.has(txn.id)) return
    const earlier = this.#lockedReads.get(txn.id) ?? []
    if (earlier.some((read) => read.key === key && read.version !== version)) reached(situations.txnLockedKeyChanged)
    this.#lockedReads.set(txn.id, [...earlier, { key, value, version }])
  }

  /** Checks commit wait: no client or participant learns of a strict commit before its timestamp has passed (Spanner §4.1.2). */
  #checkCommitWait(node: EndpointId, id: string): void {
    const timestamp = this.commits.timestampOf(id)
    if (timestamp === null || this.#prepares.get(id)?.plan.isolation !== 'strict') return
    const earlyUs = timestamp - this.trueTime()
    if (earlyUs > 0)
      throw new Violation(
        'true time',
        `${node} learns of the commit of the transaction "${id}" ${earlyUs} µs too early: a strict commit must stay hidden until its timestamp has passed`,
      )
  }

  #onResult(node: EndpointId, client: ClientState, result: OperationResult): void {
    if (client.pending?.operation.id !== result.id) return
    const { operation, mark, since } = client.pending
    client.pending = null
    const wasOpen = this.#interactive.open.has(node)
    this.#interactive.ended(node, { ...operation, timeoutMs: 0 }, mark, result)
    if (since !== null && result.outcome === 'ok') this.#versions.checkFreshRead(node, operation.key, result.value ?? null, since)
    const hasEnded = wasOpen ? !this.#interactive.open.has(node) : WHOLE_TRANSACTIONS.some((f) => f === operation.f)
    if (!hasEnded) return
    const attempts = [...client.attempts]
    client.attempts.clear()
    if (attempts.length === 0) return
    if (result.outcome === 'info') reached(situations.txnOutcomeUnknown)
    else this.commits.onReport(attempts, operation.f === 'abort' && result.outcome === 'ok' ? 'fail' : result.outcome)
    if (result.outcome !== 'ok' || operation.f === 'abort') return
    if (!attempts.some((id) => this.commits.timestampOf(id) === Number(result.facts?.timestamp)))
      throw new Violation(
        'true outcome',
        `${node} reports a commit at timestamp ${result.facts?.timestamp}, but no coordinator decided on that commit`,
      )
  }
}
