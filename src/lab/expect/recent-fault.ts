/**
 * Keeps a claim from passing only because the latest fault has not had its effect yet. Every claim waits out the time in which a fault
 * shows, except those of `skipsWindow`. For some of these, `watchRecentFault` can tell sooner that the effect has come.
 */

import { isWorse } from '../../cluster/health/client-outlook.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import type { ClusterInspector, HealthState } from '../../protocol/mode.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../protocol/time.ts'
import { abortableDelay, type CommandScope } from '../commands/command-context.ts'
import { findSubject } from '../commands/subject-reader.ts'
import { STUCK_NS } from '../exercised/counter-warnings.ts'
import type { Expectation } from '../language/command-ast.ts'
import type { ClaimEvaluation } from './claim-evaluation.ts'
import { counterClaimOf, FAILURE_COUNTERS, holdsForCount } from './counter-claims.ts'
import { healthStatesSinceMark } from './fact-reader.ts'
import { holdsIn } from './health-expectation.ts'
import { hasInvocation, oldestOpenNs } from './history-queries.ts'
import { heldBeforeFault, isUnnoticed } from './state-before-fault.ts'

/** An election follows a failure after one or two timeouts, and after one more if the vote is split. */
const TIMEOUTS_PER_ELECTION = 3
const POLL_MS = 50

/** Returns a test of whether the user's latest fault is in force, and too recent to have shown. */
function faultWindow({ run, session }: CommandScope): () => boolean {
  const { recentFault: fault, clock, health } = run
  // Slow motion exists to look at the states in between. A played lesson must keep its pace, since a link holds the time of each key.
  return () =>
    !session.isPlayed &&
    clock.speed >= 1 &&
    fault !== null &&
    run.recentFault === fault &&
    clock.nowNs() - fault.atNs < health.detectionMs * 1e6 &&
    run.faults().length > 0
}

/** Returns a test of whether the claim must still wait out the window of the latest fault. */
export function watchFaultWindow(scope: CommandScope, expectation: Expectation): () => boolean {
  const isOpen = faultWindow(scope)
  return () => isOpen() && !skipsWindow(scope, expectation)
}

function skipsWindow(scope: CommandScope, expectation: Expectation): boolean {
  const { run, session } = scope
  const { claim, not, time } = expectation
  if (time?.kind === 'for') return true
  if (claim.kind === 'statement') {
    const { kind } = claim.statement
    // `not converged` reports an effect. A verdict waits in `awaitLoadUnderFault`.
    return kind === 'health' || kind === 'verdict' || kind === 'used' || (kind === 'live' && not)
  }
  const holdsFor = (count: number): boolean => holdsForCount(session, expectation, count)
  // Many counters grow without any fault, so a wait would use up a limit that leaves room.
  const allowsGrowth = (): boolean =>
    holdsFor(Number.MAX_SAFE_INTEGER) || (claim.operand.kind === 'variable' ? claim.op !== '=' : !holdsFor(0) || holdsFor(1))
  switch (claim.fact.kind) {
    // These are fixed by past events, or follow from the fault at once.
    case 'predicted':
    case 'offset':
    case 'order':
    case 'lamport':
    case 'sent':
    case 'timestamp':
    case 'ratio':
    case 'acked':
      return true
    // These wait in `watchRecentFault` or `awaitLoadUnderFault`.
    case 'ribbon':
    case 'unknown':
    case 'anomaly':
      return true
    case 'count':
      return ['elections', 'faults', 'ended-ops', ...FAILURE_COUNTERS].includes(claim.fact.name) || allowsGrowth()
    case 'metric':
      return allowsGrowth()
    case 'latency':
      return !run.load.running || holdsFor(Number.MAX_SAFE_INTEGER)
    case 'application':
      return claim.fact.name === 'crashes' ? allowsGrowth() : !run.load.running || holdsFor(Number.MAX_SAFE_INTEGER)
    // An old copy behind a slow link is the fault's effect, and passes by itself.
    case 'local':
      return run.plan.isImpaired || (run.recentFault !== null && !isUnnoticed(run, run.recentFault))
    case 'mode':
      return findSubject(run.mode, claim.fact.name, claim.fact.nodes !== null).countsOpenRequests ?? claimsSameLeader(scope, expectation)
    default:
      return false
  }
}

