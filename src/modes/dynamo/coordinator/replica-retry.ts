/** Retries a request to a replica until it replies or is marked down, since a datagram may be lost or a disk may be slow. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { MessageBody, NodeContext } from '../core/node-context.ts'

/** How long each attempt waits, in timeouts of the failure detector. */
const WAITS = [1, 1, 2, 2]
export const MAX_FALLBACKS = 2

/** Returns the maximum time from the start of a write until it is last sent to a replica or fallback node, in µs. */
export function maxReplicationUs(detectorUs: number): number {
  return WAITS.reduce((sum, wait) => sum + wait) * (1 + MAX_FALLBACKS) * detectorUs
}

/** Calls `done` with the first reply to any attempt, or with null after the last attempt. The request must be idempotent. */
export function callWithRetry(
  ctx: NodeContext,
  to: EndpointId,
  body: MessageBody,
  done: (reply: MessageBody | null) => void,
  onTimeout?: () => void,
): void {
  let hasEnded = false
  const end = (reply: MessageBody | null): void => {
    if (hasEnded) return
    hasEnded = true
    done(reply)
  }
  const send = (waits: readonly number[]): void => {
    const onEnd = (reply: MessageBody | null): void => (reply === null ? goOn(waits.slice(1), isOvertaken) : end(reply))
    ctx.call(to, body, (waits[0] ?? 0) * ctx.options.detectorUs, onEnd, end)
    const isOvertaken = ctx.watchOvertaking(to)
  }
  const goOn = (waits: readonly number[], isOvertaken: () => boolean): void => {
    if (hasEnded) return
    onTimeout?.()
    const [wait] = waits
    if (wait === undefined || !ctx.detector.isUp(to)) end(null)
    // A request that no later one has overtaken may still wait for a full link, which a repeat would fill further.
    else if (isOvertaken()) send(waits)
    else ctx.after('rpc-timeout', wait * ctx.options.detectorUs, () => goOn(waits.slice(1), isOvertaken))
  }
  send(WAITS)
}
