/** Turns tasks and shards into panels. The modes' pictures use them, and so does the renderer for a run that recorded no picture. */
import { plural } from '../util/plural.ts'
import type { JobProgress, ShardLayout, TaskProgress } from './display-types.ts'
import type { PictureItem, PicturePanel } from './public/types.ts'

const MAX_ROW_ITEMS = 16
const TASK_STYLES = { waits: 'dim', runs: 'strong', done: 'good', lost: 'bad' } as const

/** Has a row for each kind of task. */
export function taskPanel({ about, tasks }: JobProgress): PicturePanel {
  const kinds = Map.groupBy(tasks, ({ name }) => name.split(' ')[0] ?? '')
  return { title: about, rows: [...kinds].map(([label, ofKind]) => ({ label, items: limited(ofKind.map(taskItem)) })) }
}

function taskItem({ name, state, attempts }: TaskProgress): PictureItem {
  return { text: `${name.split(' ').at(-1)}: ${attemptsText(attempts)}`, style: TASK_STYLES[state], tentative: state !== 'done' }
}

export function attemptsText(attempts: TaskProgress['attempts']): string {
  return attempts.map(([node, outcome]) => `${outcome === 'running' ? 'runs' : outcome} on ${node}`).join(', ') || 'waits'
}

/** Has a row for each group. `ids` names the shards, whose numbers are out of order after a split. */
export function shardPanel(
  { groups, owners, moving }: ShardLayout,
  ids: readonly string[] = owners.map((_, at) => `p${at}`),
): PicturePanel {
  const destinations = new Map(moving)
  const rows = groups.map(({ name }, group) => {
    const shards = ids.flatMap((id, at) => (owners[at] === group ? [{ id, to: groups[destinations.get(at) ?? group]?.name ?? name }] : []))
    const byDestination = [...Map.groupBy(shards, ({ to }) => to)].sort(([a], [b]) => Number(a === name) - Number(b === name))
    const items = byDestination.flatMap(([to, some]) =>
      rangesOf(some.map(({ id }) => id)).map((text) =>
        to === name ? { text, colour: group + 4 } : { text: `${text} → ${to}`, tentative: true },
      ),
    )
    return { label: name, items: limited(items), note: plural(shards.length, 'shard') }
  })
  return { title: 'Shards', rows }
}

/** Joins consecutive ids, as in `p0–p31`. */
function rangesOf(ids: readonly string[]): readonly string[] {
  const ranges: [first: string, last: string][] = []
  for (const id of ids) {
    const range = ranges.at(-1)
    if (range !== undefined && Number(range[1].slice(1)) + 1 === Number(id.slice(1))) range[1] = id
    else ranges.push([id, id])
  }
  return ranges.map(([first, last]) => (first === last ? first : `${first}–${last}`))
}

function limited(items: readonly PictureItem[]): readonly PictureItem[] {
  return items.length > MAX_ROW_ITEMS ? [...items.slice(0, MAX_ROW_ITEMS - 1), '…'] : items
}
