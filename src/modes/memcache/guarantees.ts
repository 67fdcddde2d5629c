/** The guarantees of memcache mode. The paper promises best-effort eventual consistency (§5); these two make that precise. */
import type { Guarantee, HistoryEntry, Id, Run, Verdict, World } from 'splitbrain/protocol'
import { cache } from './cache.ts'
import { database, rowOf } from './database.ts'
import { GUTTER, type Row, type Served } from './messages.ts'

/** Returns the cached entries whose value differs from the database's, or null while the database is down. */
export function staleEntries(world: World): { id: Id; entry: Row; current: Row }[] | null {
  const [store] = world.all(database)
  if (!store?.up) return null
  return world.all(cache).flatMap(({ id, memory }) =>
    Object.values(memory.entries).flatMap((entry) => {
      const current = rowOf(store, entry.key)
      return entry.value === current.value ? [] : [{ id, entry, current }]
    }),
  )
}

const wasServed = ({ facts }: HistoryEntry, served: Served): boolean => facts?.served === served
const versionOf = ({ facts }: HistoryEntry): number => Number(facts?.version ?? 0)

const SETTLES_WITHIN_MS = 5000
/** The longest `gutter-ttl` and `lease-time` that surely end while the lab waits. */
const MAX_EXPIRY_MS = SETTLES_WITHIN_MS - 1000

function checkSettled({ world, history }: Run): Verdict {
  const stale = staleEntries(world)
  if (stale === null) return { unknown: 'the database is down, so the cached entries cannot be compared with it' }
  // §3.3 and §3.2.1: the gutter's entries and unused leases end only by expiry.
  const wrong = stale.find(({ id }) => id !== GUTTER || Number(world.settings.gutterTtl) <= MAX_EXPIRY_MS)
  if (wrong !== undefined) {
    const { id, entry, current } = wrong
    return `${id} still has ${entry.key} = ${entry.value ?? 'none'}, but the database has ${current.value ?? 'none'}`
  }
  const caches = world.all(cache)
  const blocked = caches.find(({ memory }) => Object.keys(memory.leases).length > 0)
  if (blocked !== undefined) {
    const why = `${blocked.id} still has a lease that was never used, and readers of its key must wait`
    return Number(world.settings.leaseTime) <= MAX_EXPIRY_MS
      ? why
      : { unknown: `${why}. The check cannot wait until the lease expires: lower the setting lease-time` }
  }
  if (stale.length > 0)
    return { unknown: `${GUTTER} has a stale entry, but the check cannot wait until the entry expires: lower the setting gutter-ttl` }
  const entries = caches.reduce((sum, { memory }) => sum + Object.keys(memory.entries).length, 0)
  if (entries > 0) return { valid: `cached entries: ${entries}, all equal to the values in the database` }
  const wasUsed = history.some((entry) => wasServed(entry, 'hit') || wasServed(entry, 'miss'))
  return wasUsed
    ? { valid: 'the caches hold no entries and no leases' }
    : { unknown: 'no read went through a cache, so no entry was compared with the database' }
}

function checkFresh({ history, initial }: Run): Verdict {
  const done = history.filter(({ outcome }) => outcome === 'ok')
  const reads = done.filter(({ f }) => f === 'get').sort((a, b) => a.start - b.start)
  // The writes that stand for an earlier run's values in a resumed history have no version.
  const writes = done.filter((entry) => entry.f !== 'get' && versionOf(entry) > 0)
  const byVersion = new Map(writes.map((write) => [versionOf(write), write]))
  const unconfirmed = new Set(
    history.flatMap(({ f, key, value, outcome }) => (f === 'put' && outcome === 'unknown' ? [`${key} ${value}`] : [])),
  )
  const invalidated = writes.filter((write) => wasServed(write, 'invalidated')).sort((a, b) => b.end - a.end)
  /** By key: the newest write whose delete was confirmed before the current read began. */
  const newest = new Map<string | undefined, HistoryEntry>()
  let [checked, staleFromGutter] = [0, 0]
  for (const read of reads) {
    while ((invalidated.at(-1)?.end ?? Infinity) < read.start) {
      const write = invalidated.pop() as HistoryEntry
      if (versionOf(write) >= versionOf(newest.get(write.key) ?? write)) newest.set(write.key, write)
    }
    const found = `${read.client} read ${read.key} = ${read.result ?? 'none'} (${read.note})`
    const source = byVersion.get(versionOf(read))
    if (source !== undefined && (source.key !== read.key || (source.value ?? null) !== read.result))
      return `${found}, but that version was written with a different value`
    // A version that no answer names comes from a write without an outcome, or from the run that this one resumes.
    if (source === undefined && read.result !== null && initial === undefined && !unconfirmed.has(`${read.key} ${read.result}`))
      return `${found}, but no client wrote that value with that version`
    const write = newest.get(read.key)
    if (write === undefined) continue
    checked++
    if (versionOf(read) >= versionOf(write)) continue
    if (!wasServed(read, 'hit') || read.facts?.cache !== GUTTER)
      return `${found} after ${write.client} had written ${write.value ?? 'none'} (v${versionOf(write)}) and invalidated the key`
    staleFromGutter++
  }
  if (checked === 0) return { unknown: 'no read followed a write that had invalidated its key, so no read could be stale' }
  return {
    valid: `reads after a write: ${checked}${staleFromGutter > 0 ? `; stale reads from the gutter (the spare cache), which are allowed: ${staleFromGutter}` : ''}`,
  }
}

export const guarantees: Record<string, Guarantee> = {
  fresh: { help: 'once a write has invalidated its key, only the gutter (the spare cache) may return an older value', safety: checkFresh },
  'cache-settles': {
    help: 'once faults and writes have ended, each cached entry equals the database, and no lease remains',
    liveness: checkSettled,
    withinMs: SETTLES_WITHIN_MS,
  },
}
