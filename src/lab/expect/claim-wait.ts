/** Executes `expect` by polling. With `within`, a claim must hold once; with `for`, it must hold throughout. */

import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'
import { abortableDelay, type CommandScope } from '../commands/command-context.ts'
import { type CommandOutcome, fail, ok, unknown } from '../commands/command-outcome.ts'
import { findSubject } from '../commands/subject-reader.ts'
import { warnOfScheduledChange } from '../exercised/stale-evidence.ts'
import type { Expectation } from '../language/command-ast.ts'
import { DEFAULT_WITHIN_MS } from '../language/parser/expectation-parser.ts'
import type { Change } from '../run/change-log.ts'
import { judgeUnrecorded, judgeWithoutReads } from './checks/check-runner.ts'
import { findModeCheck, LIVE_POLL_MS } from './checks/mode-checks.ts'
import type { ClaimEvaluation, ClaimEvaluator } from './claim-evaluation.ts'
import { effectTimeMs } from './effect-time.ts'
import { changeAheadOf, EffectWatch } from './effect-watch.ts'
import { createEvaluator } from './expectation-evaluator.ts'
import { debounceHealth } from './health-expectation.ts'
import { heldBefore } from './held-before.ts'
import { expectRecovered } from './recovery.ts'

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
  /** The time since the command began. */
  elapsedMs(): number
}

export async function executeExpect(scope: CommandScope, expectation: Expectation): Promise<CommandOutcome> {
  const { run, session, signal } = scope
  const { claim } = expectation
  // A fault that runs with `&` is the change that the claim is about.
  while (run.changes.underWay.some(({ kind }) => kind === 'fault') && !signal.aborted) await abortableDelay(POLL_MS, signal)
  if (claim.kind === 'statement' && claim.statement.kind === 'recovered') return expectRecovered(scope, expectation)
  const plain = await createEvaluator(scope, expectation)
  const startNs = run.clock.nowNs()
  const poll: Poll = {
    scope,
    expectation,
    evaluate: async (earlier) => debounceHealth(scope, expectation, await plain(earlier)),
    pollMs: queriesEveryNode(scope, expectation) ? LIVE_POLL_MS : POLL_MS,
    elapsedMs: () => (run.clock.nowNs() - startNs) / 1e6,
  }
  const time = timeBoundOf(scope, expectation)
  if (time === null) return expectOnce(poll)
  if (claim.kind === 'statement' && claim.statement.kind === 'verdict') return watchCheck(poll, claim.statement.checker, time.ms)
  if (time.kind === 'for') return expectThroughout(poll, time.ms)
  const withinMs = time.ms * session.patience
  return time.steadyMs === undefined ? expectWithin(poll, withinMs) : expectSteady(poll, withinMs, time.steadyMs)
}

/** A check runs only once, so the change must have its effect first. */
async function expectOnce({ scope, expectation, evaluate }: Poll): Promise<CommandOutcome> {
  const watch = EffectWatch.of(scope, expectation)
  const scheduled = changeAheadOf(scope, expectation, watch)
  await watch?.waitUntilClosed()
  if (scope.signal.aborted) return cancelled(expectation)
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
    const look = check === INVARIANTS_CHECK ? await judgeUnrecorded(run, check) : await judgeWithoutReads(run, check)
    const evaluation = look?.verdict === 'invalid' ? await evaluate() : null
    if (evaluation?.violated !== undefined) return outcomeOf(expectation, evaluation, elapsedMs())
  }
  return expectOnce(poll)
}

/** A claim passes as soon as it holds, unless it already held before the last change. */
async function expectWithin(poll: Poll, withinMs: number): Promise<CommandOutcome> {
  const { scope, expectation, evaluate, pollMs, elapsedMs } = poll
  const { run, session, signal } = scope
  const watch = EffectWatch.of(scope, expectation)
  const heldBeforeWatch = watch === null ? null : heldBefore(scope, expectation, watch.change)
  const warnIfPremature = prematureWarning(scope, expectation, changeAheadOf(scope, expectation, watch))
  /** Undefined until the first evaluation that decides the claim. */
  let isUnchanged: boolean | undefined
  let lastHeld: { readonly evaluation: ClaimEvaluation; readonly atMs: number } | null = null
  let heldLastTime = false
  for (;;) {
    // The watch is asked first, since the effect may come while the claim is evaluated.
    const isEffectDue = watch?.isOpen === true
    const evaluation = await evaluateOnceNoticed(poll, withinMs)
    if (signal.aborted) return cancelled(expectation)
    if (lastHeld !== null && heldLastTime && watch?.isOvertaken) return watch.explain(outcomeOf(expectation, lastHeld.evaluation, null))
    if (isUnchanged === undefined && !evaluation.undecided) {
      isUnchanged = evaluation.holds && (await heldBeforeWatch?.(evaluate)) === true
      if (evaluation.holds) await warnIfPremature(evaluate)
    }
    heldLastTime = evaluation.holds
    if (evaluation.holds) {
      const outcome = outcomeOf(expectation, evaluation, null)
      if (watch === null || !(isUnchanged || watch.isEffectPartial)) return outcome
      if (!isEffectDue) return watch.explain(outcome)
      lastHeld = { evaluation, atMs: elapsedMs() }
    }
    // A watched claim that stops holding gets its time from that moment. A failover may well take longer than the default time.
    const failoverMs = evaluation.isVacant && expectation.isUntimed ? (effectTimeMs(run) + FAULT_SETTLE_MS) * session.patience : 0
    const leftMs = (lastHeld?.atMs ?? 0) + Math.max(withinMs, failoverMs) - elapsedMs()
    if (!evaluation.holds && leftMs <= 0) {
      const outcome = outcomeOf(expectation, evaluation, elapsedMs())
      return watch === null || lastHeld === null ? outcome : watch.explainRefutation(outcome)
    }
    await abortableDelay(evaluation.holds ? pollMs : Math.min(pollMs, Math.max(1, leftMs)), signal)
  }
}

