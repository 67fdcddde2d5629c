/** The rounds of `chaos --for` that passed, and that a result only counts. */
import { type ChaosCoverage, joinCoverage } from './exercised.ts'

export interface OmittedRounds {
  readonly passed: number
  readonly chaos?: ChaosCoverage | undefined
}

export function joinOmitted(a: OmittedRounds, b: OmittedRounds): OmittedRounds {
  const chaos = a.chaos === undefined || b.chaos === undefined ? (a.chaos ?? b.chaos) : joinCoverage(a.chaos, b.chaos)
  return { passed: a.passed + b.passed, chaos }
}
