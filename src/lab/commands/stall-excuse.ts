/**
 * Decides whether a stall of the machine explains a timeout or a missed deadline, which then has no verdict. Only the lab time that a stall
 * took counts, so this concerns real servers, `--real-time`, and time dilation at its floor.
 *
 * A stall must not excuse a real outage. So the lab looks again once the stall's effects are over, and a failure that persists stands. If
 * the stalls never end, only an outage that the faults explain stands.
 */
import { PROBE_TIMEOUT_MS } from '../../cluster/health/health-probe.ts'
import { isOutageCode } from '../../cluster/health/operation-evidence.ts'
import { isLeaderSubject, leaderLabelsOf } from '../../protocol/leader-labels.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { describeStall } from '../../report/formats/reporter-phrases.ts'
import type { Stall } from '../../report/result.ts'
import { SIGNIFICANT_STALL_MS, stalledMs, stallLongerThan } from '../../report/stalls.ts'
import type { Answer } from '../answer-types.ts'
import { executeExpect, FAULT_SETTLE_MS } from '../expect/claim-wait.ts'
import { operandValue } from '../expect/counter-claims.ts'
import { effectTimeMs } from '../expect/effect-time.ts'
import { holdsIn } from '../expect/health-expectation.ts'
import type { Claim, Expectation, ParsedCommand } from '../language/command-ast.ts'
import { labComputer } from '../run/host/lab-computer.ts'
import { STALL_REPORT_DELAY_MS } from '../run/host/stall-detector.ts'
import { FIRST_CLIENT } from '../run/run-options.ts'
import { abortableDelay, type CommandScope, resolveOneNode } from './command-context.ts'
import { type CommandOutcome, outcomeOfError } from './command-outcome.ts'

const POLL_MS = 50
/** Stalls that took this share of a wait can explain its timeout. The work between them was probably short of CPU time too. */
const MIN_STALLED_SHARE = 1 / 3
const HEALTHY: Expectation = {
  not: false,
  claim: { kind: 'statement', statement: { kind: 'health', state: 'healthy' } },
  time: { kind: 'within', ms: 0 },
  text: 'healthy',
}

/** What stalls did to a period that has just ended. */
interface StallEffect {
  readonly longest: Stall
  /** The time that they took from the period. */
  readonly takenMs: number
  /** That time, and the time that a failover after them may take. */
  readonly lostMs: number
  /** Whether they can have made a timeout expire: one of the system's, or one as long as the period. */
  readonly isDisruptive: boolean
  /** Whether they took `MIN_STALLED_SHARE` of the period. */
  readonly isStarved: boolean
}

/** Turns a failed `expect` or `recover` into `unknown` if a stall explains it. */
export async function withStallExcuse(
  scope: CommandScope,
  command: ParsedCommand,
  outcome: CommandOutcome,
  startNs: number,
): Promise<CommandOutcome> {
  const isUnrecovered = command.name === 'recover' && (outcome.code === 'degraded' || outcome.code === 'unhealthy')
  const expectation = command.name === 'expect' ? command.expectation : isUnrecovered ? HEALTHY : null
  const excuse = outcome.status === 'fail' && expectation !== null ? await excuseOfClaim(scope, expectation, startNs) : null
  return excuse === null ? outcome : { ...outcome, status: 'unknown', code: 'stall', text: `${outcome.text}; ${excuse}` }
}

export interface UnexpectedAnswer {
  readonly command: ParsedCommand
  readonly answer: Answer
  readonly startNs: number
  /** Whether the lab expected another failure, so that an outage is no surprise. */
  readonly expectsFailure: boolean
}

/** Returns the reason why an unexpected answer to a request is no verdict, or null. */
export async function excuseOfRequest(scope: CommandScope, unexpected: UnexpectedAnswer): Promise<string | null> {
  const { command, answer, startNs, expectsFailure } = unexpected
  if (!isOutageCode(answer.code)) return null
  const effect = await stallEffectSince(scope, startNs)
  if (effect?.isDisruptive !== true) return null
  return expectsFailure || (await mayBeIntact(scope, startNs, await targetsOf(scope, command))) ? excuseOf(effect) : null
}

