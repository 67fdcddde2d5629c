/** Enters the commands that change a cluster into its `ChangeLog`. */

import type { ParsedCommand } from '../../language/command-ast.ts'
import { typedNameOf } from '../../language/command-classification.ts'
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import { CHANGE_KINDS, type Change, type ChangeKind, type EarlierState } from '../run/change-log.ts'
import { hasInvocation } from '../run/history-queries.ts'
import type { Run } from '../run/run.ts'
import type { CommandScope } from './command-context.ts'

type Scope = Pick<CommandScope, 'run' | 'session'>

/** With their default timeouts, the nodes need about this long to act on a change that no request has met. */
const UNNOTICED_NS = 250e6

/** Returns null for a command that changes nothing. */
export function changeKindOf(run: Run, command: ParsedCommand): ChangeKind | null {
  if (isSwitchover(run, command)) return 'membership'
  if (command.name === 'chaos') return command.change.kind === 'stop' ? 'repair' : null
  return CHANGE_KINDS.find((kind) => kind === command.effect) ?? null
}

export function isSwitchover({ mode }: Run, command: ParsedCommand): boolean {
  return mode.driver !== undefined && typedNameOf(command) === 'switchover'
}

/** Call before a change is made. The returned function takes the kind that the change turned out to have, or null if nothing changed. */
export function beginChange(scope: Scope, kind: ChangeKind, text: string, source: object): (made: ChangeKind | null) => void {
  const { clock } = scope.run
  const { changes } = scope.run.record
  const end = changes.begin({ kind, text, before: stateBefore(scope) }, source)
  return (made) => end(made === null ? null : { kind: made, atNs: clock.nowNs() })
}

/** Announces a change that `after`, `at`, `every` or `chaos` will make. Call the returned function when it has come, or never will. */
export function scheduleChange(scope: Scope, kind: ChangeKind, text: string): () => void {
  return scope.run.record.changes.schedule({ kind, text, atNs: scope.run.clock.nowNs(), before: stateBefore(scope) })
}

/** Whether the running processes still hold the data that they held before the change: it is recent, and no request has followed it. */
export function isUnnoticed(run: Run, { atNs }: Change): boolean {
  return run.clock.nowNs() - atNs < UNNOTICED_NS && !hasRequestSince(run, atNs)
}

/** Whether the user has sent a request since that time. Those of a load do not count. */
export function hasRequestSince({ history, clientIds }: Run, sinceNs: number): boolean {
  return clientIds.filter(isUserClient).some((id) => hasInvocation(history.events(), sinceNs, id))
}

function stateBefore({ run, session }: Scope): EarlierState {
  const { last } = run.record.changes
  const health = run.health.observed.state
  if (last !== null && isUnnoticed(run, last)) return { ...last.before, health: [...new Set([...last.before.health, health])] }
  return {
    atNs: run.clock.nowNs(),
    nodes: run.views(),
    helpers: run.cluster.helperViews(),
    health: [health],
    elections: session.elections,
  }
}
