/** Warns about a limit on unsuccessful operations, such as `failed-ops = 0`, that has held because it did not count them. */
import type { CommandScope } from '../commands/command-context.ts'
import { firstIndexSince, oldestOpenNs } from '../expect/history-queries.ts'
import type { Expectation } from '../language/command-ast.ts'
import { assertsFailedOperations } from './asserted-failure.ts'

/** A request that has waited for this long is not just on its way. */
const STUCK_NS = 1e9

export function warnIfUncounted({ run, session, line }: CommandScope, expectation: Expectation): void {
  const { claim, text } = expectation
  if (claim.kind !== 'comparison' || assertsFailedOperations(session, expectation)) return
  if (claim.fact.kind !== 'unknown' && !(claim.fact.kind === 'count' && claim.fact.name === 'failed-ops')) return
  const client = claim.fact.kind === 'unknown' ? claim.fact.client : null
  const history = run.history.events()
  const place = line === undefined ? {} : { line }
  const runsInBackground = [...session.pending].some((command) => command.client !== null && (client ?? command.client) === command.client)
  if (runsInBackground || (client === null && oldestOpenNs(history, session.mark.ns) < run.clock.nowNs() - STUCK_NS)) {
    const message = `"${text}" does not count the requests that still wait for an answer. Put "await all" or "load stop" before it`
    session.warn({ code: 'pending-operations', message, ...place })
  } else if (!run.load.running && firstIndexSince(history, session.mark.ns) === history.length) {
    const message = `"${text}" cannot fail: it counts from the start of its block or the last "mark", and no operation has run since then`
    session.warn({ code: 'constant-comparison', message, ...place })
  }
}
