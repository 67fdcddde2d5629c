/** Executes `expect` by polling. With `within`, a claim must hold once; with `for`, it must hold throughout. */

import type { Expectation } from '../../language/command-ast.ts'
import { DEFAULT_WITHIN_MS } from '../../language/parser/expectation-parser.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'
import { findModeCheck, LIVE_POLL_MS } from '../checks/mode-checks.ts'
import { abortableDelay, type CommandScope, noteAddedWait } from '../context/command-context.ts'
import { findSubject } from '../context/subject-reader.ts'
import type { Change } from '../run/change-log.ts'
import { type CommandOutcome, fail, ok, unknown } from '../run/command-outcome.ts'
import { effectTimeMs } from '../run/effect-time.ts'
import { mayAddWait } from '../run/lab-timers.ts'
import { judgeUnrecorded, judgeWithoutReads } from './check-runner.ts'
import type { ClaimEvaluation, ClaimEvaluator } from './claim-evaluation.ts'
import { continueWatch } from './continued-watch.ts'
import { changeAheadOf, EffectWatch } from './effect-watch.ts'
import { createEvaluator } from './expectation-evaluator.ts'
import { debounceHealth } from './health-expectation.ts'
import { heldBefore } from './held-before.ts'
import { expectRecovered } from './recovery.ts'
import { warnOfScheduledChange } from './warnings/stale-evidence.ts'

const POLL_MS = 20
/** Each look at a check reads the whole history. The pauses grow with the time so far, which keeps the total cost linear. */
const FIRST_LOOK_MS = 1_000
const LOOK_SHARE = 0.25
/** Within this time after a fault is injected or undone, every node has either answered the health probe or counts as unresponsive. */
export const FAULT_SETTLE_MS = 5_000
/** A gap between polls counts as at most this much elapsed time. A longer gap means that the lab was stalled and could observe nothing. */
const MAX_POLL_GAP_MS = 500

interface Poll {
  readonly scope: CommandScope
  readonly expectation: Expectation
  readonly evaluate: ClaimEvaluator
  readonly pollMs: number
  /** The time in which the claim must become true. */
  readonly withinMs: number
  /** The time since the command began. */
  elapsedMs(): number
}

export async function executeExpect(scope: CommandScope, expectation: Expectation): Promise<CommandOutcome> {
  const { run, signal } = scope
  const { claim } = expectation
  // A fault that runs with `&` is the change that the claim is about.
  while (run.record.changes.underWay.some(({ kind }) => kind === 'fault') && !signal.aborted) await abortableDelay(POLL_MS, signal)
  if (claim.kind === 'statement' && claim.statement.kind === 'recovered') return expectRecovered(scope, expectation)
  const plain = await createEvaluator(scope, expectation)
  const startNs = run.clock.nowNs()
  const time = timeBoundOf(scope, expectation)
  const poll: Poll = {
    scope,
    expectation,
    evaluate: async (earlier) => debounceHealth(scope, expectation, await plain(earlier)),
    pollMs: queriesEveryNode(scope, expectation) ? LIVE_POLL_MS : POLL_MS,
    withinMs: (time?.ms ?? 0) * scope.session.patience,
    elapsedMs: () => (run.clock.nowNs() - startNs) / 1e6,
  }
  const outcome = await judge(poll, time)
  if (signal.aborted) return unknown('interrupted', `${expectation.text}: the wait was cancelled`)
  return outcome
}

/** The outcome does not count if the signal has aborted. */
function judge(poll: Poll, time: Expectation['time']): Promise<CommandOutcome> {
  const { claim } = poll.expectation
  if (time === null) return expectOnce(poll)
  if (claim.kind === 'statement' && claim.statement.kind === 'verdict') return watchCheck(poll, claim.statement.checker, time.ms)
  if (time.kind === 'for') return expectThroughout(poll, time.ms)
  return time.steadyMs === undefined ? expectWithin(poll) : expectSteady(poll, time.steadyMs)
}

/** A check runs only once, so the change must have its effect first. */
async function expectOnce({ scope, expectation, evaluate }: Poll): Promise<CommandOutcome> {
  const watch = EffectWatch.of(scope, expectation)?.sparingTimers() ?? null
  const scheduled = changeAheadOf(scope, expectation, watch)
  await watch?.waitUntilClosed()
  if (scope.signal.aborted) return ok()
  const outcome = outcomeOf(expectation, await evaluate(), null)
  if (outcome.status !== 'ok') return outcome
  if (scheduled !== null) warnOfScheduledChange(scope, expectation, scheduled)
  return watch?.explain(outcome) ?? outcome
}

/**
 * Implements `CHECK for T`. The early looks make no final reads, which would disturb the load and fail during a fault. So they only decide
 * when the real check runs.
 */
