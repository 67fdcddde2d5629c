/** What a node does for a coordinator elsewhere: keep a copy, or hand out its own. */
import type { EndpointId } from '../../machine/contract.ts'
import { readEndpoint, readKey, readNull } from '../shape.ts'
import type { Answer, Body, Cause, House } from './house.ts'
import { serveKeepers, serveNodes } from './nodes-only.ts'
import { type OtherMap, otherMap } from './other-map.ts'
import { readCopy } from './shape.ts'
import type { Copy } from './versions.ts'

/** To one replica. */
export interface Replicate {
  readonly type: 'replicate'
  readonly key: string
  readonly copy: Copy
  /** The absent home that the receiver stands in for; null: it is a home itself. */
  readonly home: EndpointId | null
  /** With `durability=one`: this replica is the durable one. */
  readonly durable: boolean
  readonly cause: 'replicate' | 'read-repair'
  /** The map of who asks (`mapToTell`). */
  readonly map: string | null
}

/** `counts`: towards strict writes of so many answers at most. */
export type KeepAnswer =
  | { readonly type: 'replicated'; readonly other: OtherMap | null; readonly counts: number }
  | { readonly type: 'declined' }

/** To one replica. `asHome`: it is asked because it is a home, by the map of who asks. */
export interface Read {
  readonly type: 'read'
  readonly key: string
  readonly asHome: boolean
  /** The map of who asks (`mapToTell`). */
  readonly map: string | null
}

export interface Reading {
  readonly copy: Copy | null
  /** Who may have what this replica has not received; null when it has the partition whole. */
  readonly arriving: readonly EndpointId[] | null
  /** It counts towards reads of so many answers at most. */
  readonly counts: number
  /** It counts towards any sloppy read that finds nobody better. */
  readonly countsIfSloppy: boolean
}

export type ReadAnswer = Reading & { readonly type: 'copy'; readonly other: OtherMap | null }

/** Nodes that are named as having a partition instead; also more than are ever asked. */
export const MOST_SOURCES = 16

/** How a copy is kept: where its record must be durable before it counts; null for nowhere. */
export interface Kept {
  readonly stream: 'log' | 'bulk'
  readonly position: number | null
}

export function serveReplica(house: House): void {
  serveKeepers(house, 'replicate', (body, answer) => replicate(house, body, answer))
  serveNodes(house, 'read', (_from, body, answer) => {
    const key = readKey(body.key)
    if (key === undefined) {
      house.drop('malformed')
      return
    }
    const reading = body.asHome === true && !isHome(house, key) ? readElsewhere(house, key) : readHere(house, key)
    answer({ type: 'copy', ...reading, other: otherMap(house, key, body.map) } satisfies ReadAnswer)
  })
}

function replicate(house: House, body: Body, answer: Answer): void {
  const [key, copy, home] = [readKey(body.key), readCopy(body.copy), readNull(body.home, readEndpoint)]
  if (key === undefined || copy === undefined || copy.versions.length === 0 || home === undefined) {
    house.drop('malformed')
    return
  }
  const cause = body.cause === 'read-repair' ? 'read-repair' : 'replicate'
  const kept = keep(house, key, copy, home, cause, body.durable === true)
  if (kept === null) answer({ type: 'declined' } satisfies KeepAnswer)
  else {
    const [other, counts] = [otherMap(house, key, body.map), countsInWrites(house, key)]
    answer({ type: 'replicated', other, counts } satisfies KeepAnswer, kept.position, kept.stream)
  }
}

/** Of how many answers a strict write of the key may ask at most, for this node to be one of them. */
export function countsInWrites({ membership, transfers }: House, key: string): number {
  return transfers.countsInWritesUpTo(membership.ring.partitionOf(key))
}

function isHome({ membership, id }: House, key: string): boolean {
  return membership.ring.homes(membership.ring.partitionOf(key)).includes(id)
}

/** As an own copy, or as a hint for `home`. Null: no hint may be kept. */
export function keep(house: House, key: string, copy: Copy, home: EndpointId | null, cause: Cause, durable: boolean): Kept | null {
  const { ring } = house.membership
  // Without a map, it would know nobody to hand it to: a node that left and lost its disk is still asked by those who do not know.
  if (ring.members.length === 0) return null
  // Views differ: whom the coordinator takes for a stand-in may know that it is a home.
  if (home === null || home === house.id || isHome(house, key)) {
    return { stream: 'log', position: house.copies.take(key, copy, cause, durable) }
  }
  const { kept, position } = house.hints.add(home, key, copy)
  if (!kept) return null
  return { stream: 'bulk', position: house.options.durability === 'all' || durable ? position : null }
}

/** What this node answers to a read: its own copy and what it keeps for others. */
export function readHere(house: House, key: string): Reading {
  const { membership, transfers } = house
  const partition = membership.ring.partitionOf(key)
  // Others may name it by a map that it has not heard of, or by one that is over. That it has nothing then proves nothing.
  const keeps = isHome(house, key) || (membership.wasHome(key) && !transfers.hasHandedOver(partition))
  if (!keeps) return readElsewhere(house, key)
  const arriving = transfers.arriving(partition)?.slice(0, MOST_SOURCES) ?? null
  const [counts, countsIfSloppy] = [transfers.countsUpTo(partition), transfers.countsIfSloppy(partition)]
  return { copy: copyHere(house, key), arriving, counts, countsIfSloppy }
}

/** What it answers as a home that it is none of: it may have handed over what it kept, or have had nothing yet. The homes it knows have it. */
function readElsewhere(house: House, key: string): Reading {
  const { ring } = house.membership
  const homes = ring.homes(ring.partitionOf(key)).slice(0, MOST_SOURCES)
  return { copy: copyHere(house, key), arriving: homes, counts: 0, countsIfSloppy: true }
}

/** Null if there is none. */
export function copyHere(house: House, key: string): Copy | null {
  const own = house.copies.get(key)
  const hinted = house.hints.of(key)
  if (hinted === null) return own
  return house.copies.settled(key, own === null ? hinted : house.versioning.merge(own, hinted))
}
