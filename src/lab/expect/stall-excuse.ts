/**
 * Decides whether a stall of the machine explains a failure, which then has no verdict. A miss is excused only if the time that was lost can
 * account for it: the lab gives that time back to the claim, its requests or its count, and judges again.
 *
 * A stall must not excuse a real outage, so the cluster must also serve again. If the stalls never end, only an outage that the faults
 * explain stands.
 */

import { isOutageCode } from '../../cluster/health/operation-evidence.ts'
import type { Answer } from '../../language/answer-types.ts'
import type { Claim, Expectation, ParsedCommand } from '../../language/command-ast.ts'
import { isLeaderSubject, leaderLabelsOf } from '../../protocol/leader-labels.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { describeStall } from '../../report/formats/reporter-phrases.ts'
import { SIGNIFICANT_STALL_MS, type Span } from '../../report/stalls.ts'
import { type ClaimNature, type Trial, trialsOfStalledClaim } from '../../verdict/stall-excuse.ts'
import { abortableDelay, type CommandScope, resolveOneNode } from '../context/command-context.ts'
import { type CommandOutcome, outcomeOfError } from '../run/command-outcome.ts'
import { effectTimeMs } from '../run/effect-time.ts'
import { labComputer } from '../run/host/lab-computer.ts'
import { LostTime } from '../run/host/lost-time.ts'
import { STALL_REPORT_DELAY_MS } from '../run/host/stall-detector.ts'
import { FIRST_CLIENT } from '../run/run-options.ts'
import { executeExpect, FAULT_SETTLE_MS } from './claim-wait.ts'
import { holdsForCount } from './counter-claims.ts'
import { holdsIn } from './health-expectation.ts'
import { durationWithout, explainsElection, holdsWithLostRequests } from './without-lost-time.ts'

const POLL_MS = 50
const HEALTHY: Expectation = {
  not: false,
  claim: { kind: 'statement', statement: { kind: 'health', state: 'healthy' } },
  time: { kind: 'within', ms: 0 },
  text: 'healthy',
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
  // A simulated computer never stalls, and even a reading of its clock would change its runs.
  if (!isOutageCode(answer.code) || labComputer().simulation() !== null) return null
  const request = { fromNs: startNs, toNs: scope.run.clock.nowNs() }
  const lost = await lostTimeIn(scope, request)
  if (lost?.explainsTimeout(request) !== true) return null
  return expectsFailure || (await mayBeIntact(scope, startNs, await targetsOf(scope, command))) ? excuseOf(lost) : null
}

/** Call when a claim has failed that was watched from `startNs` on. Returns the reason why that is no verdict, or null. */
export async function excuseOfClaim(scope: CommandScope, expectation: Expectation, startNs: number): Promise<string | null> {
  const { run, session } = scope
  const { claim, time } = expectation
  const nature = natureOf(scope, claim)
  if (nature === 'fact' || isRuledOutByFaults(scope, expectation) || labComputer().simulation() !== null) return null
  const fromNs = nature === 'state' ? startNs : Math.min(startNs, (scope.ruleBaseline?.() ?? session.mark).ns)
  const period = { fromNs, toNs: run.clock.nowNs() }
  const lost = await lostTimeIn(scope, period)
  if (lost === null) return null
  if (nature === 'duration') {
    const ms = claim.kind === 'comparison' ? await durationWithout(scope, claim.fact, lost, period) : null
    return ms !== null && holdsForCount(session, expectation, ms) ? excuseOf(lost) : null
  }

  const isStarved = lost.isStarved && lost.stalledMs >= SIGNIFICANT_STALL_MS
  const hadFailover = lost.failovers.some(({ toNs }) => toNs >= startNs)
  const extraMs = lost.msIn({ ...period, fromNs: startNs }) + (hadFailover ? effectTimeMs(run) : 0)
  const trials = trialsOfStalledClaim({
    nature,
    hasDeadline: time?.kind === 'within' || (time === null && scope.ruleBaseline === undefined),
    hasLostTime: extraMs >= SIGNIFICANT_STALL_MS,
    hadFailover,
    isStarved,
    wasOutagePredicted: run.record.stalls.wasOutagePredictedSince(fromNs),
  })
  const againNs = run.clock.nowNs()
  const isAccounted = (): boolean => {
    if (nature === 'operations') return holdsWithLostRequests(scope, expectation, lost, period)
    return nature === 'leadership' ? explainsElection(scope, lost, fromNs) : isStarved || lost.failovers.length > 0
  }
  const attempts: Readonly<Record<Trial, () => Promise<boolean>>> = {
    'holds-later': () => holdsWithin(scope, expectation, extraMs),
    'still-starved': () => isStarvedSince(scope, againNs),
    accounted: async () => isAccounted() && mayBeIntact(scope, fromNs, null),
  }
  for (const trial of trials) if (await attempts[trial]()) return excuseOf(lost)
  return null
}

