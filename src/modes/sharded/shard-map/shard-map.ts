/** The shard map: a versioned assignment of shards to replica groups. The controller owns it, and clients cache it. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { isCount } from '../../../util/schema.ts'
import { assignShards, findShard, initialShards, type Placement, type Shard } from './placement.ts'

export interface AssignedShard extends Shard {
  readonly group: string
}

export interface ShardMap {
  /** Increases with every change; 0 means that there is no map yet. */
  readonly version: number
  /** The groups that may own shards. */
  readonly groups: readonly string[]
  /** The shards, sorted by position. */
  readonly parts: readonly AssignedShard[]
}

export const EMPTY_SHARD_MAP: ShardMap = { version: 0, groups: [], parts: [] }

export function initialShardMap(placement: Placement, groups: readonly string[]): ShardMap {
  const parts = initialShards(placement)
  const owners = assignShards(
    placement,
    parts.map(({ from }) => ({ from, group: null })),
    groups,
  )
  return { version: 1, groups, parts: parts.map((shard, i) => ({ ...shard, group: owners[i] ?? '' })) }
}

export function shardAt(map: ShardMap, position: string): AssignedShard | null {
  return findShard(map.parts, position)
}

/** Divides the nodes into replica groups of `replicas` consecutive nodes: with 3, `n1 n2 n3` form g1. */
export function groupsOf(nodes: readonly EndpointId[], replicas: number): ReadonlyMap<string, readonly EndpointId[]> {
  const groups = new Map<string, EndpointId[]>()
  for (const node of nodes) {
    const group = groupOf(node, replicas)
    groups.set(group, [...(groups.get(group) ?? []), node])
  }
  return groups
}

export function groupOf(node: EndpointId, replicas: number): string {
  return `g${Math.floor((Number(node.slice(1)) - 1) / replicas) + 1}`
}

/** Returns a group's server ids, computed from its name alone, so that a group added later needs no discovery. */
export function serversOf(group: string, replicas: number): readonly EndpointId[] {
  const before = (Number(group.slice(1)) - 1) * replicas
  return Array.from({ length: replicas }, (_, i) => `n${before + i + 1}`)
}

export function isShardMap(value: unknown): value is ShardMap {
  const { version, groups, parts } = (value ?? {}) as Partial<Record<keyof ShardMap, unknown>>
  const shard = (item: unknown): boolean => {
    const { id, from, to, group } = (item ?? {}) as Partial<Record<keyof AssignedShard, unknown>>
    return [id, from, group].every((text) => typeof text === 'string') && (to === null || typeof to === 'string')
  }
  return (
    isCount(version) &&
    Array.isArray(groups) &&
    groups.every((item) => typeof item === 'string') &&
    Array.isArray(parts) &&
    parts.every(shard)
  )
}
