/** The client library. It caches what the master says (§2.4), sends records straight to chunkservers, and retries appends (§3.3). */
import type { Id, Me, Op } from 'splitbrain/protocol'
import { type AppendResult, type ChunkRead, config, type Handle, type Location, MASTER, type Message, p, plural } from './messages.ts'
import { argumentProblem, MAX_READ_CHUNKS } from './operations.ts'

/** How many refusals of an append the client follows up at once. After that it waits for its retry timer, so that it cannot spin. */
const MAX_QUICK_RETRIES = 3

const newTask = (id: string) => ({
  id,
  /** For an append: the position in the file of each chunk that the record was sent to. */
  tried: {} as Record<Handle, number>,
  /** For an append: whether the newest attempt may still succeed. */
  inFlight: false,
  refusals: 0,
  full: null as Handle | null,
  /** For a read: the chunks to read, whether the master named them during this read, and the answers so far. */
  chunks: [] as Location[],
  fresh: false,
  answers: {} as Record<Handle, ChunkRead>,
})

const state = {
  memory: {
    /** By file: the last chunk and its primary. */
    primaries: {} as Record<string, { chunk: Location; primary: Id }>,
    /** By file: the locations of its last chunks. Until they expire, the client may read a stale replica (§2.7.1). */
    locations: {} as Record<string, { chunks: Location[]; expires: number }>,
    task: newTask(''),
  },
}
type Client = Me<Message, typeof state>

const lastOf = (op: Op): number => Number(op.args.last ?? MAX_READ_CHUNKS)

/** Returns the operation in flight if it has this id, and null for an answer that comes too late. */
const current = (me: Client, id: string): Op | null => (me.op?.id === id ? me.op : null)

function askMaster(me: Client, op: Op): void {
  const { id, key: file } = op
  if (op.f === 'append') me.send(MASTER, { type: 'find-primary', id, file, full: me.memory.task.full })
  else me.send(MASTER, op.f === 'read' ? { type: 'locate', id, file, last: lastOf(op) } : { type: 'fsck', id })
}

/** Sends the record to the cached primary. Returns false if none is cached. */
function sendAppend(me: Client, op: Op): boolean {
  const { task, primaries } = me.memory
  const cached = primaries[op.key]
  if (cached === undefined) return false
  const { handle, index, version } = cached.chunk
  task.tried[handle] = index
  task.inFlight = true
  me.send(cached.primary, { type: 'append', id: op.id, handle, version, value: String(op.args.text) })
  me.after('retry', config(me).retry)
  return true
}

/** Asks any one replica of each chunk that has not been read yet. */
function sendReads(me: Client, op: Op): void {
  const { chunks, answers } = me.memory.task
  for (const { handle, version, replicas } of chunks)
    if (!(handle in answers) && (op.via !== undefined || replicas.length > 0))
      me.send(op.via ?? me.random.pick(replicas), { type: 'read', id: op.id, handle, version })
}

/** Starts a read from cached locations. Returns false if the cache does not have the chunks that the read wants. */
function readFromCache(me: Client, op: Op): boolean {
  const cached = me.memory.locations[op.key]
  if (op.args.fresh === true || cached === undefined || me.now >= cached.expires) return false
  if (cached.chunks.length < lastOf(op) && cached.chunks[0]?.index !== 0) return false
  me.memory.task.chunks = cached.chunks.slice(-lastOf(op))
  sendReads(me, op)
  return true
}

