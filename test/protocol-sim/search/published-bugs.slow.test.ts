/** Guards the aim of the moves. The seeds are ones that find their bug early; `bench search` measures the typical time. */

import { expect, test } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { deepOnly } from '../../depth.ts'
import { search } from './search-runs.ts'

const RUNS = 3000

test.each([
  ...deepOnly(['raft', 'figure-8', 1]),
  ['raft', 'early-change', 2],
  ['raft', 'overlapping-removals', 5],
  ['viewstamped', 'client-table', 8],
  ...deepOnly(['multi-paxos', 'stale-promise', 13], ['held-out/kafka', 'early-isr-join', 4]),
  ['held-out/zab', 'epoch-before-history', 1],
  ...deepOnly(['leaderless/cassandra-paxos', 'one-ballot-field', 2]),
  ['leaderless/cassandra-paxos', 'retry-after-refusal', 2],
  ...deepOnly(['held-out/mongodb', 'no-oplog-commitment', 2], ['held-out/mongodb', 'commit-point-ahead', 34]),
])('guided runs break %s with %s, and as many do not without it', async (name, bug, seed) => {
  const mode = await loadSimulatedMode(`examples/published-bugs/${name}/protocol.ts`)
  const { finding, counts } = search(mode, RUNS, bug, seed)
  expect(finding).not.toBeNull()
  expect(search(mode, counts.runs, 'none', seed).finding).toBeNull()
})
