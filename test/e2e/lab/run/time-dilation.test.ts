import { expect, test } from 'vitest'
import { exit } from '../../../../src/util/exit-code-table.ts'
import { runStalled, STALL_KEY } from '../stalled-lab.ts'

test('a stall that outlasts a timeout changes no verdict, and the result says how long lab time waited', async () => {
  const steps = ['put city Oslo', 'link c0 | n1 delay=50ms', `put ${STALL_KEY} 1 timeout=1s`]
  const { exitCode, out, suite } = await runStalled({ front: ['mode: raft', 'nodes: 1', 'checks: none'], steps, stallMs: 1_500 })
  expect(exitCode, out).toBe(exit.passed)
  expect(suite.dilation?.waitedMs).toBeGreaterThan(1_000)
})
