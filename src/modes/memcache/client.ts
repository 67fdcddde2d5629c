/** A web server that uses memcache as a demand-filled look-aside cache (§2, Figure 1). It alone talks to both cache and database. */
import type { Id, Me, Op } from 'splitbrain/protocol'
import { cacheOf, DATABASE, GUTTER, type Message, PROBE, p, type Row, type Served } from './messages.ts'

/** How long a client that was told to wait for a lease holder pauses before it asks again. */
const LEASE_RETRY_MS = 25
/** With `routing=basic`: how long a client's reads avoid a cache that did not answer. */
const AVOID_MS = 1000
/** With `routing=adaptive`: how often a client pings the caches that it suspects. */
const PING_MS = 200
/** How long a writer waits for a suspected cache. It sends its delete all the same, since the cache may be back. */
const SUSPECT_WAIT_MS = 20

/** A read is `get`, and after a miss `select` and `set`. A write is `update` and `delete`. Each step is named after its message. */
type Step = 'get' | 'select' | 'set' | 'update' | 'delete'

interface Progress {
  id: string
  step: Step
  /** The cache that the operation uses. Null for a read that goes without one. */
  cache: Id | null
  token: string | null
  /** The database's answer. */
  row: Row | null
  hasWaited: boolean
}

const state = { memory: { progress: null as Progress | null, avoidUntil: {} as Record<Id, number>, suspects: [] as Id[] } }
type Client = Me<Message, typeof state>

/** Returns the progress of the operation in flight, if it has this id and is at one of these steps. Other replies are late. */
function progressAt(me: Client, id: string, ...steps: Step[]): Progress | null {
  const { progress } = me.memory
  return me.op?.id === id && progress?.id === id && steps.includes(progress.step) ? progress : null
}

const isSuspect = (me: Client, cache: Id | null): boolean => cache !== null && me.memory.suspects.includes(cache)

function suspect(me: Client, cache: Id): void {
  if (me.settings.routing === 'basic') me.memory.avoidUntil[cache] = me.now + AVOID_MS
  else if (!isSuspect(me, cache)) {
    me.memory.suspects.push(cache)
    pingSuspects(me)
  }
}

function pingSuspects(me: Client): void {
  if (me.memory.suspects.length === 0) return
  me.send(me.memory.suspects, { type: 'ping' })
  me.after('pingSuspects', PING_MS)
}

/** Suspects the cache for which an operation was waiting when its own timeout passed, which may be shorter than `cache-timeout`. */
function suspectAfterDeadline(me: Client): void {
  const { progress } = me.memory
  if (me.settings.routing === 'basic' || progress === null || progress.id === me.op?.id) return
  const { step, cache, hasWaited } = progress
  // A cache that has told the reader to wait for a lease holder is alive.
  if (cache !== null && step !== 'select' && step !== 'update' && !hasWaited) suspect(me, cache)
  me.memory.progress = null
}

/** Sends the message of the current step, for the first time or again. */
function transmit(me: Client): void {
  const { progress } = me.memory
  if (progress === null || me.op?.id !== progress.id) return
  const { id, key, seq, value } = me.op
  const { step, cache, row, token } = progress
  if (step === 'select') me.send(DATABASE, { type: 'select', id, key })
  else if (step === 'update') me.send(DATABASE, { type: 'update', id, seq, key, value })
  else if (cache !== null && step !== 'set') me.send(cache, { type: step, id, key })
  else if (cache !== null && row !== null) me.send(cache, { type: 'set', id, row, token })
}

function enter(me: Client, progress: Progress, step: Step): void {
  progress.step = step
  if (step === 'select' || step === 'update') me.cancel('cacheTimeout')
  else me.after('cacheTimeout', isSuspect(me, progress.cache) ? SUSPECT_WAIT_MS : Number(me.settings.cacheTimeout), progress.id)
  transmit(me)
}

/** Ends the operation. The user reads `note`, and the guarantees read the facts. */
function finish(me: Client, { id, cache }: Progress, { value, version }: Row, served: Served, note: string): void {
  me.ok(id, me.op?.f === 'get' ? value : null, `${note}, v${version}`, { served, version, ...(cache !== null && { cache }) })
  me.memory.progress = null
  me.cancel('cacheTimeout')
}

