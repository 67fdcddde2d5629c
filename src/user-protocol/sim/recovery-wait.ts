/** How long the recovery phase waits for an answer, or for a rule to come true. Long timers and long faults extend the wait. */
import { SECOND } from '../../protocol/time.ts'

/** The time that every protocol gets. */
export const RECOVERY_US = 30 * SECOND
/** A wait lasts for this many more back-offs, or for the larger number while it has made few steps. */
const BACK_OFFS = { least: 2, most: 20 }
const MAX_STEPS = 20_000

export interface WaitLimits {
  readonly baseUs: number
  /** The longest time for which the code may rightly do nothing; 0 if that is short. It can grow during a wait. */
  backOffUs(): number
  /** The handler calls of the run so far. */
  steps(): number
}

export function fixedLimits(baseUs: number): WaitLimits {
  return { baseUs, backOffUs: () => 0, steps: () => 0 }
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
    return this.#hasLasted(BACK_OFFS.least) && this.isOverForRemark
  }

  /** Whether it was long enough for a remark. That may cost fewer steps, since it changes no verdict. */
  get isOverForRemark(): boolean {
    return this.#hasLasted(this.#limits.steps() - this.#startStep < MAX_STEPS ? BACK_OFFS.most : 0)
  }

  /** The length of a wait that is over, for a message. */
  get text(): string {
    return `${this.#limits.backOffUs() === 0 ? RECOVERY_US / SECOND : Math.floor(this.waitedUs / SECOND)} s`
  }

  /** Returns the interval between two polls. It grows in an extended wait, so that the polls stay few. */
  pollUs(leastUs: number): number {
    return this.waitedUs <= RECOVERY_US ? leastUs : Math.max(leastUs, Math.floor(this.waitedUs / 50))
  }

  #hasLasted(backOffs: number): boolean {
    return this.waitedUs >= this.#limits.baseUs + backOffs * this.#limits.backOffUs()
  }
}
