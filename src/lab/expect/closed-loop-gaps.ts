/**
 * Estimates the requests that an outage kept a closed loop from sending: a load at `rate=max`, or a request that `every` repeats. Such a
 * client sends its next request only after an answer, so the rate that it reached in the rest of its time stands in for due times.
 */
import { RESPONSE_DEADLINE_NS } from '../../checkers/availability.ts'
import type { EventColumns } from '../../history/event-columns.ts'
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import type { Span } from '../../report/stalls.ts'
import { percentile } from '../../util/percentile.ts'
import { MAX_OVERDUE_NS } from '../../workload/load/due-requests.ts'
import { firstIndexSince, isServedAt } from '../run/history-queries.ts'
import type { Run } from '../run/run.ts'
import type { Sample } from './figures/request-statistics.ts'

/** The shortest outage in a run with faults. In one without, a pause shorter than `RESPONSE_DEADLINE_NS` is taken for the machine's. */
const MIN_OUTAGE_NS = 100e6
/** An outage also lasts at least this many median times between two answers, so that a slow protocol has none. */
const MIN_OUTAGE_MEDIANS = 10
/** The requests of an outage are due at this many evenly spaced times. */
const STEPS = 100

export function heldBackSince(
  { history, load, record: { requests } }: Pick<Run, 'history' | 'load' | 'record'>,
  sinceNs: number,
): Sample[] {
  const events = history.writtenEvents()
  const lastNs = events.length === 0 ? 0 : events.timeAt(events.length - 1)
  // A history that reached its size limit lacks the later answers.
  const recordedNs = history.recorder.full ? lastNs : Number.POSITIVE_INFINITY
  const loops = [
    ...load.schedule.unlimitedPeriods.map((period) => ({ ...period, has: (client: string) => !isUserClient(client) })),
    ...requests.repetitions.map(({ client, fromNs, toNs = lastNs }) => ({ fromNs, toNs, has: (other: string) => other === client })),
  ]
  const minOutageNs = history.recorder.faults().length > 0 ? MIN_OUTAGE_NS : RESPONSE_DEADLINE_NS
  return loops.flatMap(({ fromNs, toNs, has }) => {
    if (toNs <= sinceNs) return []
    const whole = { fromNs, toNs: Math.min(toNs, recordedNs) }
    return heldBackIn(gapsOf(events, whole, has), sinceNs, minOutageNs)
  })
}

/** Returns the times between each client's served requests. A client that is cut off has an outage while the others are served. */
function gapsOf(events: EventColumns, { fromNs, toNs }: Span, has: (client: string) => boolean): Span[] {
  const gaps: Span[] = []
  const servedNs = new Map<string, number>()
  for (let at = firstIndexSince(events, fromNs); at < events.length && events.timeAt(at) <= toNs; at++) {
    const client = events.clientAt(at)
    if (client === undefined || !has(client)) continue
    const timeNs = events.timeAt(at)
    const previousNs = servedNs.get(client)
    if (previousNs === undefined) servedNs.set(client, timeNs)
    else if (events.typeAt(at) !== 'invoke' && isServedAt(events, at)) {
      gaps.push({ fromNs: previousNs, toNs: timeNs })
      servedNs.set(client, timeNs)
    }
  }
  return [...gaps, ...[...servedNs.values()].map((lastNs) => ({ fromNs: lastNs, toNs }))]
}

function heldBackIn(gaps: readonly Span[], sinceNs: number, minOutageNs: number): Sample[] {
  const lengthsNs = gaps.map(durationNs).sort((a, b) => a - b)
  const outageNs = Math.max(minOutageNs, MIN_OUTAGE_MEDIANS * (percentile(lengthsNs, 0.5) ?? 0))
  const usualNs = lengthsNs.filter((ns) => ns < outageNs)
  const requestsPerNs = usualNs.length / usualNs.reduce((sum, ns) => sum + ns, 1)
  return gaps.flatMap((gap) => {
    if (requestsPerNs === 0 || durationNs(gap) < outageNs || gap.toNs <= sinceNs) return []
    const beginNs = Math.max(gap.fromNs, sinceNs)
    const stepNs = (gap.toNs - beginNs) / STEPS
    return Array.from({ length: STEPS }, (_, step) => {
      const fromNs = beginNs + (step + 0.5) * stepNs
      // A load with this rate would have given these up.
      const ns = gap.toNs - fromNs > MAX_OVERDUE_NS ? Number.POSITIVE_INFINITY : gap.toNs - fromNs
      return { ns, count: stepNs * requestsPerNs }
    })
  })
}

function durationNs({ fromNs, toNs }: Span): number {
  return toNs - fromNs
}
