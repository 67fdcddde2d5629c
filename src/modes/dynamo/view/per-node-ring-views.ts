/** Each node's view of the ring for health prediction, with the partitions grouped by replica set. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { FaultView, Settings } from '../../../protocol/mode.ts'
import { formatMembershipHistory } from '../ring/membership-history.ts'
import type { PartitionedRing } from '../ring/ring-builder.ts'
import { parseDynamoOptions } from '../settings.ts'
import { asDynamoStatus, mergedHistoryOf } from './inspect-reply-types.ts'
import { cachedRingOf } from './ring-from-statuses.ts'

export interface RingView {
  readonly ring: PartitionedRing
  /** Partitions grouped by replica set. They share the same health, and there are far fewer groups than partitions. */
  readonly groups: readonly { readonly replicas: readonly EndpointId[]; readonly names: readonly string[] }[]
}

/**
 * Returns the ring as each node sees it. For a node without a status, assumes the other nodes' merged membership, or else the initial
 * membership.
 */
export function ringViewsOf({ members, nodes, settings }: FaultView): ReadonlyMap<EndpointId, RingView> {
  const reports = nodes.flatMap(({ id, status }) => {
    const parsed = asDynamoStatus(status)
    return parsed === null ? [] : [{ id, status: parsed }]
  })
  const own = new Map(reports.map(({ id, status }) => [id, status.history]))
  const merged = reports.length === 0 ? null : formatMembershipHistory(mergedHistoryOf(reports.map(({ status }) => status)))
  return new Map(members.map((id) => [id, cachedRingViewOf(own.get(id) ?? merged ?? initialHistoryText(id, members, settings), settings)]))
}

function initialHistoryText(id: EndpointId, members: readonly EndpointId[], settings: Settings): string {
  const group = parseDynamoOptions(settings).founders?.find((candidate) => candidate.includes(id))
  return (group ?? members).join(' ')
}

/** Caches the view built from each ring. The map is weak, so an entry goes away when its ring leaves the ring cache. */
const viewOfRing = new WeakMap<PartitionedRing, RingView>()

export function cachedRingViewOf(history: string, settings: Settings): RingView {
  const ring = cachedRingOf(history, settings)
  return viewOfRing.getOrInsertComputed(ring, () => groupPartitions(ring))
}

function groupPartitions(ring: PartitionedRing): RingView {
  const groups = new Map<string, { replicas: readonly EndpointId[]; names: string[] }>()
  for (let partition = 0; partition < ring.partitions; partition++) {
    const replicas = ring.replicasOf(partition)
    const group = [...replicas].sort().join()
    const existing = groups.get(group)
    if (existing === undefined) groups.set(group, { replicas, names: [ring.nameOf(partition)] })
    else existing.names.push(ring.nameOf(partition))
  }
  return { ring, groups: [...groups.values()] }
}
