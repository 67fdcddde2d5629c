import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { startPacer } from '../../../src/lab/run/host/pacer.ts'
import { cpuMsOf } from '../../../src/util/io/procfs.ts'
import { RunClock } from '../../../src/util/io/run-clock.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'hrtime'] }))
afterEach(() => void vi.useRealTimers())

/** Runs one node for a second. Its process is that of the test. */
function newRun(cpuMs: number | null = null) {
  const lab = new RunClock()
  const clock = lab.dilate(join(mkdtempSync(join(tmpdir(), 'splitbrain-pacer-')), 'lease'))
  const node = RunClock.join(lab.shareWith('n1'))
  const run = { lab, isSilent: false, isAwaited: true, isRealTime: false, floors: [] as unknown[] }
  setInterval(() => run.isSilent || node.beat(20, cpuMs), 20)
  startPacer({
    clock,
    awaited: () => (run.isAwaited ? [{ name: 'n1', sinceMs: 0, pid: process.pid }] : []),
    isRealTime: () => run.isRealTime,
    onFloor: (late) => run.floors.push(late),
  })
  onTestFinished(() => clock.close())
  vi.advanceTimersByTime(1_000)
  return run
}

test('time loses nothing while every heartbeat comes', () => {
  const { lab } = newRun()
  expect([lab.nowMs(), lab.lagMs]).toEqual([1_000, 0])
})

test('time runs only 100 ms past a missing heartbeat, and goes on when it comes', () => {
  const run = newRun()
  run.isSilent = true
  vi.advanceTimersByTime(1_120)
  expect(run.lab.nowMs()).toBe(1_170)
  run.isSilent = false
  vi.advanceTimersByTime(100)
  const { lagMs } = run.lab
  vi.advanceTimersByTime(1_000)
  expect([run.lab.lagMs, run.floors]).toEqual([lagMs, []])
})

test('a process that stays silent brings the pace to its floor, and is given up after 5 s', () => {
  const run = newRun()
  run.isSilent = true
  vi.advanceTimersByTime(60_000)
  expect(run.floors).toEqual(['n1'])
  expect(run.lab.lagMs / 1_000).toBeCloseTo(4.75, 1)
})

test.for([{ isAwaited: false }, { isRealTime: true }])('time does not wait with %o', (change) => {
  const run = Object.assign(newRun(), change, { isSilent: true })
  vi.advanceTimersByTime(2_000)
  expect(run.lab.lagMs).toBe(0)
})

test.runIf(process.platform === 'linux')("time does not wait for a process's own computing", () => {
  const run = newRun((cpuMsOf(process.pid) ?? 0) - 2_000)
  run.isSilent = true
  vi.advanceTimersByTime(2_000)
  expect(run.lab.lagMs).toBe(0)
})
