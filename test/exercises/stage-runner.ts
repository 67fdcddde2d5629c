/** Runs an exercise's file under the rules of a stage, seed by seed, in this process. */

import { withSimulation } from '../../src/modes/load-simulation.ts'
import type { Definition, Stage } from '../../src/protocol/public/types.ts'
import type { SimViolation } from '../../src/sim/runner/run-violation.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { toMode } from '../../src/user-protocol/mode.ts'
import { toProgram } from '../../src/user-protocol/resolved-definition.ts'

/** Returns the violation of the first seed that has one, or null. */
export async function firstViolation(
  { roles, bugs = [] }: Pick<Definition, 'roles' | 'bugs'>,
  { rules, seeds }: Pick<Stage, 'rules' | 'seeds'>,
  bug = 'none',
): Promise<(Pick<SimViolation, 'invariant' | 'why'> & { seed: number }) | null> {
  const mode = await withSimulation(toMode(toProgram({ roles, bugs, ...rules }, 'submission')))
  for (let seed = 1; seed <= seeds; seed++) {
    const { verdict, violation } = simulate({ mode, seed, bug })
    if (violation !== undefined) return { seed, invariant: violation.invariant, why: violation.why }
    if (verdict === 'unknown') throw new Error(`seed ${seed} is undecided`)
  }
  return null
}
