/**
 * Chooses the nodes to which a client sends a request (Dynamo §6.4): the key's replicas, and then the rest of its preference list, each
 * nearest first. Suspected nodes come last. Until it has a membership map, the client uses any known node. With server-driven coordination,
 * every request goes to the load balancer.
 */

import type { EndpointId } from '../../../protocol/machine.ts'
import type { Random } from '../../../protocol/random.ts'
import { type SharedKnowledge, shared } from '../../../protocol/shared-knowledge.ts'
import type { ZoneDistances } from '../../shared/zone-distances.ts'
import { MAX_MEMBERSHIP_CHANGES, mergeHistories } from '../membership/history-parse-and-merge.ts'
import { buildRing } from '../ring/ring-builder.ts'
import type { Ring, RingChange } from '../ring/ring-types.ts'
import type { DynamoOptions } from '../settings.ts'
import type { Suspicions } from './suspicions.ts'

export const LOAD_BALANCER_ID: EndpointId = 'b0'

export class RequestRouter {
  #nodes: readonly EndpointId[]
  readonly #options: DynamoOptions
  readonly #distances: ZoneDistances
  readonly #random: Random
  readonly #suspicions: Suspicions
  #reachable: readonly EndpointId[] | null = null
  readonly #map: { history: readonly RingChange[]; ring: Ring | null }

  constructor(
    nodes: readonly EndpointId[],
    options: DynamoOptions,
    distances: ZoneDistances,
    random: Random,
    suspicions: Suspicions,
    knowledge?: SharedKnowledge,
  ) {
    this.#map = shared(knowledge, 'map', () => ({ history: [], ring: null }))
    this.#nodes = nodes
    this.#options = options
    this.#distances = distances
    this.#random = random
    this.#suspicions = suspicions
  }

  get digest(): string | null {
    return this.#map.ring?.digest ?? null
  }

  get needsMap(): boolean {
    return this.#options.coordination === 'client'
  }

  get reachableNodes(): readonly EndpointId[] {
    return [...new Set([...(this.#map.ring?.members ?? []), ...this.#nodes])].filter((node) => this.isReachable(node))
  }

  restrictTo(nodes: readonly EndpointId[] | null): void {
    this.#reachable = nodes
  }

  /** Adds running nodes to those that the client can contact, whether or not they are ring members. */
  addNodes(nodes: readonly EndpointId[]): void {
    const fresh = nodes.filter((id) => !this.#nodes.includes(id))
    if (fresh.length > 0) this.#nodes = [...this.#nodes, ...fresh]
  }

  isReachable(node: EndpointId): boolean {
    return node === LOAD_BALANCER_ID || this.#reachable === null || this.#reachable.includes(node)
  }

  /** Merges a node's membership history into the client's by set union, as the nodes do. */
  mergeHistory(changes: readonly RingChange[]): void {
    const history = mergeHistories(this.#map.history, changes)
    if (history.length === this.#map.history.length || history.length > MAX_MEMBERSHIP_CHANGES) return
    this.#map.history = history
    this.#map.ring = buildRing(history, this.#options, { distinct: true })
  }

  /** Returns the reachable nodes, best first. `key` is null for a request that concerns no key, and `isLocal` true for a local quorum. */
  candidatesFor(key: string | null, isLocal = false): readonly EndpointId[] {
    if (!this.needsMap) return [LOAD_BALANCER_ID]
    const all = this.#nodesFor(key)
    return this.#suspicions.order(this.#reachable === null ? all : all.filter((node) => this.isReachable(node)), isLocal)
  }

  #nodesFor(key: string | null): readonly EndpointId[] {
    const ring = this.#map.ring
    if (ring === null || ring.members.length === 0) return this.#distances.nearestFirst(this.#random.shuffle(this.#nodes))
    const members = key === null ? this.#distances.nearestFirst(this.#random.shuffle(ring.members)) : this.#listFor(ring, key)
    // Add the other known nodes, because the map may be so stale that all its members are gone.
    return [...members, ...this.#nodes.filter((id) => !members.includes(id))]
  }

  #listFor(ring: Ring, key: string): readonly EndpointId[] {
    const listed = ring.preferenceListOf(ring.partitionOf(key))
    if (this.#distances.zone === null) return listed
    const { n } = this.#options
    return [...this.#distances.nearestFirst(listed.slice(0, n)), ...this.#distances.nearestFirst(listed.slice(n))]
  }
}
