/** Load-balancing efficiency and metadata size of a ring: the two axes of Figure 8 in the Dynamo paper (§6.2). */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { PartitionedRing } from './ring-builder.ts'

export interface RingBalance {
  /** Mean load divided by maximum load, counting all N replicas. A perfectly even ring has 1. */
  readonly efficiency: number
  readonly worst: number
  readonly tokenCount: number
}

/** Returns each member's fraction of all copies, assuming that keys are uniformly distributed. */
export function loadsOf(ring: PartitionedRing): ReadonlyMap<EndpointId, number> {
  const loads = new Map<EndpointId, number>(ring.members.map((node) => [node, 0]))
  let total = 0
  for (let partition = 0; partition < ring.partitions; partition++) {
    const width = ring.widthOf(partition)
    for (const node of ring.replicasOf(partition)) {
      loads.set(node, (loads.get(node) ?? 0) + width)
      total += width
    }
  }
  return total === 0 ? loads : new Map([...loads].map(([node, load]) => [node, load / total]))
}

export function balanceOf(ring: PartitionedRing): RingBalance {
  const max = Math.max(0, ...loadsOf(ring).values())
  const mean = 1 / Math.max(1, ring.members.length)
  return { efficiency: max === 0 ? 1 : mean / max, worst: max / mean, tokenCount: ring.tokenCount }
}