async function watchCheck(poll: Poll, check: string, forMs: number): Promise<CommandOutcome> {
  const { scope, expectation, evaluate, elapsedMs } = poll
  const { run, signal } = scope
  while (elapsedMs() < forMs && !signal.aborted) {
    await abortableDelay(Math.min(forMs - elapsedMs(), Math.max(FIRST_LOOK_MS, LOOK_SHARE * elapsedMs())), signal)
    const look = check === INVARIANTS_CHECK ? await judgeUnrecorded(run, check, 'history-only') : await judgeWithoutReads(run, check)
    const evaluation = look?.verdict === 'invalid' ? await evaluate() : null
    if (evaluation?.violated !== undefined) return outcomeOf(expectation, evaluation, elapsedMs())
  }
  return expectOnce(poll)
}

/** A claim passes as soon as it holds, unless it already held before the last change. */
async function expectWithin(poll: Poll): Promise<CommandOutcome> {
  const { scope, expectation, evaluate, elapsedMs } = poll
  const watch = EffectWatch.of(scope, expectation)?.sparingTimers() ?? null
  const testEarlierState = watch && heldBefore(scope, expectation, watch.change)
  const warnIfPremature = prematureWarning(poll, changeAheadOf(scope, expectation, watch))
  const first = await evaluateOnceNoticed(poll)
  // The test reads the nodes' present state for what was not cached, so it must not wait until the claim is decided.
  const heldEarlier = first.holds || first.undecided ? await testEarlierState?.(evaluate) : false
  const decided = await pollUntil(poll, first, 'decided')
  if (decided.holds) await warnIfPremature()
  const evaluation = await pollUntil(poll, decided, 'true')
  const outcome = outcomeOf(expectation, evaluation, elapsedMs())
  if (watch === null || !evaluation.holds) return outcome
  const isUnchanged = decided.holds && heldEarlier
  if (isUnchanged === null) {
    continueWatch(poll, watch, null)
    return outcome
  }
  return watchEffect(poll, watch, outcome, () => isUnchanged || watch.isEffectPartial)
}

/** Polls a claim that holds until the change has had its effect. If the claim stops holding, it gets its time again from that moment. */
async function watchEffect(poll: Poll, watch: EffectWatch, outcome: CommandOutcome, isWatched: () => boolean): Promise<CommandOutcome> {
  const { scope, expectation, pollMs, elapsedMs } = poll
  // The watch is asked before each evaluation, since the effect may come while the claim is evaluated.
  let isEffectDue = watch.isOpen
  while (isWatched() && isEffectDue && !scope.signal.aborted) {
    const heldAtMs = elapsedMs()
    await abortableDelay(pollMs, scope.signal)
    isEffectDue = watch.isOpen
    const next = await evaluateOnceNoticed(poll)
    if (watch.isOvertaken) break
    const evaluation = await pollUntil(poll, next, 'true', heldAtMs)
    if (!evaluation.holds) return watch.explainRefutation(outcomeOf(expectation, evaluation, elapsedMs()))
  }
  if (!isWatched()) return outcome
  if (!scope.signal.aborted) continueWatch(poll, watch, true)
  return watch.explain(outcome)
}

/** Returns the first evaluation that meets the goal, or the last one when the time is over. The time counts from `fromMs`. */
async function pollUntil(poll: Poll, first: ClaimEvaluation, goal: 'decided' | 'true', fromMs = 0): Promise<ClaimEvaluation> {
  const { run, session, signal } = poll.scope
  for (let evaluation = first; ; evaluation = await evaluateOnceNoticed(poll)) {
    // A failover may well take longer than the default time.
    const failoverMs = evaluation.isVacant && poll.expectation.isUntimed ? (effectTimeMs(run) + FAULT_SETTLE_MS) * session.patience : 0
    const leftMs = fromMs + Math.max(poll.withinMs, failoverMs) - poll.elapsedMs()
    const isMet = goal === 'true' ? evaluation.holds : !evaluation.undecided
    if (isMet || leftMs <= 0 || signal.aborted) return evaluation
    await abortableDelay(Math.min(poll.pollMs, Math.max(1, leftMs)), signal)
  }
}

/** Repeats an evaluation that is ahead of the nodes, until they have noticed the failure, the time is over, or the next change begins. */
async function evaluateOnceNoticed({ scope, evaluate, pollMs, withinMs, elapsedMs }: Poll): Promise<ClaimEvaluation> {
  const { run, signal } = scope
  let evaluation = await evaluate()
  const { last } = run.record.changes
  const startNs = run.clock.nowNs()
  while (evaluation.isFailureUnnoticed && elapsedMs() < withinMs && run.clock.speed >= 1 && mayAddWait(run) && !signal.aborted) {
    await abortableDelay(Math.min(pollMs, Math.max(1, withinMs - elapsedMs())), signal)
    if (last !== null && run.record.changes.after(last).length > 0) break
    evaluation = await evaluate()
  }
  if (evaluation.holds) noteAddedWait(scope, startNs)
  return evaluation
}

