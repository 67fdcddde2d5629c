/** Warns about a pass that says nothing about the last change, because all its evidence is older. */

import { availableChecker } from '../../../checkers/availability.ts'
import type { Verdict } from '../../../checkers/checker.ts'
import { coverageOf } from '../../../checkers/evidence.ts'
import type { Expectation } from '../../../language/command-ast.ts'
import { INVARIANTS_CHECK } from '../../../protocol/mode-checks.ts'
import type { CommandScope } from '../../context/command-context.ts'
import type { Change } from '../../run/change-log.ts'
import type { TimedVerdict } from '../../run/checking/unchecked-operations.ts'
import { countOperations, observedOperations } from '../../run/history-queries.ts'
import { counterClaimOf, countSince, holdsForCount, OPERATION_COUNTERS, SUCCESS_COUNTERS } from '../counter-claims.ts'
import { latencySpans, spansLatencyMs } from '../latency-subjects.ts'

type Scope = Pick<CommandScope, 'session' | 'line'>

export function warnOfStaleEvidence({ session, line }: Scope, message: string): void {
  session.warn({ code: 'stale-evidence', message, ...(line !== undefined && { line }) })
}

/** `available` and `invariants` are claims about the faults. The other checks speak of the history so far, which `warnIfFaultUnjudged` weighs. */
export function warnIfVerdictStale(scope: Scope, name: string, { verdict, notJudged }: Verdict): void {
  if (verdict !== 'valid' || notJudged === undefined || ![INVARIANTS_CHECK, availableChecker.name].includes(name)) return
  const advice =
    name === INVARIANTS_CHECK ? 'Type "recover" before the check' : 'Add an operation after that command; "mark" does not limit a check'
  warnOfStaleEvidence(scope, `${name} is valid, but ${notJudged}. ${advice}`)
}

/**
 * Call at the end of a cluster. Warns if its history was checked, but nothing was judged after the last fault. A lab may use its locks before
 * its faults and its keys after them, so one claim, expected answer or check is enough.
 */
export function warnIfFaultUnjudged({ run, session }: Pick<CommandScope, 'run' | 'session'>): void {
  const change = run.record.changes.lastDisturbance
  if (change === null || (session.lastJudgedNs ?? -1) >= change.atNs) return
  // A claim or check that is stale has said so itself.
  if (session.warnings.some(({ code }) => code === 'stale-evidence')) return
  const ofHistory = [...run.record.checked].filter(([, { verdict }]) => verdict.operations > 0)
  const isCurrent = ({ verdict, atNs }: TimedVerdict): boolean => verdict.notJudged === undefined && atNs >= change.atNs
  if (ofHistory.length === 0 || ofHistory.some(([, checked]) => isCurrent(checked))) return
  warnOfStaleEvidence({ session }, `nothing was judged after "${change.text}". Add an operation or a claim after that command`)
}

export function warnOfScheduledChange(scope: Scope, { text }: Expectation, scheduled: Change): void {
  const advice = 'Put a "wait" before it, or move it above that command'
  warnOfStaleEvidence(scope, `"${text}" already held before "${scheduled.text}" had changed anything. ${advice}`)
}

/** Call after a limit on operations has held. The baseline of a rule's counter is older than its block. */
export function warnIfNoOperation(scope: CommandScope, expectation: Expectation): void {
  const { run, session, ruleBaseline } = scope
  const change = run.record.changes.lastDisturbance
  const baseline = ruleBaseline?.() ?? session.mark
  const counted = counterClaimOf(session, expectation)
  if (change === null || change.atNs < baseline.ns || !counted?.isUpperLimit || !OPERATION_COUNTERS.includes(counted.counter)) return
  const evidence = observedOperations(run.history.events(), baseline.ns, counted.client, run.clock.nowNs())
  if (coverageOf(evidence, change) === 'current') return
  const advice = 'Add one, and put "mark" after that command'
  const message = `"${expectation.text}" says nothing about "${change.text}", because no operation has run since then. ${advice}`
  warnOfStaleEvidence(scope, message)
}

/** Call after a claim has passed. Examines counters and latencies, which include what happened before the last fault. */
export function warnIfCountedEarlier(scope: CommandScope, expectation: Expectation): void {
  const { changes } = scope.run.record
  const { chaos } = scope.run.injected
  const change = changes.lastDisturbance
  // A lab cannot put a `mark` after a fault that chaos draws, but it can after its own.
  if (chaos !== null && change === changes.firstDisturbanceOf(chaos)) return
  if (change === null || change.atNs < scope.session.mark.ns || !holdsOnlyThroughEarlier(scope, expectation, change)) return
  const advice = 'Put "mark" after that command, or move the claim above it'
  warnOfStaleEvidence(scope, `"${expectation.text}" holds only through what was counted before "${change.text}". ${advice}`)
}

/** Whether what came before the change satisfies the claim, and what came after it does not. */
function holdsOnlyThroughEarlier(scope: CommandScope, expectation: Expectation, change: Change): boolean {
  const { run, session } = scope
  const { claim } = expectation
  const holdsFor = (value: number | null): boolean => value !== null && holdsForCount(session, expectation, value)
  if (claim.kind === 'comparison' && claim.fact.kind === 'latency') {
    const { of, isFromDue } = claim.fact
    const waits = latencySpans(run, session.mark.ns, isFromDue)
    const [earlier, later] = [waits.filter(({ fromNs }) => fromNs < change.atNs), waits.filter(({ fromNs }) => fromNs >= change.atNs)]
    return holdsFor(spansLatencyMs(earlier, of)) && !holdsFor(spansLatencyMs(later, of))
  }
  const counted = counterClaimOf(session, expectation)
  if (counted === null || counted.isUpperLimit) return false
  // A minimum of activity is about the whole lab. It needs only some evidence that the cluster served after the change.
  const hasLaterSuccess = (): boolean => countOperations(run.history.events(), 'acked', { ns: change.atNs }, counted.client) > 0
  if (SUCCESS_COUNTERS.includes(counted.counter) && hasLaterSuccess()) return false
  const count = countSince(scope, counted, change.before)
  return count !== null && holdsFor(count.earlier) && !holdsFor(count.later)
}
