/** Classifies the comparisons of counters, which start from zero in each block and after `mark`. */

import type { Expectation, Operand } from '../../language/command-ast.ts'
import { compareValues } from '../../language/value-comparison.ts'
import type { CommandScope } from '../context/command-context.ts'
import { variableValue } from '../context/subject-reader.ts'
import type { EarlierState } from '../run/change-log.ts'
import { countOperations } from '../run/history-queries.ts'
import type { Session } from '../session/session.ts'

export interface CounterClaim {
  readonly counter: string
  /** The client whose operations count; null for all. */
  readonly client: string | null
  /** Whether the claim fails once the counter has grown enough. */
  readonly isUpperLimit: boolean
  /** Whether the expectation, with its `not`, would hold for this count. */
  holdsFor(count: number): boolean
}

/** The counters of operations that did not succeed. */
export const FAILURE_COUNTERS: readonly string[] = ['failed-ops', 'unserved-ops', 'unknown']
export const SUCCESS_COUNTERS: readonly string[] = ['acked', 'ended-ops']
export const OPERATION_COUNTERS: readonly string[] = [...FAILURE_COUNTERS, ...SUCCESS_COUNTERS]

/** Whether the expectation is a comparison that, with its `not`, would hold for this value. */
export function holdsForCount(session: Session, { not, claim }: Expectation, count: number): boolean {
  return claim.kind === 'comparison' && compareValues(count, claim.op, operandValue(session, claim.operand)) !== not
}

export function operandValue(session: Session, operand: Operand): string | number | null {
  if (operand.kind === 'variable') return variableValue(session, operand.name)
  if (operand.kind === 'ribbon') return operand.states.join(' ')
  return operand.kind === 'text' ? operand.text : null
}

/** Returns null if the expectation is not about a counter. */
export function counterClaimOf(session: Session, expectation: Expectation): CounterClaim | null {
  const { claim } = expectation
  if (claim.kind !== 'comparison') return null
  const { fact } = claim
  if (fact.kind !== 'count' && fact.kind !== 'application' && fact.kind !== 'acked' && fact.kind !== 'unknown') return null
  const holdsFor = (count: number): boolean => holdsForCount(session, expectation, count)
  return {
    counter: 'name' in fact ? fact.name : fact.kind,
    client: 'client' in fact ? fact.client : null,
    isUpperLimit: !holdsFor(Number.MAX_SAFE_INTEGER),
    holdsFor,
  }
}

/** Splits the counter's value at an earlier state. Returns null for a counter whose earlier value the lab does not keep. */
export function countSince(
  { run, session }: CommandScope,
  { counter, client }: CounterClaim,
  state: EarlierState,
): { readonly earlier: number; readonly later: number } | null {
  const { mark } = session
  if (counter === 'elections') {
    const earlier = Math.max(0, state.elections - mark.elections)
    return { earlier, later: session.elections - mark.elections - earlier }
  }
  if (!OPERATION_COUNTERS.includes(counter)) return null
  const history = run.history.events()
  const later = countOperations(history, counter, { ns: mark.ns, endedNs: state.atNs }, client)
  return { earlier: countOperations(history, counter, mark, client) - later, later }
}
