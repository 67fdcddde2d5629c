/**
 * Admission control for background tasks (Dynamo §6.5). The p99 latency of client requests in the last minute sets the rate of background
 * work: unlimited while well below the target, throttled as it nears the target, but never zero.
 */
import type { NodeComponent } from './node-component.ts'
import type { AdmissionControl, NodeContext } from './node-context.ts'

const WINDOW_S = 60
const PERCENTILE = 0.99
/** Minimum number of samples in the window for a meaningful percentile. */
const MIN_SAMPLES = 20
/** Bounds of the throttled rate of background work, in units of work per second: the highest rate, then the lowest. */
const FULL_RATE = 4_000
const MIN_RATE = 200
/** Background work is not throttled while the p99 latency of client requests is below this fraction of the latency target. */
const UNTHROTTLED_FRACTION = 0.5
/** The latency histogram has logarithmic buckets from 1 µs to one minute. */
const BUCKETS_PER_DOUBLING = 8
const BUCKETS = 26 * BUCKETS_PER_DOUBLING

export function createAdmissionControl(ctx: NodeContext): AdmissionControl & NodeComponent {
  return new LatencyAdmissionControl(ctx)
}

export class LatencyAdmissionControl implements AdmissionControl {
  readonly #ctx: NodeContext
  readonly #window = new LatencyWindow()
  #tokens = 0
  #refilledUs = 0

  constructor(ctx: NodeContext) {
    this.#ctx = ctx
  }

  recordLatency(us: number): void {
    this.#window.add(secondOf(this.#ctx.nowUs), us)
  }

  /** The p99 latency of client requests in µs, or null if there are too few samples. */
  get latencyUs(): number | null {
    return this.#window.percentile(secondOf(this.#ctx.nowUs))
  }

  admit(requested: number): number {
    const { options, nowUs } = this.#ctx
    const share = options.admission ? backgroundShareOf(this.latencyUs, options.foregroundUs) : 1
    const rate = share * FULL_RATE
    const elapsedUs = nowUs - this.#refilledUs
    this.#refilledUs = nowUs
    if (share === 1) {
      this.#tokens = 0
      return requested
    }
    // The token bucket holds at most 100 ms worth of tokens.
    this.#tokens = Math.min(this.#tokens + (Math.max(rate, MIN_RATE) * elapsedUs) / 1e6, Math.max(1, Math.max(rate, MIN_RATE) / 10))
    const admitted = Math.min(requested, Math.floor(this.#tokens))
    this.#tokens -= admitted
    this.#ctx.count('background-deferred', requested - admitted)
    return admitted
  }
}

/** Returns the share of background work to admit, from 1 (unthrottled) down to 0 (minimum rate). */
export function backgroundShareOf(latencyUs: number | null, targetUs: number): number {
  if (latencyUs === null || latencyUs <= UNTHROTTLED_FRACTION * targetUs) return 1
  return Math.max(0, (targetUs - latencyUs) / (targetUs * (1 - UNTHROTTLED_FRACTION)))
}

function secondOf(nowUs: number): number {
  return Math.floor(nowUs / 1e6)
}

class LatencyWindow {
  readonly #rows = Array.from({ length: WINDOW_S }, () => ({ second: -1, counts: new Map<number, number>() }))
  #cached: { readonly second: number; readonly value: number | null } = { second: -1, value: null }

  add(now: number, us: number): void {
    const row = this.#rows[now % WINDOW_S]
    if (row === undefined) return
    if (row.second !== now) {
      row.second = now
      row.counts.clear()
    }
    const bucket = Math.min(BUCKETS - 1, Math.max(0, Math.ceil(Math.log2(Math.max(1, us)) * BUCKETS_PER_DOUBLING)))
    row.counts.set(bucket, (row.counts.get(bucket) ?? 0) + 1)
  }

  /** Returns the p99 latency of the window. The result is cached for one second. */
  percentile(now: number): number | null {
    if (this.#cached.second === now) return this.#cached.value
    const value = this.#computePercentile(now)
    this.#cached = { second: now, value }
    return value
  }

  #computePercentile(now: number): number | null {
    const counts: number[] = new Array(BUCKETS).fill(0)
    let total = 0
    for (const row of this.#rows) {
      if (row.second < 0 || row.second <= now - WINDOW_S) continue
      for (const [bucket, count] of row.counts) {
        counts[bucket] = (counts[bucket] ?? 0) + count
        total += count
      }
    }
    if (total < MIN_SAMPLES) return null
    let left = Math.ceil(total * PERCENTILE)
    for (const [bucket, count] of counts.entries()) {
      left -= count
      if (left <= 0) return 2 ** (bucket / BUCKETS_PER_DOUBLING)
    }
    return null
  }
}
