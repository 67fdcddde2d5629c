/** Recognizes the assertions with which a lab says that its operations do not succeed. */
import { counterClaimOf, FAILURE_COUNTERS, SUCCESS_COUNTERS } from '../expect/counter-claims.ts'
import type { Expectation } from '../language/command-ast.ts'
import type { Session } from '../session.ts'

/** Whether the expectation would be false if many operations had run and all had succeeded. */
export function assertsFailedOperations(session: Session, expectation: Expectation): boolean {
  const { not, claim } = expectation
  if (claim.kind === 'statement') {
    const { statement } = claim
    return not && (statement.kind === 'recovered' || (statement.kind === 'verdict' && statement.checker === 'available'))
  }
  const counted = counterClaimOf(session, expectation)
  if (counted === null) return false
  if (SUCCESS_COUNTERS.includes(counted.counter)) return counted.isUpperLimit
  return [...FAILURE_COUNTERS, 'hung', 'outage'].includes(counted.counter) && !counted.holdsFor(0)
}
