/**
 * Handlers for the requests `map`, `join`, `leave` and `remove`. Membership changes only by explicit request (Dynamo §4.8.1). Each request
 * carries the changes that the caller knows, which this node may not have learned yet.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import { readCount } from '../../../util/schema.ts'
import type { MessageBody, NodeContext, Respond } from '../core/node-context.ts'
import type { Gossip } from './gossip.ts'
import { parseMembershipChanges } from './history-parse-and-merge.ts'
import { JoinHandler } from './join-handler.ts'
import { refuseChange } from './join-leave-refusals.ts'
import { LeaveHandler } from './leave-handler.ts'
import type { MembershipMap } from './membership-map.ts'
import { RemoteLeaveHandler } from './peer-leave-and-removal.ts'

export function serveMembershipRequests(ctx: NodeContext, map: MembershipMap, gossip: Gossip): void {
  const joins = new JoinHandler(ctx, map, gossip)
  const leaves = new LeaveHandler(ctx, map, gossip)
  const remoteLeaves = new RemoteLeaveHandler(ctx, map, gossip)
  map.departureOf = () => leaves.departure
  ctx.serve('map', (_from, _body, reply) => reply({ type: 'map', history: map.history }, map.position))
  ctx.serve('join', (from, body, reply) => {
    const known = mergeKnownChanges(map, body)
    joins.join(from, body.seed, known, reply)
  })
  ctx.serve('leave', (from, body, reply) => {
    mergeKnownChanges(map, body)
    const node = targetNodeOf(body, reply)
    if (node === ctx.id) leaves.leave(from, readCount(body.joined) ?? null, reply)
    else if (node !== null) remoteLeaves.leave(node, reply)
  })
  ctx.serve('remove', (_from, body, reply) => {
    mergeKnownChanges(map, body)
    const node = targetNodeOf(body, reply)
    if (node === ctx.id)
      refuseChange(reply, `${node} cannot remove itself by force. Let it leave normally, or remove it through another node`)
    else if (node !== null) remoteLeaves.remove(node, reply)
  })
}

/** Merges the membership changes sent with a request into the local map. Also returns them: a node without a map needs them to join. */
function mergeKnownChanges(map: MembershipMap, { known }: MessageBody) {
  const changes = parseMembershipChanges(known) ?? []
  if (changes.length > 0) map.merge(changes)
  return changes
}

function targetNodeOf({ node }: MessageBody, reply: Respond): EndpointId | null {
  if (typeof node === 'string') return node
  refuseChange(reply, 'which node is to leave?')
  return null
}
