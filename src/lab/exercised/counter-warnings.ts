/** Warns about a limit on a counter, such as `failed-ops = 0`, that has held because the counter had nothing to count. */

import type { Expectation } from '../../language/command-ast.ts'
import type { CommandScope } from '../context/command-context.ts'
import { counterClaimOf, OPERATION_COUNTERS } from '../expect/counter-claims.ts'
import { hasInvocation } from '../run/history-queries.ts'

/** `isFirst` says that the lab has neither done anything nor waited since the counters started. */
export function warnIfNothingCounted(scope: CommandScope, expectation: Expectation, isFirst: boolean): void {
  const why = whyNothingCounted(scope, expectation, isFirst)
  if (why === null) return
  const message = `"${expectation.text}" cannot fail: it counts from the start of its block or the last "mark", and ${why}`
  scope.session.warn({ code: 'constant-comparison', message, ...(scope.line !== undefined && { line: scope.line }) })
}

function whyNothingCounted({ run, session, line }: CommandScope, expectation: Expectation, isFirst: boolean): string | null {
  const claim = counterClaimOf(session, expectation)
  // An exact count above zero, as in `failed-ops = 2`, shows that the counter has seen something.
  if (claim === null || !claim.isUpperLimit || !claim.holdsFor(0)) return null
  const { counter, client } = claim
  if (OPERATION_COUNTERS.includes(counter) && !run.load.running && !hasInvocation(run.history.events(), session.mark.ns, client))
    return `no operation${client === null ? '' : ` of ${client}`} has run since then`
  // At the prompt and in a program, time passes between two commands.
  if (!isFirst || line === undefined) return null
  return 'nothing has happened since then. Put it after the commands that it is about, or use "for"'
}
