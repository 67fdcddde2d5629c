/** A memcached server with leases (§3.2.1). The gutter server (§3.3) has the same role, but its entries expire. */
import type { ActionSpec, Me } from 'splitbrain/protocol'
import { GUTTER, type Message, p, type Row, slot } from './messages.ts'

const EXPIRY_INTERVAL_MS = 100

const state = {
  memory: {
    /** `setBy` is the id of the operation that stored the entry. */
    entries: {} as Record<string, Row & { storedAt: number; setBy: string }>,
    /** The valid lease of each missing key. `holder` is the id of the operation that got it. */
    leases: {} as Record<string, { token: string; holder: string; issuedAt: number }>,
    isExpiring: false,
    tokens: 0,
    hits: 0,
    misses: 0,
    refused: 0,
  },
}
type Cache = Me<Message, typeof state>

function scheduleExpiry(me: Cache): void {
  if (!me.memory.isExpiring) me.after('expire', EXPIRY_INTERVAL_MS)
  me.memory.isExpiring = true
}

/** Ends old leases, so that a dead holder does not block a key. §3.3: the gutter gets no deletes, so its entries must expire soon. */
function expire(me: Cache): void {
  const { entries, leases } = me.memory
  const leaseList = me.bug('token-never-expires') ? [] : Object.entries(leases)
  const entryList = me.id !== GUTTER || me.bug('gutter-never-expires') ? [] : Object.entries(entries)
  for (const [name, { issuedAt }] of leaseList) if (me.now - issuedAt >= Number(me.settings.leaseTime)) delete leases[name]
  for (const [name, { storedAt }] of entryList) if (me.now - storedAt >= Number(me.settings.gutterTtl)) delete entries[name]
  me.memory.isExpiring = false
  if (leaseList.length + entryList.length > 0) scheduleExpiry(me)
}

/** Returns a new lease token for a key. It includes the incarnation, so that no token from before a restart is valid. */
function issueToken(me: Cache, key: string, holder: string): string {
  const token = `${me.bug('token-from-one') ? 1 : me.incarnation}.${++me.memory.tokens}`
  me.memory.leases[slot(key)] = { token, holder, issuedAt: me.now }
  scheduleExpiry(me)
  return token
}

/** §3.2.1: a delete also invalidates the key's lease, because its holder may have read the database before the write. */
function remove(me: Cache, key: string): void {
  delete me.memory.entries[slot(key)]
  if (!me.bug('delete-keeps-token')) delete me.memory.leases[slot(key)]
}

export const cache = p.role(state, {
  timers: { expire },
  get(me, { id, key }, from) {
    const entry = me.memory.entries[slot(key)]
    if (entry !== undefined) {
      me.memory.hits++
      return me.send(from, { type: 'hit', id, row: { key, value: entry.value, version: entry.version } })
    }
    const lease = me.memory.leases[slot(key)]
    // §3.2.1, against thundering herds: while one client holds the lease, the others wait and ask again.
    if (me.settings.leases === 'on' && lease !== undefined && lease.holder !== id) return me.send(from, { type: 'wait', id })
    me.memory.misses++
    me.send(from, { type: 'miss', id, token: me.settings.leases === 'off' ? null : (lease?.token ?? issueToken(me, key, id)) })
  },
  set(me, { id, row, token }, from) {
    const { entries, leases } = me.memory
    const name = slot(row.key)
    const isDuplicate = entries[name]?.setBy === id
    // §3.2.1, against stale sets: a set with a token counts only while that token is valid.
    const isRefused = !isDuplicate && token !== null && leases[name]?.token !== token
    if (isRefused) {
      me.memory.refused++
      me.emit('refused', { client: from, key: row.key })
    } else if (!isDuplicate) {
      entries[name] = { ...row, storedAt: me.now, setBy: id }
      delete leases[name]
      if (me.id === GUTTER) scheduleExpiry(me)
    }
    me.send(from, { type: 'done', id, isRefused })
  },
  delete(me, { id, key }, from) {
    remove(me, key)
    me.send(from, { type: 'done', id, isRefused: false })
  },
  ping: (me, _, from) => me.send(from, { type: 'pong' }),
  invalidate(me, { batch }, from) {
    for (const { key } of batch) remove(me, key)
    me.send(from, { type: 'invalidated', batch })
  },
  row: ({ memory: { entries, leases, hits, misses } }) => ({
    keys: Object.keys(entries).length,
    leased: Object.keys(leases).length,
    hits,
    misses,
  }),
})

export const empty: ActionSpec = {
  help: 'drops all entries and leases of a cache',
  examples: ['empty n1'],
  run(me: Cache) {
    if (me.id !== GUTTER && !me.nodes.includes(me.id)) return { error: `${me.id} is not a cache. Give the name of a cache, such as n1` }
    Object.assign(me.memory, { entries: {}, leases: {} })
    return `${me.id} is empty`
  },
}
