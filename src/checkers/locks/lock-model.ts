/** What a correct lock with leases and fencing tokens may do, one operation at a time. The rules are those of `docs/guides/checks.md`. */
import { processLabel } from '../../history/process-label.ts'
import type { Interval, SequentialModel } from '../execution/replay.ts'
import { CLOCK_TICK_MS, type Clock, type LockStep, namedHolderOf, type UnknownRequest } from './lock-steps.ts'

/** Stands for the holder of a lease from before the history. */
const ANYONE = ''
const [NEVER, LONG_AGO] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]

export interface LockState {
  /** The newest token. */
  readonly token: number
  /** Null after an unlock, but not when the lease only ends. */
  readonly holder: string | null
  /** The earliest start of the lease. */
  readonly fromMs: number
  /** The earliest and the latest end of the lease. */
  readonly untilMs: number
  readonly latestUntilMs: number
  /** The time that has certainly passed, because a lease had to end. */
  readonly nowMs: number
}

export const NEW_LOCK: LockState = { token: 0, holder: null, fromMs: 0, untilMs: LONG_AGO, latestUntilMs: NEVER, nowMs: 0 }

/** A request of unknown outcome succeeds with this token, and its times count on this clock. */
export interface AssumedSuccess {
  readonly kind: 'assumed'
  readonly operation: UnknownRequest
  readonly token: number
  readonly clock: Clock
}

/** Somebody got this token before the history began. */
export interface EarlierLease {
  readonly kind: 'earlier-lease'
  readonly operation: Interval
  readonly token: number
}

export type LockEffect = LockStep | AssumedSuccess | EarlierLease

/** `clocks` are those of the lock's answers. */
export function lockModel(clocks: ReadonlySet<Clock>): SequentialModel<LockState, LockEffect> {
  return {
    initial: () => NEW_LOCK,
    step(state, effect) {
      if (effect.kind === 'assumed' && !clocks.has(effect.clock)) return []
      const next = stateAfter(state, effect)
      return next === null ? [] : [next]
    },
  }
}

/** Returns null if a correct lock cannot do this, and `state` itself if the effect only observes it. */
export function stateAfter(state: LockState, effect: LockEffect): LockState | null {
  if (effect.kind === 'assumed') return afterAssumed(state, effect)
  // An earlier lease comes before every grant of the history.
  if (effect.kind === 'earlier-lease')
    return state.token === 0 && effect.token > 0 ? { ...state, token: effect.token, holder: ANYONE } : null
  return isInThePast(state, effect) ? null : afterAnswer(state, effect)
}

/** Time does not run backwards. A write's answer comes from the store, whose time says nothing about the lock's. */
export function isInThePast({ nowMs }: LockState, { kind, atMs }: LockStep): boolean {
  return kind !== 'write' && atMs < nowMs
}

function afterAnswer(state: LockState, step: LockStep): LockState | null {
  const { token, client, atMs } = step
  const hasNewestToken = token === state.token
  // Only the holder can renew or unlock, and not after the end of its lease.
  const isHolder = hasNewestToken && (state.holder === client || state.holder === ANYONE) && atMs < state.latestUntilMs
  switch (step.kind) {
    // A grant has a new token.
    case 'lock':
      return token > state.token && isFreeFor(state, client, atMs) ? leased(state, step) : null
    case 'renew':
      return isHolder ? leased(state, step) : null
    case 'unlock':
      return isHolder ? unlocked(state, step.clock, atMs) : null
    // `holder` and a refusal report the newest token. A refusal needs no reason.
    case 'holder':
      return hasNewestToken ? afterHolder(state, step) : null
    case 'refusal':
      return hasNewestToken ? state : null
    // No write succeeds with an old token.
    case 'write':
      return token >= state.token ? state : null
  }
}

/** The holder may lock again. Another client gets the lock only after the unlock, or after the end of the lease. */
export function isFreeFor({ holder, untilMs }: LockState, client: string, atMs: number): boolean {
  return holder === client || untilMs <= atMs
}

/** An answer names a client without `client` by its bare process. */
export function isCalled(client: string | null, name: string): boolean {
  return client === name || client === processLabel(name)
}

function leased(state: LockState, { token, client, clock, fromMs, untilMs }: LockStep): LockState {
  const hasDuration = !Number.isNaN(untilMs)
  const hasWaited = clock === 'history' && state.holder !== client
  return {
    token,
    holder: client,
    fromMs,
    untilMs: hasDuration ? untilMs : LONG_AGO,
    // Only a service that reports its times must refuse an expired lease.
    latestUntilMs: hasDuration && clock === 'service' ? untilMs : NEVER,
    nowMs: hasWaited ? Math.max(state.nowMs, state.untilMs) : state.nowMs,
  }
}

/** On the service's clock, the next grant cannot precede the unlock. */
function unlocked(state: LockState, clock: Clock, atMs: number): LockState {
  return { ...state, holder: null, untilMs: clock === 'service' ? atMs : LONG_AGO }
}

/** `holder` names the holder, or `none` if the lease may be over. */
function afterHolder(state: LockState, step: LockStep): LockState | null {
  const named = namedHolderOf(step)
  if (named === undefined) return state
  if (named !== null) return isCalled(state.holder, named) || state.holder === ANYONE ? state : null
  if (state.holder === null || state.untilMs <= state.nowMs) return state
  if (step.atMs < state.untilMs) return null
  // A leader answers `holder` by its own clock, which the clock of the next log entry may be behind.
  return step.clock === 'service' ? state : { ...state, nowMs: state.untilMs }
}

function afterAssumed(state: LockState, effect: AssumedSuccess): LockState | null {
  const { operation, token, clock } = effect
  const isHolder = token === state.token && state.holder === operation.client
  switch (operation.kind) {
    // A grant has a new token. It has no answer that would limit its time, so it can wait until the lock is free.
    case 'lock':
      return token > state.token ? assumedLease(state, effect) : null
    // Only the holder can renew or unlock. It may have done so at the very start of its lease.
    case 'renew':
      return isHolder ? assumedLease(state, effect) : null
    case 'unlock':
      return isHolder ? unlocked(state, clock, state.fromMs) : null
  }
}

/** The duration counts from the start of the previous lease at the earliest. */
function assumedLease(state: LockState, { operation, token, clock }: AssumedSuccess): LockState {
  const { kind, client, requestMs, leaseMs } = operation
  const waitedUntilMs = state.holder === client ? LONG_AGO : state.untilMs
  // The time of the request is not known on the service's clock.
  const fromMs = Math.max(state.fromMs, clock === 'service' ? waitedUntilMs : requestMs)
  // A `renew` takes effect before the end of the lease that it extends.
  const isBounded = kind === 'renew' && clock === 'service' && !Number.isNaN(leaseMs)
  return {
    token,
    holder: client,
    fromMs,
    untilMs: fromMs + (leaseMs || 0) - (clock === 'service' ? 0 : CLOCK_TICK_MS),
    latestUntilMs: isBounded ? state.latestUntilMs + leaseMs : NEVER,
    nowMs: Math.max(state.nowMs, waitedUntilMs),
  }
}
