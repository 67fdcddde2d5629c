/** A client's session: which operation is allowed in which state of its transaction, and the retries of whole transactions. */

import { isTableOperation } from '../../../../models/tables/table-schema.ts'
import { parseBody, type TransactionBody } from '../../../../models/transaction-bodies.ts'
import {
  COMMIT_STOPS,
  ISOLATION_LEVELS,
  type IsolationLevel,
  TRANSACTION_CONTROLS,
  WHOLE_TRANSACTIONS,
  whyNotAStep,
} from '../../../../models/transactions.ts'
import type { Operation } from '../../../../protocol/machine.ts'
import { isTooLarge } from '../../../../protocol/size-limits.ts'
import { MS } from '../../../../protocol/time.ts'
import { tableOfKey, whyReserved } from '../../tables/reserved-keys.ts'
import { isFragmentScanKey } from '../../tables/rows/row-keys.ts'
import { parseRowRecord } from '../../tables/rows/row-record.ts'
import { MAX_TIMESTAMP } from '../messages.ts'
import type { ClientContext } from './client-context.ts'
import { abortCommit, commit, type HeldCommit, resumeCommit } from './commit.ts'
import { isDataOperation, runDataOperation, SIZE_LIMITS } from './data-operations.ts'
import { readKeys } from './key-reader.ts'
import { catching, EarlyAbort, failure, type Result, type Steps, TransactionError } from './steps.ts'
import { runStatement } from './table-statements.ts'
import { Transaction } from './transaction.ts'

const TRANSACTION_OPERATIONS: ReadonlySet<string> = new Set([...TRANSACTION_CONTROLS, ...WHOLE_TRANSACTIONS])
/** The failures after which a whole transaction is tried again. */
const RETRIED_CODES: readonly (string | undefined)[] = ['wounded', 'conflict', 'expired', 'aborted', 'too-old']
/** The pause before a retry is random, up to a bound that doubles from the first value to the second. */
const FIRST_BACKOFF_US = 2 * MS
const MAX_BACKOFF_US = 64 * MS
const HEARTBEATS_PER_TIMEOUT = 5
const MIN_HEARTBEAT_US = 10 * MS

export class Session {
  readonly #context: ClientContext
  /** The open transaction, or the current attempt of a whole transaction. */
  #transaction: Transaction | null = null
  /** Why the open transaction can no longer commit, or null. */
  #doomedBy: string | null = null
  #held: HeldCommit | null = null
  #lastHeartbeatUs = 0

  constructor(context: ClientContext) {
    this.#context = context
  }

  /** Whether the session must run the operation. All others are plain operations. */
  handles({ f, options }: Operation): boolean {
    if (TRANSACTION_OPERATIONS.has(f) || (f === 'get' && options?.at !== undefined)) return true
    return this.#transaction !== null && (isDataOperation(f) || isTableOperation(f))
  }

