/** How long the recovery phase waits for an answer, or for a rule to come true. Long timers and long faults extend the wait. */
import { SECOND } from '../protocol/time.ts'

/** The time that every protocol gets, unless it asks for another. */
export const RECOVERY_US = 30 * SECOND
/** A wait always lasts for this many back-offs more. While it has steps left, it lasts for many periods of a timer, as gossip needs. */
const BACK_OFFS = 2
const TIMER_PERIODS = 20
/** The steps for the periods of a timer, and for a wait that rests on a guess or only leads to a remark. */
const MAX_STEPS = { timer: 100_000, cheap: 20_000 }

/** For how long the code may rightly do nothing. Each time is 0 if it is short, and can grow during a wait. */
export interface IdleTimes {
  /** Its longest timer. */
  readonly timerUs: number
  /** How long the faults lasted, which bounds a back-off that doubles. */
  readonly faultsUs: number
  /** A guess for code that reads a clock, whose timeouts cannot be seen. */
  readonly clockUs: number
}

export const NEVER_IDLE: IdleTimes = { timerUs: 0, faultsUs: 0, clockUs: 0 }

export interface WaitLimits {
  readonly baseUs: number
  idleTimes(): IdleTimes
  /** The handler calls of the run so far. */
  steps(): number
  /** The length of a fault beyond the usual limit, or 0. */
  extraFaultUs(): number
}

export function fixedLimits(baseUs: number): WaitLimits {
  return { baseUs, idleTimes: () => NEVER_IDLE, steps: () => 0, extraFaultUs: () => 0 }
}

export class RecoveryWait {
  readonly #clock: { readonly nowUs: number }
  readonly #limits: WaitLimits
  readonly #startUs: number
  readonly #startStep: number

  constructor(clock: { readonly nowUs: number }, limits: WaitLimits) {
    this.#clock = clock
    this.#limits = limits
    this.#startUs = clock.nowUs
    this.#startStep = limits.steps()
  }

  get waitedUs(): number {
    return this.#clock.nowUs - this.#startUs
  }

  /** Whether the wait was long enough for a violation. */
  get isOver(): boolean {
    const { timerUs, faultsUs } = this.#limits.idleTimes()
    return (
      this.#hasLasted(BACK_OFFS * Math.max(timerUs, faultsUs)) &&
      this.#hasLasted(TIMER_PERIODS * timerUs, MAX_STEPS.timer) &&
      this.isOverForRemark
    )
  }

  /** Whether it was long enough for a remark. That may cost fewer steps, since it changes no verdict. */
  get isOverForRemark(): boolean {
    return this.#hasLasted(BACK_OFFS * this.longestIdleUs, MAX_STEPS.cheap)
  }

  get longestIdleUs(): number {
    const { timerUs, faultsUs, clockUs } = this.#limits.idleTimes()
    return Math.max(timerUs, faultsUs, clockUs)
  }

  /** The length of a wait that is over, for a message. */
  get text(): string {
    if (this.longestIdleUs === 0) return `${this.#limits.baseUs / SECOND} s`
    const isCutShort = !this.#hasLasted(Math.max(BACK_OFFS * this.longestIdleUs, TIMER_PERIODS * this.#limits.idleTimes().timerUs))
    return `${Math.floor(this.waitedUs / SECOND)} s${isCutShort ? ' (a limit on steps ended the wait; recovers.withinMs extends it)' : ''}`
  }

  /** Returns the interval between two polls. It grows in an extended wait, so that the polls stay few. */
  pollUs(leastUs: number): number {
    return this.waitedUs <= RECOVERY_US ? leastUs : Math.max(leastUs, Math.floor(this.waitedUs / 50))
  }

  /** The extra time is waived once the wait has made `maxSteps`. */
  #hasLasted(extraUs: number, maxSteps = Number.POSITIVE_INFINITY): boolean {
    return this.waitedUs >= this.#limits.baseUs + (this.#limits.steps() - this.#startStep < maxSteps ? extraUs : 0)
  }
}
