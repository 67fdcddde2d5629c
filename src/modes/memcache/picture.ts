/** The picture of memcache mode. The caches are look-aside (the paper's Figure 1), so the clients sit between them and the database. */
import type { Id, Picture, PictureArrow, PictureItem, PictureNode, World } from 'splitbrain/protocol'
import { cache } from './cache.ts'
import { client } from './client.ts'
import { database } from './database.ts'
import { staleEntries } from './guarantees.ts'
import { DATABASE, GUTTER, keyOfSlot, type Row } from './messages.ts'
import { clip, readers, sumOverCaches, waiters } from './view.ts'

const MAX_ITEMS = 6
/** With more caches, the links from the clients would hide the picture. */
const MAX_LINKED_CACHES = 6

type StaleEntries = NonNullable<ReturnType<typeof staleEntries>>

const rowText = ({ key, value }: Row): string => `${clip(key)}=${clip(value)}`
const count = (number: number, noun: string): string => `${number} ${noun}${number === 1 ? '' : 's'}`

function limited(items: readonly PictureItem[]): readonly PictureItem[] {
  return items.length > MAX_ITEMS ? [...items.slice(0, MAX_ITEMS), '…'] : items
}

function cacheNodes(world: World, stale: StaleEntries): [Id, PictureNode][] {
  return world.all(cache).map(({ id, memory }) => {
    const own = stale.filter((found) => found.id === id).map(({ entry }) => entry)
    const fresh = Object.values(memory.entries).filter(({ key }) => !own.some((entry) => entry.key === key))
    const holds = limited([
      ...own.map((entry): PictureItem => ({ text: rowText(entry), style: 'bad' })),
      ...Object.keys(memory.leases).map((name) => ({ text: `lease ${clip(keyOfSlot(name))}`, tentative: true })),
      ...fresh.map(rowText),
    ])
    const gutterLabel = world.settings.gutter === 'on' ? 'gutter' : 'gutter off'
    const label = id === GUTTER ? gutterLabel : count(own.length + fresh.length, 'key')
    return [id, { label, holds, commands: { 'Empty this cache': `empty ${id}` } }]
  })
}

/** The rows with a stale copy come first, so that both values are visible. */
function databaseNodes(world: World, stale: StaleEntries): [Id, PictureNode][] {
  const staleKeys = new Set(stale.map(({ entry }) => entry.key))
  return world.all(database).map(({ id, disk, memory }) => {
    const rows = Object.values(disk.rows).sort((a, b) => Number(staleKeys.has(b.key)) - Number(staleKeys.has(a.key)))
    return [id, { label: `database, ${count(memory.reads, 'read')}`, holds: limited(rows.map(rowText)) }]
  })
}

function stepArrows(world: World): PictureArrow[] {
  return world.all(client).flatMap(({ id, memory: { progress } }): PictureArrow[] => {
    if (progress === null) return []
    const { step, row, hasWaited } = progress
    const to = step === 'select' || step === 'update' ? DATABASE : progress.cache
    if (to === null) return []
    if (step === 'get' && hasWaited) return [{ from: id, to, label: 'waits', style: 'dim' }]
    return [{ from: id, to, label: step === 'set' && row !== null ? `set ${clip(row.value)}` : step }]
  })
}

function captionOf(world: World, [stale]: StaleEntries, [step]: readonly PictureArrow[]): string {
  const [reading, waiting] = [readers(world), waiters(world)]
  const down = world.all(cache).find(({ id, up }) => !up && id !== GUTTER)
  const hasGutter = world.settings.gutter === 'on' && world.all(cache).some(({ id, up }) => up && id === GUTTER)
  const refused = sumOverCaches(world, 'refused')
  if (!world.all(database)[0]?.up) return 'The database is not running. Only cached keys can be read.'
  if (stale) return `Stale entry: ${stale.id} caches ${rowText(stale.entry)}, but the database has ${rowText(stale.current)}.`
  if (waiting.length > 0) return `The lease keeps ${count(waiting.length, 'reader')} waiting, while its holder fills the cache.`
  if (down) return `The cache ${down.id} is not running. Reads of its keys go to the ${hasGutter ? 'gutter' : 'database'}.`
  if (reading.length > 1) return `${reading.length} clients got nothing from the cache, and all of them ask the database.`
  if (reading.length > 0) return `${reading[0]} got nothing from the cache, and waits for the database's answer.`
  if (step?.label === 'update') return `${step.from} writes to the database.`
  if (step?.label === 'delete') return `The writer ${step.from} deletes the key from the cache ${step.to}.`
  if (refused > 0) return `No entry is stale. The caches have refused ${count(refused, 'set')} without a valid lease.`
  return 'A client asks a cache first. After a miss, it reads the database and sets the entry.'
}

export function picture(world: World): Picture {
  const stale = staleEntries(world) ?? []
  const clients = [...new Set(['c0', ...world.all(client).map(({ id }) => id)])]
  const linked = world.nodes.length > MAX_LINKED_CACHES ? [DATABASE] : [DATABASE, ...world.nodes]
  const arrows = stepArrows(world)
  return {
    caption: captionOf(world, stale, arrows),
    tiers: [
      { name: 'store', members: [DATABASE] },
      { name: 'clients', members: clients },
      { name: 'caches', members: [...world.nodes, GUTTER] },
    ],
    links: [...clients, 'load'].flatMap((from) => linked.map((id) => [from, id] as const)),
    // Equal labels would cover each other, so only the first arrow of each step has one.
    arrows: arrows.map((arrow) => (arrows.find(({ label }) => label === arrow.label) === arrow ? arrow : { ...arrow, label: '' })),
    nodes: Object.fromEntries([...cacheNodes(world, stale), ...databaseNodes(world, stale)]),
  }
}
