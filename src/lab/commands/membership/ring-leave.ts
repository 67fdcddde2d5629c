/**
 * Executes `leave` and `remove` on a ring, then stops the node. `leave` waits for the node to hand off its data, unless it is dead;
 * `remove` does not wait.
 */

import type { MembershipCommand } from '../../../language/command-ast.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { type CommandScope, resolveOneNode } from '../../context/command-context.ts'
import { type CommandOutcome, fail, ok, Refusal, unknown } from '../../run/command-outcome.ts'
import type { LeaveOutcome } from '../../run/membership/leave-tracker.ts'
import { retireNode } from '../../run/membership/node-lifecycle.ts'
import {
  errorCodeOf,
  errorReasonOf,
  findLiveNodeExcept,
  refuseInvalidClusterSize,
  retireUnderLock,
  unconfirmedChange,
} from './membership-helpers.ts'

type LeaveCommand = Extract<MembershipCommand, { name: 'leave' | 'remove' }>

const LEAVE_TIMEOUT_MS = 90_000
/** `remove` is acknowledged as soon as the change is recorded, so a short timeout is enough. */
const REMOVE_TIMEOUT_MS = 10_000

export async function executeLeave(scope: CommandScope, command: LeaveCommand): Promise<CommandOutcome> {
  const { run } = scope
  const { node, via } = await resolveDepartingNode(scope, command)
  if (stateOf(scope, node) === 'dead') return removeDead(scope, node, via, command)
  // Send the request to the leaving node if it is live, otherwise to another live node.
  const contact = via ?? (stateOf(scope, node) === 'live' ? node : findLiveNodeExcept(scope, [node])) ?? node
  const timeoutMs = (command.timeoutMs ?? LEAVE_TIMEOUT_MS) * scope.session.patience
  const watch = run.membership.leaving.watch(node)
  const finished = new AbortController()
  const until = AbortSignal.any([finished.signal, scope.signal])
  const result = await Promise.race([run.membership.client.send('leave', { node, via: contact, timeoutMs, until }), watch.ended])
  watch.stop()
  finished.abort()
  if (typeof result === 'string') return outcomeOfLeave(scope, node, result)
  if (result.outcome === 'ok') return outcomeOfLeave(scope, node, 'left')
  if (result.code === 'silent') return outcomeOfLeave(scope, node, 'silent')
  // Trust the error `no-member` only from the leaving node itself: another node may not have learned of its join yet.
  if (result.code === 'no-member' && result.outcome === 'fail' && contact === node) {
    await retireUnderLock(run, node)
    return ok(`${node} was not in the ring; its process is stopped`)
  }
  if (result.outcome === 'fail') {
    run.membership.leaving.forget(node)
    return fail(errorCodeOf(result), errorReasonOf(result))
  }
  if (!run.membership.leaving.isDraining(node)) return unconfirmedChange('removal', node, result)
  const waits = `${node} waits for ${run.membership.leaving.waitsFor(node)}`
  return unknown(errorCodeOf(result), `${waits}; it will stop when other nodes have copied its data; undo: join ${node}`)
}

async function outcomeOfLeave(scope: CommandScope, node: EndpointId, end: LeaveOutcome): Promise<CommandOutcome> {
  const { leaving } = scope.run.membership
  switch (end) {
    case 'left':
      leaving.forget(node)
      await retireUnderLock(scope.run, node)
      return ok(`${node} left; undo: join ${node}`)
    case 'removed':
      return ok(`${node} was removed by another command while it was leaving`)
    case 'back':
      return unknown('back', `${node} stopped leaving, because a later command told it to join again`)
    case 'dead':
      return unknown(
        'dead',
        `${node} died before other nodes had all its data. To keep the data, type "restart ${node}". Otherwise type "remove ${node}"`,
      )
    case 'silent': {
      const why = stateOf(scope, node) === 'asleep' ? 'is asleep' : 'does not answer'
      return unknown(
        'silent',
        `${node} ${why}, and other nodes may not have its data. It stays a member unless the request still reaches it. Try again later, or type remove ${node}`,
      )
    }
  }
}

/** A dead node cannot hand off its data, so `leave` falls back to `remove`. */
async function removeDead(scope: CommandScope, node: EndpointId, via: EndpointId | null, command: LeaveCommand): Promise<CommandOutcome> {
  const failed = await removeNow(scope, node, via, command)
  if (failed !== null) return failed
  scope.run.events.emit('note', `${node} was dead and could not hand over its data: writes stored only there are lost`)
  return ok(`${node} left; undo: join ${node}`)
}

export async function executeRemove(scope: CommandScope, command: LeaveCommand): Promise<CommandOutcome> {
  const { node, via } = await resolveDepartingNode(scope, command)
  const failed = await removeNow(scope, node, via, command)
  return failed ?? ok(`removed ${node} without copying its data: writes stored only there are lost; undo: join ${node}`)
}

/** Removes the node while holding its lock, so that no restart overlaps the removal. Returns null on success. */
function removeNow(
  scope: CommandScope,
  node: EndpointId,
  via: EndpointId | null,
  { timeoutMs = REMOVE_TIMEOUT_MS }: LeaveCommand,
): Promise<CommandOutcome | null> {
  const { run, session } = scope
  return run.turns.runExclusive([node], async () => {
    if (!run.cluster.ids.includes(node))
      throw new Refusal(`${node} is no longer in the cluster; the nodes are ${run.cluster.ids.join(' ')}`)
    const contact = via ?? findLiveNodeExcept(scope, [node])
    if (contact === null) throw new Refusal('no other running node can handle the removal. Restart or wake a node first')
    const result = await run.membership.client.send('remove', { node, via: contact, timeoutMs: timeoutMs * session.patience })
    // `no-member` means that the node has already left or never joined; only its process remains to be stopped.
    const isOut = result.outcome === 'ok' || result.code === 'no-member'
    if (isOut) {
      run.membership.leaving.cancel(node, 'removed')
      await retireNode(run, node)
      return null
    }
    const why = `${contact}: ${errorReasonOf(result)}`
    return result.outcome === 'fail'
      ? fail(errorCodeOf(result), why)
      : unknown(errorCodeOf(result), `${why}; ${node} may or may not have been removed from the ring`)
  })
}

async function resolveDepartingNode(
  scope: CommandScope,
  { name, nodes, via }: LeaveCommand,
): Promise<{ readonly node: EndpointId; readonly via: EndpointId | null }> {
  const { run } = scope
  const node = await resolveOneNode(scope, nodes, name)
  const contact = via === null ? null : await resolveOneNode(scope, via, 'via=')
  if (contact === node && name === 'remove') throw new Refusal(`${node} cannot remove itself; name another node in via=, or omit via=`)
  if (contact !== null && stateOf(scope, contact) !== 'live')
    throw new Refusal(`${contact}, which must handle the request, is ${stateOf(scope, contact)}`)
  await run.turns.runExclusive([node], async () => {
    const staying = run.cluster.ids.filter((id) => id !== node && !run.membership.leaving.nodes.includes(id))
    if (!run.cluster.ids.includes(node)) throw new Refusal(`there is no ${node}`)
    if (staying.length === 0)
      throw new Refusal(`${node} is the only remaining node, so it cannot ${name === 'leave' ? 'leave' : 'be removed'}`)
    refuseInvalidClusterSize(scope, staying.length, `${node} cannot ${name === 'leave' ? 'leave' : 'be removed'}`)
  })
  return { node, via: contact }
}

function stateOf({ run }: CommandScope, node: EndpointId): string | undefined {
  return run.views().find(({ id }) => id === node)?.state
}
