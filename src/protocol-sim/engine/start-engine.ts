/** Starts the fast engine in the state in which a schedule begins. */
import { ScheduleRun, type ScheduleRunOptions } from '../../sim/schedule/schedule-run.ts'
import type { WorldObserver } from '../../sim/world/world.ts'
import { ownInstance, type Program } from '../../user-protocol/resolved-definition.ts'
import { typedSettings } from '../../user-protocol/settings.ts'
import { Engine } from './engine.ts'
import type { EngineChoice } from './types.ts'

/** The engine does not support the changes that only `explore` makes: `clocks`, `draws` and `sendsToSelf`. */
export type EngineStart = Pick<ScheduleRunOptions, 'mode' | 'bug' | 'seed' | 'changes'>

export interface StartedEngine {
  readonly engine: Engine
  /** The simulator's run in the same state. */
  readonly run: ScheduleRun
}

/** The seed gives each process a clock and a time for its first turn, and handlers can see both. So the engine copies a real start. */
export function startEngine(program: Program, start: EngineStart): StartedEngine {
  const { seed, bug = 'none' } = start
  const firstTurns: EngineChoice[] = []
  const started = new Set<string>()
  const observer: WorldObserver = {
    onTurn({ id: node }, _, atUs) {
      firstTurns.push({ does: started.has(node) ? 'timer' : 'restart', node, atUs, unsynced: true })
      started.add(node)
    },
    onInput(input, atUs) {
      if (input.does === 'sync') firstTurns.push({ ...input, atUs, batched: true })
    },
  }
  const run = new ScheduleRun({ ...start, observer })
  const { nodes, settings } = run.test.scenario
  const { processes } = run.world
  const ids = processes.map(({ id }) => id)
  const clocks = processes.map(({ clock }) => clock.copy())
  const setup = { program: ownInstance(program, 'rules'), bug, seed, ids, nodes, settings: typedSettings(program, settings) }
  const engine = new Engine(setup, clocks)
  const { cluster } = engine
  for (const choice of firstTurns) {
    // The start is step 0 of a schedule.
    cluster.stepCount = -1
    // The simulator also logs an assignment that changes nothing. The engine has no turn for the sync of such a write.
    if (engine.timeOf(choice) <= run.nowUs) engine.apply(choice)
  }
  Object.assign(cluster, { nowUs: run.nowUs, stepCount: 0, lastStep: null, violated: run.violation?.invariant ?? null })
  return { engine, run }
}
