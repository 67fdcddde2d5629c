/**
 * Computes the served share and the latencies of requests, each as a range. A request that was sent late, or never, may have waited only for
 * the load. So its latency lies between the time from its sending and the time from when it was due.
 */
import type { Latency, Service } from '../../../report/figures.ts'
import { type LatencyName, minSamplesFor } from '../../../util/percentile.ts'
import type { Request } from './requests.ts'

const QUANTILES: Readonly<Record<LatencyName, number | null>> = { mean: null, p50: 0.5, p90: 0.9, p99: 0.99, 'p99.9': 0.999 }

/** `count` requests with the same latency. */
export interface Sample {
  readonly ns: number
  readonly count: number
}

export function countOf(requests: readonly { readonly count: number }[]): number {
  return Math.round(requests.reduce((sum, { count }) => sum + count, 0))
}

export function minSamplesOf(of: LatencyName): number {
  const quantile = QUANTILES[of]
  return quantile === null ? 1 : minSamplesFor(quantile)
}

/** A request that failed is slower than any limit. */
export function leastOf({ state, sentNs, endNs, count }: Request): Sample {
  return { ns: state === 'failed' ? Number.POSITIVE_INFINITY : endNs - sentNs, count }
}

export function mostOf({ state, dueNs, endNs, count }: Request): Sample {
  return { ns: state === 'answered' ? endNs - dueNs : Number.POSITIVE_INFINITY, count }
}

export function measureService(requests: readonly Request[]): Service & { readonly due: number; readonly undecided: number } {
  const inTime = (latencyOf: (request: Request) => Sample): number =>
    countOf(requests.filter((request) => latencyOf(request).ns <= request.deadlineMs * 1e6))
  const served = inTime(mostOf)
  return { due: countOf(requests), sent: requests.filter(({ at }) => at !== undefined).length, served, undecided: inTime(leastOf) - served }
}

/** Returns both ends of a statistic, in ms. Either may be infinite. There must be a request. */
export function latencyRangeMs(requests: readonly Request[], of: LatencyName): { readonly low: number; readonly high: number } {
  const low = statisticMs(requests.map(leastOf), of)
  const isExact = requests.every(({ state, dueNs, sentNs }) => state === 'failed' || (state === 'answered' && dueNs === sentNs))
  return { low, high: isExact ? low : statisticMs(requests.map(mostOf), of) }
}

/** If failed requests decide the statistic, its lower bound is the time for which they waited, or their deadline. */
export function measureLatency(requests: readonly Request[], of: LatencyName): Latency {
  const { low, high } = latencyRangeMs(requests, of)
  if (low === high && Number.isFinite(low)) return { ms: low }
  if (Number.isFinite(high)) return { ms: high, leastMs: low }
  if (Number.isFinite(low)) return { ms: low, isLowerBound: true }
  const waited = (request: Request): Sample => {
    const { state, sentNs, endNs, deadlineMs, count } = request
    return state === 'failed' ? { ns: Math.max(endNs - sentNs, deadlineMs * 1e6), count } : leastOf(request)
  }
  return { ms: statisticMs(requests.map(waited), of), isLowerBound: true }
}

/** Rounded to µs. A percentile is by nearest rank. There must be a sample. */
export function statisticMs(samples: readonly Sample[], of: LatencyName): number {
  const total = samples.reduce((sum, { count }) => sum + count, 0)
  const quantile = QUANTILES[of]
  const ns =
    quantile === null
      ? samples.reduce((sum, { ns, count }) => sum + count * ns, 0) / total
      : atRank(samples, Math.ceil(quantile * Math.round(total)))
  return Math.round(ns / 1e3) / 1e3
}

function atRank(samples: readonly Sample[], rank: number): number {
  const sorted = samples.toSorted((a, b) => Number(a.ns > b.ns) - Number(a.ns < b.ns))
  let counted = 0
  for (const { ns, count } of sorted) {
    counted += count
    if (counted >= rank) return ns
  }
  return (sorted.at(-1) as Sample).ns
}
