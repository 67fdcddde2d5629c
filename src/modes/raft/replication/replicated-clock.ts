/**
 * Log time: a monotonic clock in milliseconds, replicated through the log, by which locks and queues measure leases. The leader stamps
 * entries, and followers learn the time as they apply them. It advances with each node's monotonic clock, so wall-clock jumps have no
 * effect. A failover or restart resumes from the last stamp, which can lengthen a lease but never shorten it.
 */
export class LogClock {
  /** Log time minus local time. A delayed timestamp underestimates this offset, so the largest one seen is kept. */
  private offsetMs = Number.NEGATIVE_INFINITY

  /** Records that log time is at least `timeMs` now. */
  observe(timeMs: number, nowUs: number): void {
    this.offsetMs = Math.max(this.offsetMs, timeMs - Math.floor(nowUs / 1_000))
  }

  /** Returns the current log time. Valid only after `observe` has been called. */
  read(nowUs: number): number {
    return Math.floor(nowUs / 1_000) + this.offsetMs
  }
}
