/** Measures all figures of a run, for the table that compares configurations. */

import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import type { AnomalyCount, Figures, Latencies, PeriodFigures, RunFigures } from '../../../report/figures.ts'
import { LATENCIES, type LatencyName } from '../../../util/percentile.ts'
import type { TimedVerdict } from '../../run/checking/unchecked-operations.ts'
import type { Run } from '../../run/run.ts'
import { type Findings, findLostWrites, findStaleReads, hasKeyValueHistory } from './data-findings.ts'
import { isLossVisible } from './loss-evidence.ts'
import {
  hasUnlimitedLoad,
  isSelected,
  listPlacedRequests,
  measuredSpans,
  measureThroughput,
  placeRequest,
  type Selection,
} from './request-figures.ts'
import { countOf, measureLatency, measureService, minSamplesOf } from './request-statistics.ts'
import type { Request } from './requests.ts'

export interface FigureOptions {
  readonly latencies: readonly LatencyName[]
  readonly hasEndedEarly: boolean
  /** The verdict of `nothing-lost` on the whole history, if there is one. */
  readonly losses: TimedVerdict | null
}

/** Reads neither the clock nor the cluster, so the run may be closed. */
export function measureFigures(run: Run, { latencies, hasEndedEarly, losses }: FigureOptions): RunFigures {
  const untilNs = recordedUntilNs(run)
  const requests = listPlacedRequests(run, untilNs)
  const data = hasKeyValueHistory(run) ? { stale: findStaleReads(run), lost: findLostWrites(run, losses) } : null
  const zones = (run.plan.zones?.layout.names ?? []).filter((name) => requests.some(({ zone }) => zone === name))

  const measurePeriod = (period: string | null): PeriodFigures => {
    const endNs = period === null ? Number.POSITIVE_INFINITY : run.record.periods.endNs(period)
    const isPartial = endNs > untilNs || (hasEndedEarly && !Number.isFinite(endNs))
    const spans = measuredSpans(run, requests, period, untilNs)
    const measure = (zone: string | null): Figures => {
      const selection = { period, zone }
      const own = requests.filter((request) => isSelected(selection, request))
      const [reads, writes] = [own.filter(({ access }) => access === 'read'), own.filter(({ access }) => access === 'write')]
      const ofZone = requests.filter((request) => isSelected({ period: null, zone }, request))
      const count = (findings: Findings): AnomalyCount => {
        const found = countAnomalies(run, findings, selection)
        return isPartial ? { ...found, count: null } : found
      }
      return {
        ...measureService(own),
        ...(hasUnlimitedLoad(run, period) ? { due: null } : { reads: measureService(reads), writes: measureService(writes) }),
        throughput: measureThroughput(ofZone, spans),
        latency: { read: measureLatencies(reads), write: measureLatencies(writes), all: measureLatencies(own) },
        staleReads: data === null ? undefined : count(data.stale),
        lostWrites: data === null ? undefined : count(data.lost),
      }
    }
    return { name: period, isPartial, ...measure(null), zones: zones.map((zone) => ({ zone, ...measure(zone) })) }
  }

  return {
    whole: measurePeriod(null),
    periods: run.record.periods.names.map(measurePeriod),
    latencies,
    deadlinesMs: [...new Set(requests.map(({ deadlineMs }) => deadlineMs))],
  }
}

function measureLatencies(requests: readonly Request[]): Latencies {
  const names = LATENCIES.filter((name) => countOf(requests) >= minSamplesOf(name))
  return Object.fromEntries(names.map((name) => [name, measureLatency(requests, name)]))
}

export function countAnomalies(run: Run, findings: Findings, selection: Selection): AnomalyCount {
  if ('why' in findings) return { count: null, atLeast: 0 }
  const isOwn = ({ invoke }: HistoryOperation): boolean => isSelected(selection, placeRequest(run, invoke))
  const atLeast = findings.proved.filter(isOwn).length
  const byZone = Map.groupBy(
    (findings.writes ?? []).filter(({ write }) => isOwn(write)),
    ({ write }) => placeRequest(run, write.invoke).zone,
  )
  // Where one write is lost, the overwritten ones around it may be lost too.
  const mayHideMore = byZone.values().some((writes) => (atLeast > 0 ? writes.some(({ isHidden }) => isHidden) : !isLossVisible(writes)))
  return { count: mayHideMore || findings.undecided.some(isOwn) ? null : atLeast, atLeast }
}

/** Returns the end of a history that has reached its size limit, and otherwise infinity. */
export function recordedUntilNs({ history }: Run): number {
  const events = history.writtenEvents()
  return history.recorder.full ? events.timeAt(events.length - 1) : Number.POSITIVE_INFINITY
}
