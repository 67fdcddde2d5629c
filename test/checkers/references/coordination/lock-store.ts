/** A lock service, correct or with one fault. It answers as Raft does, or without times, as etcd and a user's service do. */
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import type { ResultFacts } from '../../../../src/protocol/machine.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Answer, Ask, Store } from '../generated-histories.ts'
import { CLOCK_OFFSETS_MS, DURATIONS, durationOf } from './leases.ts'

export const LOCK_FAULTS = [
  'second holder',
  'foreign unlock',
  'foreign renew',
  'token reuse',
  'token reset by unlock',
  'new token on renew',
  'early expiry',
  'expired lease honoured',
  'lost grant',
  'lost renew',
  'lost unlock',
  'refusal that grants',
  'stale read',
  'no fencing',
] as const

interface Lock {
  readonly token: number
  readonly holder: string | null
  readonly untilMs: number
}

const KEY = 'door'
const KINDS = ['lock', 'lock', 'lock', 'lock', 'renew', 'renew', 'unlock', 'unlock', 'holder', 'holder', 'put', 'put']

export const clientOf = ({ client, process }: HistoryEvent): string => client ?? String(process)

export function lockStore(random: Random, fault: string | null, reportsTimes: boolean): Store {
  const offsetMs = random.pick(CLOCK_OFFSETS_MS)
  const isAnonymous = !reportsTimes && random.chance(0.15)
  // A user's service gives no token with a refusal.
  const refusalsHaveFacts = reportsTimes || random.chance(0.5)
  const strikes = (name: (typeof LOCK_FAULTS)[number]): boolean => fault === name && random.chance(0.8)
  let lock: Lock = { token: 0, holder: null, untilMs: 0 }
  const past = [lock]

  const request = (f: string): Ask => ({
    f,
    key: f === 'put' ? 'paper' : KEY,
    value: f === 'lock' || f === 'renew' ? random.pick(DURATIONS) : f === 'put' ? 'x' : null,
    ...(isAnonymous && ({ client: undefined } as object)),
  })

  function factsOf({ token, holder, untilMs }: Lock, atMs: number): ResultFacts {
    if (reportsTimes) return { atMs, token, ...(holder !== null && { holder, untilMs }) }
    return { token, ...(holder !== null && atMs < untilMs && { holder }) }
  }

  function refusal(error: string, atMs: number): Answer {
    return { type: 'fail', error, ...(refusalsHaveFacts && { facts: factsOf(lock, atMs) }) }
  }

  function change(next: Lock): void {
    past.push(lock)
    lock = next
  }

  function lease(invoke: HistoryEvent, token: number, atMs: number, isLost: boolean): Answer {
    const next = { token, holder: clientOf(invoke), untilMs: atMs + durationOf(invoke) }
    if (!isLost) change(strikes('early expiry') ? { ...next, untilMs: atMs + 1 } : next)
    return { value: `token ${token}`, facts: factsOf(next, atMs) }
  }

  function grant(invoke: HistoryEvent, atMs: number): Answer {
    const token = strikes('token reuse') ? Math.max(1, lock.token) : lock.token + random.pick([1, 1, 1, 2])
    const isTaken = lock.holder !== null && lock.holder !== clientOf(invoke) && atMs < lock.untilMs
    if (!isTaken || strikes('second holder')) return lease(invoke, token, atMs, strikes('lost grant'))
    const answer = refusal('held', atMs)
    if (strikes('refusal that grants')) lease(invoke, token, atMs, false)
    return answer
  }

  function renewOrUnlock(invoke: HistoryEvent, atMs: number): Answer {
    const isRenew = invoke.f === 'renew'
    const isOwner = lock.holder === clientOf(invoke) || (lock.holder !== null && strikes(isRenew ? 'foreign renew' : 'foreign unlock'))
    const isAlive = atMs < lock.untilMs || strikes('expired lease honoured') || (!reportsTimes && random.chance(0.3))
    if (!isOwner || !isAlive) return refusal('not-held', atMs)
    if (isRenew) return lease(invoke, lock.token + Number(strikes('new token on renew')), atMs, strikes('lost renew'))
    const facts = factsOf(lock, atMs)
    if (!strikes('lost unlock')) change({ ...lock, holder: null, token: strikes('token reset by unlock') ? 0 : lock.token })
    return { facts }
  }

  function read(atMs: number): Answer {
    const seen = strikes('stale read') ? random.pick(past) : lock
    const isHeld = seen.holder !== null && atMs < seen.untilMs
    return { value: isHeld ? `${seen.holder}, token ${seen.token}` : 'none', facts: factsOf(seen, atMs) }
  }

  function write(): Answer {
    const token = random.pick([lock, ...past]).token || lock.token || 1
    const facts = { lock: KEY, token }
    return token === lock.token || (token < lock.token && strikes('no fencing')) ? { facts } : { type: 'fail', error: 'old-token', facts }
  }

  function spoil({ f, type, value, facts, client }: HistoryEvent): Answer | undefined {
    if (facts === undefined) return undefined
    const token = Math.max(1, Number(facts.token) + (type === 'fail' && f === 'put' ? 0 : random.pick([-1, 0, 1])))
    if (f === 'put') return { type: 'ok', facts: { ...facts, token } }
    if (f === 'holder') {
      const holder = random.pick(['c1', 'c2', 'none'])
      const { holder: _, ...rest } = facts
      return holder === 'none'
        ? { value: 'none', facts: { ...rest, token } }
        : { value: `${holder}, token ${token}`, facts: { ...rest, token, holder } }
    }
    if (type === 'ok') return { ...(f !== 'unlock' && { value: `token ${token}` }), facts: { ...facts, token } }
    if (random.chance(0.3)) return { facts: { ...facts, token } }
    const untilMs = Number(facts.atMs) + Number.parseInt(String(value), 10)
    const own = { ...(client !== undefined && { holder: client }), ...(reportsTimes && f !== 'unlock' && { untilMs }) }
    return { type: 'ok', value: f === 'unlock' ? null : `token ${token}`, facts: { ...facts, ...own, token } }
  }

  return {
    last: random.chance(0.5) ? [request('holder')] : [],
    maxRequests: 10,
    ask: () => request(lock.token === 0 && random.chance(0.7) ? 'lock' : random.pick(KINDS)),
    apply(invoke, nowMs) {
      const atMs = nowMs + offsetMs
      if (invoke.f === 'lock') return grant(invoke, atMs)
      if (invoke.f === 'holder') return read(atMs)
      return invoke.f === 'put' ? write() : renewOrUnlock(invoke, atMs)
    },
    spoil,
  }
}
