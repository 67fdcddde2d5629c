import { expect, onTestFinished, test, vi } from 'vitest'
import { StallProbe } from '../../../src/runtime/process/event-loop-stall-probe.ts'

/** Returns what a probe reports after 320 ms, in which the clock lagged and the process computed this much. */
function stallsAfter({ lagMs = 0, cpuMs = 0, handlerMs = 0, runsUserCode = false }) {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  const cpu = vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: 0, system: 0 })
  onTestFinished(() => void vi.restoreAllMocks())
  const stalls = []
  const clock = { beat: () => {}, dilationLagMs: 0, speed: 1, userCode: { ownMs: 0 } }
  const probe = new StallProbe({ everyMs: 20, clock, runsUserCode, onStall: (stall) => stalls.push(stall) })
  probe.stop()
  now.mockReturnValue(320)
  cpu.mockReturnValue({ user: cpuMs * 1000, system: 0 })
  clock.dilationLagMs = lagMs
  clock.userCode.ownMs = handlerMs
  expect([probe.take().ms, probe.take().ms]).toEqual([300 - handlerMs, 0])
  return stalls
}

test('a stall is the time beyond the interval, and is reported once', () => {
  expect(stallsAfter({ cpuMs: 250 })).toEqual([{ ms: 300, labMs: 300 }])
})

test("its lab time leaves out what time has waited, and what the user's code has computed", () => {
  expect(stallsAfter({ lagMs: 190 })).toEqual([{ ms: 300, labMs: 110 }])
  expect(stallsAfter({ cpuMs: 250, runsUserCode: true })).toEqual([{ ms: 300, labMs: 50 }])
})

test("the time in a user's handlers is no stall, and is left out only once if they computed", () => {
  expect(stallsAfter({ handlerMs: 290, runsUserCode: true })).toEqual([])
  expect(stallsAfter({ handlerMs: 200, cpuMs: 200, runsUserCode: true })).toEqual([{ ms: 100, labMs: 100 }])
})
