/** A fixed-size histogram of operation latencies, so that memory does not grow with the length of a run. */
import { createHistogram } from 'node:perf_hooks'
import type { LatencySummary } from './types.ts'

/** One minute, which is longer than any operation may take. */
const MAX_LATENCY_NS = 60_000_000_000

export class LatencyHistogram {
  readonly #histogram = createHistogram({ lowest: 1, highest: MAX_LATENCY_NS, figures: 3 })

  record(ns: number): void {
    this.#histogram.record(Math.min(MAX_LATENCY_NS, Math.max(1, Math.round(ns))))
  }

  summary(): LatencySummary {
    const { count, mean, max } = this.#histogram
    if (count === 0) return { count: 0, meanMs: 0, p50Ms: 0, p90Ms: 0, p99Ms: 0, maxMs: 0 }
    const at = (percent: number): number => this.#histogram.percentile(percent) / 1e6
    return { count, meanMs: mean / 1e6, p50Ms: at(50), p90Ms: at(90), p99Ms: at(99), maxMs: max / 1e6 }
  }
}
