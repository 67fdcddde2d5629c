/**
 * Keeps the cause of a failure to converge among the steps of a schedule. The recovery phase sends requests of its own, which may make the
 * replicas differ, or repair them. A shrinker would then remove the steps that did the damage, and keep those that steer these requests.
 */
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { ScenarioChanges } from '../runner/scenario.ts'
import { ChoiceRecorder } from './choice-recorder.ts'
import type { ScheduleInMode } from './saved-schedule.ts'
import type { Choice, Schedule } from './schedule.ts'
import { ScheduleRun } from './schedule-run.ts'

/** The number of random sequences of final requests that are tried. If each makes the replicas converge, the schedule is no violation. */
const FINAL_DRAWS = 12

/** Returns a schedule that breaks the same rule without the recovery's requests, or null. If they did the damage, they become its steps. */
export function idleFormOf({ mode, bug, schedule }: ScheduleInMode): Schedule | null {
  const recovery = schedule.choices.at(-1)
  if (recovery?.does !== 'recover' || mode.simulation.hasEndRules !== true) return null
  const recorder = new ChoiceRecorder()
  const run = new ScheduleRun({ mode, bug, ...schedule, observer: recorder })
  run.apply(schedule.choices)
  const violation = run.judge()
  if (violation?.isStall !== true || recorder.recoveryAt === null) return null
  const requests = untilLastAnswer(recorder.choices.slice(recorder.recoveryAt))
  const idle = changed(schedule, { idleRecovery: 'only' })
  const forms = [idle, { ...idle, choices: [...schedule.choices.slice(0, -1), ...requests, recovery] }]
  return forms.find((form) => brokenRule({ mode, bug, schedule: form }) === violation.invariant) ?? null
}

/**
 * Returns a form of an idle schedule that still breaks the rule after final requests, or null. Only that is a violation, since a correct
 * protocol may need a request to converge.
 */
export function withFinalRequests({ mode, bug, schedule }: ScheduleInMode, rule: string): Schedule | null {
  for (let finalDraw = 0; finalDraw < FINAL_DRAWS; finalDraw++) {
    const form = changed(schedule, { idleRecovery: 'first', finalDraw })
    if (brokenRule({ mode, bug, schedule: form }) === rule) return form
  }
  return null
}

/** Returns the run that an explanation should show. The effects of the final requests would hide the state that breaks the rule. */
export function withoutFinalRequests(failing: ScheduleInMode): ScheduleInMode {
  if (failing.schedule.changes?.idleRecovery !== 'first') return failing
  const idle = { ...failing, schedule: changed(failing.schedule, { idleRecovery: 'only' }) }
  return brokenRule(idle) === brokenRule(failing) ? idle : failing
}

function changed(schedule: Schedule, changes: ScenarioChanges): Schedule {
  return { ...schedule, changes: { ...schedule.changes, ...changes } }
}

export function untilLastAnswer(choices: readonly Choice[]): readonly Choice[] {
  return choices.slice(0, choices.findLastIndex((choice) => choice.does === 'deliver' && isClient(choice.to)) + 1)
}

function brokenRule({ mode, bug, schedule }: ScheduleInMode): string | undefined {
  const run = new ScheduleRun({ mode, bug, ...schedule })
  run.apply(schedule.choices)
  return run.judge()?.invariant
}
