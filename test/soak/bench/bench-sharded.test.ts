import { expect, it } from 'vitest'
import type { ThroughputRow } from '../../../src/bench/measurement/throughput-comparison.ts'
import { measureSharded } from '../../../src/bench/sharded-throughput.ts'
import { measureTransactionLatency } from '../../../src/bench/transaction-latency.ts'

it('puts succeed in both sharded and Raft mode', async () => {
  const rows: ThroughputRow[] = []
  await measureSharded({ rounds: 1, slices: 1, ms: 500, clients: [2] }, (row) => rows.push(row))
  expect(rows.map(({ f, clients, sides }) => [f, clients, ...sides.map(({ name }) => name)])).toEqual([['put', 2, 'sharded', 'raft']])
  for (const { perSecond, ratios } of rows.flatMap(({ sides }) => sides)) expect(Math.min(perSecond, ...ratios)).toBeGreaterThan(0)
})

it('a transaction needs four message delays within a group, and more over two groups', async () => {
  const { oneGroupMs, twoGroupsMs } = await measureTransactionLatency(1, 3)
  // The links are delayed by 20 ms. A busy machine can only add to these lower bounds.
  expect(oneGroupMs).toBeGreaterThan(3.5 * 20)
  expect(twoGroupsMs).toBeGreaterThan(5.5 * 20)
})