/** Returns a function to call if the claim holds at once. It warns if the claim is no effect of a change, while one is still to come. */
function prematureWarning({ scope, expectation, evaluate }: Poll, scheduled: Change | null): () => Promise<void> {
  const { last } = scope.run.record.changes
  if (scheduled === null) return async () => {}
  const held = heldBefore(scope, expectation, last !== null && last.atNs > scheduled.atNs ? last : scheduled)
  return async () => {
    if (await held(evaluate)) warnOfScheduledChange(scope, expectation, scheduled)
  }
}

/** Implements `for T`. An evaluation that came too early to decide the claim extends the time. */
async function expectThroughout({ scope, expectation, evaluate, pollMs, elapsedMs }: Poll, forMs: number): Promise<CommandOutcome> {
  const { signal } = scope
  for (;;) {
    const evaluation = await evaluate()
    const isEarly = evaluation.early === true
    const leftMs = forMs + (isEarly ? FAULT_SETTLE_MS : 0) - elapsedMs()
    if (leftMs <= 0 || signal.aborted || !(evaluation.holds || isEarly))
      return outcomeOf(expectation, evaluation, forMs > 0 ? elapsedMs() : null)
    await abortableDelay(Math.min(pollMs, Math.max(1, leftMs)), signal)
  }
}

/** Implements `within T for D`: the claim must start to hold by `withinMs`, and then hold for `forMs` without interruption. */
async function expectSteady(poll: Poll, forMs: number): Promise<CommandOutcome> {
  const { scope, expectation, withinMs } = poll
  let lastMs: number | null = null
  let heldMs = 0
  let longestMs = 0
  while (!scope.signal.aborted) {
    const evaluation = await poll.evaluate()
    const elapsedMs = poll.elapsedMs()
    if (evaluation.holds) {
      heldMs += lastMs === null ? 0 : Math.min(elapsedMs - lastMs, MAX_POLL_GAP_MS)
      lastMs = elapsedMs
      longestMs = Math.max(longestMs, heldMs)
      if (heldMs >= forMs) return ok()
    } else if (evaluation.early === true && !evaluation.isVacant && elapsedMs < withinMs + forMs + FAULT_SETTLE_MS) {
      // This evaluation came too soon after a fault, so neither its result nor its time counts.
      lastMs = null
    } else {
      lastMs = null
      heldMs = 0
      const longest = longestMs === 0 ? '' : `; the condition was never true for longer than ${formatSeconds(longestMs)}`
      if (elapsedMs >= withinMs) return outcomeOf(expectation, { ...evaluation, actual: evaluation.actual + longest }, elapsedMs)
    }
    await abortableDelay(poll.pollMs, scope.signal)
  }
  return ok()
}

/**
 * Returns an expectation's time bound. A live check such as `converged` that has none gets the timeout that its mode defines, or a short
 * default if it is negated with `not`.
 */
function timeBoundOf({ run }: CommandScope, { time, claim, not }: Expectation): Expectation['time'] {
  if (time !== null || claim.kind !== 'statement' || claim.statement.kind !== 'live') return time
  const ms = not ? undefined : findModeCheck(run, claim.statement.check)?.withinMs?.(run.settings, run.cluster.ids.length)
  return { kind: 'within', ms: ms ?? DEFAULT_WITHIN_MS }
}

function queriesEveryNode({ run }: CommandScope, { claim }: Expectation): boolean {
  if (claim.kind === 'statement') return claim.statement.kind === 'live'
  return claim.fact.kind === 'mode' && !findSubject(run.mode, claim.fact.name, claim.fact.nodes !== null).readsStatuses
}

function outcomeOf({ text }: Expectation, evaluation: ClaimEvaluation, elapsedMs: number | null): CommandOutcome {
  if (evaluation.holds) return evaluation.wanted === undefined ? ok() : { ...ok(), note: `as expected: ${evaluation.wanted}` }
  const why = `${text}, but ${evaluation.actual}${elapsedMs === null ? '' : `; the lab waited ${formatSeconds(elapsedMs)}`}`
  const outcome = evaluation.undecided && evaluation.early !== true ? unknown('expected', why) : fail('expected', why)
  return evaluation.violated === undefined ? outcome : { ...outcome, verdicts: [{ name: evaluation.violated, verdict: 'invalid' }] }
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)}s`
}
