/**
 * Keeps the cause of a stuck run among the steps of a schedule. The recovery phase sends requests of its own, which may do the damage, or
 * repair it. A shrinker would then remove the steps that did the damage, and keep those that steer these requests. In the idle form of a
 * schedule the recovery sends no request, or only the one that is not served.
 */
import { isClient } from '../../protocol/endpoint-ids.ts'
import { waitingClients } from '../liveness/waiting-clients.ts'
import type { Interruptible } from '../runner/interruptible.ts'
import type { SimViolation } from '../runner/run-violation.ts'
import type { ScenarioChanges, StuckRequest } from '../runner/scenario.ts'
import { brokenRule, type RecordedRecovery, recordRecovery, withEverMoreSteps, withSteps } from './recovery-steps.ts'
import type { ScheduleInMode } from './saved-schedule.ts'
import type { Choice, Schedule } from './schedule.ts'

/** The number of random sequences of final requests that are tried. If the cluster recovers under each, the schedule is no violation. */
const FINAL_DRAWS = 12
/** The rules that demand answers. All other rules of liveness demand a state. */
const SERVICE_RULES = ['recovers', 'progress']

/** Returns a schedule that breaks the same rule without the recovery's requests, or null. If they did the damage, they become its steps. */
export function* idleFormOf(failing: ScheduleInMode): Interruptible<Schedule | null> {
  const stall = recordStall(failing)
  if (stall === null) return null
  for (const schedule of idleForms(failing.schedule, stall)) {
    yield
    if (brokenRule({ ...failing, schedule }) === stall.violation.invariant) return schedule
  }
  return null
}

type RecordedStall = RecordedRecovery & { readonly violation: SimViolation }

function recordStall(failing: ScheduleInMode): RecordedStall | null {
  const recovery = failing.mode.simulation.hasIdleRecovery === true ? recordRecovery(failing) : null
  return recovery?.violation?.isStall === true ? { ...recovery, violation: recovery.violation } : null
}

/** The first form has no more steps than the schedule. */
function* idleForms(schedule: Schedule, stall: RecordedStall): Generator<Schedule> {
  const { violation, steps } = stall
  const idle = changed(schedule, { idleRecovery: 'only' })
  if (SERVICE_RULES.includes(violation.invariant)) {
    const stuckRequest = stuckRequestOf(stall)
    if (stuckRequest !== null) yield* withEverMoreSteps(changed(idle, { stuckRequest }), steps)
    return
  }
  // A request that is cut off may leave a state that only another request repairs, so the forms with whole requests come first.
  yield* [idle, withSteps(idle, untilLastAnswer(steps))]
  yield* withEverMoreSteps(idle, steps)
}

/** Of several clients that wait, the one that asked last is taken. The recovery phase ends at the first request that it gives up on. */
function stuckRequestOf({ history, steps, violation: { invariant, why, atUs } }: RecordedStall): StuckRequest | null {
  const [waiting] = waitingClients(history, atUs).toSorted((a, b) => b.askedUs - a.askedUs)
  if (waiting === undefined || waiting.client === undefined) return null
  const { client, code } = waiting
  const invoke = steps.findLast((step) => step.does === 'invoke' && step.client === client && (step.atUs ?? 0) < atUs)
  return {
    rule: invariant,
    why,
    client,
    ...(invoke?.does === 'invoke' && { request: invoke.request }),
    ...(code !== undefined && { code }),
  }
}

/**
 * Returns a form of an idle schedule that still breaks the rule after final requests, or null. Only that is a violation, since a correct
 * protocol may need a request to converge, and one request may rightly wait for another.
 */
export function withFinalRequests({ mode, bug, schedule }: ScheduleInMode, rule: string): Schedule | null {
  const { idleRecovery: _, stuckRequest: __, ...changes } = schedule.changes ?? {}
  // An operation that is stuck in flight breaks the rule only if its client does not give up.
  const recoveries: readonly ScenarioChanges[] = [...(SERVICE_RULES.includes(rule) ? [{}] : []), { idleRecovery: 'first' }]
  for (let finalDraw = 0; finalDraw < FINAL_DRAWS; finalDraw++) {
    for (const recovery of recoveries) {
      const form = { ...schedule, changes: { ...changes, ...recovery, finalDraw } }
      if (brokenRule({ mode, bug, schedule: form }) === rule) return form
    }
  }
  return null
}

/** Returns the run that an explanation should show. The effects of the final requests would hide the state that breaks the rule. */
export function withoutFinalRequests(failing: ScheduleInMode): ScheduleInMode {
  if (failing.schedule.changes?.idleRecovery !== 'first') return failing
  const idle = { ...failing, schedule: changed(failing.schedule, { idleRecovery: 'only' }) }
  return brokenRule(idle) === brokenRule(failing) ? idle : failing
}

/** Like `withoutFinalRequests`, and a request that is not served is the only one that the recovery sends. */
export function withFewestRequests(failing: ScheduleInMode): ScheduleInMode {
  const stall = recordStall(failing)
  const [schedule] = stall === null ? [] : idleForms(failing.schedule, stall)
  const idle = schedule && { ...failing, schedule }
  return idle !== undefined && brokenRule(idle) === stall?.violation.invariant ? idle : failing
}

export function changed(schedule: Schedule, changes: ScenarioChanges): Schedule {
  return { ...schedule, changes: { ...schedule.changes, ...changes } }
}

export function untilLastAnswer(choices: readonly Choice[]): readonly Choice[] {
  return choices.slice(0, choices.findLastIndex((choice) => choice.does === 'deliver' && isClient(choice.to)) + 1)
}