  *run(operation: Operation): Steps<Result> {
    const { f } = operation
    const transaction = this.#transaction
    if (transaction === null) return yield* this.#runWithoutTransaction(operation)
    if (this.#held !== null) return yield* this.#runWhileHeld(f, this.#held)
    if (f === 'begin') return failure('in-transaction', 'this client has an open transaction; commit or abort it first')
    if (f === 'go') return failure('no-transaction', 'there is no paused commit to resume; "commit stop=prepared" pauses a commit')
    if (f === 'commit' || f === 'abort') {
      const result = f === 'commit' ? yield* this.#commit(transaction, operation) : { outcome: 'ok' as const }
      if (this.#held === null) yield* this.#close(transaction)
      return result
    }
    const misplaced = whyNotAStep(f, operation.options)
    if (misplaced !== null) return failure('in-transaction', misplaced)
    if (this.#doomedBy !== null) return failure('aborted', `the transaction has failed: ${this.#doomedBy}; abort it, and begin again`)
    const result = yield* catching(this.#runInside(transaction, operation))
    if (!(result instanceof TransactionError)) return result
    this.#doomedBy = result.message
    transaction.release()
    return failureOf(result)
  }

  /** Sends the heartbeats that keep the transaction's locks and hold alive, if they are due. Returns when the next ones are due. */
  sendHeartbeats(): number {
    const { nowUs, options, requests, sends } = this.#context
    const transaction = this.#transaction
    if (transaction === null || transaction.lockingGroups.size === 0) {
      this.#lastHeartbeatUs = Number.POSITIVE_INFINITY
      return Number.POSITIVE_INFINITY
    }
    const intervalUs = Math.max(MIN_HEARTBEAT_US, Math.floor(options.timeoutUs / HEARTBEATS_PER_TIMEOUT))
    this.#lastHeartbeatUs = Math.min(this.#lastHeartbeatUs, nowUs)
    if (nowUs >= this.#lastHeartbeatUs + intervalUs) {
      this.#lastHeartbeatUs = nowUs
      const message = { type: 'txn-heartbeat', id: transaction.ref.id }
      const targets = new Set([...transaction.lockingGroups, ...(this.#held === null ? [] : [this.#held.plan.coordinator])])
      for (const target of targets) for (const to of requests.serversOf(target)) sends.push({ to, message })
    }
    return this.#lastHeartbeatUs + intervalUs
  }

  *#runWithoutTransaction(operation: Operation): Steps<Result> {
    const { f, options = {} } = operation
    if (f === 'get') return failureOr(yield* catching(this.#readAtTimestamp(operation)))
    if (f === 'commit' || f === 'abort' || f === 'go')
      return failure('no-transaction', 'this client has no open transaction; type "begin" to start one')
    const isolation = ISOLATION_LEVELS.find((level) => level === (options.isolation ?? this.#context.options.isolation))
    if (isolation === undefined)
      return failure('malformed', `isolation must be one of ${ISOLATION_LEVELS.join(', ')}, not ${options.isolation}`)
    if (f === 'begin') {
      this.#transaction = new Transaction(this.#context, { isolation, isReadOnly: (options['read-only'] ?? 'off') !== 'off' })
      return { outcome: 'ok', facts: { txn: this.#transaction.ref.id, isolation } }
    }
    const body = this.#bodyOf(operation)
    return 'outcome' in body ? body : yield* this.#runWhole(body, isolation)
  }

  *#runWhileHeld(f: string, held: HeldCommit): Steps<Result> {
    const canAbort = held.step === 'prepared'
    if (f !== 'go' && !(f === 'abort' && canAbort))
      return failure(
        'in-transaction',
        `this client's commit is paused at the step "${held.step}"; type "go" to resume it${canAbort ? ', or "abort" to cancel it' : ''}`,
      )
    const result = yield* f === 'go' ? resumeCommit(this.#context, held) : abortCommit(this.#context, held)
    yield* this.#close(held.transaction)
    return result
  }

  *#runInside(transaction: Transaction, operation: Operation): Steps<Result> {
    const { f, key, options = {} } = operation
    if (isTableOperation(f)) return yield* runStatement(this.#context, transaction, f, operation)
    if (!isDataOperation(f)) {
      const body = this.#bodyOf(operation)
      return 'outcome' in body ? body : yield* body.run(transaction)
    }
    const unsupported = ['at', 'fence'].find((name) => options[name] !== undefined)
    if (unsupported !== undefined) return failure('in-transaction', `${unsupported}= does not work in a transaction; commit or abort first`)
    const why = whyReserved(operation, this.#context.client.settings)
    if (why !== null) return failure('refused', why)
    if (isFragmentScanKey(key)) return failure('refused', `${key} stands for all rows of a fragment; in a transaction, use select`)
    return this.#withoutRowMetadata(key, yield* runDataOperation(transaction, operation))
  }

  *#commit(transaction: Transaction, { options = {} }: Operation): Steps<Result> {
    if (this.#doomedBy !== null) return failure('aborted', `nothing was written, because the transaction had failed: ${this.#doomedBy}`)
    const stop = COMMIT_STOPS.find((step) => step === options.stop)
    if (stop !== options.stop)
      return failure('malformed', `the option stop= must be ${COMMIT_STOPS.join(' or ')}; the transaction was aborted`)
    const result = failureOr(yield* catching(commit(this.#context, transaction, stop)))
    if ('outcome' in result) return result
    this.#held = result
    return { outcome: 'ok', facts: { held: result.step } }
  }

  /** Ends the transaction, and gives its groups a moment to release any locks that are left. */
  *#close(transaction: Transaction): Steps<void> {
    const context = this.#context
    const releases = transaction.release()
    this.#transaction = this.#held = this.#doomedBy = null
    const endUs = Math.min(context.deadlineUs, context.nowUs + context.timing.releaseWaitUs)
    while (releases.some(({ reply }) => reply === null) && context.nowUs < endUs && !context.isOutOfTime) yield endUs
  }

  /** Runs a body as a transaction of its own. After a conflict it begins again, with new reads and the same age, until the deadline. */
  *#runWhole(body: TransactionBody, isolation: IsolationLevel): Steps<Result> {
    const context = this.#context
    let age: number | undefined
    for (let backoffUs = FIRST_BACKOFF_US; ; backoffUs = Math.min(2 * backoffUs, MAX_BACKOFF_US)) {
      const transaction = new Transaction(context, { isolation, isReadOnly: body.isReadOnly }, age)
      age = transaction.ref.age
      this.#transaction = transaction
      const result = failureOr(yield* catching(this.#attempt(body, transaction)))
      transaction.release()
      this.#transaction = null
      if (result.outcome !== 'fail' || !RETRIED_CODES.includes(result.code)) return result
      yield* context.sleep(context.client.random.between(backoffUs / 2, backoffUs))
      if (context.isOutOfTime) return result
      context.attempts++
    }
  }

  *#attempt(body: TransactionBody, transaction: Transaction): Steps<Result> {
    const result = yield* body.run(transaction)
    const facts = { isolation: transaction.isolation, ...result.facts }
    if (result.outcome !== 'ok') return { ...result, facts }
    // Without `stop`, a commit is never held.
    const committed = (yield* commit(this.#context, transaction)) as Result
    if (committed.outcome === 'fail') return committed
    // The facts of a commit without an answer tell a checker what the transaction has written if it did commit.
    return { ...(committed.outcome === 'ok' && result), ...committed, facts: { ...facts, ...committed.facts } }
  }

  #bodyOf(operation: Operation): TransactionBody | Result {
    const body = parseBody(operation)
    if (typeof body === 'string') return failure('malformed', body)
    for (const key of body.keys) {
      if (isTooLarge(key, null)) return failure('too-large', SIZE_LIMITS)
      const why = whyReserved({ f: 'put', key }, this.#context.client.settings)
      if (why !== null) return failure('refused', why)
    }
    return body
  }

  /** A snapshot read at a timestamp that the user chose (Spanner §4.1.3). */
  *#readAtTimestamp({ key, options = {} }: Operation): Steps<Result> {
    const at = /^\d+$/.test(options.at ?? '') ? Number(options.at) : MAX_TIMESTAMP
    if (at >= MAX_TIMESTAMP) return failure('malformed', `the option at= takes the timestamp of a commit, not ${options.at}`)
    if (isTooLarge(key, null)) return failure('too-large', SIZE_LIMITS)
    const why = whyReserved({ f: 'get', key }, this.#context.client.settings)
    if (why !== null) return failure('refused', why)
    const txn = { id: this.#context.nextAttemptId(), age: 0 }
    const read = (yield* readKeys(this.#context, [key], { needsEntry: true, fieldsFor: () => ({ txn, at, chosen: true }) })).get(key)
    return this.#withoutRowMetadata(key, { outcome: 'ok', value: read?.value ?? null, ...(read && { facts: { version: read.version } }) })
  }

  /** A `get` of a table row shows only its columns, as it does outside a transaction. */
  #withoutRowMetadata(key: string, result: Result): Result {
    const isRow = tableOfKey(key, this.#context.client.settings) !== null && !isFragmentScanKey(key)
    return isRow && typeof result.value === 'string' ? { ...result, value: parseRowRecord(result.value).columns } : result
  }
}

function failureOr<T>(result: T | TransactionError): T | Result {
  return result instanceof TransactionError ? failureOf(result) : result
}

function failureOf(error: TransactionError): Result {
  const { code, message, waitsFor } = error
  const result = { ...failure(code, message), ...(waitsFor !== '' && { waitsFor }) }
  return error instanceof EarlyAbort ? { ...result, details: { abortedAfterMs: error.afterMs } } : result
}
