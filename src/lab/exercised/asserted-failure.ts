/** Recognizes the assertions with which a lab says that its operations do not succeed. */

import type { Expectation } from '../../language/command-ast.ts'
import type { CommandScope } from '../context/command-context.ts'
import { counterClaimOf, FAILURE_COUNTERS, SUCCESS_COUNTERS } from '../expect/counter-claims.ts'
import type { Session } from '../session/session.ts'

/** Call after a claim has passed. */
export function noteExpectedFailures({ run, session }: CommandScope, expectation: Expectation): void {
  const isAsserted = assertsFailedOperations(session, expectation)
  // A lab that counts `ended-ops` under a fault, and not `acked`, accepts any outcome.
  const acceptsAny = counterClaimOf(session, expectation)?.counter === 'ended-ops' && run.faults().length > 0
  if (isAsserted) session.background.expectFailedLoad()
  if (isAsserted || acceptsAny) session.background.expectFailedOperations()
}

/** Whether the expectation would be false if many operations had run and all had succeeded. */
function assertsFailedOperations(session: Session, expectation: Expectation): boolean {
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