/** Repeats an evaluation that is ahead of the nodes, until they have noticed the failure, the time is over, or the next change begins. */
async function evaluateOnceNoticed({ scope, evaluate, pollMs, elapsedMs }: Poll, withinMs: number): Promise<ClaimEvaluation> {
  const { run, signal } = scope
  let evaluation = await evaluate()
  const { last } = run.changes
  while (evaluation.isFailureUnnoticed === true && elapsedMs() < withinMs && run.clock.speed >= 1 && !signal.aborted) {
    await abortableDelay(Math.min(pollMs, Math.max(1, withinMs - elapsedMs())), signal)
    if (last !== null && run.changes.after(last).length > 0) break
    evaluation = await evaluate()
  }
  return evaluation
}

/** Returns a function to call if the claim holds at once. It warns if the claim is no effect of a change, while one is still to come. */
function prematureWarning(
  scope: CommandScope,
  expectation: Expectation,
  scheduled: Change | null,
): (evaluate: ClaimEvaluator) => Promise<void> {
  const { last } = scope.run.changes
  if (scheduled === null) return async () => {}
  const held = heldBefore(scope, expectation, last !== null && last.atNs > scheduled.atNs ? last : scheduled)
  return async (evaluate) => {
    if (await held(evaluate)) warnOfScheduledChange(scope, expectation, scheduled)
  }
}

/** Implements `for T`. An evaluation that came too early to decide the claim extends the time. */
async function expectThroughout(
  { scope: { signal }, expectation, evaluate, pollMs, elapsedMs }: Poll,
  forMs: number,
): Promise<CommandOutcome> {
  for (;;) {
    const evaluation = await evaluate()
    if (signal.aborted) return cancelled(expectation)
    const isEarly = evaluation.early === true
    const leftMs = forMs + (isEarly ? FAULT_SETTLE_MS : 0) - elapsedMs()
    if (leftMs <= 0 || !(evaluation.holds || isEarly)) return outcomeOf(expectation, evaluation, forMs > 0 ? elapsedMs() : null)
    await abortableDelay(Math.min(pollMs, Math.max(1, leftMs)), signal)
  }
}

/** Implements `within T for D`: the claim must start to hold by `byMs`, and then hold for `forMs` without interruption. */
async function expectSteady(poll: Poll, byMs: number, forMs: number): Promise<CommandOutcome> {
  const { scope, expectation } = poll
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
    } else if (evaluation.early === true && !evaluation.isVacant && elapsedMs < byMs + forMs + FAULT_SETTLE_MS) {
      // This evaluation came too soon after a fault, so neither its result nor its time counts.
      lastMs = null
    } else {
      lastMs = null
      heldMs = 0
      const actual =
        longestMs === 0
          ? evaluation.actual
          : `${evaluation.actual}; the condition was never true for longer than ${formatSeconds(longestMs)}`
      if (elapsedMs >= byMs) return outcomeOf(expectation, { ...evaluation, actual }, elapsedMs)
    }
    await abortableDelay(poll.pollMs, scope.signal)
  }
  return cancelled(expectation)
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

function cancelled({ text }: Expectation): CommandOutcome {
  return unknown('interrupted', `${text}: the wait was cancelled`)
}

function outcomeOf({ text }: Expectation, evaluation: ClaimEvaluation, elapsedMs: number | null): CommandOutcome {
  if (evaluation.holds) return evaluation.wanted === undefined ? ok() : { ...ok(), note: `as expected: ${evaluation.wanted}` }
  const why = `${text}, but ${evaluation.actual}${elapsedMs === null ? '' : ` after ${formatSeconds(elapsedMs)}`}`
  const outcome = evaluation.undecided && evaluation.early !== true ? unknown('expected', why) : fail('expected', why)
  return evaluation.violated === undefined ? outcome : { ...outcome, verdicts: [{ name: evaluation.violated, verdict: 'invalid' }] }
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)}s`
}
