/**
 * Gives each timer that changes a state a step of its own. A due timer fires in any turn of its process, so the shortest schedule hides it
 * in the step of a message or of another timer, whose handler a reader then suspects.
 */
import { isCount } from '../../events/state-changes.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { DescribedRun } from '../schedule/described-run.ts'
import type { ScheduleRunOptions } from '../schedule/schedule-run.ts'
import { type TraceStep, withChoice } from './plan.ts'
import type { Pass, ShrinkState } from './shrink-state.ts'

/** Longer traces are left as they are, since each success describes the whole trace again. */
const MAX_STEPS = 100

type Start = Pick<ScheduleRunOptions, 'mode' | 'bug' | 'seed'>

interface HiddenTimer {
  readonly node: EndpointId
  readonly name: string
}

/** A timer stays in another step if the violation needs it to fire after that step's input, and later than it was due. */
export function* separateTimers(state: ShrinkState, start: Start): Pass {
  if (start.mode.simulation.showsSteps !== true || state.steps.length > MAX_STEPS) return
  let hidden = hiddenTimers(state, start)
  for (let at = hidden.length - 1; at >= 0; at--) {
    const timer = hidden[at]
    if (timer === undefined || timer === null) continue
    const before = state.current
    for (const steps of separations(before.steps, at, timer)) {
      if (!(yield* state.attempt({ steps }, steps.length))) continue
      const left = hiddenTimers(state, start)
      if (left.filter(Boolean).length < hidden.filter(Boolean).length) {
        hidden = left
        break
      }
      state.current = before
    }
  }
  state.keepCurrent()
}

/** The timer replaces a step that only gave its process a turn. Otherwise it follows the step, or precedes it. */
function separations(steps: readonly TraceStep[], at: number, hidden: HiddenTimer): TraceStep[][] {
  const carrier = steps[at] as TraceStep
  const timer = { choice: { does: 'timer', ...hidden }, id: carrier.id } as const
  const early = withChoice(carrier, { ...carrier.choice, atUs: steps[at - 1]?.timeUs ?? 0 })
  return [[timer], [early, timer], [timer, carrier]].map((replacement) => steps.toSpliced(at, 1, ...replacement))
}

/** Returns, for each step, the first timer that changes a state in it but is not the step's own handler. Counting its ticks is no change. */
function hiddenTimers(state: ShrinkState, start: Start): (HiddenTimer | null)[] {
  const described = new DescribedRun({ ...start, changes: state.current.changes })
  for (const { choice } of state.steps) if (choice.does !== 'recover') described.step(choice)
  return described.steps.map(({ process: node, parts = [] }) => {
    const part = parts.find(({ isNamed, timer, changes }) => isNamed !== true && timer !== undefined && !changes.every(isCount))
    const name = part?.timer
    return node === null || name === undefined ? null : { node, name }
  })
}
