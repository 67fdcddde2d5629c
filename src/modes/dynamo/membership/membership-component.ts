/** Assembles a node's membership component from the map, gossip and the request handlers. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeComponent } from '../core/node-component.ts'
import type { NodeContext, RingMembership } from '../core/node-context.ts'
import { Gossip } from './gossip.ts'
import { MembershipMap } from './membership-map.ts'
import { serveMembershipRequests } from './membership-request-handlers.ts'

export function createMembership(ctx: NodeContext, founders: readonly EndpointId[]): RingMembership & NodeComponent {
  const map = new MembershipMap(ctx, founders)
  const gossip = new Gossip(ctx, map, founders)
  map.compareWith = (peer) => gossip.exchangeWith(peer)
  serveMembershipRequests(ctx, map, gossip)
  return map
}
