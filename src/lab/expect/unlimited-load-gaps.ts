/**
 * Estimates the requests that an outage kept a load at `rate=max` from sending. Such a load has no due times, so the rate that it reached
 * in the rest of its time stands in for them.
 */
import { RESPONSE_DEADLINE_NS } from '../../checkers/availability.ts'
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import type { Span } from '../../report/stalls.ts'
import { percentile } from '../../util/percentile.ts'
import { MAX_OVERDUE_NS } from '../../workload/load/backlog.ts'
import type { Run } from '../run/run.ts'
import type { Wait } from './due-waits.ts'
import { isServedAt, scanOperations } from './history-queries.ts'

/** The shortest outage in a run with faults. In one without, a pause shorter than `RESPONSE_DEADLINE_NS` is taken for the machine's. */
const MIN_OUTAGE_NS = 100e6
/** An outage also lasts at least this many median latencies, so that a slow protocol has none. */
const MIN_OUTAGE_MEDIANS = 10
/** The requests of an outage are due at this many evenly spaced times. */
const STEPS = 100

export function heldBackSince({ history, load }: Pick<Run, 'history' | 'load'>, sinceNs: number): Wait[] {
  const periods = load.schedule.periodsSince(sinceNs).filter(({ rate }) => rate === 0)
  if (periods.length === 0) return []
  const events = history.writtenEvents()
  const served: Span[] = []
  scanOperations(events, sinceNs, null, (at, fromNs) => {
    if (isServedAt(events, at) && !isUserClient(events.clientAt(at) ?? '')) served.push({ fromNs, toNs: events.timeAt(at) })
  })
  const minOutageNs = history.recorder.faults().length > 0 ? MIN_OUTAGE_NS : RESPONSE_DEADLINE_NS
  // A history that reached its size limit lacks the later answers.
  const recordedNs = history.recorder.full ? events.timeAt(events.length - 1) : Number.POSITIVE_INFINITY
  return periods.flatMap(({ fromNs, toNs }) => heldBackIn({ fromNs, toNs: Math.min(toNs, recordedNs) }, served, minOutageNs))
}

/** `allServed` is in the order of the answers. */
function heldBackIn(period: Span, allServed: readonly Span[], minOutageNs: number): Wait[] {
  const served = allServed.filter(({ toNs }) => toNs >= period.fromNs && toNs < period.toNs)
  const medianNs = percentile(
    served.map(durationNs).sort((a, b) => a - b),
    0.5,
  )
  if (medianNs === null) return []
  const answersNs = served.map(({ toNs }) => toNs)
  const gaps = [period.fromNs, ...answersNs].map((fromNs, at) => ({ fromNs, toNs: answersNs[at] ?? period.toNs }))
  const outages = gaps.filter((gap) => durationNs(gap) >= Math.max(minOutageNs, MIN_OUTAGE_MEDIANS * medianNs))
  const servingNs = outages.reduce((rest, outage) => rest - durationNs(outage), durationNs(period))
  const requestsPerNs = served.length / Math.max(servingNs, medianNs, 1)
  return outages.flatMap((outage) => {
    const stepNs = durationNs(outage) / STEPS
    return Array.from({ length: STEPS }, (_, step) => {
      const fromNs = outage.fromNs + (step + 0.5) * stepNs
      // A load with this rate would have given these up.
      const isUnserved = outage.toNs - fromNs > MAX_OVERDUE_NS
      return { fromNs, toNs: outage.toNs, count: stepNs * requestsPerNs, isUnserved }
    })
  })
}

function durationNs({ fromNs, toNs }: Span): number {
  return toNs - fromNs
}
