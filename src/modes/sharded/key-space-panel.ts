/** Draws the key space as a bar of its groups. Once shards have moved, the first map is drawn above it, and the difference below. */
import type { PictureItem, PicturePanel, PictureRow } from '../../protocol/public/types.ts'
import type { ShardOptions } from './settings.ts'
import { initialShardMap, type ShardMap, shardAt } from './shard-map/shard-map.ts'

/** The shards are numbered above the bar if there are at most this many. A narrower part of a bar has no room for a text. */
const MAX_LABELLED_PARTS = 12

type Segment = Exclude<PictureItem, string>

export function keySpacePanel(map: ShardMap, { placement, groups }: ShardOptions): PicturePanel {
  const firstGroups = Array.from({ length: groups }, (_, at) => `g${at + 1}`)
  const firstMap = initialShardMap(placement, firstGroups)
  const now = map.parts.map(({ group }) => group)
  const first = map.parts.map(({ from }) => shardAt(firstMap, from)?.group ?? '')
  const hasMoved = now.map((group, at) => group !== first[at])
  const moved = hasMoved.filter(Boolean).length
  const ids = map.parts.map(({ id }): Segment => ({ text: id.slice(1), style: 'dim' }))
  const heading = ids.length <= MAX_LABELLED_PARTS ? [barOf('shard', ids)] : []
  if (moved === 0) return { title: 'The key space', rows: [...heading, barOf('group', now.map(groupSegment))] }
  const marks = hasMoved.map((isMoved): Segment => ({ text: '', style: isMoved ? 'strong' : 'dim' }))
  return {
    title: `The key space: ${moved} of ${now.length} shards have moved`,
    rows: [...heading, barOf('at first', first.map(groupSegment)), barOf('now', now.map(groupSegment)), barOf('moved', marks)],
  }
}

/** A group has the colour of its shaded area. */
function groupSegment(group: string): Segment {
  return { text: group, colour: Number(group.slice(1)) + 3 }
}

/** Joins equal neighbours. */
function barOf(label: string, shards: readonly Segment[]): PictureRow {
  const runs: { readonly segment: Segment; size: number }[] = []
  for (const segment of shards) {
    const run = runs.at(-1)
    if (run?.segment.text === segment.text && run.segment.style === segment.style) run.size++
    else runs.push({ segment, size: 1 })
  }
  const hasRoom = (size: number): boolean => size * MAX_LABELLED_PARTS >= shards.length
  return { label, items: runs.map(({ segment, size }) => ({ ...segment, text: hasRoom(size) ? segment.text : '', size })) }
}
