/** Tells whether a claim about the time since the last `mark` holds only because the latest fault has not had its effect yet. */

import { isWorse } from '../../cluster/health/client-outlook.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../protocol/time.ts'
import type { CommandScope } from '../commands/command-context.ts'
import type { Expectation } from '../language/command-ast.ts'
import { counterClaimOf, FAILURE_COUNTERS } from './counter-claims.ts'
import { healthStatesSinceMark } from './fact-reader.ts'
import { holdsIn } from './health-expectation.ts'

/** An election follows a failure after one or two timeouts, and after one more if the vote is split. */
const TIMEOUTS_PER_ELECTION = 3

/**
 * Returns a test of whether the effect may still come. It concerns the latest fault or repair before this call, so that chaos cannot
 * prolong the wait.
 */
export function watchRecentFault(scope: CommandScope, expectation: Expectation): () => boolean {
  const { run, session } = scope
  const { claim, time } = expectation
  if (time?.kind === 'for' || time?.steadyMs !== undefined) return () => false
  const { health, clock } = run
  const changedNs = clock.nowNs() - health.sinceChangeMs * 1e6
  const isWithin = (ms: number): boolean => clock.speed > 0 && clock.nowNs() - changedNs < ms * 1e6
  // Some faults show only after the probe has been answered: a full disk at the next write, a cut link once a failure detector notices.
  // A slow disk shows only once a write has stopped waiting for it.
  const diskMs = Math.min(DEFAULT_OPERATION_TIMEOUT_MS, Math.max(0, ...run.cluster.ids.map((id) => run.cluster.diskOf(id).slowMs)))
  const isHarmDue = (): boolean => isWithin(health.detectionMs + diskMs) && isWorse(health.predicted.state, health.observed.state)
  if (claim.kind !== 'comparison')
    return () => isHarmDue() && holdsIn(expectation, 'healthy') && !holdsIn(expectation, health.predicted.state)
  // A state enters the ribbon a second after it began.
  if (claim.fact.kind === 'ribbon') return () => isHarmDue() || (isWithin(2 * health.detectionMs) && mayRibbonWorsen(scope))
  // Once a majority has answered again, the cluster has kept its leader or replaced it. A minority can still answer under a lease.
  if (claimsSameLeader(scope, expectation))
    return () => isWithin(health.detectionMs) && (health.lacksMajorityOfReplies || isWorse(health.predicted.state, health.probedState))
  const counted = counterClaimOf(session, expectation)
  if (counted?.isUpperLimit !== true) return () => false
  if (FAILURE_COUNTERS.includes(counted.counter)) return () => run.load.running && isWithin(health.detectionMs)
  if (counted.counter !== 'elections') return () => false
  const electionMs = TIMEOUTS_PER_ELECTION * (run.mode.health.failureTimeoutMs?.(run.settings) ?? 0)
  return () => session.lastElectionNs < changedNs && isWithin(Math.max(health.detectionMs, electionMs))
}

/** Whether the claim names the cluster's leader or term, as `term = $t` does. */
function claimsSameLeader({ run }: CommandScope, { claim, not }: Expectation): boolean {
  if (claim.kind !== 'comparison' || claim.fact.kind !== 'mode' || claim.fact.nodes !== null) return false
  const { lead, term } = leaderLabelsOf(run.mode)
  return [lead, term].includes(claim.fact.name) && claim.operand.kind !== 'none' && (not ? ['!=', '>'] : ['=', '<=']).includes(claim.op)
}

function mayRibbonWorsen(scope: CommandScope): boolean {
  const last = healthStatesSinceMark(scope).at(-1) ?? 'healthy'
  return scope.run.health.possibleStates.some((state) => isWorse(state, last))
}
