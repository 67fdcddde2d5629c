/** Derives health from the outcomes of the clients' own operations. The probe only reads, and adds no load, so it cannot show this. */
import type { ObservedHealth } from './health-rules.ts'

export interface FinishedOperation {
  readonly f: string
  readonly client?: string | undefined
  /** The error code; null if the operation succeeded. */
  readonly error: string | null
  /** Set if the error is a working system's answer, such as the conflict of a `cas`. */
  readonly isAnswer?: boolean
  readonly isOfLoad?: boolean
  /** Set for an operation that the mode declares. */
  readonly isReadOnly?: boolean
  readonly timeoutMs: number
  readonly startMs: number
  readonly endMs: number
}

type OperationKind = 'reads' | 'writes' | 'requests'

const WRITES: readonly string[] = ['put', 'del', 'cas', 'add', 'mul', 'append']
/** The codes with which a client gives up on reaching a server that can answer. */
const OUTAGE_CODES: readonly string[] = [
  'timeout',
  'no-leader',
  'no-primary',
  'no-quorum',
  'not-here',
  'unreachable',
  'connection-lost',
  'no-map',
  'no-place',
  'no-server',
]
/** With a shorter timeout, a single operation can fail in a working cluster. */
const MIN_TIMEOUT_MS = 1_000
/** Failures count once they have gone on for this long. It is longer than an election, so that a leader change is not an outage. */
const MIN_FAILING_MS = 2_000
/** Without an active fault, failures count only for this long, since nothing may follow that would show their end. */
const EXPIRY_MS = 2_000
/** A single refusal can be by design. This many are not. */
const MIN_REPEATS = 3
/** One of a mode's own operations may time out by design, as when it waits for a lock. */
const MIN_TIMEOUTS = 2
/** Failures between successes count while they are at least this share of the operations. */
const MIN_FAILING_SHARE = 0.05
/** This many failures without any success between them are an outage, even if the probe is answered. */
const OUTAGE_FAILURES = 10
/**
 * `MIN_REPEATS` failures that span this time are an outage too. It is longer than one client timeout. Without a load, the outage ends
 * this long after the last failure.
 */
const OUTAGE_MS = 5_000

export function isOutageCode(code: string | null | undefined): boolean {
  return code != null && OUTAGE_CODES.includes(code)
}

/** Whether the operation got no service, although it waited long enough for a working cluster. */
export function isUnserved({ error, isAnswer, timeoutMs }: FinishedOperation): boolean {
  return error !== null && isAnswer !== true && timeoutMs >= MIN_TIMEOUT_MS
}

interface FailureRun {
  readonly startMs: number
  readonly firstEndMs: number
  readonly count: number
  readonly latest: FinishedOperation
}

export interface FailureContext {
  readonly nowMs: number
  readonly hasFaults: boolean
  readonly hasLoad: boolean
  readonly hasProbe: boolean
  /** Whether the prediction is worse than healthy, so that one failure is enough to confirm it. */
  readonly areExpected: boolean
}

export class OperationEvidence {
  /** The time of the latest fault or repair. */
  #sinceMs = Number.NEGATIVE_INFINITY
  /** The failures since the last success of each kind. */
  readonly #failures = new Map<OperationKind, FailureRun>()
  /** The load's failures since the last served operation of any kind. */
  #consecutive: FailureRun | undefined
  /** The failed writes since the last write that succeeded. A conflict stores nothing, so it does not end them. */
  #writes: FailureRun | undefined
  /** The failures since their share was last too small, and the number of operations that were served meanwhile. */
  #frequent: FailureRun | undefined
  #servedMeanwhile = 0
  /** Whether all operations of the run were reads; undefined before the first. */
  #hasOnlyReads: boolean | undefined
  #hasRead = false
  #hasWritten = false
  readonly #failedClients = new Set<string | undefined>()
  readonly #isClientServed = new Map<string | undefined, boolean>()

