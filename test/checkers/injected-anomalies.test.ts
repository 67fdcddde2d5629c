import { describe, expect, test } from 'vitest'
import { nothingLostChecker } from '../../src/checkers/durability/nothing-lost.ts'
import { linearizabilityChecker } from '../../src/checkers/linearizability/checker.ts'
import type { HistoryEvent } from '../../src/history/event-types.ts'
import { seededRandom } from '../../src/protocol/random.ts'
import { SLOW } from '../quick-tier.ts'
import { randomHistory } from './linearizability/random-history.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }
const BUSY = { operations: 400, clients: 6, values: 'unique', unknown: 0.05, spoilt: 0 } as const

/** Returns a correct, highly concurrent history followed by the events that `more` returns. */
function followedBy(mix: readonly string[], more: (lines: readonly HistoryEvent[]) => readonly Partial<HistoryEvent>[]): HistoryEvent[] {
  const lines = randomHistory(seededRandom('bad'), { ...BUSY, mix })
  const extra = more(lines).map((event, at) => {
    const base: HistoryEvent = { process: 9_999, type: 'invoke', f: 'get', key: 'x', value: null, time: (lines.length + at + 1) * 1e6 }
    return { ...base, ...event }
  })
  return [...lines, ...extra]
}

/** Returns the value of an acknowledged put from the first quarter of the history, which is stale by the end. */
function oldPut(lines: readonly HistoryEvent[]): unknown {
  return lines.slice(0, lines.length / 4).find(({ f, type }) => f === 'put' && type === 'ok')?.value
}

const MIX = ['get', 'get', 'put', 'cas']
const DELETING = ['get', 'get', 'put', 'del']

describe('violations injected after 400 concurrent operations', () => {
  test.each([
    ['zones', MIX],
    ['search', DELETING],
  ])('stale read, detected by %s', (_, mix) => {
    const good = followedBy(mix, () => [])
    const reads = (type: string): number => good.filter((event) => event.f === 'get' && event.type === type).length
    expect(linearizabilityChecker.check(good, LIMITS)).toMatchObject({ verdict: 'valid', operations: 400 - reads('invoke') + reads('ok') })
    const bad = followedBy(mix, (lines) => [{}, { type: 'ok', value: oldPut(lines) }])
    const verdict = linearizabilityChecker.check(bad, LIMITS)
    expect(verdict.verdict).toBe('invalid')
    expect(verdict.witness.at(-1)?.value).toBe(bad.at(-1)?.value)
  })

  test('lost update: the last write is acknowledged but missing from the next read', () => {
    const bad = followedBy(MIX, (lines) => [
      { f: 'put', value: 'last' },
      { f: 'put', value: 'last', type: 'ok' },
      {},
      { type: 'ok', value: oldPut(lines) },
    ])
    expect(linearizabilityChecker.check(bad, LIMITS).verdict).toBe('invalid')
    expect(nothingLostChecker.check(bad, LIMITS)).toMatchObject({
      verdict: 'invalid',
      why: expect.stringContaining('put of the value last'),
    })
  })

  test('resurrected value: deleted, read as absent, then read again', () => {
    const gone = [{ f: 'del' }, { f: 'del', type: 'ok' }, {}, { type: 'ok', value: null }] as const
    expect(
      linearizabilityChecker.check(
        followedBy(DELETING, () => gone),
        LIMITS,
      ).verdict,
    ).toBe('valid')
    const bad = followedBy(DELETING, (lines) => [...gone, {}, { type: 'ok', value: oldPut(lines) }])
    expect(linearizabilityChecker.check(bad, LIMITS).verdict).toBe('invalid')
  })

  test('duplicate apply: a counter exceeds the sum of all requested adds', SLOW, () => {
    const twice = (unknown: number, more: number): HistoryEvent[] => {
      const lines = randomHistory(seededRandom('twice'), { ...BUSY, unknown, mix: ['get', 'add'] })
      const most = lines.reduce((sum, { f, type, value }) => (f === 'add' && type === 'invoke' ? sum + Number(value) : sum), 0)
      const read: HistoryEvent = { process: 9_999, type: 'invoke', f: 'get', key: 'x', value: null, time: 1e9 }
      return [...lines, read, { ...read, type: 'ok', value: String(most + more) }]
    }
    expect(linearizabilityChecker.check(twice(0, 0), LIMITS).verdict).toBe('valid')
    expect(linearizabilityChecker.check(twice(0, 1), LIMITS).verdict).toBe('invalid')
    // With indeterminate adds the checker may run out of budget before it proves the violation, but it must never say `valid`.
    expect(linearizabilityChecker.check(twice(0.02, 1), { timeMs: Number.POSITIVE_INFINITY, configurations: 200_000 }).verdict).not.toBe(
      'valid',
    )
  })
})
