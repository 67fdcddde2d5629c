/** Retries a request to a replica until it replies or is marked down, since a datagram may be lost or a disk may be slow. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { MessageBody, NodeContext } from '../core/node-context.ts'

/** Maximum attempts per request. Each attempt waits for one failure detector timeout. */
export const MAX_TRIES = 6
export const MAX_FALLBACKS = 2

/** Returns the maximum time from the start of a write until it is last sent to a replica or fallback node, in µs. */
export function maxReplicationUs(detectorUs: number): number {
  return MAX_TRIES * (1 + MAX_FALLBACKS) * detectorUs
}

/** Calls `done` with the reply, or with null after at most `tries` failure detector timeouts. The request must be idempotent. */
export function callWithRetry(
  ctx: NodeContext,
  to: EndpointId,
  body: MessageBody,
  done: (reply: MessageBody | null) => void,
  tries = MAX_TRIES,
  onTimeout?: () => void,
): void {
  ctx.call(to, body, ctx.options.detectorUs, (reply) => {
    if (reply === null) onTimeout?.()
    if (reply === null && tries > 1 && ctx.detector.isUp(to)) callWithRetry(ctx, to, body, done, tries - 1, onTimeout)
    else done(reply)
  })
}
