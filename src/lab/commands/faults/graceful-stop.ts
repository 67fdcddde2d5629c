/** Stops real servers by their own signal, for `kill` and `restart` with `as=graceful` or `as=rolling`. */

import { isAppCopy } from '../../../application/app-spec.ts'
import type { StopOutcome } from '../../../cluster/node-handle.ts'
import type { GracefulStop } from '../../../language/command-ast.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { formatDuration } from '../../../util/units.ts'
import type { CommandScope } from '../../context/command-context.ts'
import { withReportedNote } from '../../context/reported-note.ts'
import { type CommandOutcome, Refusal } from '../../run/command-outcome.ts'
import { SIGNAL_RECORD } from './fault-records.ts'

export function refuseAppCopies(ids: readonly EndpointId[]): void {
  const copy = ids.find(isAppCopy)
  if (copy !== undefined) throw new Refusal(`${copy} is a copy of the application, and only a server stops gracefully. Leave out as=`)
}

/**
 * Resolves when the servers have exited. Only the end of the run shortens their grace period, since a SIGKILL that nobody asked for may
 * lose writes.
 */
export function stopGracefully({ run }: CommandScope, ids: readonly EndpointId[], { graceMs }: GracefulStop): Promise<StopOutcome[]> {
  return run.cluster.stop(ids, {
    graceMs,
    abort: run.ending,
    // A server may refuse requests from now on, long before it exits.
    onSignal: (id, sent) => run.recordFault({ kind: SIGNAL_RECORD, nodes: [id], text: `${sent} ${id}` }),
  })
}

/** Returns the words that follow the servers' names in an answer, such as ` with SIGTERM`. */
export function describeSignals(stops: readonly StopOutcome[]): string {
  const signals = new Set<string>(stops.map(({ signal }) => signal))
  if (stops.some(({ ending }) => ending.kind === 'overdue' || ending.kind === 'interrupted')) signals.add('SIGKILL')
  return signals.size === 0 ? '' : ` with ${[...signals].join(' and ')}`
}

/** Adds a note about the servers that have not exited in good order. */
export function withStopNote(scope: CommandScope, outcome: CommandOutcome, stops: readonly StopOutcome[]): CommandOutcome {
  const problems = stops.flatMap((stop) => describeProblem(stop) ?? [])
  return problems.length === 0 ? outcome : withReportedNote(scope, outcome, { code: 'unclean-stop', message: problems.join('; ') })
}

function describeProblem({ id, signal, graceMs, ending }: StopOutcome): string | null {
  switch (ending.kind) {
    case 'clean':
    case 'interrupted':
      return null
    case 'overdue':
      return `${id} still ran ${formatDuration(graceMs)} after ${signal}, and got SIGKILL`
    case 'failed':
      return `${id} ended with ${ending.exit} after ${signal}`
  }
}
