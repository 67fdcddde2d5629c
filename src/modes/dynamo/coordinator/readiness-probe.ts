/**
 * Answers a client's probe: `ready` once enough peers for a quorum have answered a ping. So the reply takes about as long as a request
 * would, but it touches no key, and causes no read repair.
 */
import type { NodeContext, Respond } from '../core/node-context.ts'

export function serveReadinessProbes(ctx: NodeContext): void {
  ctx.serve('probe', (_from, _body, reply) => pingQuorum(ctx, reply))
}

function pingQuorum(ctx: NodeContext, reply: Respond): void {
  const { n, r, w, detectorUs } = ctx.options
  const needed = Math.max(r, w) - 1
  const peers = ctx.random.shuffle(ctx.membership.peers.filter((peer) => ctx.detector.isUp(peer))).slice(0, n - 1)
  if (!ctx.membership.isMember || peers.length < needed) {
    reply({ type: 'not-ready' })
    return
  }
  if (needed === 0) {
    reply({ type: 'ready' })
    return
  }
  let answered = 0
  let outstanding = peers.length
  for (const peer of peers)
    ctx.call(peer, { type: 'ping' }, detectorUs, (pong) => {
      outstanding--
      if (pong !== null && ++answered === needed) reply({ type: 'ready' })
      else if (outstanding === 0 && answered < needed) reply({ type: 'not-ready' })
    })
}
