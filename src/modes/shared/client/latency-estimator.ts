/**
 * Tracks the moving average of reply latency. A client waits at least twice this long before retrying, so as not to overload a slow
 * cluster.
 */

/**
 * Weight of the newest sample in the moving average. At 1/4, the average adapts after about four slow replies, and a single outlier (as
 * after a partition) fades quickly.
 */
const SAMPLE_WEIGHT = 1 / 4

export class LatencyEstimator {
  private readonly average: { us: number }
  private readonly sentUs = new Map<number, number>()

  /** Clients that share their knowledge pass the same `average`. */
  constructor(average = { us: 0 }) {
    this.average = average
  }

  get minTimeoutUs(): number {
    return 2 * this.average.us
  }

  startRequest(): void {
    this.sentUs.clear()
  }

  recordSent(attempt: number, nowUs: number): void {
    this.sentUs.set(attempt, nowUs)
  }

  elapsedUs(attempt: number, nowUs: number): number {
    return nowUs - (this.sentUs.get(attempt) ?? nowUs)
  }

  /**
   * Adds the answered attempt's latency, capped at `maxSampleUs`, to the average. Unanswered attempts are left out, since a lost message
   * says nothing about the cluster's speed.
   */
  recordReply(attempt: number, nowUs: number, maxSampleUs: number): void {
    if (!this.sentUs.has(attempt)) return
    this.average.us += SAMPLE_WEIGHT * (Math.min(this.elapsedUs(attempt, nowUs), maxSampleUs) - this.average.us)
  }
}
