/** Validates requested changes of the shard map (move, grow, drain, split, merge) and plans their steps. All functions are pure. */
import { compareIds } from '../../../protocol/endpoint-ids.ts'
import type { MapChangeRequest } from '../messages.ts'
import {
  assignShards,
  initialShards,
  isDirectoryPlacement,
  type Placement,
  parseSplitPoint,
  shardContains,
} from '../shard-map/placement.ts'
import type { AssignedShard } from '../shard-map/shard-map.ts'
import type { ShardControllerState, ShardMove, ShardReshape } from './persistent-state.ts'

/** The cluster's static layout. `allGroups` includes the groups that own no shards. */
export interface ClusterLayout {
  readonly placement: Placement
  readonly allGroups: readonly string[]
  /** Number of servers in a group. */
  readonly replicas: number
}

type RequestedChange = Pick<MapChangeRequest, 'f' | 'key' | 'value'>

export function validateMapChange(
  { map }: ShardControllerState,
  { f, key, value = '' }: RequestedChange,
  { placement, allGroups }: ClusterLayout,
): string | null {
  const { groups, parts: shards } = map
  const checkGroup = (name: string): string | null =>
    allGroups.includes(name) ? null : `there is no group ${name}; the groups are ${allGroups.join(' ')}`
  if (f === 'grow') {
    const why = checkGroup(key)
    return why === null ? null : `${why}; to start the next one, type: add g${allGroups.length + 1}`
  }
  if (f === 'drain')
    return (
      checkGroup(key) ??
      (groups.length === 1 && groups.includes(key) ? `${key} is the only group that stores keys, so it cannot be drained` : null)
    )
  const shard = shards.find(({ id }) => id === key)
  if (shard === undefined) return noSuchShard(key)
  switch (f) {
    case 'move':
      return checkGroup(value) ?? (groups.includes(value) ? null : `${value} is not in use yet; type "add ${value}" first`)
    case 'split':
      return validateSplit(shard, value, placement)
    case 'merge':
      return validateMerge(shard, value, shards, placement)
    default:
      return `the controller does not know ${f}`
  }
}

function noSuchShard(id: string): string {
  return `there is no shard ${id}. To list the shards, type: shards`
}

function validateSplit(shard: AssignedShard, at: string, placement: Placement): string | null {
  if (isDirectoryPlacement(placement)) return `${shard.id} holds only one key, so it cannot be split`
  const position = parseSplitPoint(at, placement)
  if (position === null) return `${at} is not a position: with placement=${placement} a position is a number like 07`
  // Under hash placement a split must fall between two slots, or it would create a shard that can hold no key.
  const isBoundary = placement === 'range' || initialShards(placement).some(({ from }) => from === position)
  return isBoundary && shardContains(shard, position) && position !== shard.from
    ? null
    : `${shard.id} cannot be split at ${position}, because that position is not inside the shard`
}

function validateMerge(shard: AssignedShard, id: string, shards: readonly AssignedShard[], placement: Placement): string | null {
  const other = shards.find((candidate) => candidate.id === id)
  if (other === undefined) return noSuchShard(id)
  if (isDirectoryPlacement(placement))
    return `cannot merge shards, because placement=${placement} keeps each key in its own shard. Merging works with placement=range`
  if (placement === 'mod') return 'with placement=mod adjacent shards belong to different groups, so they cannot be merged'
  if (shard.to !== other.from && other.to !== shard.from) return `${shard.id} and ${id} are not adjacent, so they cannot be merged`
  return shard.group === other.group
    ? null
    : `${shard.id} is in ${shard.group}, and ${id} in ${other.group}, but only shards of the same group can be merged. First type: move ${id} ${shard.group}`
}

export function planMapChange(state: ShardControllerState, change: RequestedChange, { placement }: ClusterLayout): ShardControllerState {
  const { f, key, value = '' } = change
  const { groups } = state.map
  switch (f) {
    case 'move':
      return { ...state, moves: [[key, value]] }
    case 'grow':
      return planRebalance(state, [...new Set([...groups, key])].sort(compareIds), placement)
    case 'drain':
      return planRebalance(
        state,
        groups.filter((group) => group !== key),
        placement,
      )
    default:
      return { ...state, reshape: f === 'split' ? planSplit(state, key, parseSplitPoint(value, placement)) : planMerge(state, key, value) }
  }
}

function planRebalance(state: ShardControllerState, groups: readonly string[], placement: Placement): ShardControllerState {
  const { map } = state
  const owners = assignShards(placement, map.parts, groups)
  const moves = map.parts.flatMap(({ id, group }, i): readonly ShardMove[] => (owners[i] === group ? [] : [[id, owners[i] ?? group]]))
  return { ...state, map: { ...map, version: map.version + 1, groups }, moves }
}

function planSplit({ map }: ShardControllerState, id: string, to: string | null): ShardReshape {
  return { f: 'part-split', id, next: nextShardId(map.parts, 0), to }
}

/** Plans the merge of two shards. The lower shard absorbs the higher one, in whichever order they are named. */
function planMerge({ map }: ShardControllerState, a: string, b: string): ShardReshape | null {
  const [first, last] = map.parts.filter(({ id }) => id === a || id === b)
  return first === undefined || last === undefined ? null : { f: 'part-merge', id: first.id, next: last.id, to: last.to }
}

/** Returns the id for the `i`-th new shard, counted from 0. */
export function nextShardId(shards: readonly AssignedShard[], i: number): string {
  return `p${shards.reduce((max, { id }) => Math.max(max, Number(id.slice(1))), -1) + 1 + i}`
}

export function applyReshape(shards: readonly AssignedShard[], { f, id, next, to }: ShardReshape): readonly AssignedShard[] {
  return shards.flatMap((shard) => {
    if (shard.id === id)
      return f === 'part-merge'
        ? [{ ...shard, to }]
        : [
            { ...shard, to },
            { ...shard, id: next, from: to ?? '' },
          ]
    return shard.id === next ? [] : [shard]
  })
}
