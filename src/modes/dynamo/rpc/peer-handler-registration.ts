/** Registers handlers for requests that only nodes may send. If a client sends one, it is dropped and counted. */
import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { MessageBody, NodeContext, Respond } from '../core/node-context.ts'

/**
 * Registers a handler that stores data from a peer. The request is dropped if either node was removed by force, or if this node has
 * completed its leave and may exit at any moment. Instead of replying, this node then gossips with the sender to update its membership map.
 */
export function servePeerWrites(ctx: NodeContext, type: string, handler: (body: MessageBody, reply: Respond) => void): void {
  servePeers(ctx, type, (from, body, reply) => {
    const hasLeft = ctx.membership.departure?.done === true
    if (!hasLeft && !ctx.membership.isRemoved(from) && !ctx.membership.isRemoved(ctx.id)) return handler(body, reply)
    ctx.drop(hasLeft ? 'has-left' : 'removed-node')
    ctx.membership.reconcileWith(from)
  })
}

export function servePeers(ctx: NodeContext, type: string, handler: (from: EndpointId, body: MessageBody, reply: Respond) => void): void {
  ctx.serve(type, (from, body, reply) => {
    if (isNode(from)) handler(from, body, reply)
    else ctx.drop('not-a-node')
  })
}
