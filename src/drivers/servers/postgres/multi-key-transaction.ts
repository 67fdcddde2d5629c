/** One multi-key transaction on one PostgreSQL connection: its steps, its size limits, and the heartbeats that keep it open. */
import { MAX_TRANSACTION_BYTES, MAX_TRANSACTION_KEYS } from '../../../models/transactions.ts'
import { classifyError, type PostgresError, withTransactionCode } from '../../../modes/postgres/error-table.ts'
import { isTooLarge, utf8Length } from '../../../protocol/size-limits.ts'
import type { Outcome } from '../types.ts'
import type { Connection } from './connection.ts'
import { computeWrite, type KeyRequest, lockRow, readRow, storeRow } from './key-value.ts'
import { beginStatements, lockTimeoutStatement, rollBack, sendCommit, type TransactionOptions } from './transaction.ts'

/** How many heartbeats a client sends within the server's idle timeout. */
const HEARTBEATS_PER_TIMEOUT = 4

export interface MultiKeyOptions extends TransactionOptions {
  /** The transaction's name, unique in the run. It is also the version of all that the transaction writes. */
  readonly name: string
  readonly idleTimeoutMs: number
  /** Whether another server has been promoted since the transaction began. */
  hasPrimaryChanged(): boolean
}

export class MultiKeyTransaction {
  readonly options: MultiKeyOptions
  /** The keys whose rows the transaction has locked. */
  readonly lockedKeys = new Set<string>()
  /** The process id of the server's backend, once the transaction has begun. */
  backendPid: string | null = null
  readonly #connection: Connection
  readonly #usedKeys = new Set<string>()
  /** The size of each written key with its latest value, in bytes. */
  readonly #writtenBytes = new Map<string, number>()
  #timeoutMs: number
  #failure: Outcome | null = null
  #wasCommitSent = false
  #hasEnded = false
  #heartbeatTimer: NodeJS.Timeout | undefined
  /** The latest heartbeat. A connection runs one query at a time, so the next step waits for it. */
  #heartbeat: Promise<unknown> = Promise.resolve()

  constructor(connection: Connection, options: MultiKeyOptions) {
    this.#connection = connection
    this.options = options
    this.#timeoutMs = options.timeoutMs
  }

  /** The error that has doomed the transaction, or null while it can still commit. */
  get failure(): Outcome | null {
    return this.#failure
  }

  get wasCommitSent(): boolean {
    return this.#wasCommitSent
  }

  /** Whether the server has confirmed the end of the transaction. Without that, it may hold its locks even though it is doomed. */
  get hasEnded(): boolean {
    return this.#hasEnded
  }

