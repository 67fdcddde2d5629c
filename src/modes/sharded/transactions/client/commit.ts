/**
 * The client's part of two-phase commit. As in Spanner (§4.2.1), the client itself sends the prepare requests. From then on it reports a
 * failure only if the coordinator has logged an abort; without an answer, the outcome is unknown.
 */
import type { CommitStop } from '../../../../models/transactions.ts'
import { MS } from '../../../../protocol/time.ts'
import { ABORT_EXPLANATIONS, type BufferedWrite, type CommitPlan, type PrepareRequest, type TransactionReply } from '../messages.ts'
import { SINGLE_COORDINATOR } from '../settings.ts'
import type { ClientContext } from './client-context.ts'
import { MIGRATION_RETRY_US } from './client-timing.ts'
import { EarlyAbort, failure, type Result, type Steps, TransactionError } from './steps.ts'
import { CLEANUP_US, type Transaction } from './transaction.ts'

/** A commit whose prepare requests are ready to be sent, or have been sent. */
export interface Commit {
  readonly transaction: Transaction
  readonly plan: CommitPlan
  /** The prepare request of each participant. */
  readonly prepares: ReadonlyMap<string, PrepareRequest>
}

export interface HeldCommit extends Commit {
  readonly step: CommitStop
}

/** Commits a transaction, or holds its commit at the step `stop`. */
export function* commit(context: ClientContext, transaction: Transaction, stop?: CommitStop): Steps<Result | HeldCommit> {
  for (;;) {
    const started = yield* planCommit(context, transaction, stop)
    if (started === null) return { outcome: 'ok', facts: { timestamp: transaction.snapshot ?? context.latestTimestamp } }
    const reply = yield* awaitCoordinator(context, started)
    if (reply?.type === 'txn-held') return { ...started, step: reply.step }
    const outcome = reply?.type === 'txn-outcome' ? reply.outcome : null
    if (outcome === 'moved') {
      const keys = [...transaction.locks.keys(), ...transaction.buffer.writes.map(([key]) => key)]
      for (const key of keys) context.locator.refresh(key, context.timing.repeatUs)
      yield* context.sleep(MIGRATION_RETRY_US)
      if (context.isOutOfTime) return failure('moving', 'the shard of one of its keys is on its way to another group; nothing was written')
      yield* transaction.renew()
    } else if (context.client.bug === 'blind-retry' && (outcome === 'conflict' || outcome === 'wounded')) transaction.renewBlindly()
    else return resultOf(context, started, reply)
  }
}

/** Lets a held commit go on, and returns its outcome. */
export function* resumeCommit(context: ClientContext, held: HeldCommit): Steps<Result> {
  return resultOf(context, held, yield* awaitCoordinator(context, held, 'go'))
}

/** Aborts a commit that is held before its decision. */
export function* abortCommit(context: ClientContext, held: HeldCommit): Steps<Result> {
  const reply = yield* awaitCoordinator(context, held, 'abort')
  if (reply?.type === 'txn-outcome' && typeof reply.outcome === 'string') return { outcome: 'ok' }
  if (reply === null) return { outcome: 'info', code: 'timeout', why: `the coordinator ${held.plan.coordinator} did not answer in time` }
  return {
    outcome: 'info',
    code: 'too-late',
    why: 'the transaction cannot be aborted, because its coordinator had already decided to commit',
  }
}

/** Divides the locks and writes among their groups. Returns null if there are none, so that there is nothing to commit. */
function* planCommit(context: ClientContext, transaction: Transaction, stop: CommitStop | undefined): Steps<Commit | null> {
  const shares = new Map<string, { readonly locked: string[]; readonly writes: BufferedWrite[] }>()
  const shareOf = (group: string | null): { readonly locked: string[]; readonly writes: BufferedWrite[] } =>
    shares.getOrInsertComputed(group ?? '', () => ({ locked: [], writes: [] }))
  const { locks, isolation, ref } = transaction
  for (const [key, { group }] of locks) shareOf(group).locked.push(key)
  for (const write of transaction.buffer.writes)
    shareOf(locks.get(write[0])?.group ?? (yield* context.locator.locate(write[0], 'put'))).writes.push(write)
  const participants = [...shares.keys()].sort((a, b) => Number(a.slice(1)) - Number(b.slice(1)))
  // A group that was asked for a lock before the shard moved away is no participant, but may still remember the attempt.
  transaction.release([...transaction.lockingGroups].filter((group) => !shares.has(group)))
  const [first] = participants
  if (first === undefined) return null
  if (context.isOutOfTime) throw new TransactionError('timeout', 'no time was left to commit; nothing was written')
  const coordinator = context.options.coordinator === 'one' ? SINGLE_COORDINATOR : first
  const plan = { coordinator, participants, isolation, ...(stop !== undefined && { stop }) }
  const prepares = participants.map((group): [string, PrepareRequest] => {
    const snapshot = transaction.snapshotIn(group)
    return [group, { type: 'txn-prepare', txn: ref, plan, ...shareOf(group), ...(snapshot !== undefined && { snapshot }) }]
  })
  return { transaction, plan, prepares: new Map(prepares) }
}

