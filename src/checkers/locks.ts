import type { HistoryOperation } from '../history/operation-pairing.ts'
import { durationMsOf } from '../models/operations.ts'
import { groupBy } from '../util/group-by.ts'
import { plural } from '../util/plural.ts'
import type { Checker, Verdict } from './checker.ts'
import { describeClient } from './explain/violation-phrases.ts'
import { dataOperations, invalid, type Judgement, undecided, valid } from './operation-helpers.ts'
import { withLeftOut } from './scope.ts'

/**
 * Checks a lock service: fencing tokens increase, leases of different clients do not overlap, and no write succeeds with a superseded
 * token. Lease times are those that the service reported. If it reports none, they are bounds from the times in the history.
 */
export const locksChecker: Checker = {
  name: 'locks',
  of: 'locks',
  needs: ['lock'],
  help: 'a lock has one holder at a time, its fencing tokens increase, and no write with an old token succeeds',
  check(history) {
    const { operations, counts } = dataOperations(history)
    const observations = tokenObservationsOf(operations)
    const granted = operations.filter(({ f, outcome }) => f === 'lock' && outcome === 'ok').length
    const tokenless = granted - observations.filter(({ kind }) => kind === 'given').length
    const leftOut = tokenless === 0 ? [] : [`${plural(tokenless, 'lock was', 'locks were')} given out without a token`]
    const timeless = operations.filter((operation) => isGrant(operation) && Number.isNaN(timesOf(operation).untilMs)).length
    if (timeless > 0)
      leftOut.push(`overlaps cannot be checked, because the history does not record how long ${plural(timeless, 'lease')} lasted`)
    return withLeftOut<Verdict>({ ...checkLocks(observations, operations), ...counts }, leftOut)
  },
}

function isGrant({ f, outcome, completion }: HistoryOperation): boolean {
  return (f === 'lock' || f === 'renew') && outcome === 'ok' && completion?.facts?.token !== undefined
}

interface TokenObservation {
  readonly lock: string
  readonly token: number
  /** `given`: the token was newly granted. `seen`: it was reported as the latest. `used`: a write with it succeeded. */
  readonly kind: 'given' | 'seen' | 'used'
  readonly operation: HistoryOperation
}

function checkLocks(observations: readonly TokenObservation[], operations: readonly HistoryOperation[]): Judgement {
  const byLock = groupBy(observations, ({ lock }) => lock)
  const indeterminate = operations.filter(({ f, outcome }) => outcome === 'info' && LEASE_OPERATIONS.includes(f))
  const indeterminateByLock = groupBy(indeterminate, ({ key }) => key)
  for (const [name, related] of byLock) {
    const violation = findStaleToken(name, related) ?? findOverlappingLeases(name, leasesOf(related, indeterminateByLock.get(name) ?? []))
    if (violation !== null) return violation
  }
  const given = observations.filter(({ kind }) => kind === 'given').length
  if (given === 0) return undecided('no lock was given out, so nothing can be judged')
  const used = observations.filter(({ kind }) => kind === 'used').length
  const fenced = used === 0 ? '' : `; ${plural(used, 'write')} used the newest fencing token`
  const times = `given out ${given === 1 ? 'once' : `${given} times`}`
  const names = [...byLock.keys()].join(', ')
  const subject = byLock.size === 1 ? `the lock ${names} was` : `the locks ${names} were`
  return valid(`${subject} ${times}, to one client at a time${fenced}`)
}

function tokenObservationsOf(operations: readonly HistoryOperation[]): TokenObservation[] {
  return operations.flatMap((operation): TokenObservation[] => {
    const { f, key, outcome, completion } = operation
    const { lock = key, token } = completion?.facts ?? {}
    if (typeof lock !== 'string' || typeof token !== 'number') return []
    if (['lock', 'renew', 'unlock', 'holder'].includes(f)) {
      return [{ lock, token, kind: f === 'lock' && outcome === 'ok' ? 'given' : 'seen', operation }]
    }
    // Only a successful write tells anything about the lock. A rejected write reports the token that it was sent with, not the latest one.
    return outcome === 'ok' && completion?.facts?.lock !== undefined ? [{ lock, token, kind: 'used', operation }] : []
  })
}

