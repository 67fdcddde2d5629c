/** Finds out whether a load fell so far behind its rate that its plain latencies mislead. */
import { differsMuch, type LoadShortfall } from '../../report/load-shortfall.ts'
import type { SuiteResult } from '../../report/result.ts'
import type { CommandScope } from '../commands/command-context.ts'
import { holdsForCount } from '../expect/counter-claims.ts'
import { countOf, latencyMs, unsentSince, waitsSince } from '../expect/latency-statistics.ts'
import type { Expectation } from '../language/command-ast.ts'
import type { Run } from '../run/run.ts'

type Source = Pick<Run, 'history' | 'load'>

/** Returns null if the loads kept their rate, or nearly. It does not flush the history, since reading a simulated clock changes the run. */
export function shortfallSince({ history, load: { schedule } }: Source, sinceNs: number): LoadShortfall | null {
  if (!schedule.hasFallenBehind || schedule.wasUnlimitedSince(sinceNs)) return null
  const p99Of = (isFromDue: boolean) => latencyMs(waitsSince(history.recorder.written(), schedule, sinceNs, isFromDue), 'p99')
  const [p99Ms, dueP99Ms] = [p99Of(false), p99Of(true)]
  const unsent = countOf(unsentSince(schedule, sinceNs))
  if (dueP99Ms === null ? unsent === 0 : !differsMuch(p99Ms, dueP99Ms)) return null

  const periods = schedule.periodsSince(sinceNs)
  const seconds = periods.reduce((sum, { fromNs, toNs }) => sum + (toNs - fromNs) / 1e9, 0)
  const wanted = periods.reduce((sum, { rate, fromNs, toNs }) => sum + (rate * (toNs - fromNs)) / 1e9, 0)
  if (seconds === 0) return null
  const perSecond = (count: number): number => Number((count / seconds).toPrecision(3))
  return { p99Ms, dueP99Ms, unsent, wantedRate: perSecond(wanted), reachedRate: perSecond(wanted - unsent) }
}

export function shortfallField(run: Source): Pick<SuiteResult, 'shortfall'> {
  const shortfall = shortfallSince(run, 0)
  return shortfall === null ? {} : { shortfall }
}

/** Call after a claim has passed. */
export function warnIfLatencyOmitted({ run, session, line }: CommandScope, expectation: Expectation): void {
  const { claim, text } = expectation
  const { schedule } = run.load
  if (claim.kind !== 'comparison' || claim.fact.kind !== 'latency' || claim.fact.isFromDue || !schedule.hasFallenBehind) return
  if (schedule.wasUnlimitedSince(session.mark.ns)) return
  const { of } = claim.fact
  const ms = latencyMs(waitsSince(run.history.recorder.written(), schedule, session.mark.ns, true), of)
  const isUpperLimit = holdsForCount(session, expectation, 0)
  if (ms === null || !isUpperLimit || holdsForCount(session, expectation, ms)) return
  const why = `it leaves out the requests that had to wait or failed. Counted from when each was due, due-latency(${of}) is ${ms.toFixed(1)} ms`
  const message = `"${text}" holds only because ${why}. Claim that figure, or put "mark" after the outage`
  session.warn({ code: 'omitted-latency', message, ...(line !== undefined && { line }) })
}
