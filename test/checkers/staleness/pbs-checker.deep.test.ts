/**
 * Tests the PBS checker, which compares observed with predicted read freshness, on generated histories. The true delays are known, and are
 * either given to the checker or withheld.
 */

import { describe, expect, test } from 'vitest'
import type { Verdict } from '../../../src/checkers/checker.ts'
import { pbsChecker } from '../../../src/checkers/staleness/pbs-checker.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { type Random, seededRandom } from '../../../src/protocol/random.ts'

const LIMITS = { timeMs: 10_000, configurations: 1_000_000 }
const MEAN_MS = 50
const NODES = ['n1', 'n2', 'n3']
const SETTINGS = { n: '3', r: '1', w: '1' }

const exponential = (random: Random, meanMs = MEAN_MS): number => -Math.log(1 - random.next()) * meanMs

interface Truth {
  /** The mean delay of a write on its way to another replica. */
  readonly meanMs?: number
  /** The one-way delay between a client and its coordinator. */
  readonly wayMs?: number
  /** The mean time that the reply to a read waits for a CPU. */
  readonly busyMs?: number
  readonly alwaysFresh?: boolean
  /** Adds a concurrent write to each key. The measured reads never return it, but a final read does. */
  readonly siblings?: boolean
  readonly count?: number
}

/**
 * Generates a history with W = 1 and R = 1. Each key gets a fully replicated first write, then a second write, and some time later a read
 * at a random node.
 */
function historyOf({
  meanMs = MEAN_MS,
  wayMs = 0,
  busyMs = 0,
  alwaysFresh = false,
  siblings = false,
  count = 4_000,
}: Truth): HistoryEvent[] {
  const random = seededRandom('pbs/test')
  const events: HistoryEvent[] = []
  const put = (process: number, key: string, made: string, over: string[], node: string, atMs: number): void => {
    const base = { process, f: 'put', key, value: made, client: `c${process}`, node }
    events.push(
      { ...base, type: 'invoke', time: atMs * 1e6 },
      { ...base, type: 'ok', time: (atMs + 2 * wayMs) * 1e6, lineage: { made, over } },
    )
  }
  for (let i = 0; i < count; i++) {
    const [process, key, atMs] = [2 * i, `k${i}`, 10_000 * (i + 1)]
    const [writer, reader] = [random.pick(NODES), random.pick(NODES)]
    put(process, key, `c${process}.1`, [], writer, atMs)
    if (siblings) put(process, key, `c${process}.3`, [], writer, atMs + 2_000)
    put(process, key, `c${process}.2`, [`c${process}.1`], writer, atMs + 5_000)
    const tMs = exponential(random)
    const fresh = alwaysFresh || writer === reader || exponential(random, meanMs) <= tMs + 2 * wayMs
    const askedMs = atMs + 5_000 + 2 * wayMs + tMs
    const name = fresh ? `c${process}.2` : `c${process}.1`
    const base = { process: process + 1, f: 'get', key, client: 'c0', node: reader }
    events.push({ ...base, type: 'invoke', value: null, time: askedMs * 1e6 })
    const tookMs = 2 * wayMs + (busyMs === 0 ? 0 : exponential(random, busyMs))
    events.push({ ...base, type: 'ok', value: name, time: (askedMs + tookMs) * 1e6, lineage: { seen: [name] } })
    if (!siblings) continue
    const seen = [`c${process}.2`, `c${process}.3`]
    events.push({ ...base, type: 'invoke', value: null, time: (atMs + 9_000) * 1e6 })
    events.push({ ...base, type: 'ok', value: seen, time: (atMs + 9_001) * 1e6, lineage: { seen } })
  }
  return events
}

function judged(truth: Truth, settings: Readonly<Record<string, string>> = SETTINGS): Verdict {
  const random = seededRandom('pbs/delays')
  const samplesMs = Array.from({ length: 2_000 }, () => exponential(random))
  return pbsChecker.check(historyOf(truth), LIMITS, [], { atNs: 0, settings, delays: { sinceMs: 0, samplesMs } })
}

describe('read freshness matches the PBS prediction', () => {
  test('valid when delays match the reported ones, with every table row near its prediction', () => {
    const verdict = judged({})
    expect(verdict, verdict.why).toMatchObject({ verdict: 'valid' })
    expect(verdict.rows?.[0]).toEqual(['asked after', 'reads', 'P(fresh)', 'with 95 %', 'predicted'])
    for (const [, , measured, , predicted] of verdict.rows?.slice(1) ?? [])
      expect(Math.abs(Number(measured) - Number(predicted))).toBeLessThan(0.07)
  })

  test('valid when clients are far from their coordinators: transit time is accounted for', () => {
    const verdict = judged({ wayMs: 30 })
    expect(verdict, verdict.why).toMatchObject({ verdict: 'valid' })
  })

  test('valid when writes have siblings with their own delays', () => {
    const verdict = judged({ siblings: true })
    expect(verdict, verdict.why).toMatchObject({ verdict: 'valid' })
  })
})

describe('invalid and unknown verdicts', () => {
  test('unmeasured delays on a busy host give unknown instead of invalid', () => {
    expect(judged({ meanMs: 100, busyMs: 2 }).verdict).toBe('invalid')
    expect(judged({ meanMs: 100, busyMs: 20 })).toMatchObject({
      verdict: 'unknown',
      why: expect.stringContaining('If your computer is busy'),
    })
  })

  test.each<[string, Truth]>([
    ['a store twice as slow as its network', { meanMs: 2 * MEAN_MS }],
    ['a store twice as fast', { meanMs: MEAN_MS / 2 }],
    ['a store that is never stale', { alwaysFresh: true }],
  ])('%s', (_, truth) => {
    const verdict = judged(truth)
    expect(verdict, verdict.why).toMatchObject({ verdict: 'invalid' })
    expect(verdict.witness.filter(({ f }) => f === 'get').length, 'without a witness a lab takes it for undecided').toBeGreaterThan(0)
  })

  test.each<[string, Truth, Readonly<Record<string, string>>, RegExp]>([
    ['too few reads', { count: 300 }, SETTINGS, /300 reads .* are needed/],
    ['too few of them at once', { count: 900 }, SETTINGS, /reads directly followed a write, but at least/],
    ['a mode without quorums', {}, {}, /needs the quorum settings/],
    ['writes of before the last change of the links', { count: 3_000 }, SETTINGS, /^0 reads were made since/],
  ])('unknown: %s', (what, truth, settings, why) => {
    const random = seededRandom('pbs/delays')
    const delays = {
      sinceMs: what.startsWith('writes') ? Number.MAX_SAFE_INTEGER / 1e6 : 0,
      samplesMs: Array.from({ length: 500 }, () => exponential(random)),
    }
    const verdict = pbsChecker.check(historyOf(truth), LIMITS, [], { atNs: 0, settings, delays })
    expect(verdict.verdict).toBe('unknown')
    expect(verdict.why).toMatch(why)
  })

  test('unknown when given only the history', () => {
    expect(pbsChecker.check(historyOf({ count: 600 }), LIMITS)).toMatchObject({ verdict: 'unknown' })
  })
})