/** Call when a claim has failed that was watched from `startNs` on. Returns the reason why that is no verdict, or null. */
export async function excuseOfClaim(scope: CommandScope, expectation: Expectation, startNs: number): Promise<string | null> {
  const nature = natureOf(scope, expectation.claim)
  if (nature === 'fact' || isRuledOutByFaults(scope, expectation)) return null
  const isCumulative = nature === 'duration' || nature === 'count'
  const fromNs = isCumulative ? Math.min(startNs, (scope.ruleBaseline?.() ?? scope.session.mark).ns) : startNs
  const effect = await stallEffectSince(scope, fromNs)
  if (effect === null) return null
  if (nature === 'duration')
    return (await holdsWithin(scope, withRaisedBound(scope, expectation, effect.lostMs), 0)) ? excuseOf(effect) : null
  const hasDeadline = expectation.time?.kind === 'within' || (expectation.time === null && scope.ruleBaseline === undefined)
  const againNs = scope.run.clock.nowNs()
  if ((hasDeadline || effect.isDisruptive) && (await holdsWithin(scope, expectation, effect.lostMs))) return excuseOf(effect)
  if (effect.isStarved && !scope.run.stalls.wasOutagePredictedSince(fromNs) && (await isStarvedSince(scope, againNs)))
    return excuseOf(effect)
  // An election and a request that timed out cannot be undone, so the claim need not hold again.
  const isIrreversible = nature === 'count' || nature === 'leadership'
  return isIrreversible && effect.isDisruptive && (await mayBeIntact(scope, fromNs, null)) ? excuseOf(effect) : null
}

/**
 * `fact`: no delay can refute it, or a checker decides it. `duration` and `count` are measured since the block began or the last `mark`.
 * `leadership` and `state` are about the cluster as it is now.
 */
function natureOf({ run }: CommandScope, claim: Claim): 'fact' | 'duration' | 'count' | 'leadership' | 'state' {
  if (claim.kind === 'statement') return claim.statement.kind === 'verdict' || claim.statement.kind === 'used' ? 'fact' : 'state'
  const { fact } = claim
  switch (fact.kind) {
    case 'latency':
      return 'duration'
    case 'application':
      return ({ outage: 'duration', hung: 'count', crashes: 'fact' } as const)[fact.name]
    case 'count':
      return fact.name === 'faults' ? 'fact' : 'count'
    case 'acked':
    case 'unknown':
    case 'failed':
    case 'ribbon':
    case 'metric':
    case 'ratio':
      return 'count'
    case 'mode':
      return isLeaderSubject(run.mode, fact.name) || fact.name === leaderLabelsOf(run.mode).term ? 'leadership' : 'state'
    case 'local':
    case 'offset':
      return 'state'
    case 'predicted':
    case 'anomaly':
    case 'order':
    case 'lamport':
    case 'sent':
    case 'timestamp':
      return 'fact'
  }
}

function isRuledOutByFaults({ run }: CommandScope, expectation: Expectation): boolean {
  const { claim } = expectation
  if (claim.kind !== 'statement' || claim.statement.kind !== 'health') return false
  const { state, uncertain } = run.health.predicted
  return !uncertain && !holdsIn(expectation, state)
}

/** Returns null if stalls had no significant effect from `fromNs` until now. */
async function stallEffectSince({ run, signal }: CommandScope, fromNs: number): Promise<StallEffect | null> {
  // A simulated computer never stalls, and the wait below would change its runs.
  if (labComputer().simulation() !== null) return null
  const toNs = run.clock.nowNs()
  // A stall is reported only after its end, from a `setImmediate`, and that of the relay only on request.
  await abortableDelay(2 * STALL_REPORT_DELAY_MS, signal)
  await new Promise((resolve) => setImmediate(resolve))
  await run.pollHost()
  const failoverMs = effectTimeMs(run)
  const timeoutMs = Math.min(PROBE_TIMEOUT_MS, run.mode.health.failureTimeoutMs?.(run.settings) ?? PROBE_TIMEOUT_MS)
  const stalls = run.stalls.since(fromNs)
  const beyondTimeout = stallLongerThan(run.stalls.since(fromNs - failoverMs * 1e6), Math.max(timeoutMs, SIGNIFICANT_STALL_MS))
  const takenMs = stalledMs(stalls, fromNs, toNs)
  const isStarved = takenMs >= (MIN_STALLED_SHARE * (toNs - fromNs)) / 1e6
  // Short stalls add up only in real time. Under dilation they are the slack of the lease, which is below every timeout.
  const addUp = run.dilation === null && isStarved && takenMs >= SIGNIFICANT_STALL_MS
  const longest = beyondTimeout ?? stallLongerThan(stalls, addUp ? 0 : SIGNIFICANT_STALL_MS)
  if (longest === undefined || signal.aborted) return null
  return {
    longest,
    takenMs,
    lostMs: takenMs + (beyondTimeout === undefined ? 0 : failoverMs),
    isDisruptive: beyondTimeout !== undefined || isStarved,
    isStarved,
  }
}

