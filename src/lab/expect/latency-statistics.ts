/** Computes statistics of the requests' latencies, counted from their sending or from when they were due. */
import type { EventColumns } from '../../history/event-columns.ts'
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import { addToGroup } from '../../util/group-by.ts'
import { minSamplesFor } from '../../util/percentile.ts'
import type { Fact, LatencyName } from '../language/command-ast.ts'
import type { LoadSchedule } from '../run/clients/load-schedule.ts'
import { isServedAt, scanOperations } from './history-queries.ts'

const QUANTILES: Readonly<Record<LatencyName, number | null>> = { mean: null, p50: 0.5, p90: 0.9, p99: 0.99, 'p99.9': 0.999 }

export type LatencyFact = Extract<Fact, { kind: 'latency' }>

/** `count` requests that waited from one time to another. */
export interface Wait {
  readonly fromNs: number
  readonly toNs: number
  readonly count: number
}

/** Returns the waits of the operations that began, or were due, at or after `sinceNs`. */
export function waitsSince(history: EventColumns, schedule: LoadSchedule, sinceNs: number, isFromDue: boolean): Wait[] {
  if (isFromDue) return [...dueWaitsSince(history, schedule, sinceNs), ...unsentSince(schedule, sinceNs)]
  const waits: Wait[] = []
  scanOperations(history, sinceNs, null, (at, fromNs) => {
    if (history.typeAt(at) === 'ok') waits.push({ fromNs, toNs: history.timeAt(at), count: 1 })
  })
  return waits
}

/** An unserved request of a load waits until its client is next served, as if it were repeated. A short timeout would otherwise hide an outage. */
function dueWaitsSince(history: EventColumns, schedule: LoadSchedule, sinceNs: number): Wait[] {
  const waits: { fromNs: number; toNs: number; count: number }[] = []
  const unserved = new Map<string, typeof waits>()
  scanOperations(history, sinceNs, null, (at, startNs) => {
    const client = history.clientAt(at) ?? ''
    const wait = { fromNs: schedule.dueNsOf(startNs), toNs: history.timeAt(at), count: 1 }
    const isServed = isServedAt(history, at)
    if (isServed) {
      for (const earlier of unserved.get(client) ?? []) earlier.toNs = Math.min(earlier.toNs, wait.toNs)
      unserved.delete(client)
    }
    const isUnserved = !isServed && !isUserClient(client)
    if (wait.fromNs < sinceNs || !(isUnserved || history.typeAt(at) === 'ok')) return
    waits.push(wait)
    if (!isUnserved) return
    wait.toNs = Math.max(wait.toNs, schedule.endOfLoadAtNs(startNs))
    addToGroup(unserved, client, wait)
  })
  return waits
}

/** The requests of one entry count as if all had been due in the middle of its span. */
export function unsentSince({ unsent }: LoadSchedule, sinceNs: number): Wait[] {
  return unsent.flatMap(({ fromNs, toNs, count, endNs }) => {
    if (toNs <= sinceNs) return []
    const firstNs = Math.max(fromNs, sinceNs)
    return { fromNs: (firstNs + toNs) / 2, toNs: endNs, count: (count * (toNs - firstNs)) / (toNs - fromNs) }
  })
}

export function countOf(waits: readonly Wait[]): number {
  return Math.round(waits.reduce((sum, { count }) => sum + count, 0))
}

/** Returns a statistic of the waits, rounded to µs. A percentile is by nearest rank. Null if there are too few: p90 needs 10. */
export function latencyMs(waits: readonly Wait[], of: LatencyName): number | null {
  const total = countOf(waits)
  if (total < minSamplesOf(of)) return null
  const quantile = QUANTILES[of]
  const sumNs = (): number => waits.reduce((sum, wait) => sum + wait.count * lengthNs(wait), 0)
  const ns = quantile === null ? sumNs() / total : lengthAtRankNs(waits, Math.ceil(quantile * total))
  return Math.round(ns / 1e3) / 1e3
}

export function minSamplesOf(of: LatencyName): number {
  const quantile = QUANTILES[of]
  return quantile === null ? 1 : minSamplesFor(quantile)
}

function lengthNs({ fromNs, toNs }: Wait): number {
  return toNs - fromNs
}

function lengthAtRankNs(waits: readonly Wait[], rank: number): number {
  const sorted = waits.toSorted((a, b) => lengthNs(a) - lengthNs(b))
  let counted = 0
  for (const wait of sorted) {
    counted += wait.count
    if (counted >= rank) return lengthNs(wait)
  }
  return lengthNs(sorted.at(-1) as Wait)
}
