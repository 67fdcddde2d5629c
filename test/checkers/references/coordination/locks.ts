/** A lock with leases and fencing tokens, as a sequential state machine. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { factOf, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { durationOf, TICK_MS } from './leases.ts'
import { clientOf, LOCK_FAULTS, lockStore } from './lock-store.ts'

interface Lease {
  readonly holder: string
  /** The earliest end on the history's clock. */
  readonly earliestEndMs: number
  /** The end on the service's clock, if an answer reported it. After a `renew` of unknown outcome, it is the latest end. */
  readonly untilMs: number | null
  /** The earliest end on the service's clock, which is also known after an unknown outcome. */
  readonly serviceEndMs: number
}

interface Lock {
  readonly reportsTimes: boolean
  readonly token: number
  /** The last lease, even if it has expired. Null after an unlock. */
  readonly lease: Lease | null
  /** The moment from which the last lease counted, on the history's clock. */
  readonly fromMs: number
  /** The earliest moment at which the last operation can have taken effect, on the history's clock. */
  readonly nowMs: number
  /** On the service's clock: the start of the last lease or its unlock, and the earliest moment of a grant of unknown outcome. */
  readonly serviceFromMs: number
  readonly serviceNowMs: number
}

const msOf = ({ time }: HistoryEvent): number => time / 1e6
const reported = (operation: HistoryOperation, name: string): number | null =>
  operation.completion?.facts?.[name] === undefined ? null : factOf(operation, name)

/** Whether the service's own times put the operation after the end of the lease. Null if one of them is not reported. */
function isExpired({ untilMs }: Lease, operation: HistoryOperation): boolean | null {
  const atMs = reported(operation, 'atMs')
  return atMs === null || untilMs === null ? null : atMs >= untilMs
}

/** Lets time pass until the lease is over. */
function onceFree(lock: Lock, operation: HistoryOperation): Lock[] {
  if (lock.lease === null) return [lock]
  const { serviceEndMs } = lock.lease
  const atMs = reported(operation, 'atMs')
  if (atMs !== null) return atMs >= serviceEndMs ? [lock] : []
  // The service's clock may run at another rate, so the history's clock says nothing about it.
  if (lock.reportsTimes) return [{ ...lock, serviceNowMs: Math.max(lock.serviceNowMs, serviceEndMs) }]
  return [{ ...lock, nowMs: Math.max(lock.nowMs, lock.lease.earliestEndMs) }]
}

function leased(lock: Lock, operation: HistoryOperation, token: number): Lock {
  const { invoke, outcome } = operation
  const fromMs = outcome === 'info' ? Math.max(msOf(invoke), lock.fromMs) : msOf(invoke)
  const earliestEndMs = fromMs + durationOf(invoke) - TICK_MS
  const reportedEndMs = reported(operation, 'untilMs')
  // A `renew` takes effect only before the end of the lease that it extends.
  const renewedEndMs = operation.f === 'renew' && lock.lease?.untilMs != null ? lock.lease.untilMs + durationOf(invoke) : null
  const untilMs = reportedEndMs ?? renewedEndMs
  const serviceFromMs = reported(operation, 'atMs') ?? Math.max(lock.serviceFromMs, lock.serviceNowMs)
  const serviceEndMs = reportedEndMs ?? serviceFromMs + durationOf(invoke)
  return { ...lock, token, fromMs, serviceFromMs, lease: { holder: clientOf(invoke), earliestEndMs, untilMs, serviceEndMs } }
}

