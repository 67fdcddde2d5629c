/**
 * Periodically reruns a checker on the growing history, in the checker thread. Once found, a violation stays reported. A valid verdict says
 * how many operations it covers. When the history gets too long, only its beginning is checked.
 */
import type { CheckLimits, Verdict } from '../../../checkers/checker.ts'
import type { CheckRequest } from '../../../checkers/checker-worker.ts'
import { nothingJudged } from '../../../checkers/scope.ts'
import { liveRuleName } from '../../../events/history-verdicts.ts'
import type { InvariantRow } from '../../../protocol/display-types.ts'
import { messageOf } from '../../../util/error-message.ts'
import { checkInThread } from '../checking/checker-thread.ts'
import type { TimedVerdict } from '../checking/unchecked-operations.ts'

/** A prefix of the history that is known to have been written to the history file. */
export interface HistoryPrefix {
  readonly path: string
  readonly events: number
  readonly bytes: number
  /** The prefix has all events before this time. */
  readonly upToNs: number
}

const LIMITS: CheckLimits = { timeMs: 2_000, configurations: 200_000 }
/** Minimum time between checks, short enough for a stale read to show up quickly. */
const MIN_INTERVAL_MS = 1_500
/** After a check, wait this many times as long as it took, so that checking uses at most 5 % of a core. */
const IDLE_FACTOR = 20
/** If verdicts come less often than this, the check counts as lagging. */
const LAGGING_MS = 5_000
/** Limit on the events that these periodic checks cover, from the start of the history. The `check` command covers all events. */
const MAX_EVENTS = 20_000

/** Runs one check. Calls `onStart` when checking begins, so that thread startup is not counted as checking time. */
export type CheckFunction = (request: CheckRequest, onStart: () => void) => Promise<Verdict>

export class IncrementalChecker {
  readonly #checker: string
  readonly #check: CheckFunction
  #row: InvariantRow
  /** Length of the last checked prefix of the history. It is in bytes because the event count can run ahead of what the file holds. */
  #checkedBytes = 0
  /** The longest prefix of the history seen so far that has at most MAX_EVENTS events. */
  #longestPrefix: HistoryPrefix | null = null
  /** Number of operations in the last prefix that was valid. */
  #validOperations: number | null = null
  #latest: TimedVerdict | null = null
  #isTooLong = false
  /** When the running or the last check began. */
  #startedMs: number
  #running = false
  #lastCheck: Promise<void> = Promise.resolve()
  readonly #nowMs: () => number
  #nextMs: number

  constructor(checker: string, check: CheckFunction = checkInThread, nowMs: () => number = () => performance.now()) {
    this.#checker = checker
    this.#check = check
    this.#nowMs = nowMs
    this.#startedMs = nowMs()
    this.#nextMs = this.#startedMs + MIN_INTERVAL_MS
    this.#row = { name: liveRuleName(checker), holds: null, why: 'no operation was acknowledged' }
  }

  get row(): InvariantRow {
    return this.#row
  }

  /** The verdict of the last check; null before the first one ends. */
  get latest(): TimedVerdict | null {
    return this.#latest
  }

  /** Whether new operations wait long for a verdict, or get none because the history is too long. */
  get isLagging(): boolean {
    return this.#isTooLong || (this.#running ? this.#nowMs() : this.#nextMs) - this.#startedMs > LAGGING_MS
  }

  /** Runs the checker if it is due and the history has grown. Never rejects. */
  async poll(written: HistoryPrefix): Promise<void> {
    if (written.bytes === 0) return
    this.#isTooLong = written.events > MAX_EVENTS
    if (!this.#isTooLong) this.#longestPrefix = written
    if (this.#running || this.#row.holds === false || this.#nowMs() < this.#nextMs) return
    if (this.#longestPrefix !== null && this.#longestPrefix.bytes !== this.#checkedBytes) {
      this.#lastCheck = this.#checkPrefix(this.#longestPrefix)
      await this.#lastCheck
    } else if (this.#isTooLong) this.#setRow(null, this.#tooLongText())
  }

  /** Like `poll`, but waits for a running check, and not for the next one to be due. */
  async checkNow(written: HistoryPrefix): Promise<void> {
    await this.#lastCheck
    if (written.bytes <= this.#checkedBytes) return
    this.#nextMs = Math.min(this.#nextMs, this.#nowMs())
    await this.poll(written)
  }

  async #checkPrefix({ path, bytes, upToNs }: HistoryPrefix): Promise<void> {
    this.#running = true
    this.#checkedBytes = bytes
    this.#startedMs = this.#nowMs()
    let fromMs = this.#startedMs
    const onStart = (): void => {
      fromMs = this.#nowMs()
    }
    const verdict = await this.#check({ path, checker: this.#checker, limits: LIMITS, bytes }, onStart).catch((error: unknown) =>
      nothingJudged(`the checker crashed: ${messageOf(error)}`),
    )
    this.#latest = { verdict, atNs: upToNs }
    this.#applyVerdict(verdict)
    const nowMs = this.#nowMs()
    this.#nextMs = nowMs + Math.max(MIN_INTERVAL_MS, IDLE_FACTOR * (nowMs - fromMs))
    this.#running = false
  }

  #applyVerdict({ verdict, why, operations }: Verdict): void {
    if (verdict === 'invalid') this.#setRow(false, why)
    else if (verdict === 'unknown') this.#setRow(null, why)
    else if (operations > 0) {
      this.#validOperations = operations
      this.#setRow(true, `${operations} operation${operations === 1 ? '' : 's'}`)
    }
  }

  #tooLongText(): string {
    const rest = `check ${this.#checker} judges`
    return this.#validOperations === null
      ? `too large to check while running; ${rest} it`
      : `first ${this.#validOperations} operations pass; ${rest} all`
  }

  #setRow(holds: boolean | null, why: string): void {
    this.#row = { name: this.#row.name, holds, why }
  }
}