  /** Forgets the operations that began before `nowMs`. A load that gets no service counts until it does, since overload outlasts a repair. */
  reset(nowMs: number): void {
    this.#sinceMs = nowMs
    this.#failures.clear()
    if (this.#writes?.latest.isOfLoad !== true) this.#writes = undefined
    this.#hasRead = false
    this.#hasWritten = false
    this.#isClientServed.clear()
    this.#failedClients.clear()
    this.#frequent = undefined
  }

  add(operation: FinishedOperation): void {
    const { f, client, error, isAnswer, isOfLoad, isReadOnly, startMs } = operation
    const kind = f === 'get' || isReadOnly === true ? 'reads' : WRITES.includes(f) ? 'writes' : 'requests'
    this.#hasOnlyReads = kind === 'reads' && this.#hasOnlyReads !== false
    const isServed = error === null || isAnswer === true
    if (isServed) this.#consecutive = undefined
    else if (isOfLoad === true) this.#consecutive = extended(this.#consecutive, operation)
    const isWrite = kind === 'writes' || isReadOnly === false
    if (isWrite && error === null) this.#writes = undefined
    else if (isWrite && !isServed && (isOfLoad === true || this.#isTypedOutage(operation))) this.#writes = extended(this.#writes, operation)
    if (startMs < this.#sinceMs) return
    if (isServed) {
      this.#failures.delete(kind)
      this.#hasRead ||= error === null && kind === 'reads'
      this.#hasWritten ||= error === null && isWrite
      this.#isClientServed.set(client, true)
      this.#servedMeanwhile++
      const failed = this.#frequent?.count ?? 0
      if (failed / (failed + this.#servedMeanwhile) < MIN_FAILING_SHARE) this.#frequent = undefined
    } else if (isUnserved(operation) || isOfLoad === true) {
      this.#failedClients.add(client)
      if (kind !== 'writes') this.#isClientServed.set(client, false)
      this.#failures.set(kind, extended(this.#failures.get(kind), operation))
      this.#frequent = extended(this.#frequent, operation, true)
      if (this.#frequent.count === 1) this.#servedMeanwhile = 0
    }
  }

  #isTypedOutage(operation: FinishedOperation): boolean {
    return operation.startMs >= this.#sinceMs && isUnserved(operation) && isOutageCode(operation.error)
  }

  /** Whether an operation of the client has failed since the latest change. */
  hasFailed(client: string): boolean {
    return this.#failedClients.has(client)
  }

  /** Whether the client's latest operation was served; undefined if none tells. A failed write does not, since reads may still work. */
  isServed(client: string): boolean | undefined {
    return this.#isClientServed.get(client)
  }

  /** Whether a write has succeeded, and none has failed since. */
  get writesSucceed(): boolean {
    return this.#hasWritten && !this.#failures.has('writes') && !this.#failures.has('requests')
  }

  /** Whether the clients have used the cluster, but have never tried to write. */
  get hasOnlyReads(): boolean {
    return this.#hasOnlyReads === true
  }

  /** Whether a read has succeeded, and none has failed since. */
  get readsSucceed(): boolean {
    return this.#hasRead && !this.#failures.has('reads')
  }

  /** Whether an operation has been served, and no kind of operation is failing. */
  get areAllServed(): boolean {
    return this.#isClientServed.size > 0 && this.#failures.size === 0
  }

  /** Whether several clients have failed, and none was served. A single client may just insist on a node that is cut off. */
  get areNoneServed(): boolean {
    return this.#failedClients.size > 1 && ![...this.#isClientServed.values()].includes(true)
  }

  /** Returns the best health that the failures allow; null if they allow any. */
  limit(context: FailureContext): ObservedHealth | null {
    for (const [kind, run] of [
      ['requests', this.#consecutive],
      ['writes', this.#writes],
    ] as const)
      if (run !== undefined && this.#isOutage(run, context))
        return { state: 'unhealthy', why: `all of the latest ${kind} failed (${run.latest.error})` }
    const lasting = [...this.#failures].filter(([kind, run]) => this.#isLasting(kind, run, context))
    const kinds = lasting.map(([kind]) => kind).join(' and ')
    if (lasting[0] !== undefined) return { state: 'degraded', why: `the latest ${kinds} failed (${lasting[0][1].latest.error})` }
    const some = this.#frequent
    if (some === undefined || some.count < MIN_REPEATS || !isRecent(some, context)) return null
    return some.latest.endMs - some.firstEndMs < MIN_FAILING_MS
      ? null
      : { state: 'degraded', why: `some requests fail (${some.latest.error})` }
  }

  #isOutage(run: FailureRun, context: FailureContext): boolean {
    const { nowMs, hasFaults, hasLoad, hasProbe } = context
    const isLong = run.count >= MIN_REPEATS && durationMs(run) >= OUTAGE_MS
    const isDense = run.count >= (hasProbe ? OUTAGE_FAILURES : MIN_REPEATS) && durationMs(run) >= MIN_FAILING_MS
    if (hasLoad) return (isLong || isDense) && isRecent(run, context)
    return isLong && run.latest.startMs >= this.#sinceMs && nowMs - run.latest.endMs < (hasFaults ? OUTAGE_MS : EXPIRY_MS)
  }

  #isLasting(kind: OperationKind, run: FailureRun, context: FailureContext): boolean {
    // A mode's own operation may be refused by design, but a `put` or `get` is not.
    const isOwn = run.latest.f !== 'get' && kind !== 'writes'
    const isRepeated = run.latest.isOfLoad !== true && run.count >= MIN_REPEATS
    if (isRepeated) return context.hasFaults || isRecent(run, context) || !isOwn
    if (!context.hasFaults && !isRecent(run, context)) return false
    const neededTimeouts = isOwn && !context.hasFaults ? MIN_TIMEOUTS : 1
    const needed = isOutageCode(run.latest.error) ? neededTimeouts : MIN_REPEATS
    return context.areExpected || (durationMs(run) >= MIN_FAILING_MS && Math.max(run.count, this.#consecutive?.count ?? 0) >= needed)
  }
}

function durationMs({ startMs, latest }: FailureRun): number {
  return latest.endMs - startMs
}

/** While all clients of a load wait, its next failure comes only after a whole timeout. */
function isRecent({ latest }: FailureRun, { nowMs, hasLoad }: FailureContext): boolean {
  return nowMs - latest.endMs < EXPIRY_MS + (hasLoad ? latest.endMs - latest.startMs : 0)
}

/** With `endsAtPause`, a failure that began long after the previous one starts a new run. A person may pause for any time. */
function extended(run: FailureRun | undefined, latest: FinishedOperation, endsAtPause = latest.isOfLoad === true): FailureRun {
  if (run !== undefined && !(endsAtPause && latest.startMs - run.latest.endMs >= EXPIRY_MS)) return { ...run, count: run.count + 1, latest }
  return { startMs: latest.startMs, firstEndMs: latest.endMs, count: 1, latest }
}
