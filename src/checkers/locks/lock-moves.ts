/** Chooses the moves of the search for a lock's execution. Every state comes from the rules in `lock-model.ts`. */
import { Grouper, type Interchangeable, Spent } from '../execution/indeterminate.ts'
import type { Interval } from '../execution/replay.ts'
import type { Moment, Move, MoveChooser } from '../execution/search.ts'
import {
  type AssumedSuccess,
  type EarlierLease,
  isCalled,
  isFreeFor,
  isInThePast,
  type LockState,
  NEW_LOCK,
  stateAfter,
} from './lock-model.ts'
import { type LockStep, namedHolderOf, type UnknownRequest } from './lock-steps.ts'

interface SearchState {
  readonly lock: LockState
  readonly spent: Spent
}

type Assumed = AssumedSuccess | EarlierLease
type LockMove = Move<SearchState, LockStep, Assumed>

export class LockMoves implements MoveChooser<SearchState, LockStep, Assumed> {
  readonly initial: SearchState = { lock: NEW_LOCK, spent: Spent.NONE }
  readonly #groups: readonly Interchangeable<UnknownRequest>[]
  readonly #earlierGrant: Interval | null
  /** The tokens of the answered grants. No other grant can have one of them, since the answered one would then be impossible. */
  readonly #grantedTokens: ReadonlySet<number>

  /** With an `earlierGrant`, the lock may have any token and holder before its first grant. */
  constructor(steps: readonly LockStep[], unknown: readonly UnknownRequest[], earlierGrant: Interval | null) {
    // Of equal requests the earliest goes first. It is available whenever a later one is, and its lease can end no later.
    this.#groups = new Grouper().by(unknown, ({ kind, client, leaseMs }) => JSON.stringify([kind, client, leaseMs]))
    this.#earlierGrant = earlierGrant
    this.#grantedTokens = new Set(steps.flatMap(({ kind, token }) => (kind === 'lock' ? token : [])))
  }

  keyOf({ lock: { token, holder, fromMs, untilMs, latestUntilMs, nowMs } }: SearchState): string {
    return `${token} ${holder} ${fromMs} ${untilMs} ${latestUntilMs} ${nowMs}`
  }

  *moves(state: SearchState, { pending, now }: Moment<LockStep>): Iterable<LockMove> {
    const { lock, spent } = state
    // A step that is possible now and changes nothing hinders no other, so any execution can be rearranged to begin with it.
    const observation = pending.find((step) => stateAfter(lock, step) === lock)
    if (observation !== undefined) return yield { step: observation, state }
    // Tokens only grow, and no step is possible once its token is old. So the steps with the lowest token come next, or never.
    const lowest = pending.reduce((least, { token }) => Math.min(least, token), Number.POSITIVE_INFINITY)
    if (lowest < lock.token) return
    for (const step of pending.filter(({ token }) => token === lowest)) {
      const next = stateAfter(lock, step)
      // Time only advances, so a pending step that lies in the past stays impossible.
      const isPossible = next !== null && !pending.some((other) => isInThePast(next, other))
      // A request of unknown outcome has no deadline, and an answered change replaces what it did. So it waits until a step needs it.
      if (isPossible) yield { step, state: { lock: next, spent } }
      else yield* this.#assumptionsFor(step, state, now)
    }
  }

  /** Yields the moves in which one more request of unknown outcome brings `step` closer. */
  *#assumptionsFor(step: LockStep, { lock, spent }: SearchState, now: number): Iterable<LockMove> {
    // An earlier lease may have ended at any time, so it matters only if a step shows its token.
    if (this.#earlierGrant !== null && lacksGrant(lock, step) && !this.#grantedTokens.has(step.token)) {
      const assumed: EarlierLease = { kind: 'earlier-lease', operation: this.#earlierGrant, token: step.token }
      const next = stateAfter(lock, assumed)
      if (next !== null) yield { step: null, assumed, state: { lock: next, spent } }
    }
    for (const group of this.#likeliestFirst(step)) {
      const operation = spent.nextOf(group, now)
      if (operation === undefined) continue
      for (const token of tokensToTry(lock, operation, step)) {
        if (operation.kind === 'lock' && this.#grantedTokens.has(token)) continue
        const assumed: AssumedSuccess = { kind: 'assumed', operation, token, clock: step.clock }
        const next = stateAfter(lock, assumed)
        if (next !== null && helps(step, lock, next)) yield { step: null, assumed, state: { lock: next, spent: spent.with(group) } }
      }
    }
  }

  /** A refusal may name the holder. That is not judged, but its grant is the one to try first. */
  #likeliestFirst(step: LockStep): Interchangeable<UnknownRequest>[] {
    const named = namedHolderOf(step)
    const isNamed = ({ members: [first] }: Interchangeable<UnknownRequest>): number => Number(first?.client === named)
    return this.#groups.toSorted((a, b) => isNamed(b) - isNamed(a))
  }
}

/** Whether the step shows a token that no grant has given out yet. */
function lacksGrant(lock: LockState, step: LockStep): boolean {
  return step.kind !== 'lock' && step.token > lock.token
}

function tokensToTry(lock: LockState, { kind, client }: UnknownRequest, step: LockStep): number[] {
  if (kind !== 'lock') return [lock.token]
  // The grant of the step's token precedes the step, so the lock was free by then. If the step shows the holder, it went to that client.
  const isShown = lacksGrant(lock, step) && isFreeFor(lock, client, step.atMs) && isCalled(client, holderShownBy(step) ?? client)
  // A grant that no step shows helps only if the holder shortens its own lease, since another client has to wait for its end.
  // The next token leaves the most room for later grants.
  const isHidden = client === lock.holder && lock.token + 1 < step.token
  return [...(isShown ? [step.token] : []), ...(isHidden ? [lock.token + 1] : [])]
}

function holderShownBy(step: LockStep): string | null | undefined {
  if (step.kind === 'renew' || step.kind === 'unlock') return step.client
  return step.kind === 'holder' ? namedHolderOf(step) : undefined
}

/** A step can lack three things that a request can supply: the grant of its token, an earlier end of the lease, or a later one. */
function helps(step: LockStep, before: LockState, after: LockState): boolean {
  if (after.token === step.token && lacksGrant(before, step)) return true
  // A newer token needs the lease to be over. That holds for a grant of unknown outcome too, which then can end earlier itself.
  const needsEnd = step.token > before.token || holderShownBy(step) === null
  if (needsEnd) return after.untilMs < before.untilMs
  const hasExpired = step.atMs >= before.latestUntilMs
  return hasExpired && after.holder !== null
}