/** Watches a claim that holds now, if it also held before the latest fault. Returns the evaluation that refutes it, or null. */
export async function holdThroughRecentFault(
  scope: CommandScope,
  expectation: Expectation,
  evaluate: (earlier?: ClusterInspector) => Promise<ClaimEvaluation>,
): Promise<ClaimEvaluation | null> {
  const { run, session, signal } = scope
  const fault = run.recentFault
  const isOpen = faultWindow(scope)
  if (fault === null || !isOpen() || skipsWindow(scope, expectation)) return null
  // The lab is looking at a request that is under way, whose timeout a wait would use up.
  if ([...session.pending].some(({ client }) => client !== null)) return null
  const hasOperated = hasInvocation(run.history.events(), fault.atNs, null)
  const { claim } = expectation
  const readsProcesses = claim.kind === 'comparison' && (claim.fact.kind === 'mode' || claim.fact.kind === 'failed')
  if (readsProcesses && !(await heldBeforeFault(run, fault, hasOperated, async (earlier) => (await evaluate(earlier)).holds))) return null
  for (;;) {
    await abortableDelay(POLL_MS, signal)
    const evaluation = await evaluate()
    // This is asked last, since the claim is not about the time after the next fault or repair.
    if (signal.aborted || !isOpen()) return null
    if (!evaluation.holds) return evaluation
  }
}

/** A check of the history runs only once, so the load must meet the fault first. A claim of a violation cannot pass too early. */
export async function awaitLoadUnderFault(scope: CommandScope, { claim, not }: Expectation): Promise<void> {
  const judgesHistory = claim.kind === 'statement' ? claim.statement.kind === 'verdict' && !not : claim.fact.kind === 'anomaly'
  const isOpen = faultWindow(scope)
  while (judgesHistory && scope.run.load.running && isOpen() && !scope.signal.aborted) await abortableDelay(POLL_MS, scope.signal)
}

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
  // An outage begins only when the last lease has run out.
  const leaseMs = health.predicted.state === 'unhealthy' ? (run.mode.health.settleTimeMs?.(run.settings) ?? 0) : 0
  const isHarmDue = (): boolean => isWithin(health.detectionMs + diskMs + leaseMs) && isWorse(health.predicted.state, health.observed.state)
  // A protocol of unknown tolerance may stop serving under any fault, once its own timeouts have passed.
  const mayStopServing = (): boolean =>
    health.predicted.spare < 0 && health.predicted.state !== 'healthy' && isWithin(2 * health.detectionMs + diskMs)
  // A setting can overload a cluster that answers every probe. The requests to an application are no evidence of health.
  const awaitsLoad = (): boolean =>
    isWithin(2 * health.detectionMs) && run.load.running && !health.areClientsServed && run.mode.data?.http?.isApplication !== true
  const isRefutedBy = (state: HealthState): boolean => holdsIn(expectation, 'healthy') && !holdsIn(expectation, state)
  if (claim.kind !== 'comparison')
    return () => (isHarmDue() && isRefutedBy(health.predicted.state)) || ((mayStopServing() || awaitsLoad()) && isRefutedBy('unhealthy'))
  // A state enters the ribbon a second after it began.
  if (claim.fact.kind === 'ribbon') return () => isHarmDue() || (isWithin(2 * health.detectionMs) && mayRibbonWorsen(scope))
  // Once a majority has answered again, the cluster has kept its leader or replaced it. A minority can still answer under a lease.
  if (claimsSameLeader(scope, expectation))
    return () => isWithin(health.detectionMs) && (health.lacksMajorityOfReplies || isWorse(health.predicted.state, health.probedState))
  const counted = counterClaimOf(session, expectation)
  if (counted?.isUpperLimit !== true) return () => false
  // A request that began late in the window gets the time either to end, or to earn the warning `pending-operations`.
  const hasOpenRequest = (): boolean =>
    isWithin(health.detectionMs + STUCK_NS / 1e6) && oldestOpenNs(run.history.events(), changedNs) < changedNs + health.detectionMs * 1e6
  if (FAILURE_COUNTERS.includes(counted.counter)) return () => run.load.running && (isWithin(health.detectionMs) || hasOpenRequest())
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