/** Finds a fencing token that was granted twice, or that is older than one returned before the operation was invoked. */
function findStaleToken(lock: string, observations: readonly TokenObservation[]): Judgement | null {
  const byEnd = observations.toSorted((a, b) => a.operation.end - b.operation.end)
  let ended = 0
  let newest: TokenObservation | null = null
  for (const observation of observations.toSorted((a, b) => a.operation.begin - b.operation.begin)) {
    for (let next = byEnd[ended]; next !== undefined && next.operation.end < observation.operation.begin; next = byEnd[ended]) {
      if (next.token > (newest?.token ?? -1)) newest = next
      ended++
    }
    if (newest === null || observation.token > newest.token || (observation.token === newest.token && observation.kind !== 'given'))
      continue
    const why = `${describeObservation(lock, observation)}, after ${describeObservation(lock, newest)}`
    return invalid(why, [newest.operation, observation.operation])
  }
  const given = new Map<number, TokenObservation>()
  for (const observation of observations) {
    if (observation.kind !== 'given') continue
    const other = given.get(observation.token)
    if (other !== undefined) {
      const why = `the lock ${lock} gave the same token ${observation.token} to both ${describeClient(other.operation.invoke)} and ${describeClient(observation.operation.invoke)}`
      return invalid(why, [other.operation, observation.operation])
    }
    given.set(observation.token, observation)
  }
  return null
}

function describeObservation(lock: string, { token, kind, operation }: TokenObservation): string {
  const name = describeClient(operation.invoke)
  if (kind === 'used') return `${name}'s ${operation.f} of key ${operation.key} was accepted with token ${token} of the lock ${lock}`
  if (token === 0) return `the lock ${lock} told ${name} that it had never given out a token`
  return kind === 'given'
    ? `the lock ${lock} gave token ${token} to ${name}`
    : `the lock ${lock} told ${name} that its latest token was ${token}`
}

/** A service that counts whole milliseconds may end a lease this much early. */
const CLOCK_TICK_MS = 1
const LEASE_OPERATIONS: readonly string[] = ['lock', 'renew', 'unlock']

/** The interval for which a token was held, on the service's clock. */
interface Lease {
  readonly token: number
  readonly holder: string
  readonly fromMs: number
  /** When the lease ended; null if an indeterminate operation may have ended it earlier. */
  readonly untilMs: number | null
  readonly operations: readonly HistoryOperation[]
}

/** Derives a lock's leases from its observed tokens. `indeterminate` holds its operations with unknown outcome, in invocation order. */
function leasesOf(observations: readonly TokenObservation[], indeterminate: readonly HistoryOperation[]): Lease[] {
  const lastIndeterminate = new Map(indeterminate.map(({ invoke, begin }) => [invoke.client, begin]))
  const tokens = groupBy(
    observations.filter(({ operation }) => operation.outcome === 'ok' && LEASE_OPERATIONS.includes(operation.f)),
    ({ token }) => token,
  )
  const given = observations.filter(({ kind }) => kind === 'given').toSorted((a, b) => a.token - b.token)
  return given.map(({ token, operation }) => {
    const holder = operation.invoke.client ?? ''
    const related = tokens.get(token) ?? []
    const answers = related
      .map((observation) => ({ ...timesOf(observation.operation), operation: observation.operation }))
      .toSorted((a, b) => a.atMs - b.atMs)
    const maybeOver = (lastIndeterminate.get(holder) ?? -1) > operation.begin
    return {
      token,
      holder,
      fromMs: answers[0]?.atMs ?? 0,
      untilMs: maybeOver ? null : (answers.at(-1)?.untilMs ?? 0),
      operations: answers.map((answer) => answer.operation),
    }
  })
}

/**
 * Returns when the service executed a lock operation, and when the lease ends as a result. An unlock ends it at once, and a renewal may
 * shorten it. Without the service's times, returns the latest possible time of the operation, and the earliest possible end.
 */
function timesOf({ f, invoke, completion }: HistoryOperation): { readonly atMs: number; readonly untilMs: number } {
  const { atMs, untilMs } = completion?.facts ?? {}
  if (atMs !== undefined) return { atMs: Number(atMs), untilMs: Number(f === 'unlock' ? atMs : untilMs) }
  const forMs = f === 'unlock' ? 0 : durationMsOf(String(invoke.value)) || Number.NaN
  return { atMs: Math.ceil((completion?.time ?? 0) / 1e6), untilMs: Math.floor(invoke.time / 1e6) + forMs - CLOCK_TICK_MS }
}

function findOverlappingLeases(lock: string, leases: readonly Lease[]): Judgement | null {
  for (const [at, next] of leases.entries()) {
    const before = leases[at - 1]
    if (before === undefined || before.untilMs === null || before.holder === next.holder || !(next.fromMs < before.untilMs)) continue
    const early = before.untilMs - next.fromMs
    const why = `the lock ${lock} was given to ${next.holder} while the lease of ${before.holder} still had ${early} ms left`
    return invalid(why, [...before.operations, ...next.operations.slice(0, 1)])
  }
  return null
}