async function isStarvedSince(scope: CommandScope, fromNs: number): Promise<boolean> {
  return (await stallEffectSince(scope, fromNs))?.isStarved === true
}

async function holdsWithin(scope: CommandScope, expectation: Expectation, ms: number): Promise<boolean> {
  const { not, claim, time, text } = expectation
  const steadyMs = time?.kind === 'for' && time.ms > 0 ? time.ms : time?.steadyMs
  const again: Expectation = { not, claim, text, time: { kind: 'within', ms, ...(steadyMs !== undefined && { steadyMs }) } }
  return (await executeExpect(scope, again).catch(outcomeOfError)).status === 'ok'
}

/** Raises the upper limit of a duration. Any other claim is returned as it is. */
function withRaisedBound({ session }: CommandScope, expectation: Expectation, ms: number): Expectation {
  const { claim } = expectation
  if (claim.kind !== 'comparison') return expectation
  const { op, operand } = claim
  const bound = operandValue(session, operand)
  if (bound === null || (op === '=' && Number(bound) !== 0)) return expectation
  const raised = { kind: 'text', text: String(Number(bound) + Math.ceil(ms)), exact: false } as const
  return op === '!=' ? expectation : { ...expectation, claim: { ...claim, op: op === '=' ? '<=' : op, operand: raised } }
}

/**
 * Whether the faults allowed service since `fromNs`, and the cluster serves again, through one of `targets` unless that is null. A cluster
 * that serves nobody while the stalls go on may also be intact.
 */
async function mayBeIntact(scope: CommandScope, fromNs: number, targets: readonly EndpointId[] | null): Promise<boolean> {
  const { run, signal } = scope
  const { health, clock } = run
  if (run.stalls.wasOutagePredictedSince(fromNs) || targets?.length === 0) return false
  const againNs = clock.nowNs()
  // Until then, the health may rest on probes from before the stall.
  await clock.delay(health.detectionMs, signal)
  const endMs = clock.nowMs() + effectTimeMs(run) + FAULT_SETTLE_MS
  const isReached = (): boolean => targets?.some((id) => health.answering?.includes(id) !== false) !== false
  while (clock.nowMs() < endMs && !signal.aborted) {
    if (health.observed.state !== 'unhealthy' && isReached()) return true
    await clock.delay(POLL_MS, signal)
  }
  return health.observed.state === 'unhealthy' && isStarvedSince(scope, againNs)
}

/** Returns the nodes that could have served a request; null if it may use any. */
async function targetsOf(scope: CommandScope, command: ParsedCommand): Promise<readonly EndpointId[] | null> {
  const { run } = scope
  const { via, as = FIRST_CLIENT } = 'options' in command ? command.options : {}
  const reachable = run.plan.reachableFrom(as, run.cluster.ids)
  if (via === undefined) return reachable
  const node = await resolveOneNode(scope, via, 'via').catch(() => null)
  return node === null || reachable?.includes(node) === false ? [] : [node]
}

function excuseOf({ longest, takenMs }: StallEffect): string {
  const total = takenMs > 2 * longest.ms ? `, and ${Math.round(takenMs)} ms in all` : ''
  return `no verdict, since ${describeStall(longest)}${total}, which may be the cause`
}
