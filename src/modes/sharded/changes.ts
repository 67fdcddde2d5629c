/** What people may ask of the map, why some of it cannot be, and what it comes to. Nothing here is sent or kept. */
import type { Kept, Move, Reshape } from './kept.ts'
import type { Change } from './messages.ts'
import { assign, holds, isDirectory, type Placement, partsOf, placeNamed } from './placement.ts'
import type { PlacedPart } from './shard-map.ts'

/** What the controller goes by: `all`, the groups that there are, with keys or without. */
export interface Terms {
  readonly placement: Placement
  readonly all: readonly string[]
  /** How many servers are a group. */
  readonly replicas: number
}

type Asked = Pick<Change, 'f' | 'key' | 'value'>

/** Null: it can be done. */
export function whyNot({ map }: Kept, { f, key, value = '' }: Asked, { placement, all }: Terms): string | null {
  const { groups, parts } = map
  const noGroup = (name: string): string | null =>
    all.includes(name) ? null : `there is no group ${name}; the groups are ${all.join(' ')}`
  if (f === 'grow') {
    const why = noGroup(key)
    return why === null ? null : `${why}; to start the next one, type: add g${all.length + 1}`
  }
  if (f === 'drain') return noGroup(key) ?? (groups.length === 1 && groups.includes(key) ? `${key} is the last group with keys` : null)
  const part = parts.find(({ id }) => id === key)
  if (part === undefined) return noPart(key)
  switch (f) {
    case 'move':
      return noGroup(value) ?? (groups.includes(value) ? null : `${value} has no keys yet: add ${value} first`)
    case 'split':
      return whyNoSplit(part, value, placement)
    case 'merge':
      return whyNoMerge(part, value, parts, placement)
    default:
      return `the controller does not know ${f}`
  }
}

function noPart(id: string): string {
  return `there is no part ${id}; shards shows all parts`
}

function whyNoSplit(part: PlacedPart, at: string, placement: Placement): string | null {
  if (isDirectory(placement)) return `${part.id} is a single key, and a key cannot be cut`
  const place = placeNamed(at, placement)
  if (place === null) return `${at} is no place: with placement=${placement} a place is a number like 07`
  // A slot is the unit of a hash placement: a cut before the first one or behind the last would make a part without keys.
  const isBoundary = placement === 'range' || partsOf(placement).some(({ from }) => from === place)
  return isBoundary && holds(part, place) && place !== part.from ? null : `${part.id} does not have ${place} inside`
}

function whyNoMerge(part: PlacedPart, id: string, parts: readonly PlacedPart[], placement: Placement): string | null {
  const other = parts.find((one) => one.id === id)
  if (other === undefined) return noPart(id)
  if (isDirectory(placement)) return `with placement=${placement} each key is a part of its own`
  if (placement === 'mod') return 'with placement=mod neighbours belong to different groups, and stay apart'
  if (part.to !== other.from && other.to !== part.from) return `${part.id} and ${id} are not neighbours`
  return part.group === other.group
    ? null
    : `${part.id} is in ${part.group}, and ${id} in ${other.group}: move one of them first, with move ${id} ${part.group}`
}

/** What has to be done for it, of something that can be done. */
export function planned(kept: Kept, asked: Asked, { placement }: Terms): Kept {
  const { f, key, value = '' } = asked
  const { groups } = kept.map
  switch (f) {
    case 'move':
      return { ...kept, moves: [[key, value]] }
    case 'grow':
      return balanced(kept, [...new Set([...groups, key])].sort(byNumber), placement)
    case 'drain':
      return balanced(
        kept,
        groups.filter((group) => group !== key),
        placement,
      )
    default:
      return { ...kept, reshape: f === 'split' ? split(kept, key, placeNamed(value, placement)) : merge(kept, key, value) }
  }
}

/** `g2` before `g10`. */
function byNumber(a: string, b: string): number {
  return Number(a.slice(1)) - Number(b.slice(1))
}

function balanced(kept: Kept, groups: readonly string[], placement: Placement): Kept {
  const { map } = kept
  const owners = assign(placement, map.parts, groups)
  const moves = map.parts.flatMap(({ id, group }, i): readonly Move[] => (owners[i] === group ? [] : [[id, owners[i] ?? group]]))
  return { ...kept, map: { ...map, version: map.version + 1, groups }, moves }
}

function split({ map }: Kept, id: string, to: string | null): Reshape {
  return { f: 'part-split', id, next: newId(map.parts, 0), to }
}

/** The first of the two takes in the other one, in whatever order they are named. */
function merge({ map }: Kept, a: string, b: string): Reshape | null {
  const [first, last] = map.parts.filter(({ id }) => id === a || id === b)
  return first === undefined || last === undefined ? null : { f: 'part-merge', id: first.id, next: last.id, to: last.to }
}

/** The id of the part that comes as the `i`th, from 0. */
export function newId(parts: readonly PlacedPart[], i: number): string {
  return `p${parts.reduce((most, { id }) => Math.max(most, Number(id.slice(1))), -1) + 1 + i}`
}

/** The parts once it is done. */
export function reshaped(parts: readonly PlacedPart[], { f, id, next, to }: Reshape): readonly PlacedPart[] {
  return parts.flatMap((part) => {
    if (part.id === id)
      return f === 'part-merge'
        ? [{ ...part, to }]
        : [
            { ...part, to },
            { ...part, id: next, from: to ?? '' },
          ]
    return part.id === next ? [] : [part]
  })
}
