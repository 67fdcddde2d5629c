import { expect, test, vi } from 'vitest'
import { StallProbe } from '../../../src/runtime/process/event-loop-stall-probe.ts'

test('a stall is the time beyond the interval, and is reported once', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  const stalls = []
  const probe = new StallProbe(20, (ms) => stalls.push(ms))
  probe.stop()
  now.mockReturnValue(320)
  expect(probe.take()).toBe(300)
  expect(probe.take()).toBe(0)
  expect(stalls).toEqual([300])
})
