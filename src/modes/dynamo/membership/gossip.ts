/** Gossips the membership history with random peers (Dynamo §4.8.1), and sometimes with a seed node to prevent split rings (§4.8.2). */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeContext } from '../core/node-context.ts'
import { servePeers } from '../rpc/peer-handler-registration.ts'
import { parseMembershipChanges } from './history-parse-and-merge.ts'
import type { MembershipMap } from './membership-map.ts'

/** On average, one in this many gossip rounds goes to a seed. */
const SEED_ROUNDS = 4
/** Jitter as a fraction of the gossip interval, so that nodes do not synchronise. */
const JITTER = 0.1
const TIMEOUT_US = 1_000_000

export class Gossip {
  readonly #ctx: NodeContext
  readonly #map: MembershipMap
  readonly #founders: readonly EndpointId[]

  constructor(ctx: NodeContext, map: MembershipMap, founders: readonly EndpointId[]) {
    this.#ctx = ctx
    this.#map = map
    this.#founders = founders
    map.onBegin(() => {
      // Gossip at once: the membership may have changed while this node was down.
      this.gossipNow()
      this.#scheduleRound(ctx.random.next())
    })
    servePeers(ctx, 'gossip', (_from, body, reply) => {
      reply({ type: 'gossip', history: body.digest === map.digest ? null : map.history }, map.position)
    })
    servePeers(ctx, 'gossip-take', (from, body, reply) => {
      if (this.#mergeHistory(from, body.history)) reply({ type: 'gossip-taken', digest: map.digest }, map.position)
      else reply({ type: 'gossip-taken', digest: null })
    })
  }

  gossipNow(): void {
    const peer = this.#pickPeer()
    if (peer !== null) this.exchangeWith(peer)
  }

  /** Reconciles histories with `peer`. `done` reports whether the peer has all of this node's changes afterwards. */
  exchangeWith(peer: EndpointId, done: (agreed: boolean) => void = () => {}): void {
    const ctx = this.#ctx
    const map = this.#map
    ctx.count('gossip-rounds')
    // Never gossip a membership map that is not durable yet, since a crash could undo it.
    ctx.whenDurable(map.position, () => {
      ctx.call(peer, { type: 'gossip', digest: map.digest }, TIMEOUT_US, (reply) => {
        if (reply === null) return done(false)
        if (reply.history === null) {
          map.isShared = true
          return done(true)
        }
        if (!this.#mergeHistory(peer, reply.history)) return done(false)
        this.#push(peer, done)
      })
    })
  }

  #push(peer: EndpointId, done: (agreed: boolean) => void): void {
    const ctx = this.#ctx
    const map = this.#map
    ctx.whenDurable(map.position, () => {
      ctx.call(peer, { type: 'gossip-take', history: map.history }, TIMEOUT_US, (reply) => {
        const isTaken = typeof reply?.digest === 'string'
        map.isShared ||= isTaken
        done(isTaken)
      })
    })
  }

  #mergeHistory(peer: EndpointId, raw: unknown): boolean {
    const history = parseMembershipChanges(raw)
    if (history === null) {
      this.#ctx.drop('bad-history')
      return false
    }
    const before = this.#map.history
    const isMerged = this.#map.merge(history)
    if (this.#map.history !== before) this.#map.toldBy = peer
    return isMerged
  }

  #scheduleRound(intervalFraction: number): void {
    const { options, random } = this.#ctx
    const interval = options.gossipUs * (intervalFraction + JITTER * (2 * random.next() - 1))
    this.#ctx.after('gossip', interval, () => {
      this.#scheduleRound(1)
      this.gossipNow()
    })
  }

  /** Picks a random peer or seed node to gossip with. Returns null if no peer is known, or if this node has never joined. */
  #pickPeer(): EndpointId | null {
    const { id, random } = this.#ctx
    if (this.#map.history.length === 0) return null
    const { peers, history, ring } = this.#map
    // The ring is empty if all members left concurrently. In that case gossip with the former members.
    const others = ring.members.length > 0 ? peers : [...new Set(history.map(({ node }) => node))].filter((node) => node !== id)
    // A seed node is usable if it is a member, or if it is missing from the history and so may be in a separate ring. A seed that has left
    // is skipped.
    const isUsable = (seed: EndpointId): boolean => seed !== id && (peers.includes(seed) || !history.some(({ node }) => node === seed))
    const all = this.#ctx.options.seeds ?? this.#founders
    const usableSeeds = all.filter(isUsable)
    // A seed node that left and then lost its disk may know no peer, and no member will contact it. Such a node gossips with the initial
    // members.
    const isIsolatedSeed = others.length === 0 && usableSeeds.length === 0 && all.includes(id)
    const seeds = isIsolatedSeed ? this.#founders.filter(isUsable) : usableSeeds
    if (seeds.length > 0 && (others.length === 0 || random.chance(1 / SEED_ROUNDS))) return random.pick(seeds)
    return others.length === 0 ? null : random.pick(others)
  }
}
