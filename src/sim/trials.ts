/** Which trial a mode has. A mode without its own is judged as one copy of each key, by its clients' oracle and its own assertions. */
import type { Mode } from '../modes/mode.ts'
import { drawAtomicTrial } from './atomic-trial.ts'
import { drawDynamoTrial } from './dynamo-trial.ts'
import { drawJobsTrial } from './jobs-trial.ts'
import { plainMonitor } from './monitor.ts'
import { drawPrimaryTrial } from './primary-trial.ts'
import { drawRaftTrial } from './raft-trial.ts'
import type { ScenarioChanges } from './scenario.ts'
import { drawShardedTrial } from './sharded-trial.ts'
import { drawTasksTrial } from './tasks-trial.ts'
import type { DrawTrial, Trial } from './trial.ts'

const TRIALS: ReadonlyMap<string, DrawTrial> = new Map([
  ['dynamo', drawDynamoTrial],
  // Two kinds of work, and a seed has one of them.
  ['jobs', (mode, seed, changes) => (seed % 2 === 0 ? drawTasksTrial : drawJobsTrial)(mode, seed, changes)],
  ['primary', drawPrimaryTrial],
  ['sharded', drawShardedTrial],
  ['raft', drawRaftTrial],
])

const OTHERS = drawAtomicTrial(plainMonitor, { copiesAreWhole: false, servesAsPredicted: false })

export function drawTrial(mode: Mode, seed: number, changes: ScenarioChanges = {}): Trial {
  return (TRIALS.get(mode.name) ?? OTHERS)(mode, seed, changes)
}
