/** Measures availability and latency from a history, for the table that compares configurations. */
import { isServedBy, RESPONSE_DEADLINE_NS } from '../../checkers/availability.ts'
import { isSyntheticAt } from '../../history/earlier-run-writes.ts'
import type { EventColumns } from '../../history/event-columns.ts'
import type { RequestSummary } from '../../report/result.ts'
import { percentile } from '../../util/percentile.ts'

/** As in the check `available`, a pending request counts as unserved only after its deadline. */
export function summariseRequests(history: EventColumns, nowNs: number): RequestSummary {
  const pending = new Map<number, number>()
  const latenciesMs: number[] = []
  let ended = 0
  for (let at = 0; at < history.length; at++) {
    if (isSyntheticAt(history, at) || history.isAdministrationAt(at)) continue
    const process = history.processAt(at)
    const startNs = pending.get(process)
    if (history.typeAt(at) === 'invoke') pending.set(process, history.timeAt(at))
    else if (startNs !== undefined) {
      pending.delete(process)
      ended++
      if (isServedBy(history.eventAt(at))) latenciesMs.push((history.timeAt(at) - startNs) / 1e6)
    }
  }
  const overdue = [...pending.values()].filter((startNs) => nowNs - startNs > RESPONSE_DEADLINE_NS).length
  latenciesMs.sort((a, b) => a - b)
  return { total: ended + overdue, served: latenciesMs.length, p50Ms: percentile(latenciesMs, 0.5), p99Ms: percentile(latenciesMs, 0.99) }
}
