/**
 * Tracks the partitions that a node holds incompletely after a ring change or a disk loss: which nodes may have the missing data, and when
 * the node may count towards a read quorum again. A read of R replicas must see every write that more than N - R replicas acknowledged. A
 * replica that comes back empty may have acknowledged such a write. So it counts only after it has merged the data of R other replicas, at
 * least one of which has that write. With N=3 and R=2 it needs both others, since either one alone may have missed the write. See also
 * membership-agreement.ts.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import { readCount, readList, readPair, readText } from '../../../util/schema.ts'
import { readEndpoint } from '../../shared/message-field-schemas.ts'
import type { PartitionedRing } from '../ring/ring-builder.ts'

export interface IncompletePartition {
  /** Nodes that may have the missing data, former replicas first. */
  readonly sources: readonly EndpointId[]
  /**
   * The nodes already fetched from, each with the largest R for which its replies counted at that time. The value is 0 if the node lacked
   * data or was given up on.
   */
  readonly merged: ReadonlyMap<EndpointId, number>
  /**
   * Nodes that may answer reads in this node's place: the other replicas, or those of the previous ring. Replicas of older rings may be
   * stale, so they are left out.
   */
  readonly substitutes: readonly EndpointId[]
}

/** The partitions that this node has not fully received, by partition name. */
export type IncompletePartitions = ReadonlyMap<string, IncompletePartition>

const MAX_PARTITIONS = 16_384
const MAX_SOURCES = 256
const NONE_MERGED: IncompletePartition['merged'] = new Map()

export function unmergedSources({ sources, merged }: IncompletePartition): readonly EndpointId[] {
  return sources.filter((node) => !merged.has(node))
}

/**
 * Returns the largest read quorum size (R) for which this node's reply counts, or 0. To count for R, it must have fetched from R nodes that
 * themselves count for R.
 */
export function maxReadQuorumOf({ merged, substitutes }: IncompletePartition): number {
  for (let r = Math.min(merged.size, substitutes.length); r > 0; r--) {
    let counted = 0
    for (const node of substitutes) if ((merged.get(node) ?? 0) >= r) counted++
    if (counted >= r) return r
  }
  return 0
}

/**
 * Whether the partition was fetched from a node that had all of it. That suffices for a sloppy-quorum read, which counts even empty
 * fallback nodes.
 */
export function hasMergedCompleteSource({ merged }: IncompletePartition): boolean {
  for (const maxR of merged.values()) if (maxR > 0) return true
  return false
}

export function hasNoCompleteSource(entry: IncompletePartition): boolean {
  return entry.sources.every((node) => entry.merged.has(node)) && !hasMergedCompleteSource(entry)
}

/**
 * Returns the partitions that node `id` holds incompletely under the new ring: those it newly replicates, and those that were incomplete
 * before. With strategy 1, a partition can span several old ones, and must then be fetched from the replicas of each.
 */
export function incompleteAfterRingChange(
  id: EndpointId,
  before: PartitionedRing,
  after: PartitionedRing,
  incomplete: IncompletePartitions,
): IncompletePartitions {
  const found = new Map<string, IncompletePartition>()
  if (before.members.length === 0) return found
  for (let partition = 0; partition < after.partitions; partition++) {
    const isReplica = after.replicasOf(partition).includes(id)
    /**
     * Maps each node that may have data to the largest R for which it counted when fetched from, or to null if not fetched yet. Across
     * several old partitions, the minimum applies.
     */
    const sources = new Map<EndpointId, number | null>()
    /** The nodes that may answer reads in this node's place for every old partition that overlaps this one. Null if no data is missing. */
    let substitutes = null as readonly EndpointId[] | null
    const add = (node: EndpointId, maxR: number | null): void => {
      const previous = sources.get(node)
      if (node !== id)
        sources.set(node, previous === undefined ? maxR : previous === null || maxR === null ? null : Math.min(previous, maxR))
    }
    for (const old of overlappingPartitions(before, after, partition)) {
      const entry = incomplete.get(before.nameOf(old))
      // Carry over the old partition's sources even if this node is no longer a replica, because it must remember that its data is
      // incomplete.
      for (const node of entry?.sources ?? []) add(node, entry?.merged.get(node) ?? null)
      const replicas = before.replicasOf(old)
      const isNew = isReplica && !replicas.includes(id)
      if (isNew) for (const node of replicas) add(node, null)
      const eligible = isNew ? replicas : entry?.substitutes
      if (eligible !== undefined) substitutes = substitutes?.filter((node) => eligible.includes(node)) ?? eligible
    }
    if (sources.size === 0) continue
    const entry = toIncompletePartition(sources, substitutes ?? [], after.replicasOf(partition))
    if (unmergedSources(entry).length > 0 || hasNoCompleteSource(entry)) found.set(after.nameOf(partition), entry)
  }
  return found
}

/** Describes a partition whose data is entirely on the given replicas, with nothing on this node. */
export function heldOnlyBy(replicas: readonly EndpointId[]): IncompletePartition {
  return { sources: replicas, merged: NONE_MERGED, substitutes: replicas }
}

