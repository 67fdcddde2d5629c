import { expect, test } from 'vitest'
import { runInVirtualTime, type VirtualRunOptions } from '../../modes/maelstrom/virtual-run.ts'

async function measure(options: Partial<VirtualRunOptions>) {
  const run = await runInVirtualTime({ workload: 'broadcast', nodeCount: 25, rate: 100, timeLimitMs: 20_000, latencyMs: 100, ...options })
  expect([run.verdict.verdict, run.gaps], run.verdict.why).toEqual(['valid', []])
  const latencies = run.results['stable-latencies'] as Map<number, number>
  return [run.serverMessages / run.verdict.operations, latencies.get(0.5) ?? 0, latencies.get(1) ?? 0] as const
}

// The published messages per operation, median latency and maximum latency are from chapter 3 of Maelstrom's guide.
test.each([
  ['line', 10, [12, 86, 224]],
  ['grid', 100, [27.8, 452, 791]],
  ['tree4', 100, [12, 386, 505]],
  ['total', 100, [290.6, 77, 97]],
])("flooding over the topology %s comes within 15 percent of the figures in Maelstrom's guide", async (topology, latencyMs, published) => {
  // Maelstrom rounds a message's remaining delay down to whole milliseconds, so each hop takes about 1 ms less than its setting.
  const measured = await measure({ bug: 'flood', topology, latencyMs: latencyMs - 1 })
  for (const [index, figure] of published.entries()) expect(Math.abs((measured[index] ?? 0) / figure - 1), `${measured}`).toBeLessThan(0.15)
})

test('the batching node meets the limits of challenges 3d and 3e, and stays valid with a cut', async () => {
  const [messagesPerOperation, medianMs, maximumMs] = await measure({})
  expect(messagesPerOperation).toBeLessThan(20)
  expect(medianMs).toBeLessThan(400)
  expect(maximumMs).toBeLessThan(600)
  await measure({ timeLimitMs: 5000, cut: { isolate: ['n0', 'n1'], fromMs: 1000 } })
})
