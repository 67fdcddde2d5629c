/** Which group has which part, and since which change. The controller makes it; clients keep a copy, and groups know what is theirs. */
import type { EndpointId } from '../../machine/contract.ts'
import { isCount } from '../led/shapes.ts'
import { assign, type Part, type Placement, partsOf, partWith } from './placement.ts'

export interface PlacedPart extends Part {
  readonly group: string
}

export interface ShardMap {
  /** Grows with each change. 0: there is none yet. */
  readonly version: number
  /** Those that may have parts. */
  readonly groups: readonly string[]
  /** In the order of their places. */
  readonly parts: readonly PlacedPart[]
}

export const NO_MAP: ShardMap = { version: 0, groups: [], parts: [] }

/** Before anything has moved. */
export function firstMap(placement: Placement, groups: readonly string[]): ShardMap {
  const parts = partsOf(placement)
  const owners = assign(
    placement,
    parts.map(({ from }) => ({ from, group: null })),
    groups,
  )
  return { version: 1, groups, parts: parts.map((part, i) => ({ ...part, group: owners[i] ?? '' })) }
}

export function partAt(map: ShardMap, place: string): PlacedPart | null {
  return partWith(map.parts, place)
}

/** Three nodes in turn are a group: `n1 n2 n3` are g1. */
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

/** The servers of a group follow from its name, so nobody has to be told those of a group that was added later. */
export function serversOf(group: string, replicas: number): readonly EndpointId[] {
  const before = (Number(group.slice(1)) - 1) * replicas
  return Array.from({ length: replicas }, (_, i) => `n${before + i + 1}`)
}

export function isShardMap(value: unknown): value is ShardMap {
  const { version, groups, parts } = (value ?? {}) as Partial<Record<keyof ShardMap, unknown>>
  const part = (one: unknown): boolean => {
    const { id, from, to, group } = (one ?? {}) as Partial<Record<keyof PlacedPart, unknown>>
    return [id, from, group].every((text) => typeof text === 'string') && (to === null || typeof to === 'string')
  }
  return (
    isCount(version) && Array.isArray(groups) && groups.every((one) => typeof one === 'string') && Array.isArray(parts) && parts.every(part)
  )
}