/** A grant of unknown outcome has a token that some answer shows, or else the next one, which leaves the most room for later grants. */
function grant(lock: Lock, operation: HistoryOperation, shownTokens: readonly number[]): Lock[] {
  const tokens = operation.outcome === 'ok' ? [factOf(operation, 'token')] : [...new Set([lock.token + 1, ...shownTokens])]
  if (lock.lease === null && (reported(operation, 'atMs') ?? lock.serviceFromMs) < lock.serviceFromMs) return []
  // A grant of unknown outcome follows the unlock before it.
  const since = lock.lease === null && operation.outcome === 'info' ? { serviceNowMs: Math.max(lock.serviceNowMs, lock.serviceFromMs) } : {}
  const ready = lock.lease?.holder === clientOf(operation.invoke) ? [lock] : onceFree(lock, operation)
  return ready.flatMap((free) =>
    tokens.filter((token) => token > lock.token).map((token) => leased({ ...free, ...since }, operation, token)),
  )
}

function step(lock: Lock, operation: HistoryOperation, shownTokens: readonly number[]): Lock[] {
  const { f, outcome, invoke, completion } = operation
  const { lease } = lock
  const token = reported(operation, 'token')
  if (f === 'put') return token === null || token >= lock.token ? [lock] : []
  if (f === 'lock' && outcome !== 'fail') return grant(lock, operation, shownTokens)
  if (token !== null && token !== lock.token) return []
  if (outcome === 'fail') return [lock]
  if (f === 'holder' && resultOf(operation) === 'none') return onceFree(lock, operation)
  if (f === 'holder') return lease !== null && lease.holder === completion?.facts?.holder ? [lock] : []
  if (lease?.holder !== clientOf(invoke) || isExpired(lease, operation) === true) return []
  if (f === 'renew') return [leased(lock, operation, lock.token)]
  return [{ ...lock, lease: null, serviceFromMs: Math.max(lock.serviceFromMs, reported(operation, 'atMs') ?? 0) }]
}

/** A refused write reports its own token, and a read or write without an answer shows nothing. */
function matters({ f, outcome }: HistoryOperation): boolean {
  return outcome === 'ok' || (f !== 'put' && f !== 'holder')
}

function hasExecution(operations: readonly HistoryOperation[]): boolean {
  const shownTokens = operations.flatMap((operation) => reported(operation, 'token') ?? [])
  const reportsTimes = operations.some((operation) => reported(operation, 'atMs') !== null)
  const start = { reportsTimes, token: 0, lease: null, fromMs: 0, nowMs: 0, serviceFromMs: 0, serviceNowMs: 0 }
  return possible<Lock>(operations.filter(matters), start, (lock, operation) => {
    if ((reported(operation, 'atMs') ?? Number.POSITIVE_INFINITY) < lock.serviceNowMs) return []
    const { invoke, completion, outcome } = operation
    const answeredMs = completion === null || outcome === 'info' ? Number.POSITIVE_INFINITY : msOf(completion)
    const requested = { ...lock, nowMs: Math.max(lock.nowMs, msOf(invoke)) }
    return step(requested, operation, shownTokens).filter(({ nowMs }) => nowMs <= answeredMs)
  })
}

/** The manual gives `unknown` if an answer has a token that may be from before the history: one below those of all grants so far. */
function showsEarlierToken(operations: readonly HistoryOperation[]): boolean {
  const grants = succeeded(operations, 'lock')
  return operations.some((answer) => {
    const token = reported(answer, 'token') ?? 0
    return token > 0 && grants.every((grant) => grant.begin > answer.end || factOf(grant, 'token') > token)
  })
}

/** The manual gives `unknown` if a request of unknown outcome has no `client`, since its client goes on as a new process. */
function hidesHolder(operations: readonly HistoryOperation[]): boolean {
  return operations.some(({ outcome, invoke }) => outcome === 'info' && invoke.client === undefined)
}

export const LOCKS: readonly Reference[] = [true, false].map((reportsTimes) => ({
  name: reportsTimes ? "with the service's times" : 'without times',
  faults: LOCK_FAULTS,
  store: (random, fault) => lockStore(random, fault, reportsTimes),
  hasExecution,
  mayBeUnknown: (operations) => !hasExecution(operations) && (showsEarlierToken(operations) || hidesHolder(operations)),
  lacksEvidence: (operations) => succeeded(operations, 'lock').length === 0,
}))
