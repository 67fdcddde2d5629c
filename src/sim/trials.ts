/**
 * Maps each mode to its simulator test. A mode without one is tested as a linearizable key-value store, by the client oracle and its own
 * assertions.
 */
import type { Mode } from '../modes/mode.ts'
import { drawKvSimTest } from './atomic-trial.ts'
import { drawDynamoSimTest } from './dynamo-trial.ts'
import { drawBalancingSimTest } from './jobs-trial.ts'
import { createNoopChecker } from './monitor.ts'
import { drawPrimarySimTest } from './primary-trial.ts'
import { drawRaftSimTest } from './raft-trial.ts'
import type { ScenarioChanges } from './scenario.ts'
import { drawShardedSimTest } from './sharded-trial.ts'
import { drawMapReduceSimTest } from './tasks-trial.ts'
import type { SimTest, SimTestFactory } from './trial.ts'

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
