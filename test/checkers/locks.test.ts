import { describe, expect, test } from 'vitest'
import { linearizabilityChecker } from '../../src/checkers/linearizability/checker.ts'
import { locksChecker } from '../../src/checkers/locks/checker.ts'
import { keyValueOnly } from '../../src/checkers/subhistory-check.ts'
import type { HistoryEvent } from '../../src/history/event-types.ts'
import type { ResultFacts } from '../../src/protocol/machine.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }

interface Told {
  readonly client: string
  readonly f: string
  /** Invocation and completion time, in milliseconds. */
  readonly at: readonly [from: number, to: number]
  readonly type?: 'ok' | 'fail' | 'info'
  readonly value?: string
  readonly facts?: ResultFacts
}

/** Builds a history in which puts go to the key `file` and all other operations to the lock `printer`. */
function history(...told: readonly Told[]): HistoryEvent[] {
  const events = told.flatMap(({ client, f, at: [from, to], type = 'ok', value = null, facts }, process): HistoryEvent[] => {
    const base = { process, f, key: f === 'put' ? 'file' : 'printer', value: f === 'put' ? 'x' : value, client }
    const more = facts === undefined ? {} : { facts }
    return [
      { ...base, type: 'invoke', time: from * 1e6 },
      { ...base, ...more, type, time: to * 1e6 },
    ]
  })
  return events.sort((a, b) => a.time - b.time)
}

const verdict = (...told: readonly Told[]) => locksChecker.check(history(...told), LIMITS)
const given = (client: string, from: number, token: number, atMs: number, untilMs: number): Told => {
  return { client, f: 'lock', at: [from, from + 1], facts: { atMs, token, holder: client, untilMs } }
}

describe('locks', () => {
  test('consecutive holders are valid, including after a lease is released or shortened', () => {
    const back = { client: 'c2', f: 'unlock', at: [20, 21], facts: { atMs: 6_000, token: 2, holder: 'c2', untilMs: 10_000 } } as const
    const shorter = { client: 'c1', f: 'renew', at: [40, 41], facts: { atMs: 6_200, token: 3, holder: 'c1', untilMs: 6_300 } } as const
    const told = [given('c1', 1, 1, 0, 5_000), given('c2', 10, 2, 5_000, 10_000), back, given('c1', 30, 3, 6_100, 9_000), shorter]
    expect(verdict(...told, given('c2', 50, 4, 6_300, 9_000))).toMatchObject({
      verdict: 'valid',
      why: 'the lock printer was given out 4 times, to one client at a time',
    })
  })

  test('overlapping holders are reported, with both grants as the witness', () => {
    const broken = verdict(given('c1', 1, 1, 0, 5_000), given('c2', 10, 2, 4_000, 9_000))
    expect(broken).toMatchObject({
      verdict: 'invalid',
      why: 'the lock printer was given to c2 while the lease of c1 still had 1000 ms left',
    })
    expect(broken.witness.map(({ client, type }) => `${client} ${type}`)).toEqual(['c1 invoke', 'c1 ok', 'c2 invoke', 'c2 ok'])
  })

  test('an indeterminate unlock makes an overlap of leases no violation', () => {
    const perhaps = { client: 'c1', f: 'unlock', at: [5, 6], type: 'info' } as const
    expect(verdict(given('c1', 1, 1, 0, 5_000), perhaps, given('c2', 10, 2, 4_000, 9_000))).toMatchObject({ verdict: 'valid' })
  })

  test('a repeated or decreasing fencing token is reported, whichever client observes it', () => {
    expect(verdict(given('c1', 1, 1, 0, 10), given('c2', 10, 1, 20, 30)).why).toBe(
      'the lock printer gave token 1 to c2, after the lock printer gave token 1 to c1',
    )
    const twice = [given('c1', 1, 1, 0, 10), { ...given('c2', 1, 1, 20, 30), at: [1, 9] }] as const
    expect(verdict(...twice).why).toBe('the lock printer gave the same token 1 to both c1 and c2')
    const seen = { client: 'c3', f: 'holder', at: [20, 21], facts: { atMs: 40, token: 1 } } as const
    expect(verdict(given('c1', 1, 1, 0, 10), given('c2', 10, 2, 20, 30), seen)).toMatchObject({
      verdict: 'invalid',
      why: 'the lock printer told c3 that its latest token was 1, after the lock printer gave token 2 to c2',
    })
  })

  test('a write with a stale fencing token is reported, unless it was already in flight or was rejected', () => {
    const write = (at: readonly [number, number], type: 'ok' | 'fail' = 'ok'): Told => {
      return { client: 'c1', f: 'put', at, type, facts: { lock: 'printer', token: 1 } }
    }
    const leases = [given('c1', 1, 1, 0, 10), given('c2', 10, 2, 20, 30)]
    expect(verdict(...leases, write([12, 13]))).toMatchObject({
      verdict: 'invalid',
      why: "c1's put of key file was accepted with token 1 of the lock printer, after the lock printer gave token 2 to c2",
    })
    expect(verdict(...leases, write([12, 13], 'fail'))).toMatchObject({ verdict: 'valid' })
    expect(verdict(...leases, write([5, 13]))).toMatchObject({
      verdict: 'valid',
      why: 'the lock printer was given out 2 times, to one client at a time; 1 write used the newest fencing token',
    })
  })

  test('a history without lock operations is unknown', () => {
    expect(verdict({ client: 'c1', f: 'put', at: [1, 2] })).toMatchObject({ verdict: 'unknown' })
  })
})