  begin(): Promise<Outcome> {
    const { name, isolation } = this.options
    return this.#guard(async () => {
      // At SERIALIZABLE a sequential scan, which the planner prefers for a small table, counts as a read of every key.
      await this.#connection.query(`${beginStatements(this.options)}; SET LOCAL enable_seqscan = off`)
      // PostgreSQL takes the snapshot at the first query, not at BEGIN. This query makes it the state at `begin`.
      this.backendPid = (await this.#connection.query('SELECT pg_backend_pid() AS pid'))[0]?.pid ?? null
      return { outcome: 'ok', facts: { txn: name, isolation } }
    })
  }

  /** Performs a key-value operation. A refusal by the client itself, as of a `cas` or for the size, does not doom the transaction. */
  step(request: KeyRequest, timeoutMs = this.#timeoutMs): Promise<Outcome> {
    return this.#guard(async () => {
      const { f, key, value } = request
      if (isTooLarge(key, value)) return tooLarge('a key is at most 256 bytes and a value 64 kB')
      if (this.#usedKeys.size === MAX_TRANSACTION_KEYS && !this.#usedKeys.has(key))
        return tooLarge(`a transaction may use at most ${MAX_TRANSACTION_KEYS} keys, but this one would use more`)
      this.#usedKeys.add(key)
      if (timeoutMs !== this.#timeoutMs) await this.#connection.query(lockTimeoutStatement(timeoutMs))
      this.#timeoutMs = timeoutMs
      if (f !== 'get') return this.#write(request)
      const row = await readRow(this.#connection, key)
      return { outcome: 'ok', value: row.value, ...this.#factsOfRead(key, row.version) }
    })
  }

  commit(): Promise<Outcome> {
    return this.#guard(async () => {
      this.#wasCommitSent = true
      const outcome = withTransactionCode(await sendCommit(this.#connection))
      this.#hasEnded = !this.#connection.isClosed
      if (outcome.outcome === 'fail') this.#failure = outcome
      return outcome.outcome === 'ok' && this.#writtenBytes.size > 0 ? { ...outcome, facts: { version: this.options.name } } : outcome
    })
  }

  /** Rolls the transaction back, which frees its locks, and returns `failure`. No statement of it is sent afterwards. */
  async doom(failure: Outcome): Promise<Outcome> {
    await this.#stopHeartbeats()
    if (this.#failure !== null) return failure
    this.#failure = failure
    await rollBack(this.#connection)
    this.#hasEnded = !this.#connection.isClosed
    return failure
  }

  /** Dooms the transaction by closing its connection, for a client that cannot wait for the server. */
  disconnect(failure: Outcome): void {
    clearTimeout(this.#heartbeatTimer)
    this.#failure ??= failure
    this.#connection.close()
  }

  /** Keeps the transaction open until its next step. If the heartbeats do not reach the server, its idle timeout frees the locks. */
  keepAlive(): void {
    clearTimeout(this.#heartbeatTimer)
    if (this.#failure !== null || this.#connection.isClosed) return
    const beat = (): void => {
      if (this.options.hasPrimaryChanged()) {
        this.disconnect(PRIMARY_CHANGED)
        return
      }
      const timer = this.#heartbeatTimer
      // An empty query restarts the idle timeout, and reads nothing.
      this.#heartbeat = this.#connection.query(';').then(
        () => this.#heartbeatTimer === timer && this.keepAlive(),
        (error: PostgresError) => this.disconnect(this.#failureOf(error)),
      )
    }
    this.#heartbeatTimer = setTimeout(beat, this.options.idleTimeoutMs / HEARTBEATS_PER_TIMEOUT).unref()
  }

  async #write(request: KeyRequest): Promise<Outcome> {
    const { f, key } = request
    const connection = this.#connection
    const before = f === 'put' ? null : await lockRow(connection, key)
    if (before !== null) this.lockedKeys.add(key)
    const facts = before === null || f === 'del' ? {} : this.#factsOfRead(key, before.version)
    const { result, after } = computeWrite(request, before?.value ?? null)
    const outcome = result.outcome === 'ok' ? (this.#reserveBytes(key, after) ?? result) : result
    // After a refused write of an absent key, this deletes the empty row that `lockRow` has made.
    if (outcome.outcome !== 'ok' && before?.value === null) await storeRow(connection, key, before)
    if (outcome.outcome === 'ok') {
      await storeRow(connection, key, { value: after, version: this.options.name })
      this.lockedKeys.add(key)
    }
    return { ...outcome, ...facts }
  }

  /** Counts a write toward the transaction's limit. Returns the refusal if it does not fit, or null. */
  #reserveBytes(key: string, value: string | null): Outcome | null {
    const size = utf8Length(key) + utf8Length(value ?? '')
    const total = [...this.#writtenBytes].reduce((sum, [other, bytes]) => (other === key ? sum : sum + bytes), size)
    if (total > MAX_TRANSACTION_BYTES)
      return tooLarge(`a transaction may write at most ${MAX_TRANSACTION_BYTES} bytes, but this one would write ${total}`)
    this.#writtenBytes.set(key, size)
    return null
  }

  #factsOfRead(key: string, version: string): Pick<Outcome, 'facts'> {
    return this.#writtenBytes.has(key) ? {} : { facts: { version } }
  }

  /** Runs `work` if the transaction can still commit, and dooms it on any error. Never rejects. */
  async #guard(work: () => Promise<Outcome>): Promise<Outcome> {
    // The old primary may be out of reach, so the transaction waits for no answer from it.
    if (this.options.hasPrimaryChanged()) this.disconnect(PRIMARY_CHANGED)
    await this.#stopHeartbeats()
    if (this.#connection.isClosed) this.disconnect(this.#failureOf({ message: 'the connection was closed' }))
    if (this.#failure !== null) return this.#failure
    return work().catch((error: PostgresError) => this.doom(this.#failureOf(error)))
  }

  #stopHeartbeats(): Promise<unknown> {
    clearTimeout(this.#heartbeatTimer)
    this.#heartbeatTimer = undefined
    return this.#heartbeat
  }

  /** Classifies an error before COMMIT. The reason that the server gave for closing the connection says more than a later query's error. */
  #failureOf(error: PostgresError): Outcome {
    return withTransactionCode(classifyError(error.severity === undefined ? (this.#connection.closingError ?? error) : error, false))
  }
}

const PRIMARY_CHANGED: Outcome = { outcome: 'fail', code: 'aborted', why: 'the transaction was aborted because the primary changed' }

function tooLarge(why: string): Outcome {
  return { outcome: 'fail', code: 'too-large', why }
}
