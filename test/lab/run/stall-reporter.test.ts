import { expect, onTestFinished, test, vi } from 'vitest'
import { watchStalls } from '../../../src/lab/run/host/stall-detector.ts'
import { StallLog } from '../../../src/lab/run/host/stall-log.ts'
import { StallReporter } from '../../../src/lab/run/host/stall-reporter.ts'
import { stalledMs } from '../../../src/report/stalls.ts'

test('a pause of all processes is one line, but a longer stall of one node is still reported', async () => {
  onTestFinished(watchStalls(() => {}))
  const emit = vi.fn()
  const reporter = new StallReporter({ emit }, new AbortController().signal)
  reporter.onNodeStall('n1', { ms: 30_056, labMs: 0 })
  process.emit('SIGCONT')
  reporter.onLabStall({ ms: 30_000, stopped: true, labMs: 0 })
  reporter.onNodeStall('n2', { ms: 29_980, labMs: 0 })
  reporter.onNodeStall('n3', { ms: 45_000, labMs: 0 })
  await expect.poll(() => emit.mock.calls.map(([, , { where }]) => where)).toEqual(['lab', 'n3'])
})

test('a stall that is reported late counts for the period in which it happened', () => {
  const log = new StallLog()
  const emit = (type, text, fields) => log.onEvent({ time: 9e9, type, text, ...fields })
  new StallReporter({ emit }, new AbortController().signal).onLabStall({ ms: 2_000, stopped: true, labMs: 2_000, endNs: 3e9 })
  expect(stalledMs(log.since(0), 0, 4e9)).toBe(2_000)
  expect(log.since(4e9)).toEqual([])
})