/**
 * Marks all partitions that `id` does not replicate as incomplete, for a node that skipped a version of the ring. Example: n1 and n2 leave
 * concurrently, so a partition moves from n1 to n2 and on to n3. If n2 saw its own leave first, it never was a replica. It must refer n3 to
 * n1, or n3 would conclude that the partition is empty.
 */
export function unownedPartitions(id: EndpointId, ring: PartitionedRing): IncompletePartitions {
  const found = new Map<string, IncompletePartition>()
  for (let partition = 0; partition < ring.partitions; partition++) {
    const sources = ring.replicasOf(partition)
    if (!sources.includes(id)) found.set(ring.nameOf(partition), { sources, merged: NONE_MERGED, substitutes: [] })
  }
  return found
}

/**
 * After a disk loss, marks every partition as missing, even those that this node no longer replicates. The sources are the current and
 * earlier replicas.
 */
export function incompleteAfterDiskLoss(
  id: EndpointId,
  ring: PartitionedRing,
  earlier: readonly PartitionedRing[] = [],
): IncompletePartitions {
  const found = new Map<string, IncompletePartition>()
  for (let partition = 0; partition < ring.partitions; partition++) {
    const replicas = ring.replicasOf(partition).filter((node) => node !== id)
    const former = earlier.flatMap((old) => overlappingPartitions(old, ring, partition).flatMap((part) => old.replicasOf(part)))
    const sources = [...new Set([...former, ...replicas])].filter((node) => node !== id)
    if (sources.length > 0) found.set(ring.nameOf(partition), { ...heldOnlyBy(replicas), sources })
  }
  return found
}

/** Whether a node that lost its disk has not recovered any partition yet. Its membership map may then be the outdated initial one. */
export function hasRecoveredNothing(id: EndpointId, ring: PartitionedRing, incomplete: IncompletePartitions): boolean {
  const shared = Array.from({ length: ring.partitions }, (_, partition) => partition).filter((partition) => {
    const replicas = ring.replicasOf(partition)
    return replicas.length > 1 && replicas.includes(id)
  })
  return ring.members.length === 0 || (shared.length > 0 && shared.every((partition) => incomplete.has(ring.nameOf(partition))))
}

function toIncompletePartition(
  found: ReadonlyMap<EndpointId, number | null>,
  eligible: readonly EndpointId[],
  replicas: readonly EndpointId[],
): IncompletePartition {
  const nodes = [...found.keys()]
  const sources = [...nodes.filter((node) => !replicas.includes(node)), ...nodes.filter((node) => replicas.includes(node))]
  return {
    sources,
    substitutes: sources.filter((node) => eligible.includes(node)),
    merged: new Map([...found].flatMap(([node, maxR]): [EndpointId, number][] => (maxR === null ? [] : [[node, maxR]]))),
  }
}

function overlappingPartitions(before: PartitionedRing, after: PartitionedRing, partition: number): readonly number[] {
  if (before.partitions === after.partitions && before.nameOf(partition) === after.nameOf(partition)) return [partition]
  const end = after.endOf(partition)
  const start = after.endOf((partition + after.partitions - 1) % after.partitions)
  const spansRing = after.partitions === 1
  const found: number[] = []
  for (let old = 0; old < before.partitions; old++) {
    const oldEnd = before.endOf(old)
    const oldStart = before.endOf((old + before.partitions - 1) % before.partitions)
    // Two arcs (a, b] overlap if either contains the end of the other.
    if (spansRing || before.partitions === 1 || isWithin(oldEnd, start, end) || isWithin(end, oldStart, oldEnd)) found.push(old)
  }
  return found
}

/** Whether `position` lies in the clockwise arc (start, end]. */
function isWithin(position: number, start: number, end: number): boolean {
  return start < end ? position > start && position <= end : position > start || position <= end
}

export function encodeIncompletePartitions(incomplete: IncompletePartitions): unknown {
  return [...incomplete].map(([name, { sources, merged, substitutes }]) => [name, [...sources], [...merged], [...substitutes]])
}

/**
 * Parses the incomplete partitions in a log record, or returns undefined if malformed. Also accepts two older formats: `sources` alone, and
 * entries without `substitutes`.
 */
export function parseIncompletePartitions(raw: unknown): IncompletePartitions | undefined {
  const read = readList(raw, parseIncompletePartition, MAX_PARTITIONS)
  return read === undefined ? undefined : new Map(read)
}

function parseIncompletePartition(raw: unknown): readonly [string, IncompletePartition] | undefined {
  if (!Array.isArray(raw)) return undefined
  const [name, sources, merged] = [readText(raw[0]), readList(raw[1], readEndpoint, MAX_SOURCES), parseMerged(raw[2] ?? [])]
  const substitutes = readList(raw[3] ?? raw[1], readEndpoint, MAX_SOURCES)
  if (name === undefined || sources === undefined || merged === undefined || substitutes === undefined) return undefined
  return [name, { sources, merged: new Map(merged), substitutes }]
}

function parseMerged(raw: unknown): readonly (readonly [EndpointId, number])[] | undefined {
  return readList(raw, (item) => readPair(item, readEndpoint, readCount), MAX_SOURCES)
}
