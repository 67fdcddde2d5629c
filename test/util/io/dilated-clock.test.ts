/** Tests dilated time on a host counter that the test advances. */
import { existsSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { setStallAwareTimeout } from '../../../src/cluster/process/stall-aware-timeout.ts'
import { RunClock } from '../../../src/util/io/run-clock.ts'
import { MIN_PACE } from '../../../src/util/time-lease.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'hrtime', 'Date', 'performance'] }))
afterEach(() => void vi.useRealTimers())

function newRun() {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-lease-'))
  const lab = new RunClock(undefined, undefined, join(folder, 'speed'))
  const file = join(folder, 'lease')
  const grantor = lab.dilate(file)
  onTestFinished(() => grantor.close())
  return { lab, grantor, file, node: RunClock.join(lab.shareWith('n1')) }
}

test('time keeps the pace of the host while the lease is renewed, and has the lowest pace after its end', () => {
  const { lab, grantor, node } = newRun()
  for (let renewals = 0; renewals < 10; renewals++) {
    grantor.renew(lab.dilatedMs() + 100)
    vi.advanceTimersByTime(50)
  }
  expect([node.nowMs(), node.wallMs(), node.lagMs, grantor.heldMs]).toEqual([500, Date.now(), 0, 0])
  vi.advanceTimersByTime(2_050)
  expect([node.nowMs(), node.wallMs(), node.lagMs, grantor.heldMs]).toEqual([650, Date.now() - 1_900, 1_900, 2_000])
})

test('all clocks of a run agree and always advance, however seldom they are read, also in slow motion', async () => {
  const step = fc.record({
    action: fc.constantFrom('renew', 'renew', 'real time', 'speed', 'nothing'),
    aheadMs: fc.integer({ min: -100, max: 200 }),
    ms: fc.integer({ min: 1, max: 300 }),
    isAwake: fc.boolean(),
  })
  const property = fc.property(fc.array(step, { maxLength: 20 }), (steps) => {
    const { lab, grantor, node } = newRun()
    for (const { action, aheadMs, ms, isAwake } of steps) {
      const [beforeMs, beforeNs] = [lab.dilatedMs(), lab.nowNs()]
      if (action === 'renew') grantor.renew(beforeMs + aheadMs)
      if (action === 'real time') grantor.keepRealTime(beforeMs + aheadMs)
      if (action === 'speed') void lab.setSpeed(aheadMs < 0 ? 1 : 1 / 20)
      vi.advanceTimersByTime(ms)
      expect(lab.dilatedMs() - beforeMs).toBeGreaterThan(ms * MIN_PACE - 1e-3)
      expect(lab.dilatedMs() - beforeMs).toBeLessThan(ms + 1e-3)
      expect(lab.nowNs()).toBeGreaterThan(beforeNs)
      if (isAwake) expect([node.nowNs(), node.wallMs(), node.speed]).toEqual([lab.nowNs(), lab.wallMs(), lab.speed])
    }
    vi.clearAllTimers()
  })
  await fc.assert(property, { numRuns: 40 })
})

test("a node's timer and a timeout of the lab expire by dilated time", () => {
  const { lab, grantor, node } = newRun()
  const fired: number[] = []
  node.after(500, () => fired.push(node.nowMs()))
  setStallAwareTimeout(lab, 500, () => fired.push(lab.nowMs()))
  grantor.renew(100)
  vi.advanceTimersByTime(2_100)
  grantor.renew(10_000)
  vi.advanceTimersByTime(299)
  expect(fired).toEqual([])
  vi.advanceTimersByTime(2)
  expect(fired.map(Math.floor)).toEqual([500, 500])
})

test('a clock keeps its lease while the file holds parts of two', () => {
  const { grantor, node, file } = newRun()
  grantor.renew(100)
  vi.advanceTimersByTime(50)
  node.nowMs()
  writeFileSync(file, Float64Array.of(0, 9e9, MIN_PACE, 1))
  vi.advanceTimersByTime(1_050)
  expect(node.nowMs()).toBe(150)
})

test('closing removes the file, and the clock goes on at the pace of the host', () => {
  const { lab, grantor, file } = newRun()
  grantor.renew(100)
  vi.advanceTimersByTime(1_100)
  grantor.close()
  vi.advanceTimersByTime(1_000)
  expect([lab.nowMs(), existsSync(file)]).toEqual([1_150, false])
})
