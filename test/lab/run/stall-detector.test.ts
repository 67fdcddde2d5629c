/** Tests the orders in which a busy host may run the late timer, the listener for SIGCONT and the report. */
import { performance } from 'node:perf_hooks'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { type ThreadStall, watchStalls } from '../../../src/lab/run/host/stall-detector.ts'

const TICK_MS = 25
/** The detector remembers the last signal, so this clock keeps running from test to test. */
let nowMs = 0

afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

function watch(clock?: { speed: number; dilationLagMs: number; userCode?: { ownMs: number } }): ThreadStall[] {
  nowMs += 1
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 })
  const stalls: ThreadStall[] = []
  onTestFinished(
    watchStalls(
      (stall) => stalls.push(stall),
      () => clock && { ...clock, nowNs: () => nowMs * 1e6 },
    ),
  )
  return stalls
}

function tickAt(ms: number): void {
  nowMs = ms
  vi.advanceTimersByTime(TICK_MS)
}

function signalAt(ms: number): void {
  nowMs = ms
  process.emit('SIGCONT')
}

const reports = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

test.for([2_000, 11_000])('a stall directly after a suspension of %i ms is no second suspension', async (ms) => {
  const stalls = watch()
  const endMs = nowMs + TICK_MS + ms
  tickAt(endMs)
  signalAt(endMs + 120)
  await reports()
  tickAt(endMs + TICK_MS + 297)
  await reports()
  expect(stalls).toMatchObject([
    { ms, stopped: true },
    { ms: 297, stopped: false },
  ])
})

test('a signal that comes after the report of its suspension starts no other, but a later one does', async () => {
  const stalls = watch()
  tickAt(nowMs + TICK_MS + 11_000)
  await reports()
  for (const _ of ['late signal', 'new suspension']) {
    signalAt(nowMs + 300)
    tickAt(nowMs + TICK_MS)
    await reports()
  }
  expect(stalls.map(({ stopped }) => stopped)).toEqual([true, false, true])
})

test.for([2_000, 11_000])('two suspensions in a row, the first of %i ms, are both reported', async (firstMs) => {
  const stalls = watch()
  for (const ms of [firstMs, 500]) {
    tickAt(nowMs + TICK_MS + ms)
    signalAt(nowMs + 1)
    await reports()
  }
  expect(stalls.map(({ stopped }) => stopped)).toEqual([true, true])
})

test('a suspension that begins before the report of a shorter stall is still one', async () => {
  const stalls = watch()
  tickAt(nowMs + TICK_MS + 60)
  signalAt(nowMs + TICK_MS + 2_000)
  await reports()
  tickAt(nowMs)
  await reports()
  expect(stalls.at(-1)).toMatchObject({ ms: 2_000, stopped: true })
})

test('a stall keeps the time of its end if another one delays its report', async () => {
  const stalls = watch({ speed: 1, dilationLagMs: 0 })
  const endMs = nowMs + TICK_MS + 2_000
  tickAt(endMs)
  signalAt(endMs + 4_000)
  await reports()
  expect(stalls).toMatchObject([{ ms: 2_000, endNs: endMs * 1e6 }])
})

test.for([0, 0.5, 1])('a suspension at speed %d keeps that speed if the clock resumes before the report', async (speedWhileStopped) => {
  const clock = { speed: speedWhileStopped, dilationLagMs: 0 }
  const stalls = watch(clock)
  const endMs = nowMs + TICK_MS + 2_000
  tickAt(endMs)
  clock.speed = 1
  signalAt(nowMs + 150)
  await reports()
  expect(stalls).toEqual([{ ms: 2_000, stopped: true, labMs: 2_000 * speedWhileStopped, endNs: endMs * 1e6 }])
})

test('the lab time of a stall leaves out how long time has waited', async () => {
  const clock = { speed: 1, dilationLagMs: 0 }
  const stalls = watch(clock)
  clock.dilationLagMs = 1_800
  tickAt(nowMs + TICK_MS + 2_000)
  await reports()
  expect(stalls).toMatchObject([{ ms: 2_000, labMs: 200 }])
})

test("the time in a user's client role is no stall, however long, unless the lab was suspended in it", async () => {
  const userCode = { ownMs: 0 }
  const stalls = watch({ speed: 1, dilationLagMs: 0, userCode })
  for (const [ms, ownMs] of [
    [12_000, 12_000],
    [1_000, 700],
  ]) {
    userCode.ownMs += ownMs
    tickAt(nowMs + TICK_MS + ms)
    await reports()
  }
  userCode.ownMs += 2_000
  tickAt(nowMs + TICK_MS + 2_000)
  signalAt(nowMs)
  await reports()
  expect(stalls).toMatchObject([
    { ms: 300, labMs: 300, stopped: false },
    { ms: 2_000, stopped: true },
  ])
})
