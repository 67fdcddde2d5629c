/** Decides which occurrences of a mode's rare situations get a fault aimed at them. */
import { type Random, seeded } from '../machine/random.ts'
import type { Situation } from '../machine/situations.ts'
import { MS } from '../machine/time.ts'
import type { Scenario } from './scenario.ts'

/** Swarm testing: the share of the situations that a seed aims at. Some seeds aim at none, so that procedures also run undisturbed. */
const SHARES = [0, 0, 0.1, 0.25, 0.5] as const
/** Without a limit, a frequent situation would take all the aimed faults and stop all progress. */
const MAX_STRIKES_PER_SITUATION = 2
/** From the situation to the fault: before its messages arrive, or some round trips into the procedure that it begins. */
const MAX_DELAYS_US = [0, 0, 2 * MS, 30 * MS] as const

export class Aim {
  readonly #random: Random
  readonly #gapUs: number
  readonly #strikesLeft = new Map<Situation, number>()
  #notBeforeUs = 0

  constructor({ seed, aimedShare, faultEveryUs }: Scenario, situations: readonly Situation[]) {
    this.#random = seeded(`${seed}/aim`)
    this.#gapUs = faultEveryUs
    const share = aimedShare ?? this.#random.pick(SHARES)
    // Each situation has its own random stream, so that declaring a new one leaves the choice of the others as it is.
    for (const situation of situations)
      if (seeded(`${seed}/aim/${situation.name}`).chance(share)) this.#strikesLeft.set(situation, MAX_STRIKES_PER_SITUATION)
  }

  /** How long after this occurrence a fault strikes, or null if none does. */
  delayUs(situation: Situation, nowUs: number): number | null {
    const left = this.#strikesLeft.get(situation) ?? 0
    if (left === 0 || nowUs < this.#notBeforeUs || !this.#random.chance(0.5)) return null
    this.#strikesLeft.set(situation, left - 1)
    this.#notBeforeUs = nowUs + this.#gapUs
    return this.#random.between(0, this.#random.pick(MAX_DELAYS_US))
  }
}