/** No delay can refute a `fact`, or a checker decides it. */
function natureOf({ run }: CommandScope, claim: Claim): ClaimNature | 'fact' | 'duration' {
  if (claim.kind === 'statement') return claim.statement.kind === 'verdict' || claim.statement.kind === 'used' ? 'fact' : 'state'
  const { fact } = claim
  switch (fact.kind) {
    case 'latency':
      return 'duration'
    case 'application':
      return ({ outage: 'duration', hung: 'count', crashes: 'fact' } as const)[fact.name]
    case 'count':
      if (fact.name === 'faults') return 'fact'
      if (fact.name === 'elections') return 'leadership'
      return fact.name === 'messages' ? 'count' : 'operations'
    case 'acked':
    case 'unknown':
      return 'operations'
    case 'figure':
      return fact.figure.name === 'stale-reads' || fact.figure.name === 'lost-writes' ? 'fact' : 'count'
    case 'ribbon':
    case 'metric':
    case 'ratio':
      return 'count'
    case 'mode':
      return isLeaderSubject(run.mode, fact.name) || fact.name === leaderLabelsOf(run.mode).term ? 'leadership' : 'state'
    case 'local':
    case 'offset':
      return 'state'
    case 'failed':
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

async function lostTimeIn({ run, signal }: CommandScope, period: Span): Promise<LostTime | null> {
  // A stall is reported only after its end, from a `setImmediate`, and that of the relay only on request.
  await abortableDelay(2 * STALL_REPORT_DELAY_MS, signal)
  await new Promise((resolve) => setImmediate(resolve))
  await run.pollHost()
  return signal.aborted ? null : LostTime.of(run, period)
}

async function isStarvedSince(scope: CommandScope, fromNs: number): Promise<boolean> {
  return (await lostTimeIn(scope, { fromNs, toNs: scope.run.clock.nowNs() }))?.isStarved === true
}

async function holdsWithin(scope: CommandScope, expectation: Expectation, ms: number): Promise<boolean> {
  const { not, claim, time, text } = expectation
  const steadyMs = time?.kind === 'for' && time.ms > 0 ? time.ms : time?.steadyMs
  const again: Expectation = { not, claim, text, time: { kind: 'within', ms, ...(steadyMs !== undefined && { steadyMs }) } }
  return (await executeExpect(scope, again).catch(outcomeOfError)).status === 'ok'
}

/**
 * Whether the faults allowed service since `fromNs`, and the cluster serves again, through one of `targets` unless that is null. A cluster
 * that serves nobody while the stalls go on may also be intact.
 */
async function mayBeIntact(scope: CommandScope, fromNs: number, targets: readonly EndpointId[] | null): Promise<boolean> {
  const { run, signal } = scope
  const { health, clock } = run
  if (run.record.stalls.wasOutagePredictedSince(fromNs) || targets?.length === 0) return false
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

function excuseOf({ longest, stalledMs }: LostTime): string {
  const total = stalledMs > 2 * longest.ms ? `, and ${Math.round(stalledMs)} ms in all` : ''
  return `no verdict, since ${describeStall(longest)}${total}, which may be the cause`
}
