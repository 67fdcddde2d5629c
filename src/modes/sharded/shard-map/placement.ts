/** Placement maps keys to shards, and shards to groups. Each key has a position (a string), and a shard is a range of positions. */
import { RING_SIZE, ringPositionOf } from '../../shared/ring-hash.ts'

export const PLACEMENTS = ['slots', 'mod', 'hash-range', 'range', 'directory', 'round-robin'] as const
export type Placement = (typeof PLACEMENTS)[number]

export interface Shard {
  readonly id: string
  /** The shard covers the positions [from, to); a null `to` means no upper bound. */
  readonly from: string
  readonly to: string | null
}

/** Number of hash slots that the keys are spread over. For comparison, Redis Cluster has 16,384. */
const SLOTS = 64
/** Number of hash buckets. Twelve buckets divide evenly among two, three or four groups. */
const HASH_BUCKETS = 12
const LETTERS = 'abcdefghijklmnopqrstuvwxyz'

/** Whether the controller records each key's group in a lookup table. Each key is then its own shard, created on its first write. */
export function isDirectoryPlacement(placement: Placement): boolean {
  return placement === 'directory' || placement === 'round-robin'
}

/** Returns the key's position: the string that is compared with the shards' bounds to find the key's shard. */
export function keyPosition(key: string, placement: Placement): string {
  const shard = shardNumberInKey(key)
  const named = shard === null ? undefined : initialShards(placement)[shard]
  if (named !== undefined) return named.from
  switch (placement) {
    case 'slots':
      return formatPosition(Math.floor((ringPositionOf(key) / RING_SIZE) * SLOTS))
    case 'hash-range':
      return formatPosition(Math.floor((ringPositionOf(key) / RING_SIZE) * HASH_BUCKETS))
    case 'mod':
      return formatPosition(bucketOf(key))
    case 'range':
      // Range placement orders keys without regard to case, like an alphabetical list of names.
      return key.toLowerCase()
    case 'directory':
    case 'round-robin':
      return key
  }
}

/** Parses a split point: a key under range placement, otherwise a slot number. Returns null if it is invalid. */
export function parseSplitPoint(text: string, placement: Placement): string | null {
  if (placement === 'range') return keyPosition(text, placement)
  return /^\d{1,2}$/.test(text) && !isDirectoryPlacement(placement) ? formatPosition(Number(text)) : null
}

/** Returns the key's hash bucket. A numeric key is its own hash, so that textbook examples such as 101 % 2 = 1 hold. */
function bucketOf(key: string): number {
  const isNumber = /^\d{1,15}$/.test(key)
  return (isNumber ? Number(key) : ringPositionOf(key)) % HASH_BUCKETS
}

function formatPosition(position: number): string {
  return String(position).padStart(2, '0')
}

/** The initial shards of each placement, cached because every lookup of a table row needs them. */
const initialShardCache = new Map<Placement, readonly Shard[]>()

export function initialShards(placement: Placement): readonly Shard[] {
  return initialShardCache.getOrInsertComputed(placement, () => createInitialShards(placement))
}

function createInitialShards(placement: Placement): readonly Shard[] {
  if (isDirectoryPlacement(placement)) return []
  const starts =
    placement === 'range'
      ? ['', ...LETTERS.slice(1)]
      : Array.from({ length: placement === 'slots' ? SLOTS : HASH_BUCKETS }, (_, i) => formatPosition(i))
  return starts.map((from, i) => ({ id: `p${i}`, from: i === 0 ? '' : from, to: starts[i + 1] ?? null }))
}

export function shardContains({ from, to }: Omit<Shard, 'id'>, position: string): boolean {
  return position >= from && (to === null || position < to)
}

/** Binary search for the shard that contains a position. The shards must be sorted and disjoint. */
export function findShard<P extends Omit<Shard, 'id'>>(shards: readonly P[], position: string): P | null {
  let low = 0
  let high = shards.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((shards[middle]?.from ?? '') <= position) low = middle + 1
    else high = middle
  }
  const shard = shards[low - 1]
  return shard !== undefined && shardContains(shard, position) ? shard : null
}

/** Returns the group that should own each shard. In the input, a shard's `group` is its current owner, or null if it has none. */
export function assignShards(
  placement: Placement,
  shards: readonly { readonly from: string; readonly group: string | null }[],
  groups: readonly string[],
): readonly string[] {
  const at = (i: number): string => groups[i] ?? groups[0] ?? ''
  switch (placement) {
    case 'mod':
      return shards.map(({ from }) => at(Number(from) % groups.length))
    case 'hash-range':
      return shards.map(({ from }) => at(Math.floor((Number(from) * groups.length) / HASH_BUCKETS)))
    case 'range':
      return shards.map((_, i) => at(Math.floor((i * groups.length) / shards.length)))
    default:
      return balanceWithMinimalMoves(
        shards.map(({ group }) => group),
        groups,
      )
  }
}

/** Spreads the shards evenly over the groups while moving as few as possible. */
function balanceWithMinimalMoves(owners: readonly (string | null)[], groups: readonly string[]): readonly string[] {
  const baseShare = Math.floor(owners.length / groups.length)
  let remainder = owners.length % groups.length
  const capacity = new Map(groups.map((group) => [group, baseShare]))
  const stays = owners.map((group) => {
    const left = group === null ? undefined : capacity.get(group)
    if (group === null || left === undefined) return null
    if (left === 0) {
      if (remainder === 0 || (capacity.get(`${group}+`) ?? 0) > 0) return null
      remainder--
      capacity.set(`${group}+`, 1)
      return group
    }
    capacity.set(group, left - 1)
    return group
  })
  const free = groups.flatMap((group) => Array.from({ length: capacity.get(group) ?? 0 }, () => group))
  const extra = groups.filter((group) => !capacity.has(`${group}+`)).slice(0, remainder)
  const open = [...free, ...extra]
  return stays.map((group) => group ?? open.shift() ?? groups[0] ?? '')
}

/** Matches the key under which a table row is stored, such as `users@p16/101` or `orders@p16/Europe,7`. */
const ROW_KEY = /^[a-z][a-z0-9_-]*@p(\d{1,3})\/[^/]*$/

export function shardNumberInKey(key: string): number | null {
  const part = ROW_KEY.exec(key)?.[1]
  return part === undefined ? null : Number(part)
}
