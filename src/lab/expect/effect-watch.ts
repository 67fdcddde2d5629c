/** The one rule of `expect` after a change: a claim that already held before it is watched until the change has had its effect. */

import { isWorse } from '../../cluster/health/health-rules.ts'
import type { Expectation } from '../../language/command-ast.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../protocol/time.ts'
import { formatDuration } from '../../util/units.ts'
import { isUnnoticed } from '../context/changes.ts'
import { abortableDelay, type CommandScope, noteAddedWait } from '../context/command-context.ts'
import { type Change, type ChangeKind, isDisturbance } from '../run/change-log.ts'
import type { CommandOutcome } from '../run/command-outcome.ts'
import { effectTimeMs, longestTimeoutMs, unawaitedTimeoutOf } from '../run/effect-time.ts'
import { addedWaitLimitOf, type WaitLimit } from '../run/lab-timers.ts'
import { counterClaimOf, FAILURE_COUNTERS, holdsForCount } from './counter-claims.ts'
import { healthStatesSinceMark } from './fact-reader.ts'
import { holdsIn } from './health-expectation.ts'
import { warnOfStaleEvidence } from './warnings/stale-evidence.ts'

const POLL_MS = 20
/** So many requests of a load nearly always include a write for each of a few nodes. */
const LOAD_REQUESTS = 30
const MAX_LOAD_WAIT_MS = 30_000
/** `run` has watched the claims of a lesson, so its player need not mention them. */
const PLAYED = 'a lesson or challenge is played'

/** The time in which the latest change may still refute a claim. */
export class EffectWatch {
  readonly change: Change
  /** When the change has had its effect, unless a load still waits for its answers. */
  readonly endNs: number
  readonly #scope: CommandScope
  readonly #expectation: Expectation
  readonly #startNs: number
  /** Why the lab must not wait; null if it may. */
  readonly #hurry: string | null
  #limit: WaitLimit | null = null

  /** Returns null if no change can still refute the claim. */
  static of(scope: CommandScope, expectation: Expectation): EffectWatch | null {
    const { last } = scope.run.record.changes
    if (last === null || !isRefutable(scope, expectation) || followsOnlyLoadStop(scope, expectation)) return null
    const watch = new EffectWatch(scope, expectation, last)
    return watch.#startNs < watch.endNs || watch.isOpen ? watch : null
  }

  private constructor(scope: CommandScope, expectation: Expectation, change: Change) {
    this.change = change
    this.#scope = scope
    this.#expectation = expectation
    this.#startNs = scope.run.clock.nowNs()
    this.endNs = change.atNs + Math.max(effectTimeMs(scope.run), Math.min(MAX_LOAD_WAIT_MS, loadWaitMs(scope, expectation))) * 1e6
    this.#hurry = whyHurried(scope, expectation)
  }

  /** Ends the watch early enough for the lab's next lines to meet a running `for=`. Most states of nodes need one timeout to change. */
  sparingTimers(): this {
    const limit = addedWaitLimitOf(this.#scope.run)
    const earliestNs = this.#expectation.claim.kind === 'comparison' ? this.change.atNs + longestTimeoutMs(this.#scope.run) * 1e6 : 0
    this.#limit = limit && { ...limit, endNs: Math.max(limit.endNs, earliestNs) }
    return this
  }

  get isOpen(): boolean {
    return this.#isEffectDue && !this.#isCutShort
  }

  /** Whether the change may still refute the claim, and the lab may watch it beside its further commands. */
  get mayContinue(): boolean {
    return this.#hurry !== PLAYED && this.#isEffectToCome
  }

  get #isEffectDue(): boolean {
    return this.#hurry === null && this.#isEffectToCome
  }

  get #isEffectToCome(): boolean {
    const { clock } = this.#scope.run
    const endNs = this.endNs + (this.#awaitsLoad ? DEFAULT_OPERATION_TIMEOUT_MS * 1e6 : 0)
    return clock.speed >= 1 && clock.nowNs() < endNs && !this.isOvertaken
  }

  /** No timer ends the watch of a counter while requests are stuck, since they count only at their timeout. */
  get #isCutShort(): boolean {
    const { run, session } = this.#scope
    if (this.#limit === null || run.clock.nowNs() < this.#limit.endNs) return false
    return !this.#awaitsLoad || counterClaimOf(session, this.#expectation) === null
  }

  /** A request that the change has hit fails only at its timeout. The health does not follow the requests to an application. */
  get #awaitsLoad(): boolean {
    const { load, health, mode } = this.#scope.run
    const isUnserved = load.running && !health.areClientsServed && mode.data?.http?.isApplication !== true
    return isUnserved && isAboutService(this.#scope, this.#expectation)
  }

