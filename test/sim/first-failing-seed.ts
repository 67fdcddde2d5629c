import { type SimResult, simulate } from '../../src/sim/simulate.ts'
import type { SimulatedMode } from '../../src/sim/simulation.ts'

type Violation = NonNullable<SimResult['violation']>

/** What the first of twenty seeds finds; undefined if none does. */
function firstSeed<T>(find: (seed: number) => T | undefined): T | undefined {
  for (let seed = 1; seed <= 20; seed++) {
    const found = find(seed)
    if (found !== undefined) return found
  }
  return undefined
}

/** The first of them in which the known-bad variant breaks this rule. What one bug breaks first depends on the seed. */
export function firstBreach(mode: SimulatedMode, bug: string, rule: RegExp): Violation | undefined {
  return firstSeed((seed) => {
    const { violation } = simulate({ mode, seed, bug })
    return violation !== undefined && rule.test(violation.invariant) ? violation : undefined
  })
}