export const client = p.role(state, {
  request(me, op) {
    if (me.memory.task.id === op.id) return
    me.memory.task = newTask(op.id)
    const problem = op.f === 'fsck' ? null : argumentProblem(op.args)
    if (problem !== null) return me.fail(op, 'malformed', problem)
    if (op.f === 'append' && op.via !== undefined)
      return me.fail(op, 'malformed', 'an append always goes to the primary replica, so omit the option via=')
    me.after('retry', config(me).retry)
    const isCached = op.f === 'read' ? readFromCache(me, op) : op.f === 'append' && sendAppend(me, op)
    if (!isCached) askMaster(me, op)
  },
  timers: {
    // The cache may be outdated, or the master may be down. So the client both asks the master and tries what it has cached.
    retry(me) {
      const { op } = me
      if (op === null) return
      me.after('retry', config(me).retry)
      askMaster(me, op)
      if (op.f === 'read') sendReads(me, op)
      if (op.f === 'append' && sendAppend(me, op)) me.emit('retried', { file: op.key, record: String(op.args.text) })
    },
  },

  primary(me, { id, chunk, primary }) {
    const op = current(me, id)
    if (op === null || chunk.handle === me.memory.task.full) return
    const cached = me.memory.primaries[op.key]?.chunk
    const isKnown = cached?.handle === chunk.handle && cached.version >= chunk.version
    if (!isKnown) me.memory.primaries[op.key] = { chunk, primary }
    if (!isKnown || !me.memory.task.inFlight) sendAppend(me, op)
  },
  refused(me, { id, handle, reason }) {
    const { task, primaries } = me.memory
    const op = current(me, id)
    if (op === null || primaries[op.key]?.chunk.handle !== handle) return
    task.inFlight = false
    if (reason === 'full') {
      // §3.3: the append goes on in the next chunk.
      task.full = handle
      delete primaries[op.key]
    }
    if (task.refusals++ < MAX_QUICK_RETRIES) askMaster(me, op)
  },
  appended(me, { id, handle, version, slot }) {
    const index = me.memory.task.tried[handle]
    if (current(me, id) !== null && index !== undefined) me.ok(id, { id, handle, index, version, slot } satisfies AppendResult)
  },

  located(me, { id, chunks }) {
    const { task, locations } = me.memory
    const op = current(me, id)
    if (op === null) return
    if (chunks.length === 0) return me.fail(op, 'no-file', `there is no file ${op.key}. The first append creates it`)
    locations[op.key] = { chunks, expires: me.now + config(me).cache }
    if (task.fresh) task.chunks = task.chunks.map((old) => chunks.find(({ handle }) => handle === old.handle) ?? old)
    else Object.assign(task, { chunks, fresh: true, answers: {} })
    sendReads(me, op)
  },
  data(me, { id, handle, version, slots }, server) {
    const { chunks, fresh, answers } = me.memory.task
    const op = current(me, id)
    const chunk = chunks.find((location) => location.handle === handle)
    if (op === null || chunk === undefined) return
    // The answer to a read from cached locations may come from a replica that the master has since declared stale.
    if (version < chunk.version) return
    answers[handle] = { index: chunk.index, server, slots }
    const read = chunks.flatMap((location) => answers[location.handle] ?? [])
    if (read.length < chunks.length) return
    // If the last chunk in the cache is full, the file may go on in chunks that only the master knows.
    if (!fresh && read.at(-1)?.slots.length === config(me).chunk) return askMaster(me, op)
    me.ok(op, { fresh, chunks: read })
  },
  'no-replica'(me, { id, handle, version }, server) {
    const op = current(me, id)
    const chunk = me.memory.task.chunks.find((location) => location.handle === handle)
    if (op === null || chunk === undefined) return
    if (op.via === undefined) return me.memory.task.fresh ? undefined : askMaster(me, op)
    const name = `${op.key}#${chunk.index}`
    if (version === 0) me.fail(op, 'no-replica', `${server} has no replica of ${name}`)
    else me.fail(op, 'stale', `${server} has version ${version} of ${name}, not version ${chunk.version}`)
  },

  totals(me, { id, totals }) {
    if (current(me, id) === null) return
    if (totals.chunkservers === 0) me.fail(id, 'no-chunkserver', 'the master gets no heartbeat from any chunkserver')
    else if (totals.missing > 0) me.fail(id, 'missing', `the master knows of no up-to-date replica for ${plural(totals.missing, 'chunk')}`)
    else me.ok(id, totals)
  },
})
