/**
 * Partitions that are not whole at a node, since the map has changed or its disk was lost: who may have what is missing, and when that
 * is enough to be counted again. Pure.
 *
 * A read of R homes must see every write that more than N - R homes acknowledged. A home that comes back empty may have been one of them,
 * so it counts towards such a read once it has merged R others: any R of them meet the rest of every such write. With N=3 and R=2 that is
 * both of the others; one alone may be the very home that the write had missed. Who had the same map meanwhile is in witnesses.ts.
 */
import type { EndpointId } from '../../machine/contract.ts'
import { readCount, readEndpoint, readList, readPair, readText } from '../shape.ts'
import type { WholeRing } from './ring/build.ts'

/** One partition that is not whole here. */
export interface Arrival {
  /** Nodes that may have what is missing. Those that keep it no more come first. */
  readonly sources: readonly EndpointId[]
  /**
   * Sources of which all that they had is here, each with the largest R it counted for itself at that time. 0: it was not whole either, or
   * it is gone for good.
   */
  readonly merged: ReadonlyMap<EndpointId, number>
  /**
   * Sources of which each may answer a read in the place of this node: they were homes until it became one, or are homes beside it. Who
   * kept the partition under an even older map may have missed what was written between the two.
   */
  readonly inPlace: readonly EndpointId[]
}

/** By the partition's name. */
export type Arrivals = ReadonlyMap<string, Arrival>

const MOST_PARTITIONS = 16_384
const MOST_SOURCES = 256
const NOBODY: Arrival['merged'] = new Map()

/** Of whom nothing has come yet. */
export function missing({ sources, merged }: Arrival): readonly EndpointId[] {
  return sources.filter((node) => !merged.has(node))
}

/** The largest R such that R of the sources are merged that counted for R themselves; 0: it counts towards no read. */
export function countsUpTo({ merged, inPlace }: Arrival): number {
  const counted = inPlace.flatMap((node) => merged.get(node) ?? []).sort((a, b) => b - a)
  const short = counted.findIndex((most, i) => most < i + 1)
  return short < 0 ? counted.length : short
}

/** All that one whole source had is here. That is enough for a sloppy read, which counts stand-ins that need not have had anything. */
export function hasMetOne({ merged }: Arrival): boolean {
  return [...merged.values()].some((most) => most > 0)
}

/** Every source was asked, and none of them was whole. */
export function isWithNobody(arrival: Arrival): boolean {
  return missing(arrival).length === 0 && !hasMetOne(arrival)
}

/**
 * What is not whole at `id` under the new map. A partition that was none of its own before has to come; one that had not arrived yet
 * still has; and what lay in several partitions (strategy 1) comes from the keepers of each.
 */
export function arrivalsAfter(id: EndpointId, before: WholeRing, now: WholeRing, arriving: Arrivals): Arrivals {
  const found = new Map<string, Arrival>()
  if (before.members.length === 0) return found
  for (let partition = 0; partition < now.partitions; partition++) {
    const isHome = now.homes(partition).includes(id)
    /** Up to which R each source counted when it was merged, the least of all parts; null: something of it has still to come. */
    const sources = new Map<EndpointId, number | null>()
    /** Who may answer for every part of it. Null: nothing of it has to come. */
    let inPlace = null as readonly EndpointId[] | null
    const add = (node: EndpointId, most: number | null): void => {
      const known = sources.get(node)
      if (node !== id) sources.set(node, known === undefined ? most : known === null || most === null ? null : Math.min(known, most))
    }
    for (const old of overlapping(before, now, partition)) {
      const arrival = arriving.get(before.nameOf(old))
      // Also who keeps it no longer must be able to tell that it never had it whole.
      for (const node of arrival?.sources ?? []) add(node, arrival?.merged.get(node) ?? null)
      const homes = before.homes(old)
      const isNew = isHome && !homes.includes(id)
      if (isNew) for (const node of homes) add(node, null)
      const able = isNew ? homes : arrival?.inPlace
      if (able !== undefined) inPlace = inPlace?.filter((node) => able.includes(node)) ?? able
    }
    if (sources.size === 0) continue
    const arrival = arrivalOf(sources, inPlace ?? [], now.homes(partition))
    if (missing(arrival).length > 0 || isWithNobody(arrival)) found.set(now.nameOf(partition), arrival)
  }
  return found
}

/** All of it is with these, who are its homes, and nothing is here. */
export function keptBy(homes: readonly EndpointId[]): Arrival {
  return { sources: homes, merged: NOBODY, inPlace: homes }
}

