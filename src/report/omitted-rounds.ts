/** The rounds of `chaos --for` that passed, and that a result only counts. */

import { type ChaosCoverage, joinCoverage } from './exercised.ts'
import type { Caveat } from './warning.ts'

export interface OmittedRounds {
  /** The number of these rounds. */
  readonly passed: number
  /** Their faults. */
  readonly chaos?: ChaosCoverage | undefined
  /** The first caveat of each check. */
  readonly caveats?: readonly Caveat[]
}

export function joinOmitted(a: OmittedRounds, b: OmittedRounds): OmittedRounds {
  const chaos = a.chaos === undefined || b.chaos === undefined ? (a.chaos ?? b.chaos) : joinCoverage(a.chaos, b.chaos)
  const all = [...(a.caveats ?? []), ...(b.caveats ?? [])]
  const caveats = all.filter(({ name }, at) => all.findIndex((one) => one.name === name) === at)
  return { passed: a.passed + b.passed, chaos, ...(caveats.length > 0 && { caveats }) }
}
