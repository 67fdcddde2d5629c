/**
 * Joins this node to the ring (Dynamo §4.8.1): fetches a seed node's membership history, then records and announces the join. If the join
 * is not possible, nothing changes.
 */
import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeContext, Respond } from '../core/node-context.ts'
import { ringMembersOf } from '../ring/membership-history.ts'
import type { RingChange } from '../ring/ring-types.ts'
import type { Gossip } from './gossip.ts'
import { mergeHistories, parseMembershipChanges } from './history-parse-and-merge.ts'
import { refuseChange } from './join-leave-refusals.ts'
import type { MembershipMap } from './membership-map.ts'

const SEED_TIMEOUT_US = 1_000_000
/** If the seed does not acknowledge the join, this many other members are tried before the outcome is reported as unknown. */
const MAX_ANNOUNCEMENTS = 5
/** Maximum number of retried requests that wait for one join. Further ones are dropped. */
const MAX_WAITING = 64

export class JoinHandler {
  readonly #ctx: NodeContext
  readonly #map: MembershipMap
  readonly #gossip: Gossip
  /** The client that requested the latest join, so that its retries are idempotent. */
  #requester: EndpointId | null = null
  #waiting: Respond[] = []

  constructor(ctx: NodeContext, map: MembershipMap, gossip: Gossip) {
    this.#ctx = ctx
    this.#map = map
    this.#gossip = gossip
  }

  /** Handles a client's request that this node join the ring. `known` is the membership history that the client has seen. */
  join(from: EndpointId, requestedSeed: unknown, known: readonly RingChange[], reply: Respond): void {
    const { id } = this.#ctx
    if (this.#waiting.length > 0) {
      if (from !== this.#requester) refuseChange(reply, `${id} is already joining`)
      else if (this.#waiting.length < MAX_WAITING) this.#waiting.push(reply)
      else this.#ctx.drop('too-many-wait-for-join')
      return
    }
    if (this.#map.ring.members.includes(id)) {
      if (from === this.#requester) reply({ type: 'changed', node: id }, this.#map.position)
      else refuseChange(reply, `${id} is already in the ring`)
      return
    }
    const seed = requestedSeed ?? this.#pickSeed()
    if (typeof seed !== 'string' || !isNode(seed)) {
      refuseChange(reply, 'no seed node is known through which to join the ring')
      return
    }
    if (seed === id) {
      refuseChange(reply, `${id} cannot join the ring through itself. Choose a ring member as the seed`)
      return
    }
    this.#requester = from
    this.#waiting = [reply]
    this.#ctx.call(seed, { type: 'map' }, SEED_TIMEOUT_US, (response) => {
      const seedHistory = response === null ? null : parseMembershipChanges(response.history)
      if (seedHistory === null) return this.#refuse(`seed ${seed} does not answer`)
      const history = seedHistory.length === 0 ? seedHistory : mergeHistories(seedHistory, known)
      this.#map.merge(history)
      // A node that was removed by force must rejoin with no data, so wait until the deletion of its hints is durable.
      this.#ctx.whenDurable(this.#map.hintsClearedPosition, () => this.#joinWith(seed, history), 'bulk')
    })
  }

  #joinWith(seed: EndpointId, history: readonly RingChange[]): void {
    const why = this.#whyCannotJoin(seed, history)
    if (why !== null) this.#refuse(why)
    else if (this.#map.joinWith(history) === null) this.#refuse('the membership map has reached its limit of joins and leaves')
    else this.#announce(seed, MAX_ANNOUNCEMENTS)
  }

  /** Returns the reason why this node cannot join with the seed's history, or null if it can. */
  #whyCannotJoin(seed: EndpointId, history: readonly RingChange[]): string | null {
    const { id } = this.#ctx
    // Include the local history, because the seed may not know yet that this node has left.
    const members = ringMembersOf(mergeHistories(history, this.#map.history))
    // If all members have left the ring, a returning node may join the empty ring.
    const empty = members.length === 0 && history.length > 0
    if (!members.includes(seed) && !empty) return `seed ${seed} does not belong to a ring. Choose a ring member as the seed`
    return members.includes(id) ? `${id} is in the ring of ${seed} already` : null
  }

  #refuse(why: string, maybe = false): void {
    this.#replyToAll((reply) => refuseChange(reply, why, maybe))
    if (!maybe) this.#requester = null
  }

  #replyToAll(send: (reply: Respond) => void): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const reply of waiting) send(reply)
  }

  #pickSeed(): EndpointId | null {
    const seeds = (this.#ctx.options.seeds ?? []).filter((seed) => seed !== this.#ctx.id)
    return seeds.length === 0 ? null : this.#ctx.random.pick(seeds)
  }

  #announce(to: EndpointId, attemptsLeft: number): void {
    this.#gossip.exchangeWith(to, (agreed) => {
      const map = this.#map
      const next = agreed || attemptsLeft === 0 || map.peers.length === 0 ? null : this.#ctx.random.pick(map.peers)
      if (next !== null) return this.#announce(next, attemptsLeft - 1)
      map.isJoining = false
      if (agreed) this.#replyToAll((reply) => reply({ type: 'changed', node: this.#ctx.id, history: map.history }))
      // Report the outcome as unknown: no member acknowledged the join, but it is recorded here and gossip will still spread it.
      else this.#refuse('the node has recorded its join, but no ring member has confirmed it yet', true)
    })
  }
}
