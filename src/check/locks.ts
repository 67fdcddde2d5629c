import type { Operation } from '../history/operations.ts'
import { countedOperations, linesOfOperations } from './elements.ts'
import { groups } from './groups.ts'
import { actor } from './phrases.ts'
import type { Checker, Verdict } from './types.ts'
import { plural } from './words.ts'

/**
 * What a lock service promises, by the answers it gave. Tokens only grow. Two clients never have one lock at the same time; what counts is the
 * time that the service itself told, since a client's clock knows nothing of a lease. And a write that names a token does not happen once a newer
 * one was given out.
 */
export const locks: Checker = {
  name: 'locks',
  of: 'locks',
  help: 'a lock has one holder at a time, its tokens grow, and no write under an old token happens',
  check(history) {
    const { operations, counts } = countedOperations(history)
    return { ...judge(toldOf(operations), operations), ...counts }
  },
}

/** An answer that named a token of a lock. */
interface Told {
  readonly lock: string
  readonly token: number
  /** `given`: it is a new one. `seen`: it is the newest there was. `used`: a write under it happened. */
  readonly kind: 'given' | 'seen' | 'used'
  readonly operation: Operation
}

type Judged = Pick<Verdict, 'verdict' | 'why' | 'witness'>

function judge(told: readonly Told[], operations: readonly Operation[]): Judged {
  const locked = groups(told, ({ lock }) => lock)
  const open = operations.filter(({ f, outcome }) => outcome === 'info' && MAKES_LEASE.includes(f))
  const openOf = groups(open, ({ key }) => key)
  for (const [name, own] of locked) {
    const broken = oldToken(name, own) ?? twoHolders(name, leasesOf(own, openOf.get(name) ?? []))
    if (broken !== null) return broken
  }
  const given = told.filter(({ kind }) => kind === 'given').length
  if (given === 0) return { verdict: 'unknown', why: 'no lock was given out, so nothing can be judged', witness: [] }
  const used = told.filter(({ kind }) => kind === 'used').length
  const fenced = used === 0 ? '' : `; ${plural(used, 'write')} under the newest token`
  const times = `given out ${given === 1 ? 'once' : `${given} times`}`
  return { verdict: 'valid', why: `${[...locked.keys()].join(', ')}: ${times}, to one client at a time${fenced}`, witness: [] }
}

function toldOf(operations: readonly Operation[]): Told[] {
  return operations.flatMap((operation): Told[] => {
    const { f, key, outcome, completion } = operation
    const { lock = key, token } = completion?.facts ?? {}
    if (typeof lock !== 'string' || typeof token !== 'number') return []
    if (['lock', 'renew', 'unlock', 'holder'].includes(f)) {
      return [{ lock, token, kind: f === 'lock' && outcome === 'ok' ? 'given' : 'seen', operation }]
    }
    // A write that was refused tells the token that it named, not the newest.
    return outcome === 'ok' && completion?.facts?.lock !== undefined ? [{ lock, token, kind: 'used', operation }] : []
  })
}

/** Whoever asks after an answer was there meets its token, or a newer one. */
function oldToken(lock: string, told: readonly Told[]): Judged | null {
  const byEnd = told.toSorted((a, b) => a.operation.end - b.operation.end)
  let ended = 0
  let newest: Told | null = null
  for (const one of told.toSorted((a, b) => a.operation.begin - b.operation.begin)) {
    for (let next = byEnd[ended]; next !== undefined && next.operation.end < one.operation.begin; next = byEnd[ended]) {
      if (next.token > (newest?.token ?? -1)) newest = next
      ended++
    }
    if (newest === null || one.token > newest.token || (one.token === newest.token && one.kind !== 'given')) continue
    return invalid(`${sentence(lock, one)}, after ${sentence(lock, newest)}`, [newest.operation, one.operation])
  }
  const given = new Map<number, Told>()
  for (const one of told) {
    if (one.kind !== 'given') continue
    const other = given.get(one.token)
    if (other !== undefined) {
      const why = `${lock} gave token ${one.token} to ${actor(other.operation.invoke)} and to ${actor(one.operation.invoke)}`
      return invalid(why, [other.operation, one.operation])
    }
    given.set(one.token, one)
  }
  return null
}

function sentence(lock: string, { token, kind, operation }: Told): string {
  const name = actor(operation.invoke)
  if (kind === 'used') return `${name}'s ${operation.f} of ${operation.key} happened under token ${token} of ${lock}`
  if (token === 0) return `${lock} told ${name} that it had never given out a token`
  return kind === 'given' ? `${lock} gave token ${token} to ${name}` : `${lock} told ${name} of token ${token}`
}

const MAKES_LEASE: readonly string[] = ['lock', 'renew', 'unlock']

/** One token's time with its holder, in the service's own time. */
interface Lease {
  readonly token: number
  readonly holder: string
  readonly fromMs: number
  /** When it was over at the latest; null where an operation of unknown outcome may have ended it. */
  readonly untilMs: number | null
  readonly operations: readonly Operation[]
}

/** `open`: what was asked of this lock, in order, and never answered. */
function leasesOf(told: readonly Told[], open: readonly Operation[]): Lease[] {
  const lastOpen = new Map(open.map(({ invoke, begin }) => [invoke.client, begin]))
  const tokens = groups(
    told.filter(({ operation }) => operation.outcome === 'ok' && MAKES_LEASE.includes(operation.f)),
    ({ token }) => token,
  )
  const given = told.filter(({ kind }) => kind === 'given').toSorted((a, b) => a.token - b.token)
  return given.map(({ token, operation }) => {
    const holder = operation.invoke.client ?? ''
    const own = tokens.get(token) ?? []
    const answers = own.map((one) => ({ ...timesOf(one.operation), operation: one.operation })).toSorted((a, b) => a.atMs - b.atMs)
    const maybeOver = (lastOpen.get(holder) ?? -1) > operation.begin
    return {
      token,
      holder,
      fromMs: answers[0]?.atMs ?? 0,
      untilMs: maybeOver ? null : (answers.at(-1)?.untilMs ?? 0),
      operations: answers.map((answer) => answer.operation),
    }
  })
}

/** The last word counts: a renewal may make a lease shorter, and what was given back is over. */
function timesOf({ f, completion }: Operation): { readonly atMs: number; readonly untilMs: number } {
  const { atMs, untilMs } = completion?.facts ?? {}
  return { atMs: Number(atMs), untilMs: Number(f === 'unlock' ? atMs : untilMs) }
}

function twoHolders(lock: string, leases: readonly Lease[]): Judged | null {
  for (const [at, next] of leases.entries()) {
    const before = leases[at - 1]
    if (before === undefined || before.untilMs === null || before.holder === next.holder || next.fromMs >= before.untilMs) continue
    const early = before.untilMs - next.fromMs
    const why = `${lock} was given to ${next.holder} ${early} ms before the lease of ${before.holder} was over`
    return invalid(why, [...before.operations, ...next.operations.slice(0, 1)])
  }
  return null
}

function invalid(why: string, operations: readonly Operation[]): Judged {
  return { verdict: 'invalid', why, witness: linesOfOperations(operations) }
}
