/** Tracks what the clients' own reads and writes have shown since the latest fault or repair. The probe only reads, so it cannot show this. */

export interface FinishedOperation {
  readonly f: string
  readonly client?: string | undefined
  /** The error code; null if the operation succeeded. */
  readonly error: string | null
  readonly timeoutMs: number
  readonly startMs: number
  readonly endMs: number
}

type OperationKind = 'reads' | 'writes' | 'requests'

const WRITES: readonly string[] = ['put', 'del', 'cas', 'add', 'mul', 'append']
/** The codes with which a cluster fails to serve. Other errors, such as a `cas` that finds another value, are answers. */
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
/** With a shorter timeout, an operation can fail in a working cluster. */
const MIN_TIMEOUT_MS = 1_000
/** Failures count once they have gone on for this long. It is longer than an election, so that a leader change is not an outage. */
const MIN_FAILING_MS = 2_000
/** Without an active fault, failures count only for this long, since nothing may follow that would show their end. */
const EXPIRY_MS = 2_000

export function isOutageCode(code: string | null | undefined): boolean {
  return code != null && OUTAGE_CODES.includes(code)
}

/** Whether the operation got no service, although it waited long enough for a working cluster. */
export function isUnserved({ error, timeoutMs }: FinishedOperation): boolean {
  return isOutageCode(error) && timeoutMs >= MIN_TIMEOUT_MS
}

interface FailureRun {
  readonly startMs: number
  readonly endMs: number
  readonly error: string
}

interface FailureContext {
  readonly nowMs: number
  readonly hasFaults: boolean
  /** Whether the prediction is worse than healthy, so that one failure is enough to confirm it. */
  readonly areExpected: boolean
}

export class OperationEvidence {
  #sinceMs = Number.NEGATIVE_INFINITY
  /** The failures since the last success of each kind. */
  readonly #failures = new Map<OperationKind, FailureRun>()
  readonly #succeeded = new Set<OperationKind>()
  readonly #isClientServed = new Map<string | undefined, boolean>()

  /** Forgets all operations that began before `nowMs`. */
  reset(nowMs: number): void {
    this.#sinceMs = nowMs
    this.#failures.clear()
    this.#succeeded.clear()
    this.#isClientServed.clear()
  }

  add(operation: FinishedOperation): void {
    const { f, client, error, startMs, endMs } = operation
    const kind = f === 'get' ? 'reads' : WRITES.includes(f) ? 'writes' : 'requests'
    if (startMs < this.#sinceMs) return
    if (error === null) {
      this.#failures.delete(kind)
      this.#succeeded.add(kind)
      this.#isClientServed.set(client, true)
    } else if (isUnserved(operation)) {
      if (kind !== 'writes') this.#isClientServed.set(client, false)
      this.#failures.set(kind, { startMs: this.#failures.get(kind)?.startMs ?? startMs, endMs, error })
    }
  }

  /** Whether the client's latest operation was served; undefined if none tells. A failed write does not, since reads may still work. */
  isServed(client: string): boolean | undefined {
    return this.#isClientServed.get(client)
  }

  /** Whether a write has succeeded, and none has failed since. */
  get writesSucceed(): boolean {
    return this.#succeeded.has('writes') && !this.#failures.has('writes')
  }

  /** Describes the operations that keep failing; null if there are none. */
  describeFailures({ nowMs, hasFaults, areExpected }: FailureContext): string | null {
    const lasting = [...this.#failures].filter(
      // A mode's own request may wait by design, as for a lock, so its failure counts only under a fault.
      ([kind, { startMs, endMs }]) =>
        (areExpected || ((hasFaults || kind !== 'requests') && endMs - startMs >= MIN_FAILING_MS)) &&
        (hasFaults || nowMs - endMs < EXPIRY_MS),
    )
    const [first] = lasting
    return first === undefined ? null : `the latest ${lasting.map(([kind]) => kind).join(' and ')} failed (${first[1].error})`
  }
}
