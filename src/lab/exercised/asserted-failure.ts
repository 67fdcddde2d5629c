/** Recognizes the assertions with which a lab says that its operations do not succeed. */
import { variableValue } from '../commands/subject-reader.ts'
import type { Expectation } from '../language/command-ast.ts'
import { compareValues } from '../language/value-comparison.ts'
import type { Session } from '../session.ts'

/** Whether the expectation would be false if many operations had run and all had succeeded. */
export function assertsFailedOperations(session: Session, { not, claim }: Expectation): boolean {
  if (claim.kind === 'statement') {
    const { statement } = claim
    return not && (statement.kind === 'recovered' || (statement.kind === 'verdict' && statement.checker === 'available'))
  }
  const { fact, op, operand } = claim
  const name = fact.kind === 'count' || fact.kind === 'application' ? fact.name : fact.kind
  const countsSuccesses = name === 'acked' || name === 'ended-ops'
  if (!countsSuccesses && !['failed-ops', 'unknown', 'hung', 'outage'].includes(name)) return false
  const wanted = operand.kind === 'variable' ? variableValue(session, operand.name) : operand.kind === 'text' ? operand.text : null
  return compareValues(countsSuccesses ? Number.MAX_SAFE_INTEGER : 0, op, wanted) === not
}
