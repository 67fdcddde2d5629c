/** What memcache mode shows: the caches beside the database, the status line, and the subjects of `expect`. */
import type { Id, Line, ProcessRow, Span, SubjectSpec, Summary, World } from 'splitbrain/protocol'
import { cache } from './cache.ts'
import { client } from './client.ts'
import { database } from './database.ts'
import { staleEntries } from './guarantees.ts'
import { cacheOf, DATABASE, GUTTER, slot } from './messages.ts'

const MAX_CACHES_SHOWN = 12
const MAX_ENTRIES_SHOWN = 2

export const clip = (text: string | null): string => (text === null ? 'none' : text.length > 8 ? `${text.slice(0, 7)}…` : text)
const percent = (hits: number, misses: number): number | null => (hits + misses === 0 ? null : Math.round((100 * hits) / (hits + misses)))
const liveDatabase = (world: World) => world.all(database).find(({ up }) => up)
export const sumOverCaches = (world: World, counter: 'hits' | 'misses' | 'refused'): number =>
  world.all(cache).reduce((sum, { memory }) => sum + memory[counter], 0)

export const readers = (world: World): Id[] =>
  world.all(client).flatMap(({ id, memory }) => (memory.progress?.step === 'select' ? [id] : []))
export const waiters = (world: World): Id[] =>
  world.all(client).flatMap(({ id, memory: { progress } }) => (progress?.step === 'get' && progress.hasWaited ? [id] : []))

function databaseLine(world: World): Line {
  const store = liveDatabase(world)
  const label: Span = { text: `${DATABASE} database  `, style: 'strong' }
  if (store === undefined) return [label, { text: 'down: misses and writes get no answer', style: 'bad' }]
  const { reads, queue } = store.memory
  return [label, `reads ${reads} · queue ${queue.length} · deletes to send ${Object.keys(store.disk.log).length}`]
}

function cacheLines(world: World): Line[] {
  const stale = staleEntries(world) ?? []
  const caches = [...world.all(cache)].sort((a, b) => Number(a.id === GUTTER) - Number(b.id === GUTTER))
  return caches.slice(0, MAX_CACHES_SHOWN).map(({ id, up, memory }): Line => {
    const label: Span = { text: `${id} ${id === GUTTER ? 'gutter' : 'cache'}`.padEnd(11), style: 'strong' }
    if (!up) return [label, { text: '  down', style: 'bad' }]
    const entries = Object.values(memory.entries)
    const rate = percent(memory.hits, memory.misses)
    const cells = [entries.length, rate === null ? '-' : `${rate}%`, Object.keys(memory.leases).length]
    const counts = `${cells.map((cell) => String(cell).padStart(6)).join(' ')}  `
    const own = stale.filter((found) => found.id === id)
    if (own[0] !== undefined) {
      const { entry, current } = own[0]
      const text = `${own.length} stale: ${clip(entry.key)}=${clip(entry.value)}, d0 has ${clip(current.value)}`
      return [label, counts, { text, style: 'bad' }]
    }
    const shown = entries.slice(-MAX_ENTRIES_SHOWN).map(({ key, value }) => `${clip(key)}=${clip(value)}`)
    return [label, counts, { text: shown.join(' ') + (entries.length > shown.length ? ' …' : ''), style: 'good' }]
  })
}

export function view(world: World): Line[] {
  const clientLine = (ids: Id[], what: string): Line[] =>
    ids.length === 0 ? [] : [[{ text: `${what}: ${ids.slice(0, 10).join(' ')}${ids.length > 10 ? ' …' : ''}`, style: 'warn' }]]
  return [
    databaseLine(world),
    [{ text: `${' '.repeat(11)}  keys   hits leases  entries`, style: 'dim' }],
    ...cacheLines(world),
    ...clientLine(readers(world), 'reading the database'),
    ...clientLine(waiters(world), 'waiting for a lease holder'),
  ]
}

export function summary(rows: readonly ProcessRow[]): Summary {
  const sum = (column: string): number => rows.reduce((total, { row }) => total + Number(row[column] ?? 0), 0)
  const rate = percent(sum('hits'), sum('misses'))
  return { facts: { hits: rate === null ? '-' : `${rate}%`, 'database reads': sum('reads') } }
}

export const subjects: Record<string, SubjectSpec> = {
  cache: { help: 'the cache that holds a key', args: ['KEY'], selects: true, read: ({ nodes }, key) => cacheOf(key, nodes) },
  cached: {
    help: "a key's value in its cache",
    args: ['KEY'],
    read: (world, key) => world.all(cache).find(({ id }) => id === cacheOf(key, world.nodes))?.memory.entries[slot(key)]?.value ?? null,
  },
  'db-reads': { help: 'reads that the database has served since it started', read: (world) => liveDatabase(world)?.memory.reads ?? null },
  'pending-deletes': {
    help: 'invalidations from the database that no cache has confirmed yet',
    read(world) {
      const store = liveDatabase(world)
      return store === undefined ? null : Object.keys(store.disk.log).length
    },
  },
  'hit-rate': {
    help: "the caches' hits, as a percentage of hits and misses",
    read: (world) => percent(sumOverCaches(world, 'hits'), sumOverCaches(world, 'misses')),
  },
  'stale-keys': { help: 'cached entries that differ from the database', read: (world) => staleEntries(world)?.length ?? null },
  'refused-fills': {
    help: 'set requests that a cache refused because the lease token was invalid',
    read: (world) => sumOverCaches(world, 'refused'),
  },
  'db-readers': { help: 'interactive clients that are waiting for a database read', read: (world) => readers(world).length },
  'lease-waiters': {
    help: 'interactive clients that are waiting for another client to fill the cache',
    read: (world) => waiters(world).length,
  },
}
