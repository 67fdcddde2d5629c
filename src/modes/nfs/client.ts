/** The NFS client, which has most of the protocol: caching, write-behind, recovery from a server crash, and close-to-open consistency. */
import type { Op } from 'splitbrain/protocol'
import { type CachedFile, type Call, type Client, clientState, type FileResult, fileNamed, isDirty } from './client-state.ts'
import { type Failure, type Handle, MAX_BLOCKS, MAX_FILES, p, type Reply, setBlock } from './messages.ts'
import { call, retransmit } from './rpc.ts'

const nameOf = (op: Op): string => String(op.args.file)
const isFresh = (me: Client, file: CachedFile): boolean => me.now - file.checkedAt < Number(me.settings.attrCache)
const fileWith = (me: Client, handle: Handle): CachedFile | undefined => me.memory.files.find((file) => file.handle === handle)

function succeed(me: Client, op: Op, handle: Handle, fields: Partial<FileResult> = {}, note?: string): void {
  me.ok(op, { handle, incarnation: me.incarnation, opened: me.memory.openedBy === op.id, ...fields }, note)
}

function fail(me: Client, op: Op, error: Failure): void {
  const why = {
    'no-file': `the server has no file ${nameOf(op)}`,
    stale: `${nameOf(op)} was removed after ${me.id} looked it up`,
    'no-space': `the server holds at most ${MAX_FILES} files. Unlink one`,
  }
  me.fail(op, error, why[error])
}

/** Takes the next step of the operation in flight, and then sends a dirty block if no call is outstanding (write-behind). */
function advance(me: Client): void {
  if (me.op !== null) step(me, me.op)
  if (me.memory.call !== null) return
  const file = me.memory.files.find(({ pending }) => pending.some(isDirty))
  const write = file?.pending.find(isDirty)
  if (file === undefined || write === undefined) return
  const { op, block, value } = write
  call(me, op, { procedure: 'write', handle: file.handle, block, value, stable: me.settings.writes === 'stable' })
}

function step(me: Client, op: Op): void {
  if (op.f === 'ls') return void call(me, op.id, { procedure: 'readdir' })
  const name = nameOf(op)
  if (op.f === 'unlink') return void call(me, op.id, { procedure: 'remove', name })
  const file = fileNamed(me, name)
  if (op.f === 'truncate')
    return void (file?.isOpen && !file.isStale ? truncate(me, op, file.handle) : call(me, op.id, { procedure: 'lookup', name }))
  // The workload cannot know which files a client has open, so its requests ask for the file to be opened if need be.
  const mustOpen = op.f === 'open' || op.f === 'create' || (op.args.autoOpen === true && (!file?.isOpen || file.isStale))
  if (mustOpen && me.memory.openedBy !== op.id) {
    // Close-to-open, first half: `open` asks the server, however fresh the cached attributes are.
    const trustsCache = me.settings.cto === 'off' || me.bug('open-trusts-cache')
    if (!trustsCache || file === undefined || file.isStale || !isFresh(me, file) || op.f === 'create')
      return void call(me, op.id, { procedure: op.f === 'open' ? 'lookup' : 'create', name })
    markOpen(me, op, file)
  }
  if (!file?.isOpen) return void me.fail(op, 'not-open', `${me.id} has not opened ${name}. Type: open ${name} as=${me.id}`)
  if (file.isStale) {
    if (op.f === 'close') file.isOpen = false
    return void fail(me, op, 'stale')
  }
  if (op.f === 'read') read(me, op, file)
  else if (op.f === 'write') write(me, op, file)
  else if (op.f === 'flush' || op.f === 'close') flush(me, op, file)
  else succeed(me, op, file.handle)
}

function markOpen(me: Client, op: Op, file: CachedFile): void {
  file.isOpen = true
  me.memory.openedBy = op.id
}

/** Returns the cached contents while their attributes are fresh (§4.11). Otherwise asks the server, and returns null. */
function validBlocks(me: Client, op: Op, file: CachedFile): CachedFile['blocks'] {
  if (file.blocks !== null && (isFresh(me, file) || me.memory.checkedBy === op.id)) return file.blocks
  call(me, op.id, { procedure: file.blocks === null ? 'read' : 'getattr', handle: file.handle })
  return null
}

function read(me: Client, op: Op, file: CachedFile): void {
  const blocks = validBlocks(me, op, file)
  if (blocks === null) return
  const age = ((me.now - file.checkedAt) / 1000).toFixed(1)
  succeed(me, op, file.handle, { blocks }, me.memory.checkedBy === op.id ? 'asked the server' : `from cache, ${age} s old`)
}

/** Writes into the cache. NFS has no append: for the block `end`, the client writes at the size that it believes the file to have. */
function write(me: Client, op: Op, file: CachedFile): void {
  const block = op.args.block === 'end' ? validBlocks(me, op, file)?.length : Number(op.args.block)
  if (block === undefined) return
  if (block >= MAX_BLOCKS)
    return void me.fail(op, 'too-large', `cannot write, because a file is limited to ${MAX_BLOCKS} blocks. Truncate the file first`)
  const value = String(op.args.word)
  file.pending = [...file.pending.filter((other) => other.block !== block), { block, value, op: op.id, verifier: null }]
  if (file.blocks !== null) setBlock(file.blocks, block, value)
  succeed(me, op, file.handle, { block }, op.args.block === 'end' ? `block ${block}` : undefined)
}

