import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { NodeDetails } from '../../../src/lab/node-details-types.ts'
import { NodeDetailsPoller, POLL_PAUSE_MS } from '../../../src/tui/screen/node-details-poller.ts'

const detailsOf = (id: string): NodeDetails => ({ id, lie: null, sections: [] })

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

test('asks only while it follows a node, and goes on after a failure', async () => {
  const read = vi.fn(async (id: string) => detailsOf(id)).mockRejectedValueOnce(new Error('stopped'))
  const poller = new NodeDetailsPoller(read, () => {})
  poller.follow('n1')
  poller.follow('n1')
  await vi.advanceTimersByTimeAsync(POLL_PAUSE_MS)
  poller.follow(null)
  expect([read.mock.calls, vi.getTimerCount()]).toEqual([[['n1'], ['n1']], 0])
})

test('ignores a late answer about the node that it followed before', async () => {
  const answers: (() => void)[] = []
  const read = (id: string): Promise<NodeDetails> => new Promise((resolve) => answers.unshift(() => resolve(detailsOf(id))))
  const poller = new NodeDetailsPoller(read, () => {})
  poller.follow('n1')
  poller.follow('n2')
  for (const answer of answers) answer()
  await vi.advanceTimersByTimeAsync(0)
  expect([poller.latest?.id, vi.getTimerCount()]).toEqual(['n2', 1])
})