/** §3.3: a read whose cache is silent goes to the gutter. It never goes to another cache, which one hot key could overload too. */
function failOver(me: Client, progress: Progress): void {
  const hasGutter = me.settings.gutter === 'on' && !isSuspect(me, GUTTER)
  progress.cache = hasGutter && progress.cache !== GUTTER ? GUTTER : null
  enter(me, progress, progress.cache === null ? 'select' : 'get')
}

function begin(me: Client, { id, f, key }: Op): void {
  suspectAfterDeadline(me)
  // The lab's health probe reads only the database, so that it leaves no trace in the caches.
  const cache = me.id === PROBE ? null : cacheOf(key, me.nodes)
  me.memory.progress = { id, step: 'get', cache, token: null, row: null, hasWaited: false }
  const { progress, avoidUntil } = me.memory
  if (f !== 'get') enter(me, progress, me.bug('delete-first') ? 'delete' : 'update')
  else if (cache === null) enter(me, progress, 'select')
  else if (isSuspect(me, cache) || me.now < (avoidUntil[cache] ?? 0)) failOver(me, progress)
  else enter(me, progress, 'get')
}

/** Continues after a `set` or `delete` that the cache has accepted, has refused, or has not answered. */
function afterCacheWrite(me: Client, progress: Progress, outcome: 'accepted' | 'refused' | 'silent'): void {
  const { row, cache } = progress
  if (row === null) {
    if (outcome === 'silent') progress.cache = null
    enter(me, progress, 'update')
  } else if (me.op?.f !== 'get' && outcome === 'silent') finish(me, progress, row, 'database', 'not invalidated')
  else if (me.op?.f !== 'get') finish(me, progress, row, 'invalidated', 'invalidated')
  // A reader whose set is refused still returns what it read: the write was concurrent with the read.
  else finish(me, progress, row, 'miss', `miss ${cache}${outcome === 'refused' ? ', set refused' : ''}`)
}

function cacheTimeout(me: Client, id: string): void {
  suspectAfterDeadline(me)
  const progress = progressAt(me, id, 'get', 'set', 'delete')
  if (progress === null || progress.cache === null) return
  suspect(me, progress.cache)
  if (progress.step === 'get') failOver(me, progress)
  else afterCacheWrite(me, progress, 'silent')
}

export const client = p.role(state, {
  timers: { cacheTimeout, askAgain: transmit, pingSuspects },
  request(me, op) {
    if (me.memory.progress?.id === op.id) transmit(me)
    else begin(me, op)
  },
  hit(me, { id, row }, from) {
    const progress = progressAt(me, id, 'get')
    if (progress?.cache === from) finish(me, progress, row, 'hit', `hit ${from}${progress.hasWaited ? ', waited' : ''}`)
  },
  miss(me, { id, token }, from) {
    const progress = progressAt(me, id, 'get')
    if (progress?.cache !== from) return
    progress.token = token
    enter(me, progress, 'select')
  },
  wait(me, { id }, from) {
    const progress = progressAt(me, id, 'get')
    if (progress?.cache !== from) return
    progress.hasWaited = true
    me.after('cacheTimeout', LEASE_RETRY_MS + Number(me.settings.cacheTimeout), id)
    me.after('askAgain', LEASE_RETRY_MS)
  },
  result(me, { id, row }) {
    const progress = progressAt(me, id, 'select', 'update')
    if (progress === null) return
    progress.row = row
    if (progress.step === 'select') {
      if (progress.cache === null) finish(me, progress, row, 'database', 'no cache')
      else enter(me, progress, 'set')
    } else if (me.bug('delete-first')) afterCacheWrite(me, progress, progress.cache === null ? 'silent' : 'accepted')
    // §2: a writer deletes the entry and does not set it, because deletes are idempotent and their order does not matter.
    else enter(me, progress, me.bug('set-on-write') ? 'set' : 'delete')
  },
  done(me, { id, isRefused }) {
    const progress = progressAt(me, id, 'set', 'delete')
    if (progress !== null) afterCacheWrite(me, progress, isRefused ? 'refused' : 'accepted')
  },
  pong(me, _, from) {
    me.memory.suspects = me.memory.suspects.filter((cache) => cache !== from)
  },
  overloaded(me, { id }) {
    if (progressAt(me, id, 'select') === null) return
    me.fail(id, 'overloaded', 'the database is overloaded, because too many reads are waiting')
    me.memory.progress = null
  },
})
