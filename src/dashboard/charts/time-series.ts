/** Turns throughput samples into chart series: one value per second, null where nothing was measured. */
import type { ThroughputSlice } from '../../lab/attach/attach-protocol.ts'
import { withConflictsAsOk } from '../../tui/draw/number-format.ts'

export type TimeSeries = readonly (number | null)[]

const SECOND_NS = 1_000_000_000

export interface ThroughputSeries {
  readonly ok: TimeSeries
  /** Operations per second that failed or had an unknown outcome. */
  readonly failed: TimeSeries
  readonly p50: TimeSeries
  readonly p99: TimeSeries
}

/**
 * Converts throughput samples to per-second series. A sample is spread over all the seconds that it covers, which are several on an idle
 * cluster.
 */
export function throughputSeries(throughput: readonly ThroughputSlice[], nowNs: number, seconds: number): ThroughputSeries {
  const buckets = Array.from({ length: seconds }, (): Bucket => ({ ms: 0, ok: 0, failed: 0, p50: null, p99: null }))
  // Align buckets to whole seconds, so that curves scroll without changing shape. Omit the current second, whose partial count would look
  // like a drop.
  const first = Math.floor(nowNs / SECOND_NS) - seconds
  for (const point of throughput) addToBuckets(buckets, withConflictsAsOk(point), first)
  const rate = (count: (bucket: Bucket) => number): TimeSeries =>
    buckets.map((bucket) => (bucket.ms === 0 ? null : (count(bucket) * 1_000) / bucket.ms))
  return {
    ok: rate(({ ok }) => ok),
    failed: rate(({ failed }) => failed),
    p50: buckets.map(({ p50 }) => p50),
    p99: buckets.map(({ p99 }) => p99),
  }
}

interface Bucket {
  /** How many milliseconds of this one-second bucket the throughput samples cover. */
  ms: number
  ok: number
  failed: number
  p50: number | null
  p99: number | null
}

function addToBuckets(buckets: readonly Bucket[], { atNs, ms, ok, fail, info, p50Ms, p99Ms }: ThroughputSlice, first: number): void {
  if (ms <= 0) return
  const fromNs = atNs - ms * 1e6
  const last = Math.min(buckets.length - 1, Math.ceil(atNs / SECOND_NS) - 1 - first)
  for (let at = Math.max(0, Math.floor(fromNs / SECOND_NS) - first); at <= last; at++) {
    const bucket = buckets[at]
    const beginNs = (first + at) * SECOND_NS
    const overlapMs = (Math.min(atNs, beginNs + SECOND_NS) - Math.max(fromNs, beginNs)) / 1e6
    if (bucket === undefined || overlapMs <= 0) continue
    bucket.ms += overlapMs
    bucket.ok += (ok * overlapMs) / ms
    bucket.failed += ((fail + info) * overlapMs) / ms
    bucket.p50 = maxOrNull(bucket.p50, p50Ms)
    bucket.p99 = maxOrNull(bucket.p99, p99Ms)
  }
}

function maxOrNull(current: number | null, value: number | null): number | null {
  if (current === null || value === null) return current ?? value
  return Math.max(current, value)
}

/** Rounds an axis maximum up to 2, 4 or 8 times a power of ten, so that the scale rarely changes and divides into four round steps. */
export function roundAxisMax(max: number): number {
  if (!(max > 0)) return 1
  const power = 10 ** Math.floor(Math.log10(max))
  return power * ([2, 4, 8].find((factor) => factor * power >= max) ?? 20)
}
