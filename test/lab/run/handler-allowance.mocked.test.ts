import { expect, test, vi } from 'vitest'
import { HandlerAllowance } from '../../../src/lab/run/host/handler-allowance.ts'
import { threadStat } from '../../../src/util/io/procfs.ts'

vi.mock('../../../src/util/io/procfs.ts', () => ({ threadStat: vi.fn(), CPU_TICK_MS: 10 }))

/** Returns the allowance after each look, 100 ms apart, at a thread whose heartbeat was due 500 ms before the first. */
function allowances(looks, handlerThread = 7) {
  const allowance = new HandlerAllowance()
  return looks.map(([state, cpuTicks], at) => {
    vi.mocked(threadStat).mockReturnValue(state === null ? null : { state, start: '', cpuTicks })
    return allowance.sample({ name: 'n1', sinceMs: 0 }, { dueMs: 0, cpuMs: null, handlerThread }, 500 + 100 * at)
  })
}

test.each([
  ['computes gets its CPU time', 'R3 R8 R8', [0, 50, 50]],
  ['blocks is not late, even if it was before', 'S0 D0 R0', [500, 600, 600]],
  ['is stopped gets nothing', 'T3 T3', [0, 0]],
])('a handler that %s', (_, looks, expected) => {
  expect(allowances(looks.split(' ').map(([state, ticks]) => [state, Number(ticks)]))).toEqual(expected)
})

test('without /proc, all of a handler counts, and no other time', () => {
  expect(allowances([[null]])).toEqual([500])
  expect(allowances([[null]], null)).toEqual([0])
})
