/** The totals of a run that every result has. */
import { countSyntheticEvents } from '../../history/earlier-run-writes.ts'
import type { HealthSpan, SuiteResult } from '../../report/result.ts'
import { countConflicts } from '../run/history-queries.ts'
import type { Run } from '../run/run.ts'

/** Counts the operations of the user and the load generator since the last `reset`, by outcome. */
export function operationCountsOf({ run }: { readonly run: Run }): SuiteResult['operations'] {
  const history = run.history.events()
  const count = (type: 'ok' | 'fail' | 'info'): number => history.count(type) - countSyntheticEvents(history, type)
  const conflicts = countConflicts(history)
  return { ok: count('ok'), fail: count('fail'), info: count('info'), ...(conflicts > 0 && { conflicts }) }
}

export function healthTimelineOf({ run }: { readonly run: Run }, fromNs: number): HealthSpan[] {
  return run.health.timeline.since(fromNs, run.clock.nowNs()).map(({ state, fromNs, toNs }) => ({ state, ms: (toNs - fromNs) / 1e6 }))
}
