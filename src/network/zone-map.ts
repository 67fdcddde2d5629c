/** The zone of each endpoint of a running network. The health probe and services are in no zone, so their messages cross no distance. */
import { compareIds, endpointOf, isClient, isHelper, isNode } from '../protocol/endpoint-ids.ts'
import type { EndpointId } from '../protocol/machine.ts'
import { findDistance, type ZoneDistance, type ZoneLayout, zoneInLayout, zoneInTurn } from '../protocol/zones.ts'

export class ZoneMap {
  readonly layout: ZoneLayout
  readonly #zones = new Map<EndpointId, string>()

  constructor(layout: ZoneLayout) {
    this.layout = layout
  }

  /** Puts a new endpoint into its default zone. The helper processes of one kind take the zones in turn. */
  add(id: EndpointId): void {
    if (this.#zones.has(id)) return
    // Maelstrom numbers its nodes from 0. With the turns of other modes, n0 and n1 would share a zone, and the last zone be empty.
    const countsFromZero = isNode(id) && this.#zones.has('n0') && !this.layout.listed.has(id)
    if (countsFromZero) this.#zones.set(id, zoneInTurn(this.layout.names, Number(id.slice(1))))
    else if (isNode(id) || isClient(id)) this.#zones.set(id, zoneInLayout(this.layout, id))
    if (!isHelper(id)) return
    const earlier = [...this.#zones.keys()].filter((other) => other[0] === id[0])
    this.#zones.set(id, zoneInTurn(this.layout.names, earlier.length))
  }

  move(id: EndpointId, zone: string): void {
    this.#zones.set(id, zone)
  }

  remove(id: EndpointId): void {
    this.#zones.delete(id)
  }

  zoneOf(id: EndpointId): string | undefined {
    return this.#zones.get(endpointOf(id))
  }

  /** Returns the zone's nodes, helper processes and clients, in this order. */
  members(zone: string): readonly EndpointId[] {
    const ids = [...this.#zones].flatMap(([id, own]) => (own === zone ? [id] : []))
    return ids.sort((a, b) => Number(isClient(a)) - Number(isClient(b)) || compareIds(a, b))
  }

  /** Returns undefined unless the two are in different zones. */
  distance(from: EndpointId, to: EndpointId): ZoneDistance | undefined {
    const source = this.zoneOf(from)
    const destination = this.zoneOf(to)
    return source === undefined || destination === undefined ? undefined : findDistance(this.layout, source, destination)
  }
}
