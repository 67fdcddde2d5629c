/** What the primary does beside being a server: who gets its log, who waits for an answer, and how far all that counts have come. */
import type { EndpointId } from '../../machine/contract.ts'
import type { NodeReply } from '../led/messages.ts'
import { followersIn } from './role-map.ts'
import { Shipment } from './shipment.ts'
import type { ServerState } from './state.ts'

/** Held back until every server that counts has the log up to `index`. */
export interface Pending {
  readonly client: EndpointId
  readonly reply: Extract<NodeReply, { type: 'reply' }>
  readonly attempt: number
  readonly index: number
  /** Without a lease: the round that backups have to answer, so that none of them follows another primary. */
  readonly round: number
  readonly isWrite: boolean
}

/** More clients than this do not wait at a time. */
export const MOST_PENDING = 20_000

export class Duty {
  /** The monitor has answered a ping of this primary. Before that it serves nobody, also with lease=off. */
  isConfirmed = false
  /** Where its log ended when it learned of this epoch: what was answered before is up to there. */
  beganAt = 0
  readonly shipments = new Map<EndpointId, Shipment>()
  round = 0
  nextRoundUs = 0
  /** When the newest round for reads began. */
  roundAtUs = -1
  readonly pending: Pending[] = []
  /** Every server that counts has the log up to here. It never goes back: who came to count later has to catch up before it may replace anybody. */
  settled = 0
  /** replication=semi: since when an entry waits for a backup; and whether it has waited too long, so that the primary answers alone. */
  waitingSinceUs: number | null = null
  alone = false
}

/** After each new role map: whoever is the primary by it has a duty. */
export function takeDuty(state: ServerState): void {
  const { map, log, id } = state
  if (map.primary !== id || map.life !== state.life || state.lost) return
  const duty = state.duty ?? new Duty()
  if (state.duty === null) {
    state.promised = log.last
    state.emit('became-primary', { epoch: map.epoch, last: log.last })
  }
  state.duty = duty
  duty.beganAt = log.last
  const followers = followersIn(map)
  for (const follower of duty.shipments.keys()) if (!followers.includes(follower)) duty.shipments.delete(follower)
  for (const follower of followers) {
    const known = duty.shipments.get(follower)
    const counts = map.backups.includes(follower)
    // Whoever counts no more may have lost its disk: what it said before is worth nothing.
    if (known === undefined || (known.counts && !counts))
      duty.shipments.set(follower, new Shipment(follower, log.last + 1, state.nowUs, counts))
    else known.counts = counts
  }
  // Whoever follows should hear of it at once.
  duty.nextRoundUs = state.nowUs
}
