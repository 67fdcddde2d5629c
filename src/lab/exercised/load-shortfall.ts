/** Finds out whether a load fell so far behind its rate that its plain latencies mislead. */
import type { DueLatency, LoadShortfall } from '../../events/load-shortfall-types.ts'
import { differsMuch } from '../../report/load-shortfall.ts'
import type { SuiteResult } from '../../report/result.ts'
import { unsentSince } from '../expect/due-waits.ts'
import { countOf, latencyMs, leastLatencyMs, waitsSince } from '../expect/latency-statistics.ts'
import type { Run } from '../run/run.ts'

type Source = Pick<Run, 'history' | 'load'>

/** Returns null if the loads kept their rate, or nearly. It does not flush the history, since reading a simulated clock changes the run. */
export function shortfallSince(run: Source, sinceNs: number): LoadShortfall | null {
  const { schedule } = run.load
  const due = schedule.hasFallenBehind ? dueLatencySince(run, sinceNs) : null
  if (due === null) return null
  const p99Ms = latencyMs(waitsSince(run.history.writtenEvents(), schedule, sinceNs, false), 'p99')
  const unsent = countOf(unsentSince(schedule, sinceNs))
  const isMisleading = due.dueP99Ms === null ? unsent > 0 : due.isDueP99LowerBound || differsMuch(p99Ms, due.dueP99Ms)
  if (!isMisleading) return null

  const periods = schedule.periodsSince(sinceNs)
  const seconds = periods.reduce((sum, { fromNs, toNs }) => sum + (toNs - fromNs) / 1e9, 0)
  const wanted = periods.reduce((sum, { rate, fromNs, toNs }) => sum + (rate * (toNs - fromNs)) / 1e9, 0)
  if (seconds === 0) return null
  const perSecond = (count: number): number => Number((count / seconds).toPrecision(3))
  return { p99Ms, ...due, unsent, wantedRate: perSecond(wanted), reachedRate: perSecond(wanted - unsent) }
}

export function shortfallField(run: Source): Pick<SuiteResult, 'shortfall'> {
  const shortfall = shortfallSince(run, 0)
  return shortfall === null ? {} : { shortfall }
}

/** Returns null unless a load has run, and always with a rate. */
export function dueLatencySince({ history, load: { schedule } }: Source, sinceNs: number): DueLatency | null {
  if (schedule.periodsSince(sinceNs).length === 0 || schedule.wasUnlimitedSince(sinceNs)) return null
  const waits = waitsSince(history.writtenEvents(), schedule, sinceNs, true)
  const isUnbounded = latencyMs(waits, 'p99') === Number.POSITIVE_INFINITY
  return { dueP99Ms: leastLatencyMs(waits, 'p99'), ...(isUnbounded && { isDueP99LowerBound: true }) }
}
