/** Tracks the moving average of reply latency. Retries wait at least twice as long, so as not to keep a slow cluster overloaded. */

/** Weight of the newest sample: about four slow replies raise the average, and one outlier after a partition decays quickly. */
const SAMPLE_WEIGHT = 1 / 4

export class LatencyEstimator {
  private averageUs = 0
  private readonly sentUs = new Map<number, number>()

  get minTimeoutUs(): number {
    return 2 * this.averageUs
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

  /** Samples only the answered attempt, since lost attempts say nothing about the cluster. Samples are capped at `maxSampleUs`. */
  recordReply(attempt: number, nowUs: number, maxSampleUs: number): void {
    if (!this.sentUs.has(attempt)) return
    this.averageUs += SAMPLE_WEIGHT * (Math.min(this.elapsedUs(attempt, nowUs), maxSampleUs) - this.averageUs)
  }
}
