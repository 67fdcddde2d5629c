/** Works out what a measurement could have been, if the machine had not stalled. */

import type { Expectation, Fact } from '../../language/command-ast.ts'
import type { Span } from '../../report/stalls.ts'
import { MAX_OVERDUE_NS } from '../../workload/load/due-requests.ts'
import type { CommandScope } from '../context/command-context.ts'
import { effectTimeMs } from '../run/effect-time.ts'
import { countOperations, unservedSpans } from '../run/history-queries.ts'
import type { LostTime } from '../run/host/lost-time.ts'
import { counterClaimOf, SUCCESS_COUNTERS } from './counter-claims.ts'
import { createFactReader } from './fact-reader.ts'
import { countOf } from './figures/request-statistics.ts'
import { unsentSince } from './figures/requests.ts'
import { latencySpans, spansLatencyMs } from './latency-subjects.ts'

/** Returns a latency or an outage, in ms. Each request gets back the time that it lost, so one stall moves a tail and not a median. */
export async function durationWithout(scope: CommandScope, fact: Fact, lost: LostTime, period: Span): Promise<number | null> {
  const { run, session } = scope
  if (fact.kind === 'latency') {
    const waits = latencySpans(run, session.mark.ns, fact.isFromDue)
    const shortened = waits.map((wait) => ({
      ...wait,
      toNs: wait.toNs - lost.msIn(wait) * 1e6,
      isUnanswered: wait.isUnanswered === true && !lost.explainsTimeout(wait),
    }))
    return spansLatencyMs(shortened, fact.of)
  }
  const [outage] = await (await createFactReader(scope, fact))()
  return typeof outage?.value === 'number' ? Math.max(0, outage.value - lost.msIn(period)) : null
}

/** Whether a count of operations could have fitted the claim, had the requests of the lost time been sent and served. */
export function holdsWithLostRequests({ run, session }: CommandScope, expectation: Expectation, lost: LostTime, period: Span): boolean {
  const claim = counterClaimOf(session, expectation)
  if (claim === null) return false
  const history = run.history.events()
  const since = { ns: period.fromNs }
  if (claim.counter === 'unsent-ops') {
    const isExplained = (dueNs: number): boolean => lost.explainsTimeout({ fromNs: dueNs, toNs: dueNs + MAX_OVERDUE_NS })
    return claim.holdsFor(countOf(unsentSince(run.load.schedule, period.fromNs).filter(({ dueNs }) => !isExplained(dueNs))))
  }

  const count = countOperations(history, claim.counter, since, claim.client)
  const timeouts = unservedSpans(history, period.fromNs, claim.client).filter((request) => lost.explainsTimeout(request)).length
  const unsent = run.load.schedule.periodsSince(period.fromNs).map(({ rate, ...span }) => {
    const lostMs = lost.msIn(span)
    // A load without a limit would have kept the rate that it had in the rest of its time.
    const perMs = rate > 0 ? rate / 1000 : Math.max(1, count) / Math.max(1, (span.toNs - span.fromNs) / 1e6 - lostMs)
    return Math.ceil(perMs * lostMs)
  })
  const [step, most] = SUCCESS_COUNTERS.includes(claim.counter)
    ? [1, unsent.reduce((a, b) => a + b, timeouts)]
    : [-1, Math.min(count, timeouts)]
  for (let moved = 1; moved <= most; moved++) if (claim.holdsFor(count + step * moved)) return true
  return false
}

/** Whether the last election followed a stall, and no fault had deposed the leader, which would have caused one anyway. */
export function explainsElection({ run, session }: CommandScope, lost: LostTime, fromNs: number): boolean {
  const { lastElectionNs } = session
  const followsStall = lost.failovers.some((span) => span.fromNs <= lastElectionNs && lastElectionNs <= span.toNs)
  return followsStall && !run.record.stalls.wasLeaderDeposedSince(fromNs - effectTimeMs(run) * 1e6)
}
