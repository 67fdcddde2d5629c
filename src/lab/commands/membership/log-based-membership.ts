/**
 * Executes `join`, `leave`, `promote` and `transfer` for modes that keep membership in the replicated log. Requests are retried at the
 * leader. No handoff is needed, because a majority already has the departing node's data.
 */

import type { MembershipCommand } from '../../../language/command-ast.ts'
import type { EndpointId, OperationResult } from '../../../protocol/machine.ts'
import { type CommandScope, resolveOneNode } from '../../context/command-context.ts'
import { type CommandOutcome, fail, ok, Refusal, unknown } from '../../run/command-outcome.ts'
import type { MembershipOperation } from '../../run/membership/membership-client.ts'
import { addNode } from '../../run/membership/node-lifecycle.ts'
import {
  errorCodeOf,
  errorReasonOf,
  refuseExistingNode,
  resolveJoiningNode,
  retireUnderLock,
  unconfirmedChange,
} from './membership-helpers.ts'

/** Timeout of a membership change. A joining node may have to copy a log of many megabytes before it can vote. */
const TIMEOUT_MS = 30_000
/** A shorter timeout for when no majority is available. The change can then succeed only if a background command restores one. */
const TIMEOUT_WITHOUT_MAJORITY_MS = 5_000

export function executeLogBasedMembership(scope: CommandScope, command: MembershipCommand): Promise<CommandOutcome> {
  switch (command.name) {
    case 'join':
      return join(scope, command)
    case 'leave':
    case 'remove':
      return leave(scope, command)
    case 'promote':
      return promote(scope, command)
    case 'transfer':
      return transfer(scope, command)
  }
}

async function join(
  scope: CommandScope,
  { node: named, standby, timeoutMs }: Extract<MembershipCommand, { name: 'join' }>,
): Promise<CommandOutcome> {
  const { run } = scope
  const node = resolveJoiningNode(scope, named)
  await run.turns.runExclusive([node], async () => {
    await run.refresh()
    // Check the membership, not the list of processes: a node that left with `process=runs` is still running, and may rejoin with that
    // process.
    const { members = run.cluster.ids } = run.mode.membership?.current?.(run.views()) ?? {}
    if (members.includes(node)) refuseExistingNode(scope, node)
    if (!run.cluster.ids.includes(node)) await addNode(run, node)
  })
  const result = await requestChange(scope, 'join', node, timeoutMs, standby)
  if (result.outcome === 'ok')
    return ok(
      `${node} ${standby ? 'gets the log and does not vote; to make it a voter: promote' : 'joined and votes; undo: leave'} ${node}`,
    )
  // The outcome is unknown, so keep the new process running: if the join took effect, the other nodes rely on it.
  if (result.outcome === 'info') return unconfirmedChange('join', node, result)
  await retireUnderLock(run, node)
  return fail(errorCodeOf(result), errorReasonOf(result))
}

async function leave(
  scope: CommandScope,
  { name, nodes, stays, timeoutMs }: Extract<MembershipCommand, { name: 'leave' | 'remove' }>,
): Promise<CommandOutcome> {
  const { run } = scope
  const node = await resolveOneNode(scope, nodes, name)
  if (run.cluster.ids.length === 1) throw new Refusal(`${node} is the only remaining node, so it cannot leave`)
  const result = await requestChange(scope, name, node, timeoutMs)
  if (result.outcome === 'fail') return fail(errorCodeOf(result), errorReasonOf(result))
  if (result.outcome === 'info') return unconfirmedChange('removal', node, result)
  if (stays === true) return ok(`${node} left, and its process is still running; to stop it: leave ${node}`)
  await retireUnderLock(run, node)
  return ok(`${node} left; undo: join ${node}`)
}

async function promote(
  scope: CommandScope,
  { nodes, timeoutMs }: Extract<MembershipCommand, { name: 'promote' | 'transfer' }>,
): Promise<CommandOutcome> {
  const node = await resolveOneNode(scope, nodes, 'promote')
  const result = await requestChange(scope, 'promote', node, timeoutMs)
  if (result.outcome === 'ok') return ok(`${node} votes`)
  return (result.outcome === 'fail' ? fail : unknown)(errorCodeOf(result), errorReasonOf(result))
}

async function transfer(
  scope: CommandScope,
  { nodes, timeoutMs }: Extract<MembershipCommand, { name: 'promote' | 'transfer' }>,
): Promise<CommandOutcome> {
  const { run } = scope
  const node = await resolveOneNode(scope, nodes, 'transfer')
  // The cached statuses may predate the last leader change.
  await run.refresh()
  const before = run.summary().leader
  if (before === node) throw new Refusal(`${node} is already the leader`)
  const result = await requestChange(scope, 'transfer', node, timeoutMs)
  if (result.outcome === 'ok') return ok(`${node} leads${before === null ? '' : `; undo: transfer ${before}`}`)
  return (result.outcome === 'fail' ? fail : unknown)(errorCodeOf(result), errorReasonOf(result))
}

function requestChange(
  { run, session }: CommandScope,
  f: MembershipOperation,
  node: EndpointId,
  timeoutMs: number | undefined,
  standby = false,
): Promise<OperationResult> {
  const defaultMs = run.health.predicted.state === 'unhealthy' ? TIMEOUT_WITHOUT_MAJORITY_MS : TIMEOUT_MS
  return run.membership.client.send(f, { node, timeoutMs: (timeoutMs ?? defaultMs) * session.patience, ...(standby && { as: 'learner' }) })
}
