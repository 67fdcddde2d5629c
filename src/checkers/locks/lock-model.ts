/** The sequential model of one lock with leases and fencing tokens. */
import { isEarlierWrite } from '../../history/earlier-run-writes.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { processLabel } from '../../history/process-label.ts'
import { Grouper, type Interchangeable, Spent } from '../execution/indeterminate.ts'
import type { Moment, Move, MoveChooser } from '../execution/search.ts'
import { clientNameOf } from '../explain/value-format.ts'
import { CLOCK_TICK_MS, type LockStep, leaseMsOf, namedHolderOf, requestMsOf } from './lock-steps.ts'

/** Stands for the holder of a lease from before the history. */
const ANYONE = ''
const [NEVER, ALWAYS] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]

export interface LockState {
  /** The newest token. */
  readonly token: number
  /** Null after an unlock, but not when the lease only ends. */
  readonly holder: string | null
  /** When the latest `lock` or `renew` was requested. */
  readonly fromMs: number
  /** The earliest and the latest end of the lease. */
  readonly untilMs: number
  readonly latestUntilMs: number
  /** The time that has certainly passed, because a lease had to end. */
  readonly nowMs: number
  readonly spent: Spent
}

const NEW_LOCK: LockState = { token: 0, holder: null, fromMs: 0, untilMs: ALWAYS, latestUntilMs: NEVER, nowMs: 0, spent: Spent.NONE }

type LockMove = Move<LockState, LockStep, null>

export class LockModel implements MoveChooser<LockState, LockStep, null> {
  readonly initial = NEW_LOCK
  readonly #indeterminate: readonly Interchangeable[]
  readonly #hasEarlierLease: boolean

  /** With `hasEarlierLease`, the lock may have any token and holder before its first grant. */
  constructor(indeterminate: readonly HistoryOperation[], hasEarlierLease: boolean) {
    const own = indeterminate.filter(({ invoke }) => !isEarlierWrite(invoke))
    this.#indeterminate = new Grouper().by(own, ({ f, invoke }) => JSON.stringify([f, clientNameOf(invoke), invoke.value]))
    this.#hasEarlierLease = hasEarlierLease
  }

  keyOf({ token, holder, fromMs, untilMs, latestUntilMs, nowMs }: LockState): string {
    return `${token} ${holder} ${fromMs} ${untilMs} ${latestUntilMs} ${nowMs}`
  }

