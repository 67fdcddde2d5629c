/** Turns what the recovery phase does by itself into ordinary steps of a schedule, which can be shrunk and shown. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { SimViolation } from '../runner/run-violation.ts'
import { ChoiceRecorder } from './choice-recorder.ts'
import type { ScheduleInMode } from './saved-schedule.ts'
import type { Choice, Schedule } from './schedule.ts'
import { ScheduleRun } from './schedule-run.ts'

/** The most steps of a stuck recovery that are tried as ordinary ones. The later ones are taken to be retries. */
const MAX_STEPS = 5_000
const FIRST_STEPS = 8
const GROWTH = 1.5

export interface RecordedRecovery {
  readonly violation: SimViolation | null
  readonly history: readonly HistoryEvent[]
  /** The choices that repeat the recovery phase. */
  readonly steps: readonly Choice[]
}

/** Returns null unless the run reaches its choice `recover`. */
export function recordRecovery({ mode, bug, schedule }: ScheduleInMode): RecordedRecovery | null {
  if (schedule.choices.at(-1)?.does !== 'recover') return null
  const recorder = new ChoiceRecorder()
  const run = new ScheduleRun({ mode, bug, ...schedule, observer: recorder })
  run.apply(schedule.choices)
  const violation = run.judge()
  if (recorder.recoveryAt === null) return null
  return { violation, history: run.run.history, steps: recorder.choices.slice(recorder.recoveryAt) }
}

/** Returns the schedule with these steps before its `recover`. */
export function withSteps(schedule: Schedule, steps: readonly Choice[]): Schedule {
  return { ...schedule, choices: [...schedule.choices.slice(0, -1), ...steps, ...schedule.choices.slice(-1)] }
}

/** Yields the schedule, and then the schedule with ever more of the recovery's first steps. */
export function* withEverMoreSteps(schedule: Schedule, steps: readonly Choice[]): Generator<Schedule> {
  const most = Math.min(steps.length, MAX_STEPS)
  for (let count = 0; count < most; count = Math.max(FIRST_STEPS, Math.ceil(count * GROWTH)))
    yield withSteps(schedule, steps.slice(0, count))
  yield withSteps(schedule, steps.slice(0, most))
}

/** If the recovery phase breaks a rule of safety, returns the schedule with its steps in place of `recover`. Otherwise null. */
export function withoutRecovery(failing: ScheduleInMode): Schedule | null {
  const recovery = recordRecovery(failing)
  if (recovery === null || recovery.violation === null || recovery.violation.isStall === true) return null
  const schedule = { ...failing.schedule, choices: [...failing.schedule.choices.slice(0, -1), ...recovery.steps] }
  return brokenRule({ ...failing, schedule }) === recovery.violation.invariant ? schedule : null
}

export function violationOf({ mode, bug, schedule }: ScheduleInMode): SimViolation | null {
  const run = new ScheduleRun({ mode, bug, ...schedule })
  run.apply(schedule.choices)
  return run.judge()
}

export function brokenRule(failing: ScheduleInMode): string | undefined {
  return violationOf(failing)?.invariant
}
