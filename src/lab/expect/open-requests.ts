/** Lets a limit on failed requests, such as `unknown = 0`, cover the requests that were still open when the limit first held. */

import type { Expectation } from '../../language/command-ast.ts'
import { abortableDelay, type CommandScope, noteAddedWait } from '../context/command-context.ts'
import type { CommandOutcome } from '../run/command-outcome.ts'
import { scanOperations } from '../run/history-queries.ts'
import { executeExpect } from './claim-wait.ts'
import { counterClaimOf, FAILURE_COUNTERS } from './counter-claims.ts'

const POLL_MS = 20
/** A request that has waited for this long is not just on its way. */
const STUCK_NS = 1e9

/** Executes `expect`. In a test, a limit that holds is judged again after the requests that are stuck or run with `&` have ended. */
export async function expectOfEndedRequests(scope: CommandScope, expectation: Expectation): Promise<CommandOutcome> {
  const { run, session, signal } = scope
  const outcome = await executeExpect(scope, expectation)
  if (outcome.status !== 'ok' || !session.isTest) return outcome
  const claim = counterClaimOf(session, expectation)
  if (claim === null || !claim.isUpperLimit || !FAILURE_COUNTERS.includes(claim.counter)) return outcome
  const startNs = run.clock.nowNs()
  const commands = [...session.pending].filter(({ client }) => client !== null && (claim.client ?? client) === client)
  const hasOpenRequest = (): boolean =>
    commands.some((command) => session.pending.has(command)) ||
    scanOperations(run.history.events(), session.mark.ns, claim.client).some((sentNs) => sentNs < startNs - STUCK_NS)
  if (!hasOpenRequest()) return outcome
  while (hasOpenRequest() && run.clock.speed > 0 && !signal.aborted) await abortableDelay(POLL_MS, signal)
  noteAddedWait(scope, startNs)
  const judged = await executeExpect(scope, { ...expectation, time: { kind: 'for', ms: 0 } })
  return judged.status === 'ok' ? outcome : { ...judged, note: 'the lab first waited for the requests that were still open' }
}