  async waitUntilClosed(): Promise<void> {
    const { signal } = this.#scope
    while (this.isOpen && !signal.aborted) await abortableDelay(POLL_MS, signal)
  }

  /** Whether a later change has begun, which the claim is not about. */
  get isOvertaken(): boolean {
    return this.#scope.run.record.changes.after(this.change).some(({ kind }) => !this.#outlasts(kind))
  }

  /** A repair does not take back what a fault has done to the service, but it ends a state such as `degraded`. A load elects no leader. */
  #outlasts(kind: ChangeKind): boolean {
    const { claim } = this.#expectation
    if (claim.kind === 'statement' && claim.statement.kind === 'health') return kind === 'repair' && holdsIn(this.#expectation, 'healthy')
    const isOfMode = claim.kind === 'comparison' && claim.fact.kind === 'mode'
    return (kind === 'repair' || (kind === 'load' && isOfMode)) && isAboutService(this.#scope, this.#expectation)
  }

  /** Whether the claim is a ribbon that a worse state may still enter, so that even a new ribbon is only a part of the effect. */
  get isEffectPartial(): boolean {
    const { claim } = this.#expectation
    if (claim.kind !== 'comparison' || claim.fact.kind !== 'ribbon') return false
    const { predicted, possibleStates } = this.#scope.run.health
    const last = healthStatesSinceMark(this.#scope).at(-1) ?? 'healthy'
    return [predicted.state, ...possibleStates].some((state) => isWorse(state, last))
  }

  /** Call when a watched claim has passed. Adds to its answer what the lab waited for, and reports what it did not wait for. */
  explain(outcome: CommandOutcome): CommandOutcome {
    const { run } = this.#scope
    const { text } = this.change
    if (this.#hurry !== null) return this.#explainHaste(outcome, this.#hurry)
    // No long timeout passes under a fault that is already over, such as a restart.
    const isLasting = this.change.kind === 'fault' && !this.isOvertaken && run.faults().length > 0
    const unawaited = isLasting ? unawaitedTimeoutOf(run) : undefined
    if (unawaited !== undefined) {
      const when = `before ${unawaited.setting}=${formatDuration(unawaited.ms)} had passed since "${text}"`
      warnOfStaleEvidence(this.#scope, `"${this.#expectation.text}" was judged ${when}. Add a "wait", or use "for"`)
    }
    if (isLasting && loadWaitMs(this.#scope, this.#expectation) > MAX_LOAD_WAIT_MS) {
      const when = `before ${LOAD_REQUESTS} requests of the load had met "${text}"`
      warnOfStaleEvidence(this.#scope, `"${this.#expectation.text}" was judged ${when}. Raise the rate, or use "for"`)
    }
    const waitedMs = Math.round((run.clock.nowNs() - this.#startNs) / 1e6)
    noteAddedWait(this.#scope, this.#startNs)
    const waited = { ...outcome, facts: { waitedFor: text, waitedMs } }
    if (this.#isEffectDue && this.#isCutShort)
      return this.#explainHaste(waited, `the wait would use up the time of "${this.#limit?.timer.text}"`)
    const until = this.isOvertaken ? ', until the next change' : ''
    return withNote(waited, `waited ${(waitedMs / 1000).toFixed(1)}s for the effect of "${text}"${until}`)
  }

  /** Adds to the answer that a claim has passed although the change may still refute it. */
  #explainHaste(outcome: CommandOutcome, reason: string): CommandOutcome {
    if (this.#hurry === PLAYED) return outcome
    const message = `"${this.#expectation.text}" did not wait for the full effect of "${this.change.text}", because ${reason}. With "for", you choose the time`
    return withNote(outcome, message)
  }

  /** Adds to the answer of a claim that held at first, and has failed, why the lab went on watching it. */
  explainRefutation(outcome: CommandOutcome): CommandOutcome {
    const { text } = this.change
    const note = `it held only until "${text}" had its effect. To claim just the moment before, add "for 10ms"`
    return { ...withNote(outcome, note), facts: { ...outcome.facts, waitedFor: text } }
  }
}

/**
 * Returns the scheduled change that a claim comes too early for. Labs often schedule the end of a fault or load, and then make claims about
 * the time until then. So such a change counts only for a claim that follows its command at once, and has no earlier change to watch.
 */
export function changeAheadOf(scope: CommandScope, expectation: Expectation, watch: EffectWatch | null): Change | null {
  const { scheduled } = scope.run.record.changes
  const { claim, time } = expectation
  // The prediction follows a change at once, so only one that is still to come can refute it.
  const isPrediction = claim.kind === 'comparison' && claim.fact.kind === 'predicted' && !hasFor(time)
  if (!isPrediction && !isRefutable(scope, expectation)) return null
  return scheduled.findLast((change) => isDisturbance(change.kind) || (watch === null && isUnnoticed(scope.run, change))) ?? null
}

/** The end of a load cannot make a healthy cluster worse. But it must not end the watch of the change before it. */
function followsOnlyLoadStop({ run }: CommandScope, expectation: Expectation): boolean {
  const { claim } = expectation
  const { last, lastOfCluster } = run.record.changes
  if (last?.kind !== 'load' || run.load.running) return false
  if (claim.kind !== 'statement' || claim.statement.kind !== 'health' || !holdsIn(expectation, 'healthy')) return false
  return lastOfCluster === null || lastOfCluster.atNs + effectTimeMs(run) * 1e6 <= last.atNs
}

/** A fault may change a count or a node's state only when a request meets it. Returns how long a sparse load needs for that. */
function loadWaitMs({ run }: CommandScope, { claim }: Expectation): number {
  const { load, record } = run
  if (claim.kind !== 'comparison' || !load.running || !load.rate || run.faults().length === 0) return 0
  return record.changes.last?.kind === 'repair' ? 0 : (1000 * LOAD_REQUESTS) / load.rate
}

function hasFor(time: Expectation['time']): boolean {
  return time?.kind === 'for' || time?.steadyMs !== undefined
}

function withNote(outcome: CommandOutcome, note: string): CommandOutcome {
  return { ...outcome, note: outcome.note === undefined ? note : `${outcome.note}; ${note}` }
}

/** Whether the passing of time after a change could make a claim false that is true now. */
function isRefutable({ run, session }: CommandScope, expectation: Expectation): boolean {
  const { claim, not, time } = expectation
  if (hasFor(time)) return false
  const hasRequests = run.load.running || session.background.hasScheduledOperations
  if (claim.kind === 'statement') {
    const { statement } = claim
    if (statement.kind === 'verdict') return !not && (hasRequests || statement.checker === INVARIANTS_CHECK)
    return statement.kind !== 'used'
  }
  const { fact, op, operand } = claim
  const holdsFor = (count: number): boolean => holdsForCount(session, expectation, count)
  const isUpperLimit = !holdsFor(Number.MAX_SAFE_INTEGER)
  // A counter that grows in normal service would use up any room that its limit leaves.
  const deniesGrowth = isUpperLimit && (operand.kind === 'variable' ? op === '=' : holdsFor(0) && !holdsFor(1))
  switch (fact.kind) {
    case 'mode':
    case 'local':
    case 'failed':
    case 'ribbon':
      return true
    case 'metric':
      return deniesGrowth
    case 'acked':
      return hasRequests && deniesGrowth
    case 'anomaly':
      return hasRequests
    case 'unknown':
    case 'latency':
      return hasRequests && isUpperLimit
    case 'application':
      return (hasRequests || fact.name === 'crashes') && isUpperLimit
    case 'count':
      if (FAILURE_COUNTERS.includes(fact.name) || fact.name === 'unsent-ops') return hasRequests && isUpperLimit
      if (fact.name === 'ended-ops') return hasRequests && deniesGrowth
      return fact.name === 'messages' ? deniesGrowth : fact.name === 'elections' && isUpperLimit
    // These are fixed by past events, or follow from the change at once.
    case 'predicted':
    case 'offset':
    case 'order':
    case 'lamport':
    case 'sent':
    case 'timestamp':
    case 'ratio':
    case 'figure':
      return false
  }
}

function whyHurried(scope: CommandScope, expectation: Expectation): string | null {
  const { run, session } = scope
  // Slow motion exists to look at the states in between. A played lesson must keep its pace, since a link holds the time of each key.
  if (run.clock.speed < 1) return 'time is slowed down'
  // The set-up of a challenge must take the same time wherever it runs, or a stored attack would meet another cluster.
  if ((session.isPlayed || run.options.isChallenge) && !session.isCheckBlock) return PLAYED
  const hasOpenRequest = [...session.pending].some(({ client }) => client !== null)
  return hasOpenRequest && !isAboutService(scope, expectation) ? 'the wait would use up the timeout of a request' : null
}

/** Whether the claim is about the health, the leader or what the clients got, and not about the state of some nodes. */
function isAboutService({ run, session }: CommandScope, expectation: Expectation): boolean {
  const { claim } = expectation
  if (claim.kind === 'statement') return claim.statement.kind !== 'live'
  const { fact } = claim
  if (fact.kind !== 'mode') return fact.kind === 'ribbon' || counterClaimOf(session, expectation) !== null
  const { lead, term } = leaderLabelsOf(run.mode)
  return fact.nodes === null && [lead, term].includes(fact.name)
}
