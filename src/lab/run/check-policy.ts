/** What a check may do to the cluster in order to get its evidence. */

import type { RunOptions } from './run-options.ts'

/**
 * Each policy allows what those before it do.
 * - `history-only`: nothing. A challenge judges only the student's own requests.
 * - `reads`: the final reads.
 * - `closing`: no client of the user follows, so the check waits for recovery, and drains queues and watches if it cannot decide otherwise.
 * - `final`: it always drains.
 */
export type CheckPolicy = 'history-only' | 'reads' | 'closing' | 'final'

/** Returns the policy of a check that would like to have `wanted`. */
export function checkPolicyOf({ isChallenge }: Pick<RunOptions, 'isChallenge'>, wanted: CheckPolicy = 'reads'): CheckPolicy {
  return isChallenge ? 'history-only' : wanted
}

export function isAtEnd(policy: CheckPolicy): boolean {
  return policy === 'closing' || policy === 'final'
}