/**
 * All that `id` is no home of, for a node that has skipped a map. Say n1 and n2 leave at the same time. A partition goes from n1 to n2 by the map
 * without n1, and on to n3 by the map without both. n3 asks n2, which heard of its own leave first and so never was a home. If n2 did not say
 * that n1 has it, n3 would take nothing for all there is.
 */
export function keptElsewhere(id: EndpointId, ring: WholeRing): Arrivals {
  const found = new Map<string, Arrival>()
  for (let partition = 0; partition < ring.partitions; partition++) {
    const sources = ring.homes(partition)
    if (!sources.includes(id)) found.set(ring.nameOf(partition), { sources, merged: NOBODY, inPlace: [] })
  }
  return found
}

/** What is not whole at a node whose disk is gone: everything, also what it was a home of before. Its homes have it, and perhaps those by `earlier` maps. */
export function arrivalsAfterLoss(id: EndpointId, ring: WholeRing, earlier: readonly WholeRing[] = []): Arrivals {
  const found = new Map<string, Arrival>()
  for (let partition = 0; partition < ring.partitions; partition++) {
    const homes = ring.homes(partition).filter((node) => node !== id)
    const former = earlier.flatMap((old) => overlapping(old, ring, partition).flatMap((part) => old.homes(part)))
    const sources = [...new Set([...former, ...homes])].filter((node) => node !== id)
    if (sources.length > 0) found.set(ring.nameOf(partition), { ...keptBy(homes), sources })
  }
  return found
}

/** Whether a node that lost its disk has had nothing back yet: the map that it knows may be the founders', long out of date. */
export function hasNothing(id: EndpointId, ring: WholeRing, arriving: Arrivals): boolean {
  const shared = Array.from({ length: ring.partitions }, (_, partition) => partition).filter((partition) => {
    const homes = ring.homes(partition)
    return homes.length > 1 && homes.includes(id)
  })
  return ring.members.length === 0 || (shared.length > 0 && shared.every((partition) => arriving.has(ring.nameOf(partition))))
}

function arrivalOf(found: ReadonlyMap<EndpointId, number | null>, able: readonly EndpointId[], homes: readonly EndpointId[]): Arrival {
  const nodes = [...found.keys()]
  const sources = [...nodes.filter((node) => !homes.includes(node)), ...nodes.filter((node) => homes.includes(node))]
  return {
    sources,
    inPlace: sources.filter((node) => able.includes(node)),
    merged: new Map([...found].flatMap(([node, most]): [EndpointId, number][] => (most === null ? [] : [[node, most]]))),
  }
}

/** The partitions of the ring before that hold a part of this one. */
function overlapping(before: WholeRing, now: WholeRing, partition: number): readonly number[] {
  if (before.partitions === now.partitions && before.nameOf(partition) === now.nameOf(partition)) return [partition]
  const end = now.endOf(partition)
  const start = now.endOf((partition + now.partitions - 1) % now.partitions)
  const whole = now.partitions === 1
  const found: number[] = []
  for (let old = 0; old < before.partitions; old++) {
    const oldEnd = before.endOf(old)
    const oldStart = before.endOf((old + before.partitions - 1) % before.partitions)
    // Two arcs (a, b] meet if either holds the end of the other.
    if (whole || before.partitions === 1 || isWithin(oldEnd, start, end) || isWithin(end, oldStart, oldEnd)) found.push(old)
  }
  return found
}

/** Clockwise after `start` and not after `end`. */
function isWithin(position: number, start: number, end: number): boolean {
  return start < end ? position > start && position <= end : position > start || position <= end
}

export function showArrivals(arriving: Arrivals): unknown {
  return [...arriving].map(([name, { sources, merged, inPlace }]) => [name, [...sources], [...merged], [...inPlace]])
}

/** From a record. Undefined: it was written by nobody we know. Older records name the sources alone, or do not say who may answer in place. */
export function readArrivals(raw: unknown): Arrivals | undefined {
  const read = readList(raw, readArrival, MOST_PARTITIONS)
  return read === undefined ? undefined : new Map(read)
}

function readArrival(raw: unknown): readonly [string, Arrival] | undefined {
  if (!Array.isArray(raw)) return undefined
  const [name, sources, merged] = [readText(raw[0]), readList(raw[1], readEndpoint, MOST_SOURCES), readMerged(raw[2] ?? [])]
  const inPlace = readList(raw[3] ?? raw[1], readEndpoint, MOST_SOURCES)
  if (name === undefined || sources === undefined || merged === undefined || inPlace === undefined) return undefined
  return [name, { sources, merged: new Map(merged), inPlace }]
}

function readMerged(raw: unknown): readonly (readonly [EndpointId, number])[] | undefined {
  return readList(raw, (one) => readPair(one, readEndpoint, readCount), MOST_SOURCES)
}
