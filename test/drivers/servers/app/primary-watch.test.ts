import { expect, onTestFinished, test, vi } from 'vitest'
import { PrimaryWatch } from '../../../../src/drivers/servers/app/primary-watch.ts'

/** The writes of n1 wait from 100 ms on. n2 takes over at `failoverMs`, and 200 ms later n1 answers. Returns the outage in ms. */
async function outageOf(failoverMs: number, isAcknowledged: boolean): Promise<number> {
  vi.useFakeTimers({ now: 0 })
  onTestFinished(() => void vi.useRealTimers())
  const write = async (id: string, timeoutMs: number): Promise<boolean> => {
    if (id === 'n2' || Date.now() < 100) return true
    const waitMs = failoverMs + 200 - Date.now()
    await new Promise((resolve) => setTimeout(resolve, Math.min(waitMs, timeoutMs)))
    return isAcknowledged && waitMs <= timeoutMs
  }
  const watch = new PrimaryWatch({
    primary: () => (Date.now() < failoverMs ? 'n1' : 'n2'),
    isReachable: () => true,
    actsAsPrimary: () => true,
    write,
    nowNs: () => Date.now() * 1e6,
  })
  await vi.advanceTimersByTimeAsync(5_000)
  watch.stop()
  return watch.outages.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0) / 1e6
}

test.each([500, 1_000, 1_100, 1_150, 2_500])('a pause that ends with a failover at %i ms counts once', async (failoverMs) => {
  expect(await outageOf(failoverMs, false)).toBe(failoverMs - 100)
})

test('a write that the old primary acknowledges in time is no outage', async () => {
  expect(await outageOf(500, true)).toBe(0)
})
