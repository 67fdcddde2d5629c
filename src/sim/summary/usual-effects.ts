/**
 * Finds what the handlers of a protocol do in a run without faults. A step that does something else takes a rare path through the code,
 * which is where most mistakes are. The idea is that of spectrum-based fault localisation.
 */

import { partsOf } from '../../events/step-parts.ts'
import type { Step, StepPart } from '../../events/step-types.ts'
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { Interruptible } from '../runner/interruptible.ts'
import type { ScheduleInMode } from '../schedule/saved-schedule.ts'
import { ReplayedRun } from './replayed-run.ts'

/** The recovery phase makes only a few requests, so it runs with this many draws of them. */
const DRAWS = 3

/** Returns null for a built-in mode, whose steps are not divided among their handlers. */
export function* usualEffects({ mode, bug, schedule }: ScheduleInMode): Interruptible<ReadonlySet<string> | null> {
  if (mode.simulation.showsSteps !== true) return null
  const { idleRecovery: _, ...changes } = schedule.changes ?? {}
  const usual = new Set<string>()
  for (let finalDraw = 0; finalDraw < DRAWS; finalDraw++) {
    yield
    const calm = { seed: schedule.seed, changes: { ...changes, finalDraw }, choices: [{ does: 'recover' } as const] }
    const { described, calls } = new ReplayedRun({ mode, bug, schedule: calm })
    // The mistake may need no fault.
    if (described.run.judge() === null) for (const call of calls) usual.add(effectOf(call))
  }
  return usual.size === 0 ? null : usual
}

export function isUnusual(step: Step, usual: ReadonlySet<string>): boolean {
  return !isClient(step.process ?? 'c1') && partsOf(step).some((part) => part.source !== undefined && !usual.has(effectOf(part)))
}

/** Names a handler with the fields of the state that it set or removed. What lies inside a field, such as the keys of a table, is left out. */
function effectOf({ source, changes }: Pick<StepPart, 'source' | 'changes'>): string {
  const fields = changes.map(({ path, after }) => `${after === undefined ? '-' : '+'}${/^\w+\.\w+/.exec(path)?.[0]}`)
  return [source, ...[...new Set(fields)].sort()].join(' ')
}
