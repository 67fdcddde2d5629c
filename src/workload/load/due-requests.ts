/** Counts the requests that a rate has made due for one group of clients, and gives up those that are too late. */

const NS_PER_SECOND = 1_000_000_000
/** A request that is sent within this time counts as punctual. The load's own timer causes less. */
export const PUNCTUAL_NS = 10e6
/** A load gives up the requests that are overdue by more than this. */
export const MAX_OVERDUE_NS = 1e9

/** Requests that were due at even intervals in a span of time, and were not sent. */
export interface UnsentRequests {
  readonly fromNs: number
  readonly toNs: number
  /** The number of requests: the span times the rate, and so possibly a fraction. */
  readonly count: number
  /** The zone whose clients should have sent them. Undefined without zones. */
  readonly zone?: string | undefined
}

export class DueRequests {
  readonly #zone: string | undefined
  /** Requests per second; 0 means no limit. */
  #rate = 0
  /** When the current rate began. `#issued` counts from then. */
  #startNs = 0
  #issued = 0
  /** The last time at which a client had nothing to send. No request was due before it. */
  #idleNs = 0
  #unsent: UnsentRequests[] = []

  constructor(zone: string | undefined) {
    this.#zone = zone
  }

  /** `headStart` is the part of the first interval that counts as over, from 0 to 1. */
  start(nowNs: number, rate: number, headStart: number): void {
    this.#rate = rate
    this.#startNs = nowNs
    this.#issued = -headStart
  }

  /**
   * Changes the rate from now on. Of the requests that are overdue at the old rate, at most one is kept, so that a spike ends at once.
   * Progress towards the next request is kept too, or frequent changes would starve a slow load.
   */
  setRate(nowNs: number, rate: number): void {
    const owed = this.#rate === 0 ? 0 : Math.min(1, this.#dueBy(nowNs) - this.#issued)
    this.skipOverdue(nowNs, owed)
    this.start(nowNs, rate, owed)
  }

  /**
   * Whether the rate allows another request now. To avoid bursts after a stall, at most one second's requests (at least one) are made up
   * for.
   */
  isDue(nowNs: number): boolean {
    if (this.#rate === 0) return true
    const due = this.#dueBy(nowNs)
    this.#skipTo(due - Math.max(1, this.#rate * (MAX_OVERDUE_NS / NS_PER_SECOND)))
    return this.#issued + 1 <= due
  }

  /** Counts the next request as sent, and returns when it was due. Without a limit, that is `startNs`. */
  issue(startNs: number): number {
    this.#issued++
    return this.#rate === 0 ? startNs : Math.max(this.#idleNs, this.#dueNsOf(this.#issued))
  }

  noteIdle(nowNs: number): void {
    this.#idleNs = nowNs
  }

  /** Gives up the overdue requests, except the last `kept`. */
  skipOverdue(nowNs: number, kept: number): void {
    const overdue = this.#dueBy(nowNs - PUNCTUAL_NS) - this.#issued
    if (this.#rate > 0) this.#skipTo(this.#issued + Math.floor(overdue - Math.max(0, kept)))
  }

  /** Returns the requests that were given up since the last call. */
  takeUnsent(): readonly UnsentRequests[] {
    const unsent = this.#unsent
    this.#unsent = []
    return unsent
  }

  /** Returns the overdue requests that may still be sent. */
  queued(nowNs: number): UnsentRequests | null {
    if (this.#rate === 0) return null
    const overdue = this.#dueBy(nowNs - PUNCTUAL_NS) - this.#issued
    return this.#requestsUpTo(this.#issued + Math.floor(overdue))
  }

  #skipTo(issued: number): void {
    if (issued <= this.#issued) return
    const skipped = this.#requestsUpTo(issued)
    this.#issued = issued
    if (skipped === null) return
    const last = this.#unsent.at(-1)
    if (last?.toNs === skipped.fromNs)
      this.#unsent[this.#unsent.length - 1] = { ...last, toNs: skipped.toNs, count: last.count + skipped.count }
    else this.#unsent.push(skipped)
  }

  /** Returns the requests that would have to be sent for `#issued` to reach this number. */
  #requestsUpTo(issued: number): UnsentRequests | null {
    const fromNs = Math.max(this.#idleNs, this.#dueNsOf(this.#issued))
    const toNs = this.#dueNsOf(issued)
    return toNs > fromNs ? { fromNs, toNs, count: ((toNs - fromNs) * this.#rate) / NS_PER_SECOND, zone: this.#zone } : null
  }

  #dueNsOf(issued: number): number {
    return this.#startNs + (issued * NS_PER_SECOND) / this.#rate
  }

  #dueBy(nowNs: number): number {
    return ((nowNs - this.#startNs) * this.#rate) / NS_PER_SECOND
  }
}
