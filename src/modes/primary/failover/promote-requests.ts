/** The monitor's side of the `promote` command: decides whether a request is refused, must wait, is done, or starts a switchover. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import { BoundedMap } from '../../../util/bounded-map.ts'
import type { ChangeProgress, ClientMessage } from '../../shared/client/messages.ts'
import { situations } from '../situations.ts'
import { type FailoverState, promotionObstacle } from './operator-advice.ts'

export type ChangeRequest = Extract<ClientMessage, { type: 'change' }>

const MAX_TRACKED_REQUESTS = 256
/** How long `promote` waits before refusing, since the target server may have been started only a moment ago. */
const PROMOTE_GRACE_US = 1_000_000

interface PromotionState extends FailoverState {
  readonly servers: readonly EndpointId[]
  /** The persisted set of servers with every acknowledged write. `inSync` is the union of this and `previousInSync`. */
  readonly confirmedInSync: readonly EndpointId[]
  readonly previousInSync: readonly EndpointId[]
  readonly target: EndpointId | null
  readonly blockedReason: string | null
  readonly pingUs: number
  readonly nowUs: number
}

export const waiting = (why: string): ChangeProgress => ({ state: 'waiting', why })

export class PromoteRequests {
  readonly #requestFirstSeenUs = new BoundedMap<string, number>(MAX_TRACKED_REQUESTS)

  /** Returns the reply to a `promote` request, or null if the switchover should begin now. */
  answer({ request, f, node, term }: ChangeRequest, state: PromotionState): ChangeProgress | null {
    const { map, failureDetector, confirmedInSync, nowUs } = state
    const { primary, epoch, life } = map
    if (f !== 'promote') return { state: 'refused', why: `the monitor does not know ${f}` }
    if (!state.servers.includes(node)) return { state: 'refused', why: `there is no server ${node}` }
    if (!state.electable.includes(node)) return { state: 'refused', why: `${node} is a read-only replica, and never becomes the primary` }
    const firstSeenUs = this.#requestFirstSeenUs.getOrInsert(request, nowUs)
    const obstacle = promotionObstacle(node, state)
    if (obstacle !== null) {
      const isFinal = nowUs - firstSeenUs >= Math.max(PROMOTE_GRACE_US, 2 * state.pingUs)
      return { state: isFinal ? 'refused' : 'waiting', why: obstacle }
    }
    if (confirmedInSync.length === 0 || (primary === null && state.target === node))
      return waiting(state.blockedReason ?? 'the change has started, but has not finished')
    const ping = failureDetector.pingOf(node)
    if (ping?.lost === true || (!confirmedInSync.includes(node) && !isLastResort(node, state))) {
      reached(situations.promoteAwaitedCatchUp)
      return waiting(`${node} does not have the whole log yet`)
    }
    // Wait for a ping that arrives after the request did. The target may have just crashed, and must then neither be reported as primary
    // nor replace the current one.
    if (failureDetector.lastPingUs(node) <= firstSeenUs) return waiting(`${node} has not reported to the monitor since this command began`)
    if (node === primary)
      return ping?.epoch === epoch && ping.life === life ? { state: 'done', why: '' } : waiting(`${node} is taking over`)
    // A delayed duplicate of the request must not depose a primary that was appointed since.
    if (term !== epoch) return { state: 'ask-again', why: 'the roles changed meanwhile' }
    return null
  }
}

/**
 * Whether `node` is a fallback: the newly appointed primary failed before it was confirmed, and `node` was in sync before that appointment.
 */
function isLastResort(node: EndpointId, { map: { primary }, previousInSync, failureDetector }: PromotionState): boolean {
  return previousInSync.includes(node) && primary !== null && (!failureDetector.isAlive(primary) || failureDetector.hasLostDisk(primary))
}
