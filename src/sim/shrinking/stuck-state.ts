/**
 * Tells whether the steps of a stuck run lead all the way to the state in which it is stuck. The recovery phase counts as one step, so
 * without this test the shortest schedule is the one that leaves the faulty handler to it.
 */
import { stateChanges } from '../../events/state-changes.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { ScenarioChanges } from '../runner/scenario.ts'
import type { ScheduleInMode } from '../schedule/saved-schedule.ts'
import type { Choice } from '../schedule/schedule.ts'
import { ScheduleRun } from '../schedule/schedule-run.ts'
import type { ServerStates } from '../schedule/stepped-run.ts'
import { overlap } from '../summary/values.ts'

/** The moments at which the end of a stuck run is sampled, as parts of it. Their gaps differ, so that no period of a timer fits them all. */
const SAMPLES = [0, 0.006, 0.022, 0.06, 0.142, 0.294, 0.538, 0.906]

export interface RecoveryStates {
  readonly before: ServerStates
  readonly after: ServerStates
}

/** A run without any step before the same recovery. */
interface Control extends RecoveryStates {
  readonly recovers: boolean
}

export class StuckState {
  readonly #stuck: ScheduleInMode
  /** The kinds of field that the endless retries change, such as the end of a lease or a count of tries. */
  readonly #volatile: Set<string>
  readonly #controls = new Map<string, Control>()

  /** The schedule must be stuck in its idle form. */
  constructor(stuck: ScheduleInMode) {
    this.#stuck = stuck
    const samples = sampleWait(stuck)
    this.#volatile = new Set(samples.slice(1).flatMap((states, at) => differences(samples[at] as ServerStates, states).map(kindOf)))
  }

  /** Returns a test that the schedule itself passes. What its own recovery phase changes counts as volatile. */
  static asReachedBy(stuck: ScheduleInMode): StuckState {
    const state = new StuckState(stuck)
    const { mode, bug, schedule } = stuck
    const run = new ScheduleRun({ mode, bug, ...schedule })
    run.apply(schedule.choices.slice(0, -1))
    const before = run.serverStates()
    run.apply(schedule.choices.slice(-1))
    run.judge()
    for (const field of state.#unreached({ before, after: run.serverStates() }, schedule.changes ?? {})) state.#volatile.add(kindOf(field))
    return state
  }

  /**
   * The recovery phase may change volatile fields. It may also do what it does in every run, such as the first election: it may give a
   * field that no step has changed the value that it gets in the control run.
   */
  isReached(states: RecoveryStates, changes: ScenarioChanges): boolean {
    // An edit of the cluster can make a request fail by itself, as when it removes the node that the request names.
    if (!this.#controlOf(changes).recovers && this.#controlOf(this.#stuck.schedule.changes ?? {}).recovers) return false
    return this.#unreached(states, changes).length === 0
  }

  #unreached({ before, after }: RecoveryStates, changes: ScenarioChanges): Field[] {
    const control = this.#controlOf(changes)
    const lasting = differences(before, after).filter((field) => !this.#volatile.has(kindOf(field)))
    if (lasting.length === 0 || !control.recovers) return lasting
    const unusual = [...differences(control.before, before), ...differences(control.after, after)]
    return lasting.filter((field) => unusual.some(({ process, path }) => process === field.process && overlap(path, field.path)))
  }

  #controlOf(changes: ScenarioChanges): Control {
    const key = JSON.stringify(changes)
    const known = this.#controls.get(key)
    if (known !== undefined) return known
    const { mode, bug, schedule } = this.#stuck
    const run = new ScheduleRun({ mode, bug, seed: schedule.seed, changes })
    const before = run.serverStates()
    run.apply([{ does: 'recover' }])
    const control = { before, after: run.serverStates(), recovers: run.judge() === null }
    this.#controls.set(key, control)
    return control
  }
}

interface Field {
  readonly process: EndpointId
  readonly path: string
}

function differences(a: ServerStates, b: ServerStates): Field[] {
  return [...b].flatMap(([process, state]) => stateChanges(a.get(process), state).map(({ path }) => ({ process, path })))
}

/** Fields that differ only in numbers are of one kind: those of two replicas, and the entries of a list or of a table by id. */
function kindOf({ process, path }: Field): string {
  return `${process} ${path}`.replaceAll(/\d+/g, '#')
}

/** Samples the second half of the wait, and at least all of its last request, since the requests become ever rarer. */
function sampleWait({ mode, bug, schedule }: ScheduleInMode): ServerStates[] {
  const samples: ServerStates[] = []
  const timed = new ScheduleRun({ mode, bug, ...schedule })
  timed.apply(schedule.choices.slice(0, -1))
  const startUs = timed.nowUs
  const recovery = schedule.choices.at(-1) as Choice
  timed.apply([recovery])
  timed.judge()
  const lastRequestUs = (timed.run.history.findLast(({ type }) => type === 'invoke')?.time ?? 0) / 1000
  const halfUs = (startUs + timed.nowUs) / 2
  const fromUs = lastRequestUs > startUs ? Math.min(lastRequestUs, halfUs) : halfUs
  const timesUs = SAMPLES.map((part) => fromUs + part * (timed.nowUs - fromUs))
  let run: ScheduleRun | undefined
  const afterEvent = (): void => {
    if (run !== undefined && run.nowUs >= (timesUs[samples.length] ?? Number.POSITIVE_INFINITY)) samples.push(run.serverStates())
  }
  run = new ScheduleRun({ mode, bug, ...schedule, observer: { afterEvent } })
  run.apply(schedule.choices)
  run.judge()
  return [...samples, run.serverStates()]
}
