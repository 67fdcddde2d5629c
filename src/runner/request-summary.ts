/** Measures availability and latency from a history, for the table that compares configurations. */
import { isServedBy, RESPONSE_DEADLINE_NS } from '../checkers/availability.ts'
import { isSyntheticAt } from '../history/earlier-run-writes.ts'
import type { EventColumns } from '../history/event-columns.ts'
import { dueLatencySince } from '../lab/exercised/load-shortfall.ts'
import type { Run } from '../lab/run/run.ts'
import type { RequestSummary } from '../report/result.ts'
import { percentile } from '../util/percentile.ts'
import { measureServiceTime, type TimedRequest } from './service-time.ts'

export function requestSummaryOf(run: Run): RequestSummary {
  const { history, clock } = run
  const events = history.events()
  // A history that reached its size limit lacks the answers to its last requests.
  const untilNs = history.recorder.full ? events.timeAt(events.length - 1) : clock.nowNs()
  const faultsNs = history.recorder.faults().map(({ time }) => time)
  return { ...summariseRequests(events, untilNs, faultsNs), ...dueLatencySince(run, 0) }
}

export function summariseRequests(history: EventColumns, untilNs: number, faultsNs: readonly number[]): RequestSummary {
  const requests = requestsOf(history, untilNs)
  const latenciesMs = requests.flatMap(({ startNs, endNs, isServed }) => (isServed ? [(endNs - startNs) / 1e6] : [])).sort((a, b) => a - b)
  return {
    total: requests.length,
    served: latenciesMs.length,
    p50Ms: percentile(latenciesMs, 0.5),
    p99Ms: percentile(latenciesMs, 0.99),
    ...measureServiceTime([...Map.groupBy(requests, ({ client }) => client).values()], faultsNs),
  }
}

type ClientRequest = TimedRequest & { readonly client: string }

/** As in the check `available`, a pending request counts as unserved only after its deadline. */
function requestsOf(history: EventColumns, untilNs: number): readonly ClientRequest[] {
  const pending = new Map<number, Pick<ClientRequest, 'client' | 'startNs'>>()
  const requests: ClientRequest[] = []
  for (let at = 0; at < history.length; at++) {
    if (isSyntheticAt(history, at) || history.isAdministrationAt(at)) continue
    const process = history.processAt(at)
    const begun = pending.get(process)
    if (history.typeAt(at) === 'invoke') pending.set(process, { client: history.clientAt(at) ?? `${process}`, startNs: history.timeAt(at) })
    else if (begun !== undefined) {
      pending.delete(process)
      requests.push({ ...begun, endNs: history.timeAt(at), isServed: isServedBy(history.eventAt(at)) })
    }
  }
  for (const begun of pending.values())
    if (untilNs - begun.startNs > RESPONSE_DEADLINE_NS) requests.push({ ...begun, endNs: untilNs, isServed: false })
  return requests
}