/** Repeats the prepare requests until the coordinator reports the outcome or a hold. Returns that answer, or null at the deadline. */
function* awaitCoordinator(
  context: ClientContext,
  { transaction, plan, prepares }: Commit,
  action?: 'go' | 'abort',
): Steps<TransactionReply | null> {
  const { requests, locator, timing, via, nowUs: startUs } = context
  const { id } = transaction.ref
  // A new commit needs no question at first, since the coordinator answers unasked. A held one has been prepared already.
  const [prepareUs, askUs] = action === undefined ? [startUs, startUs + timing.repeatUs] : [startUs + timing.repeatUs, startUs]
  const sent = [...prepares].map(([group, prepare]) => requests.send(group, prepare, { via, nextUs: prepareUs }))
  for (const group of plan.participants) transaction.lockingGroups.add(group)
  let ask = requests.send(plan.coordinator, { type: 'txn-ask', id, ...(action !== undefined && { action }) }, { via, nextUs: askUs })
  const leadUs = Math.min(timing.maxAbortLeadUs, Math.floor((context.deadlineUs - startUs) / 4))
  let abortUs = action === undefined ? context.deadlineUs - leadUs : Number.POSITIVE_INFINITY
  while (ask.reply === null && !context.isOutOfTime) {
    if (context.nowUs >= abortUs) {
      requests.cancel(ask)
      ask = requests.send(plan.coordinator, { type: 'txn-ask', id, action: 'abort' }, { via })
      abortUs = Number.POSITIVE_INFINITY
    }
    if (context.nowUs - startUs >= timing.mapSuspectUs)
      for (const [key] of transaction.buffer.writes) locator.refresh(key, timing.mapSuspectUs)
    yield Math.min(abortUs, context.deadlineUs, context.nowUs + timing.mapSuspectUs)
  }
  for (const request of [...sent, ask]) requests.cancel(request)
  if (ask.reply === null) {
    context.recordTimeout({ code: 'no-outcome', waitsFor: `an outcome from the coordinator ${plan.coordinator}` })
    // The commit has timed out. Ask the coordinator to end it, so that its locks are released before they expire.
    requests.send(plan.coordinator, { type: 'txn-ask', id, action: action ?? 'abort' }, { expiresUs: context.nowUs + CLEANUP_US })
    transaction.release()
  } else if (ask.reply.type === 'txn-outcome') {
    if (typeof ask.reply.outcome === 'string') transaction.release()
    else transaction.lockingGroups.clear()
    const hasTimedOut = action === undefined && abortUs === Number.POSITIVE_INFINITY && ask.reply.outcome === 'aborted'
    if (hasTimedOut) failAfterEarlyAbort(context)
  }
  return ask.reply
}

function failAfterEarlyAbort(context: ClientContext): never {
  const rule = 'the client asks for an abort shortly before its timeout, so that the outcome is known'
  context.recordTimeout({ code: 'aborts-early', waitsFor: 'the commit', rule })
  const afterMs = Math.round((context.nowUs - context.startUs) / MS)
  throw new EarlyAbort(`${context.whyLate}; the transaction was aborted`, context.requests.waitsFor, afterMs)
}

function resultOf(context: ClientContext, { transaction, plan }: Commit, reply: TransactionReply | null): Result {
  const version = transaction.buffer.writes.length > 0 ? { version: transaction.ref.id } : null
  if (reply?.type !== 'txn-outcome') {
    const { waitsFor } = context.requests
    const why = waitsFor === '' ? `no outcome from the coordinator ${plan.coordinator} in time` : context.whyLate
    if (context.client.bug === 'unknown-as-fail') return { ...failure('timeout', why), ...(waitsFor !== '' && { waitsFor }) }
    return {
      outcome: 'info',
      code: 'timeout',
      why: `${why}; the transaction may still commit`,
      ...(waitsFor !== '' && { waitsFor }),
      ...(version && { facts: version }),
    }
  }
  const { outcome } = reply
  if (typeof outcome === 'string') return failure(outcome === 'moved' ? 'conflict' : outcome, ABORT_EXPLANATIONS[outcome])
  // Otherwise the client's next snapshot would be too early for this very commit.
  if (context.isBehindGroups) context.raiseSnapshots(outcome)
  context.noteOwnOperation(outcome)
  return { outcome: 'ok', facts: { ...version, timestamp: outcome } }
}
