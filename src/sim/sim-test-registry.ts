/**
 * Maps each mode to its simulator test. A mode without one is tested as a linearizable key-value store, by the client oracle and its own
 * assertions.
 */

import { drawDynamoSimTest } from '../modes/dynamo/sim/sim-test.ts'
import { drawBalancingSimTest } from '../modes/jobs/sim/balancing-sim-test.ts'
import { drawMapReduceSimTest } from '../modes/jobs/sim/mapreduce-sim-test.ts'
import { drawPrimarySimTest } from '../modes/primary/sim/sim-test.ts'
import { drawRaftSimTest } from '../modes/raft/sim/sim-test.ts'
import { drawShardedSimTest } from '../modes/sharded/sim/sim-test.ts'
import type { Mode } from '../protocol/mode.ts'
import { createNoopChecker } from './invariants/invariant-checker.ts'
import { drawKvSimTest } from './kv-workload/sim-test.ts'
import type { ScenarioChanges } from './runner/scenario.ts'
import type { SimTest, SimTestFactory } from './sim-test.ts'

const SIM_TESTS: ReadonlyMap<string, SimTestFactory> = new Map([
  ['dynamo', drawDynamoSimTest],
  // Jobs mode has two workloads; the seed's parity selects one.
  ['jobs', (mode, seed, changes) => (seed % 2 === 0 ? drawMapReduceSimTest : drawBalancingSimTest)(mode, seed, changes)],
  ['primary', drawPrimarySimTest],
  ['sharded', drawShardedSimTest],
  ['raft', drawRaftSimTest],
])

const DEFAULT_SIM_TEST = drawKvSimTest(createNoopChecker, { fullyReplicated: false, servesAsPredicted: false })

export function drawSimTest(mode: Mode, seed: number, changes: ScenarioChanges = {}): SimTest {
  return (SIM_TESTS.get(mode.name) ?? DEFAULT_SIM_TEST)(mode, seed, changes)
}
