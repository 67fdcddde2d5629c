/** Replays edited copies of a failing schedule, to test what its violation depends on. */
import { isCount } from '../../events/state-changes.ts'
import type { Step, StepMessage, StepPart } from '../../events/step-types.ts'
import { isClient } from '../../protocol/endpoint-ids.ts'
import type { Interruptible } from '../runner/interruptible.ts'
import { changed } from '../schedule/idle-recovery.ts'
import type { ScheduleInMode } from '../schedule/saved-schedule.ts'
import { keyOf } from '../schedule/schedule.ts'
import { type TraceStep, without } from '../shrinking/plan.ts'
import { PlanRunner } from '../shrinking/plan-runner.ts'
import { StuckState } from '../shrinking/stuck-state.ts'

/** The limit on the steps of all replays. It counts work and not time, so that a schedule always has the same summary. */
const MAX_WORK = 30_000
/** What a turn of a process adds to the work. The recovery phase has thousands, which are cheaper than the steps of a schedule. */
const TURN_COST = 0.2
/** The steps that a replay may add, because the fault model demands them. */
const ADDED_STEPS = 1_000

export class Counterfactuals {
  /** Whether a question was answered with false only because the work was used up. */
  wasCutShort = false
  /** Whether the run is stuck. A step is then also needed if the recovery phase would have to make up for it. */
  readonly reachesStuckState: boolean
  readonly #steps: readonly Step[]
  readonly #runner: PlanRunner
  readonly #needed = new Map<number, boolean>()
  readonly #maxWork: number
  #work = 0

  /** `steps` describes the schedule's choices. Returns null if the schedule violates no rule. */
  static of(failing: ScheduleInMode, steps: readonly Step[], maxWork = MAX_WORK): Counterfactuals | null {
    const { mode, bug = 'none', schedule } = failing
    // The first liveness rules have the shortest wait. A replay that recovers only later leaves a needed step unnamed, and names no needless one.
    const brief = changed(schedule, { livenessRules: 1 })
    const stuck = schedule.changes?.idleRecovery === 'only' ? PlanRunner.of(mode, bug, brief, StuckState.asReachedBy(failing)) : null
    const runner = stuck ?? PlanRunner.of(mode, bug, schedule)
    return runner && new Counterfactuals(steps, runner, stuck !== null, maxWork)
  }

  private constructor(steps: readonly Step[], runner: PlanRunner, reachesStuckState: boolean, maxWork: number) {
    this.reachesStuckState = reachesStuckState
    this.#steps = steps
    this.#runner = runner
    this.#maxWork = maxWork
  }

  /** Whether the rule is not broken without the step of this number, even if its time still passes. */
  *isNeeded(step: number): Interruptible<boolean> {
    const others = this.#runner.original.steps.toSpliced(step - 1, 1)
    const isNeeded =
      this.#needed.get(step) ?? (step > 0 && (yield* this.#avoidsViolation(others)) && !(yield* this.#onlyLetsTimePass(step)))
    this.#needed.set(step, isNeeded)
    return isNeeded
  }

  /** Whether the step is a timer that changes more than a count, and that a replay cannot leave out, since it would fire later. */
  isDueTimer(number: number): boolean {
    const step = this.#steps[number - 1]
    const isTimed = this.#runner.original.steps.slice(number).some(({ choice }) => choice.does === 'timer' || choice.atUs !== undefined)
    return step?.kind === 'timer' && !step.changes.every(isCount) && isTimed && hasTimerThatWouldFireLater(step, this.#steps)
  }

  /**
   * Whether a step and the sender of its message are needed, and the rule is not broken if the message arrives at once. These tests may use
   * only half of the work, so that some is left for the most telling steps.
   */
  *isLate(step: number): Interruptible<boolean> {
    const { steps } = this.#runner.original
    const late = steps[step - 1]
    if (late?.sent === undefined || this.#work > this.#maxWork / 2) return false
    if (!(yield* this.isNeeded(step)) || !(yield* this.isNeeded(late.sent.by))) return false
    return yield* this.#avoidsViolation(steps.toSpliced(step - 1, 1).toSpliced(late.sent.by, 0, without(late, 'atUs')))
  }

  /**
   * A schedule names a message by its position among similar ones, which an edit can shift. So the violation must also stay away when
   * messages are matched by their sender and content, as the shrinker matches them.
   */
  *#avoidsViolation(steps: readonly TraceStep[]): Interruptible<boolean> {
    if (this.#work >= this.#maxWork) {
      this.wasCutShort = true
      return false
    }
    const { changes } = this.#runner.original
    yield
    const { trace, work } = this.#runner.inSimulator({ plan: { steps }, changes, maxSteps: steps.length + ADDED_STEPS })
    this.#work += steps.length + work * TURN_COST
    if (trace !== null) return false
    yield
    const exact = this.#runner.exactly(steps.map(({ choice }) => choice))
    this.#work += steps.length + exact.work * TURN_COST
    return exact.fails === false
  }

  /**
   * Whether the rule is still broken without the step, if all other steps keep their times. This replay adds no work, since it follows two
   * that did.
   */
  *#onlyLetsTimePass(number: number): Interruptible<boolean> {
    const { steps } = this.#runner.original
    if (number === steps.length || hasTimerThatWouldFireLater(this.#steps[number - 1] as Step, this.#steps)) return false
    yield
    const timed = steps.map(({ choice, timeUs }, at) => (at < number || timeUs === undefined ? choice : { ...choice, atUs: timeUs }))
    return this.#runner.exactly(timed.toSpliced(number - 1, 1)).fails === true
  }
}

/**
 * A due timer fires in the next turn of its process, so a replay that keeps the times cannot leave it out. That matters only for a timer
 * with an effect: a change, a note, a message that arrives, or in a server its own end, which may change state that is not shown.
 */
function hasTimerThatWouldFireLater(step: Step, steps: readonly Step[]): boolean {
  const { number, kind, process, handlers, parts = [], timers = [] } = step
  const later = steps.slice(number)
  if (!later.some((other) => other.process === process || other.kind === 'recover')) return false
  const arrives = (sent: StepMessage): boolean => later.some(({ message }) => message !== undefined && keyOf(message) === keyOf(sent))
  const hasEffect = ({ changes, notes, sent }: StepPart): boolean => changes.length + notes.length > 0 || sent.some(arrives)
  if (kind !== 'timer') return parts.some((part) => part.input === 'timer' && hasEffect(part))
  const repeats = handlers.every(({ input, timer }) => input === 'timer' && timers.some(({ name }) => name === timer))
  return hasEffect(step) || !(repeats || isClient(process ?? ''))
}
