/** Guards the aim of the moves. The seeds are ones that find their bug early; `bench search` measures the typical time. */
import { expect, test } from 'vitest'
import { loadSimulatedMode } from '../../../../src/modes/load-simulation.ts'
import { search } from './search-runs.ts'

const RUNS = 3000

test.each([
  ['raft', 'figure-8', 1],
  ['raft', 'early-change', 12],
  ['raft', 'overlapping-removals', 3],
  ['viewstamped', 'client-table', 7],
  ['multi-paxos', 'stale-promise', 2],
  ['held-out/kafka', 'early-isr-join', 9],
  ['held-out/zab', 'epoch-before-history', 5],
  ['held-out/mongodb', 'no-oplog-commitment', 3],
  ['held-out/mongodb', 'commit-point-ahead', 15],
])('guided runs break %s with %s, and as many do not without it', async (name, bug, seed) => {
  const mode = await loadSimulatedMode(`examples/published-bugs/${name}/protocol.ts`)
  const { finding, counts } = search(mode, RUNS, bug, seed)
  expect(finding).not.toBeNull()
  expect(search(mode, counts.runs, 'none', seed).finding).toBeNull()
})
