/** Reads from a history what each answer says about its lock. */
import { isEarlierWrite } from '../../history/earlier-run-writes.ts'
import type { HistoryOperation } from '../../history/operation-pairing.ts'
import { durationMsOf } from '../../models/operations.ts'
import type { Interval } from '../execution/replay.ts'
import { clientNameOf } from '../explain/value-format.ts'

export const LEASE_OPERATIONS: readonly string[] = ['lock', 'renew', 'unlock']
/** A service that counts whole milliseconds may end a lease this much early. */
export const CLOCK_TICK_MS = 1

/** Times are the service's own if it reports them. Otherwise they are bounds on the history's clock. */
export type Clock = 'service' | 'history'

export interface LockStep extends Interval {
  readonly operation: HistoryOperation
  readonly lock: string
  readonly token: number
  /** `refusal` reports the newest token. `write` succeeded with this token as its fence. */
  readonly kind: 'lock' | 'renew' | 'unlock' | 'holder' | 'refusal' | 'write'
  readonly client: string
  readonly clock: Clock
  /** The earliest and the latest time at which the step took effect. */
  readonly fromMs: number
  readonly atMs: number
  /** The earliest end of the lease that a `lock` or `renew` began. NaN if the history does not tell. */
  readonly untilMs: number
}

/** A request, or a copy of one, that may succeed at any time after its invocation, or never. */
export interface UnknownRequest extends Interval {
  readonly kind: 'lock' | 'renew' | 'unlock'
  readonly client: string
  /** The time of the invocation, on the history's clock. */
  readonly requestMs: number
  /** NaN if the request has no duration. */
  readonly leaseMs: number
}

/** Returns no step for an operation that tells nothing about a lock. */
export function lockStepsOf(operation: HistoryOperation): LockStep[] {
  const { key, invoke, completion, begin, end } = operation
  const { lock = key, token, atMs, untilMs } = completion?.facts ?? {}
  const kind = kindOf(operation)
  if (kind === null || typeof lock !== 'string' || typeof token !== 'number') return []
  const step = { operation, begin, end, lock, token, kind, client: clientNameOf(invoke) }
  if (atMs !== undefined) return [{ ...step, clock: 'service', fromMs: Number(atMs), atMs: Number(atMs), untilMs: Number(untilMs) }]
  const fromMs = requestMsOf(operation)
  const answerMs = Math.ceil((completion?.time ?? 0) / 1e6)
  return [{ ...step, clock: 'history', fromMs, atMs: answerMs, untilMs: fromMs + leaseMsOf(operation) - CLOCK_TICK_MS }]
}

function kindOf({ f, outcome, completion }: HistoryOperation): LockStep['kind'] | null {
  if (outcome === 'info') return null
  if (f === 'lock' || f === 'renew' || f === 'unlock' || f === 'holder') return outcome === 'ok' ? f : 'refusal'
  // A rejected write reports the token that it was sent with, and not the newest one.
  return outcome === 'ok' && completion?.facts?.lock !== undefined ? 'write' : null
}

/** `request` is one of `LEASE_OPERATIONS`. Returns nothing for the mark of a resumed run, which no client sent. */
export function unknownRequestsOf(request: HistoryOperation): UnknownRequest[] {
  const { f, invoke, begin } = request
  if (isEarlierWrite(invoke)) return []
  const sender = { kind: f as UnknownRequest['kind'], client: clientNameOf(invoke) }
  return [{ ...sender, begin, end: Number.POSITIVE_INFINITY, requestMs: requestMsOf(request), leaseMs: leaseMsOf(request) }]
}

function requestMsOf({ invoke }: HistoryOperation): number {
  return Math.floor(invoke.time / 1e6)
}

/** Returns NaN if the request has no duration. */
function leaseMsOf({ invoke }: HistoryOperation): number {
  return durationMsOf(String(invoke.value)) || Number.NaN
}

/** Returns whom an answer names as the holder: null for nobody, and undefined if it does not say. */
export function namedHolderOf({ operation: { completion } }: LockStep): string | null | undefined {
  if (completion?.value === 'none') return null
  const holder = completion?.facts?.holder
  return holder === undefined ? undefined : String(holder)
}
