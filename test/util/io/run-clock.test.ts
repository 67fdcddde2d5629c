/** Tests lab time on a host counter that the test advances. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { SlowMotionTransit } from '../../../src/network/udp/slow-motion-transit.ts'
import { SkewedClock } from '../../../src/runtime/process/skewed-clock.ts'
import { RunClock } from '../../../src/util/io/run-clock.ts'
import { formatSpeed, nextSpeed, parseSpeed } from '../../../src/util/lab-time.ts'

const folder = mkdtempSync(join(tmpdir(), 'splitbrain-clock-'))
let files = 0
afterAll(() => rmSync(folder, { recursive: true }))
beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'hrtime', 'Date'] }))
afterEach(() => void vi.useRealTimers())

function newClock(): RunClock {
  return new RunClock(undefined, undefined, join(folder, `${++files}.jsonl`))
}

/** Changes the speed, and waits for the 100 ms of notice. */
function change(clock: RunClock, speed: number): void {
  void clock.setSpeed(speed)
  vi.advanceTimersByTime(100)
}

test('without a change, lab time is host time and no file is written', async () => {
  const clock = newClock()
  await clock.setSpeed(1)
  vi.advanceTimersByTime(1234)
  expect([clock.nowMs(), clock.wallMs(), clock.lagMs]).toEqual([1234, Date.now(), 0])
  expect(existsSync(clock.shareWith('n1').speedFile ?? '')).toBe(false)
})

test('all clocks of a run agree and never go back, however seldom they are read and whenever they join', async () => {
  const step = fc.record({
    speed: fc.option(fc.constantFrom(1, 0.3, 1 / 20, 1 / 1000)),
    ms: fc.integer({ min: 0, max: 300 }),
    isAwake: fc.boolean(),
  })
  const property = fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
    const lab = newClock()
    const node = RunClock.join(lab.shareWith('n1'))
    for (const { speed, ms, isAwake } of steps) {
      const [beforeNs, beforeWallMs] = [lab.nowNs(), lab.wallMs()]
      if (speed !== null) void lab.setSpeed(speed)
      vi.advanceTimersByTime(ms)
      expect(lab.nowNs() - beforeNs).toBeGreaterThanOrEqual(ms * 1e3 - 1)
      expect(lab.nowNs() - beforeNs).toBeLessThanOrEqual(ms * 1e6)
      expect(lab.wallMs()).toBeGreaterThanOrEqual(beforeWallMs)
      for (const other of [...(isAwake ? [node] : []), RunClock.join(lab.shareWith('n1'))])
        expect([other.nowNs(), other.wallMs(), other.speed]).toEqual([lab.nowNs(), lab.wallMs(), lab.speed])
    }
    vi.clearAllTimers()
  })
  await fc.assert(property, { numRuns: 40 })
})

test('a timer of another process fires at its lab time, when the speed falls and rises while it waits', () => {
  const lab = newClock()
  const node = RunClock.join(lab.shareWith('n1'))
  const fired: number[] = []
  node.after(500, () => fired.push(node.nowMs()))
  change(lab, 1 / 20)
  vi.advanceTimersByTime(1900)
  change(lab, 1)
  expect([lab.nowMs(), lab.lagMs, fired]).toEqual([200, 1900, []])
  vi.advanceTimersByTime(300)
  expect(fired).toEqual([500])
})

test('drift and skew apply to lab time', () => {
  const lab = newClock()
  change(lab, 1 / 20)
  const node = new SkewedClock({ drift: 0.5, skewMs: 60_000 }, RunClock.join(lab.shareWith('n1')))
  const wallMs = lab.wallMs()
  vi.advanceTimersByTime(2000)
  expect([node.nowUs(), node.wallMs() - wallMs]).toEqual([150_000, 60_100])
})

test('a clock keeps its speed if the file is removed', () => {
  const lab = newClock()
  change(lab, 1 / 2)
  rmSync(lab.shareWith('n1').speedFile ?? '')
  vi.advanceTimersByTime(1000)
  expect(lab.nowMs()).toBe(600)
})

test('no datagram overtakes another when slow motion ends', () => {
  const transit = new SlowMotionTransit()
  transit.setTime(25)
  expect(transit.timeAt(0, 1)).toBe(0)
  const arrivals = [1, 2, 3, 20, 51, 52, 60].map((nowMs) => nowMs + transit.timeAt(nowMs, nowMs < 3 ? 0.05 : 1))
  expect(arrivals).toEqual([26, 27, 27.5, 36, 51.5, 52, 60])
})

test('speeds are read in several spellings, and written as fractions', () => {
  expect(['1/20', '0.05', '.05', '5%', '0.05x'].map(parseSpeed)).toEqual([0.05, 0.05, 0.05, 0.05, 0.05])
  expect(['', 'slow', '1/0', '-1', '1/2/3', '1e3'].map(parseSpeed)).toEqual([null, null, null, null, null, null])
  expect([1, 0.05, 1 / 3, 0.3].map(formatSpeed)).toEqual(['1', '1/20', '1/3', '0.3'])
  expect([nextSpeed(1, 'slower'), nextSpeed(0.5, 'faster'), nextSpeed(1, 'faster')]).toEqual([1 / 20, 1, 1])
})