/** Close-to-open, second half: `close` returns only when all of the file's writes are sent and committed. */
function flush(me: Client, op: Op, file: CachedFile): void {
  if (file.pending.length > 0 && !(op.f === 'close' && me.bug('close-without-flush'))) {
    if (!file.pending.some(isDirty)) call(me, op.id, { procedure: 'commit', handle: file.handle })
    return
  }
  if (op.f === 'close') file.isOpen = false
  succeed(me, op, file.handle)
}

/** Takes note of a file's attributes, and drops the cached contents if the file has changed. */
function revalidate(me: Client, op: string, file: CachedFile, change: string): void {
  if (file.change !== change) file.blocks = null
  file.change = change
  file.checkedAt = me.now
  me.memory.checkedBy = op
}

/** §3.3.21: a commit covers the writes that were answered with its verifier. The server may have lost the others in a crash. */
function onCommitted(me: Client, file: CachedFile, verifier: number | undefined): void {
  file.pending = file.pending.filter((write) => write.verifier !== verifier)
  const lost = file.pending.filter((write) => !isDirty(write))
  for (const write of lost) write.verifier = null
  me.memory.resent += lost.length
  if (lost.length > 0) me.emit('resending', { name: file.name, blocks: lost.length })
}

/** Updates the cache from the reply to a call on a handle, whether or not the call's operation is still in flight. */
function updateCache(me: Client, file: CachedFile, { request, op }: Call, { error, change, blocks, verifier }: Reply): void {
  if (error !== undefined) Object.assign(file, { isStale: true, blocks: null, pending: [] })
  else if (request.procedure === 'commit') onCommitted(me, file, verifier)
  else if (request.procedure === 'write') {
    const write = file.pending.find((pending) => pending.op === op)
    if (request.stable || me.bug('forget-after-write')) file.pending = file.pending.filter((pending) => pending.op !== op)
    else if (write !== undefined) write.verifier = verifier ?? null
  } else if (change !== undefined) {
    revalidate(me, op, file, change)
    if (blocks === undefined) return
    // An acknowledged block may hide another client's newer one. The cache then matches no version of the file, and must not outlive a check.
    const hidesServer = file.pending.some((write) => !isDirty(write) && blocks[write.block] !== write.value)
    if (hidesServer && !me.bug('keep-overwritten-block')) file.change = ''
    const contents = [...blocks]
    for (const { block, value } of file.pending) setBlock(contents, block, value)
    file.blocks = contents
  }
}

function onOpened(me: Client, op: Op, handle: Handle, change: string): void {
  const name = nameOf(op)
  if (fileNamed(me, name)?.handle !== handle) {
    // A server that does not know that it lost its disk reuses handles. Replies are matched by handle, so only one file may have it.
    const others = me.memory.files.filter((file) => file.name !== name && file.handle !== handle)
    me.memory.files = [...others, { name, handle, isOpen: false, isStale: false, blocks: null, change, checkedAt: 0, pending: [] }]
  }
  const file = fileNamed(me, name) as CachedFile
  revalidate(me, op.id, file, change)
  markOpen(me, op, file)
}

/** Truncates a file with SETATTR (§3.3.2). The client's own earlier writes to it are dropped, so that none is sent afterwards. */
function truncate(me: Client, op: Op, handle: Handle): void {
  if (me.memory.call !== null) return
  const file = fileWith(me, handle)
  if (file !== undefined) Object.assign(file, { blocks: null, pending: [] })
  call(me, op.id, { procedure: 'setattr', handle })
}

/** Continues the operation in flight with the reply to its call. */
function resume(me: Client, op: Op, { request }: Call, { error, names = [], handle, change = '' }: Reply): void {
  // An operation on an open file learns of a stale handle from the cache, in its next step.
  if ('handle' in request && request.procedure !== 'setattr') return
  if (error !== undefined) fail(me, op, error)
  else if (request.procedure === 'readdir') me.ok(op, names)
  else if (request.procedure === 'setattr') succeed(me, op, request.handle)
  else if (handle === undefined) me.ok(op)
  else if (op.f === 'truncate') truncate(me, op, handle)
  else onOpened(me, op, handle, change)
}

export const client = p.role(clientState, {
  timers: { retransmit },
  request: advance,
  reply(me, { xid, reply }) {
    const answered = me.memory.call
    if (answered?.xid !== xid) return
    me.memory.call = null
    me.cancel('retransmit')
    const file = 'handle' in answered.request ? fileWith(me, answered.request.handle) : undefined
    if (file !== undefined) updateCache(me, file, answered, reply)
    if (me.op?.id === answered.op) resume(me, me.op, answered, reply)
    advance(me)
  },
})