  *moves(state: LockState, { pending, now }: Moment<LockStep>): Iterable<LockMove> {
    const observation = pending.find((step) => apply(state, step) === state)
    if (observation !== undefined) return yield { step: observation, state }
    // Tokens only grow, so the steps with the lowest one come next.
    const lowest = pending.reduce((least, { token }) => Math.min(least, token), NEVER)
    if (lowest < state.token) return
    for (const step of pending.filter(({ token }) => token === lowest)) {
      const next = apply(state, step)
      if (next !== null && !isTooLate(next, pending)) yield { step, state: next }
      else for (const prepared of this.#prepare(state, step, now)) yield { step: null, assumed: null, state: prepared }
    }
  }

  /** Yields the states in which one more operation of unknown outcome has brought `step` closer. */
  *#prepare(state: LockState, step: LockStep, now: number): Iterable<LockState> {
    const needsGrant = step.kind !== 'lock' && step.token > state.token
    if (needsGrant && this.#hasEarlierLease && state.token === 0) yield { ...state, token: step.token, holder: ANYONE }
    const named = step.kind === 'holder' ? namedHolderOf(step) : undefined
    const needsEnd = step.token > state.token || named === null
    const owner = step.kind === 'renew' || step.kind === 'unlock' ? step.client : named
    // A refusal may name the holder. That is not judged, but its grant is the one to try first.
    const isNamed = ({ members: [first] }: Interchangeable): number => Number(first?.invoke.client === namedHolderOf(step))
    for (const group of this.#indeterminate.toSorted((a, b) => isNamed(b) - isNamed(a))) {
      const operation = state.spent.nextOf(group, now)
      if (operation === undefined) continue
      const client = clientNameOf(operation.invoke)
      if (operation.f === 'lock' && needsGrant && isCalled(client, owner ?? client) && mayLock(state, client, step.atMs))
        yield { ...withLeaseOf(state, operation, step), token: step.token, spent: state.spent.with(group) }
      if (state.holder !== client || (!needsEnd && operation.f !== 'renew')) continue
      const changed = operation.f === 'unlock' ? unlocked(state, step, state.fromMs) : withLeaseOf(state, operation, step)
      // A grant of unknown outcome can also end earlier if the lease before it did.
      const isShorter = needsEnd && changed.untilMs < state.untilMs
      const isLonger = !needsEnd && step.atMs >= state.latestUntilMs
      const token = operation.f === 'lock' ? state.token + 1 : state.token
      if ((isShorter || isLonger) && (operation.f !== 'lock' || token < step.token))
        yield { ...changed, token, spent: state.spent.with(group) }
    }
  }
}

/** Returns the state after a `lock` or `renew` of unknown outcome, which took effect before `step`. */
function withLeaseOf(state: LockState, operation: HistoryOperation, { isExact, atMs }: LockStep): LockState {
  const holder = clientNameOf(operation.invoke)
  const waitedMs = holder === state.holder ? ALWAYS : state.untilMs
  // The time of the request is not known on the service's clock.
  const fromMs = Math.max(state.fromMs, isExact ? waitedMs : requestMsOf(operation))
  const leaseMs = leaseMsOf(operation) || 0
  const latestFromMs = operation.f === 'renew' ? Math.min(state.latestUntilMs, atMs) : NEVER
  return {
    ...state,
    holder,
    fromMs,
    untilMs: fromMs + leaseMs - (isExact ? 0 : CLOCK_TICK_MS),
    latestUntilMs: isExact && state.latestUntilMs <= atMs ? latestFromMs + leaseMs : NEVER,
    nowMs: Math.max(state.nowMs, waitedMs),
  }
}

/** Whether a pending step was answered before `nowMs`, so that no execution can go on from this state. */
function isTooLate({ nowMs }: LockState, pending: readonly LockStep[]): boolean {
  return pending.some(({ kind, atMs }) => kind !== 'write' && atMs < nowMs)
}

function isCalled(client: string | null, name: string): boolean {
  return client === name || client === processLabel(name)
}

function mayLock({ holder, untilMs }: LockState, client: string, atMs: number): boolean {
  return holder === client || untilMs <= atMs
}

/** Returns null if the step's answer is impossible, and `state` itself if the step only observes it. */
function apply(state: LockState, step: LockStep): LockState | null {
  const { kind, token, client, atMs } = step
  if (kind === 'write') return token >= state.token ? state : null
  if (atMs < state.nowMs) return null
  if (kind === 'lock') return token > state.token && mayLock(state, client, atMs) ? granted(state, step) : null
  if (token !== state.token) return null
  if (kind === 'refusal') return state
  if (kind === 'holder') return observeHolder(state, step)
  if ((state.holder !== client && state.holder !== ANYONE) || atMs >= state.latestUntilMs) return null
  return kind === 'renew' ? granted(state, step) : unlocked(state, step, atMs)
}

/** On the service's own clock, the next grant cannot precede `atMs`. */
function unlocked(state: LockState, { isExact }: LockStep, atMs: number): LockState {
  return { ...state, holder: null, untilMs: isExact ? atMs : ALWAYS }
}

function granted(state: LockState, { token, client, isExact, fromMs, untilMs }: LockStep): LockState {
  const hasWaited = !isExact && state.holder !== client
  return {
    token,
    holder: client,
    fromMs,
    untilMs: Number.isNaN(untilMs) ? ALWAYS : untilMs,
    latestUntilMs: isExact && !Number.isNaN(untilMs) ? untilMs : NEVER,
    nowMs: hasWaited ? Math.max(state.nowMs, state.untilMs) : state.nowMs,
    spent: state.spent,
  }
}

function observeHolder(state: LockState, step: LockStep): LockState | null {
  const named = namedHolderOf(step)
  if (named === undefined) return state
  if (named !== null) return isCalled(state.holder, named) || state.holder === ANYONE ? state : null
  if (state.holder === null || state.untilMs <= state.nowMs) return state
  if (step.atMs < state.untilMs) return null
  // A leader answers `holder` by its own clock, which the clock of the next log entry may be behind.
  return step.isExact ? state : { ...state, nowMs: state.untilMs }
}