test('key-value checkers ignore lock operations', () => {
  const events = history(given('c1', 1, 1, 0, 10), { client: 'c1', f: 'get', at: [3, 4] })
  expect(keyValueOnly(linearizabilityChecker).check(events, LIMITS)).toMatchObject({ verdict: 'valid', operations: 1 })
})

test('a resumed run may begin with a held lock, but not with two holders', () => {
  const earlier: Told = { client: 'earlier-run', f: 'lock', at: [0, 1], type: 'info' }
  const renewal = { ...given('c1', 10, 7, 1_000, 5_000), f: 'renew' }
  expect(verdict(renewal, given('c2', 20, 8, 5_000, 9_000)).verdict).toBe('unknown')
  expect(verdict(earlier, renewal, given('c2', 20, 8, 5_000, 9_000)).verdict).toBe('valid')
  expect(verdict(earlier, renewal, given('c2', 20, 8, 2_000, 9_000)).verdict).toBe('invalid')
})

test('an unlock of unknown outcome lets a later lease of unknown outcome end early', () => {
  const unlock: Told = { client: 'c1', f: 'unlock', at: [3, 4], type: 'info' }
  const lock: Told = { client: 'c2', f: 'lock', value: '3ms', at: [5, 6], type: 'info' }
  const isFree: Told = { client: 'c9', f: 'holder', value: 'none', at: [9, 10], facts: { atMs: 9, token: 2 } }
  expect(verdict(given('c1', 1, 1, 1, 9), unlock, lock, isFree).verdict).toBe('valid')
  expect(verdict(given('c1', 1, 1, 1, 9), lock, isFree).verdict).toBe('invalid')
})

test('an unlock of unknown outcome frees a lease whose end would be too late for the next grant', () => {
  const lock = (from: number, token: number): Told => ({ client: 'c1', f: 'lock', value: '8ms', at: [from, from + 1], facts: { token } })
  const free: Told = { client: 'c2', f: 'holder', value: 'none', at: [11, 17], facts: { token: 1 } }
  const told = [lock(8, 1), free, lock(12, 2)]
  expect(verdict(...told).verdict).toBe('invalid')
  expect(verdict(...told, { client: 'c1', f: 'unlock', at: [5, 7], type: 'info' }).verdict).toBe('valid')
})

test("on the service's clock, an unlock of unknown outcome cannot precede its lease", () => {
  const told = [given('c1', 1, 1, 5_000, 9_000), { client: 'c1', f: 'unlock', at: [3, 4], type: 'info' }]
  expect(verdict(...told, given('c2', 10, 2, 5_000, 9_000)).verdict).toBe('valid')
  expect(verdict(...told, given('c2', 10, 2, 4_999, 9_000)).verdict).toBe('invalid')
})
