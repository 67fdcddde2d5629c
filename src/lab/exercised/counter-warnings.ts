/** Warns about a claim on a counter, such as `failed-ops = 0`, that has held because the counter missed or miscounted what it is about. */
import type { LabWarning } from '../../report/warning.ts'
import type { CommandScope } from '../commands/command-context.ts'
import { type CounterClaim, counterClaimOf, FAILURE_COUNTERS, OPERATION_COUNTERS } from '../expect/counter-claims.ts'
import { countLoadConflicts, countOperations, hasInvocation, oldestOpenNs } from '../expect/history-queries.ts'
import type { Expectation } from '../language/command-ast.ts'

/** A request that has waited for this long is not just on its way. */
const STUCK_NS = 1e9
const COUNTS_FROM_MARK = 'cannot fail: it counts from the start of its block or the last "mark"'

/** `isFirst` says that the lab has neither done anything nor waited since the counters started. */
export function warnIfMiscounted(scope: CommandScope, expectation: Expectation, isFirst: boolean): void {
  const { session, line } = scope
  const claim = counterClaimOf(session, expectation)
  const warning = claim && (claim.isUpperLimit ? limitWarning(scope, claim, isFirst) : conflictWarning(scope, claim))
  if (warning !== null)
    session.warn({ ...warning, message: `"${expectation.text}" ${warning.message}`, ...(line !== undefined && { line }) })
}

function limitWarning(scope: CommandScope, claim: CounterClaim, isFirst: boolean): LabWarning | null {
  const { run, session, line } = scope
  const { counter, client } = claim
  // An exact count above zero, as in `failed-ops = 2`, shows that the counter has seen something.
  if (!claim.holdsFor(0)) return conflictWarning(scope, claim)
  const history = run.history.events()
  const runsInBackground = [...session.pending].some((command) => command.client !== null && (client ?? command.client) === command.client)
  const countsFailures = FAILURE_COUNTERS.includes(counter)
  if (countsFailures && (runsInBackground || (client === null && oldestOpenNs(history, session.mark.ns) < run.clock.nowNs() - STUCK_NS)))
    return {
      code: 'pending-operations',
      message: 'does not count the requests that still wait for an answer. Put "await all" or "load stop" before it',
    }
  if (OPERATION_COUNTERS.includes(counter) && !run.load.running && !hasInvocation(history, session.mark.ns, client))
    return {
      code: 'constant-comparison',
      message: `${COUNTS_FROM_MARK}, and no operation${client === null ? '' : ` of ${client}`} has run since then`,
    }
  // At the prompt and in a program, time passes between two commands.
  if (!isFirst || line === undefined) return null
  const message = `${COUNTS_FROM_MARK}, and nothing has happened since then. Put it after the commands that it is about, or use "for"`
  return { code: 'constant-comparison', message }
}

function conflictWarning({ run, session }: CommandScope, claim: CounterClaim): LabWarning | null {
  if (claim.counter !== 'failed-ops') return null
  const history = run.history.events()
  const conflicts = countLoadConflicts(history, session.mark)
  if (conflicts === 0 || claim.holdsFor(countOperations(history, 'failed-ops', session.mark, null) - conflicts)) return null
  const message = 'holds only through the conflicts of the load, which were answered. For requests that were not served, use unserved-ops'
  return { code: 'conflicts-as-failures', message }
}
