/** Turns the run of a seed into a schedule. */
import type { RunRefusal } from '../runner/refusal-log.ts'
import type { SimViolation } from '../runner/run-violation.ts'
import { type SimOptions, simulate } from '../simulate.ts'
import { ChoiceRecorder } from './choice-recorder.ts'
import type { Choice, Schedule } from './schedule.ts'
import { ScheduleRun } from './schedule-run.ts'

export interface SeedSchedule {
  readonly schedule: Schedule
  /** The violation of the seed's own run. */
  readonly violation: SimViolation | null
  readonly refusal: RunRefusal | null
  /** Whether the schedule violates the same rule, or like the seed none. */
  readonly repeats: boolean
}

/**
 * Records a seed. If only the mode's final checks show its violation, the schedule holds the fault phase and ends with `recover`. Otherwise
 * it holds every step.
 */
export function scheduleOfSeed(options: SimOptions): SeedSchedule {
  const recorder = new ChoiceRecorder()
  const { violation = null, refusal = null } = simulate({ ...options, observer: recorder })
  const { choices, recoveryAt } = recorder
  const { mode, seed, bug, changes } = options
  const attempt = (candidate: readonly Choice[]): SeedSchedule => {
    const start = { seed, ...(changes !== undefined && { changes }) }
    const run = new ScheduleRun({ mode, bug, ...start })
    run.apply(candidate)
    return { schedule: { ...start, choices: run.choices }, violation, refusal, repeats: run.judge()?.invariant === violation?.invariant }
  }
  const whole = attempt(choices)
  if (whole.repeats || recoveryAt === null) return whole
  const recovered = attempt([...choices.slice(0, recoveryAt), recorder.recovery])
  return recovered.repeats ? recovered : whole
}
