import { expect, test } from 'vitest'
import { allowancesOf, type TimedWrite } from '../../../src/lab/application/allowances.ts'
import { OutageTracker, type Span } from '../../../src/report/outage.ts'
import type { UserOutage } from '../../../src/report/result.ts'

/** A write's duration in milliseconds, negative if it fails. */
type Duration = number

const times = (count: number, ms: Duration): Duration[] => Array(count).fill(ms)
const span = (fromMs: number, toMs: number): Span => ({ fromNs: fromMs * 1e6, toNs: toMs * 1e6 })

/** Returns the outage of one client that sends these writes without a pause. */
function outageOf(
  durations: readonly Duration[],
  faultsMs: readonly number[] = [],
  slowLinks: readonly Span[] = [],
): UserOutage | undefined {
  let nowMs = 0
  const writes = durations.map((ms): TimedWrite => {
    nowMs += Math.abs(ms)
    return { ...span(nowMs - Math.abs(ms), nowMs), outcome: ms < 0 ? 'failed' : 'acknowledged' }
  })
  const tracker = new OutageTracker(allowancesOf(writes, { faultsNs: faultsMs.map((ms) => ms * 1e6), slowLinks }))
  for (const { fromNs, toNs, outcome } of writes) tracker.add(fromNs, toNs, outcome === 'acknowledged')
  return tracker.summary()
}

test.each([
  ['is always slow', times(20, 4000)],
  ['is slow, and varies', [...times(110, 4000), 7000, 4000]],
  ['starts cold', [10, 3000, ...times(50, 10)]],
  ['is slow at every fifth write', times(10, 0).flatMap(() => [10, 10, 10, 10, 2000])],
])('an application that %s has no outage without a fault', (_, durations) => {
  expect(outageOf(durations)).toMatchObject({ ms: 0, slow: 0, hasEnded: true })
})

test.each([
  ['a stall without a fault', [...times(50, 10), 3000, 10], [], 3000],
  ['a lasting slowdown without a fault', [...times(110, 10), ...times(200, 2000)], [], 400_000],
  ['a stall after a cold start', [3000, ...times(50, 10), 3000, 10], [3500], 3000],
  ['slowness after a fault', [...times(20, 10), ...times(20, 2000)], [200], 40_000],
  ['slowness too early to be usual', [2000, 2000], [], 4000],
  ['the delay of a slow application', [...times(20, 4000), 9000, 4000], [80_000], 5000],
  ['the failures of a slow application', [...times(20, 4000), -4000, -4000, 4000], [80_000], 4000],
])('counts %s', (_, durations, faultsMs, ms) => {
  expect(outageOf(durations, faultsMs)?.ms).toBe(ms)
})

test("the lab's slow link is no outage, but a further delay on it is", () => {
  const slowed = [...times(20, 10), ...times(10, 2000)]
  expect(outageOf(slowed, [200], [span(200, 20_200)])?.ms).toBe(0)
  expect(outageOf([...slowed, 7000, 2000], [200, 20_200], [span(200, 29_200)])?.ms).toBe(5000)
})

test('a slow link that ends before a write does excuses only the time until the next fault', () => {
  expect(outageOf([...times(20, 10), 4000, 10], [200, 1200], [span(200, 3000)])?.ms).toBe(3000)
})

test('a link that slows the writes a little does not excuse a stall', () => {
  expect(outageOf([...times(20, 10), 8000, ...times(50, 20)], [200], [span(200, 9200)])?.ms).toBe(8000)
})

test("overlapping periods of the database's outage count once", () => {
  const tracker = new OutageTracker()
  tracker.add(0, 10e9, true)
  expect(tracker.overlapMs([span(1000, 3000), span(2000, 4000), span(4500, 5000)])).toBe(3500)
})
