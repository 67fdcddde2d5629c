/** Turns the run of a seed into a schedule. */

import { type Interruptible, runAtOnce } from '../runner/interruptible.ts'
import type { RunRefusal } from '../runner/refusal-log.ts'
import type { SimViolation } from '../runner/run-violation.ts'
import { FRESH_CLIENT } from '../sim-test.ts'
import { type SimOptions, simulate } from '../simulate.ts'
import { changesOfSeed } from '../simulation.ts'
import { ChoiceRecorder } from './choice-recorder.ts'
import { untilLastAnswer, withFinalRequests } from './idle-recovery.ts'
import type { Choice, Schedule } from './schedule.ts'
import { ScheduleRun } from './schedule-run.ts'

/** How many of a seed's last operations are tried as the end of its schedule. Each costs a replay. */
const MAX_LATE_ENDS = 24
/** How many points of its fault phase are tried after those. */
const EARLY_ENDS = 24

export interface SeedSchedule {
  readonly schedule: Schedule
  /** The violation of the seed's own run. */
  readonly violation: SimViolation | null
  readonly refusal: RunRefusal | null
  /** Whether the schedule violates the same rule, or like the seed none. */
  readonly repeats: boolean
}

/**
 * Records a seed. If only the mode's final checks show its violation, the schedule holds the steps that cause it and ends with `recover`.
 * Otherwise it holds every step.
 */
export function scheduleOfSeed(options: SimOptions): SeedSchedule {
  return runAtOnce(recordSeed(options))
}

/** Like `scheduleOfSeed`, for a caller that must react to ctrl-c. */
export function* recordSeed(options: SimOptions): Interruptible<SeedSchedule> {
  const recorder = new ChoiceRecorder()
  const { violation = null, refusal = null } = simulate({ ...options, observer: recorder })
  const { choices, recoveryAt } = recorder
  const { mode, seed, bug } = options
  const changes = changesOfSeed(mode, seed, options.changes)
  const attempt = (candidate: readonly Choice[]): SeedSchedule => {
    const start = { seed, ...(changes !== undefined && { changes }) }
    const run = new ScheduleRun({ mode, bug, ...start })
    run.apply(candidate)
    return { schedule: { ...start, choices: run.choices }, violation, refusal, repeats: run.judge()?.invariant === violation?.invariant }
  }
  yield
  const whole = attempt(choices)
  if (whole.repeats || recoveryAt === null) return whole
  for (const candidate of recoveredPrefixes(recorder, recoveryAt)) {
    yield
    const recovered = attempt(candidate)
    if (recovered.repeats) return recovered
  }
  if (violation?.isStall !== true || mode.simulation.hasIdleRecovery !== true) return whole
  yield
  const ended = attempt([...untilLastAnswer(choices), { does: 'recover' }])
  const schedule = withFinalRequests({ mode, bug, schedule: ended.schedule }, violation.invariant)
  return schedule === null ? whole : { ...ended, schedule, repeats: true }
}

/**
 * Yields prefixes of the run, each followed by `recover`. That choice has neither the seed's trailing load nor its messages in
 * flight, and it draws other delays. So damage that the seed did after the fault phase repeats only if its steps are in the schedule.
 */
function* recoveredPrefixes({ choices, recovery }: ChoiceRecorder, recoveryAt: number): Generator<Choice[]> {
  yield [...choices.slice(0, recoveryAt), recovery]
  const invokes = choices.flatMap((choice, at) => (at > recoveryAt && choice.does === 'invoke' ? [{ at, client: choice.client }] : []))
  const finalAt = invokes.find(({ client }) => client === FRESH_CLIENT)?.at ?? choices.length
  // The final operations of `recover` may overwrite the damage or miss a race, so several ends are tried.
  const lateEnds = invokes.slice(-MAX_LATE_ENDS).map(({ at }) => at)
  for (const end of new Set([finalAt, ...lateEnds.reverse(), choices.length])) {
    // The check under lasting faults needs the new client, which may be busy once the final operations have begun.
    yield [...choices.slice(0, end), end <= finalAt ? recovery : { does: 'recover' }]
  }
  // The final operations may do the damage themselves. Whether they race depends on the state in which they find the clients.
  for (let part = 0; part < EARLY_ENDS; part++)
    yield [...choices.slice(0, Math.floor((part * recoveryAt) / EARLY_ENDS)), { does: 'recover' }]
}
