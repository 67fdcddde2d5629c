/** Words the figures of the comparison table. Each function takes the figures of all rounds of one row. */
import type { LatencyName } from '../util/percentile.ts'
import type { AnomalyCount, Figures, Latency, Service, Throughput } from './figures.ts'

export const NOT_MEASURED = '–'

/** The ends of a range that are closer than this ratio are shown as one number. */
const MIN_RANGE_RATIO = 1.1

export type RequestClass = keyof Figures['latency']
export type AnomalyName = 'staleReads' | 'lostWrites'

/** Returns the served requests, and those that were due or, without due times, sent. */
export function totalRequests(rounds: readonly Service[]): { readonly served: number; readonly undecided: number; readonly total: number } {
  return {
    served: rounds.reduce((sum, { served }) => sum + served, 0),
    undecided: rounds.reduce((sum, { undecided = 0 }) => sum + undecided, 0),
    total: rounds.reduce((sum, { due, sent }) => sum + (due ?? sent), 0),
  }
}

export function hasDueTimes(rounds: readonly Service[]): boolean {
  return rounds.every(({ due }) => due !== null)
}

/** Without due times there is no share, since it would hide a stall. */
export function servedCell(rounds: readonly Service[]): string {
  const { served, total } = totalRequests(rounds)
  if (total === 0) return NOT_MEASURED
  return hasDueTimes(rounds) ? `${shareCell(rounds)} of ${total}` : `${served}/${total} sent`
}

/** The share is rounded down, so that 100% means every request. */
export function shareCell(rounds: readonly Service[]): string {
  const { served, undecided, total } = totalRequests(rounds)
  const percent = (count: number): number => Math.floor((1000 * count) / total) / 10
  return total === 0 ? NOT_MEASURED : `${rangeText(percent(served), percent(served + undecided))}%`
}

export function throughputCell(rounds: readonly Figures[]): string {
  const sumOf = (field: keyof Throughput): number => rounds.reduce((sum, { throughput }) => sum + (throughput?.[field] ?? 0), 0)
  const [answers, unsent, seconds] = [sumOf('answers'), sumOf('unsent'), sumOf('seconds')]
  const perSecond = (count: number): number => Number((count / seconds).toFixed(count < 10 * seconds ? 1 : 0))
  return seconds === 0 ? NOT_MEASURED : rangeText(perSecond(answers), perSecond(answers + unsent))
}

function rangeText(low: number, high: number): string {
  return low === high ? String(low) : `${low}–${high}`
}

export function worstLatency(rounds: readonly Figures[], requests: RequestClass, statistic: LatencyName): Latency | null {
  const latencies = rounds.flatMap(({ latency }) => latency[requests][statistic] ?? [])
  if (latencies.length === 0) return null
  const leastMs = Math.max(...latencies.map((latency) => latency.leastMs ?? latency.ms))
  if (latencies.some(({ isLowerBound }) => isLowerBound)) return { ms: leastMs, isLowerBound: true }
  const ms = Math.max(...latencies.map((latency) => latency.ms))
  return leastMs < ms ? { ms, leastMs } : { ms }
}

export function isWideRange({ ms, leastMs = ms }: Latency): boolean {
  return ms > MIN_RANGE_RATIO * leastMs
}

export function describeLatency(latency: Latency, format: (ms: number) => string): string {
  const { ms, leastMs = ms, isLowerBound } = latency
  if (isLowerBound) return ms === 0 ? 'unknown' : `>${format(ms)}`
  return isWideRange(latency) ? `${format(leastMs)}–${format(ms)}` : format(ms)
}

export function latencyCell(latency: Latency | null): string {
  if (latency === null) return NOT_MEASURED
  return describeLatency(latency, (ms) => (ms >= 1000 ? `${(ms / 1000).toFixed(1)}s` : `${ms.toFixed(ms < 10 ? 1 : 0)}ms`))
}

/** Returns null without a key-value history. */
export function totalAnomalies(rounds: readonly Figures[], name: AnomalyName): AnomalyCount | null {
  const counts = rounds.flatMap((figures) => figures[name] ?? [])
  if (counts.length === 0) return null
  const atLeast = counts.reduce((sum, own) => sum + own.atLeast, 0)
  return { count: counts.some(({ count }) => count === null) ? null : atLeast, atLeast }
}

export function anomalyCell(total: AnomalyCount | null): string {
  if (total === null) return NOT_MEASURED
  if (total.count !== null) return String(total.count)
  return total.atLeast === 0 ? 'unknown' : `${total.atLeast}+`
}
