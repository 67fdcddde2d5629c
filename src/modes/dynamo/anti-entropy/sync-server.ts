/** Answers a peer's Merkle sync requests. The only state is a list of sessions that expire, so an aborted sync needs no cleanup. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { readFlag, readList, readText } from '../../../util/schema.ts'
import { readKey } from '../../shared/message-field-schemas.ts'
import type { MessageBody, NodeContext, Respond } from '../core/node-context.ts'
import { PartitionNames } from '../ring/partition-name-lookup.ts'
import { type CopyItem, MAX_BATCH_ITEMS, parseCopyItems, takeBatch } from '../rpc/key-value-batches.ts'
import { servePeers } from '../rpc/peer-handler-registration.ts'

/** Maximum number of concurrent sessions served. Further ones are refused as `busy`, and retried. */
const MAX_SESSIONS = 4
const SESSION_EXPIRY_US = 4_000_000
export const MAX_PATHS_PER_REQUEST = 64
/** Soft limit on the key digests in one reply: all keys of one Merkle leaf are always sent together. */
const MAX_KEYS_PER_REPLY = 400

type SyncRefusal = 'map' | 'busy' | 'not-home' | 'malformed'

export class SyncServer {
  readonly #ctx: NodeContext
  readonly #names: PartitionNames
  /** The time of each session's last request, by initiator and session id. */
  readonly #sessions = new Map<string, number>()

  constructor(ctx: NodeContext) {
    this.#ctx = ctx
    this.#names = new PartitionNames(ctx)
  }

  serve(): void {
    const ctx = this.#ctx
    servePeers(ctx, 'sync-roots', (_from, body, respond) => this.#respond(body, respond, () => this.#compareRoots(body)))
    servePeers(ctx, 'sync-progress', (_from, body, respond) => this.#respond(body, respond, () => this.#reportProgress(body)))
    servePeers(ctx, 'sync-open', (from, body, respond) => this.#inSession(from, body, respond, (partition) => this.#open(partition, body)))
    servePeers(ctx, 'sync-children', (from, body, respond) =>
      this.#inSession(from, body, respond, (partition) => this.#children(partition, body)),
    )
    servePeers(ctx, 'sync-keys', (from, body, respond) => this.#inSession(from, body, respond, (partition) => this.#keys(partition, body)))
    servePeers(ctx, 'sync-fetch', (from, body, respond) => this.#inSession(from, body, respond, () => this.#fetch(body)))
    servePeers(ctx, 'sync-give', (from, body, respond) => this.#inSession(from, body, respond, () => this.#storeItems(body)))
    servePeers(ctx, 'sync-close', (from, body) => {
      this.#sessions.delete(`${from} ${String(body.session)}`)
    })
  }

  #respond(body: MessageBody, respond: Respond, buildReply: () => SyncReply | SyncRefusal): void {
    const reply = body.map === this.#ctx.membership.ring.digest ? buildReply() : 'map'
    if (reply === 'malformed') this.#ctx.drop('bad-sync')
    if (typeof reply === 'string') respond({ type: 'sync-refused', why: reply })
    // The peer that started the sync relies on this node's membership map as well as its data, so the map must be durable before the reply.
    else respond(reply.body, Math.max(reply.after ?? 0, this.#ctx.membership.position))
  }

  #inSession(from: EndpointId, body: MessageBody, respond: Respond, buildReply: (partition: number) => SyncReply | SyncRefusal): void {
    this.#respond(body, respond, () => {
      const partition = this.#names.find(body.partition)
      const session = readText(body.session, 64)
      if (partition === null || session === undefined) return 'malformed'
      const reply = this.#admit(`${from} ${session}`) ? buildReply(partition) : 'busy'
      return typeof reply === 'string' ? reply : { body: { ...reply.body, life: this.#ctx.incarnation }, after: reply.after ?? 0 }
    })
  }

  #admit(session: string): boolean {
    const { nowUs } = this.#ctx
    for (const [name, lastSeenUs] of this.#sessions) if (nowUs - lastSeenUs > SESSION_EXPIRY_US) this.#sessions.delete(name)
    if (!this.#sessions.has(session) && this.#sessions.size >= MAX_SESSIONS) {
      this.#ctx.count('sync-refused')
      return false
    }
    this.#sessions.set(session, nowUs)
    return true
  }

  #compareRoots(body: MessageBody): SyncReply | SyncRefusal {
    const roots = parseRoots(body.roots)
    if (roots === undefined) return 'malformed'
    const { copies, transfers } = this.#ctx
    const differ: string[] = []
    const partial: string[] = []
    for (const [name, root] of roots) {
      const partition = this.#names.find(name)
      if (partition === null || copies.tree(partition).root !== root) differ.push(name)
      if (partition !== null && transfers.substitutesFor(partition) !== null) partial.push(name)
    }
    return { body: { type: 'sync-differ', differ, partial } }
  }

  /** Returns, for each named partition, the largest read quorum size (R) for which this node's copy counts. */
  #reportProgress(body: MessageBody): SyncReply | SyncRefusal {
    const partitions = readList(body.partitions, (name) => this.#names.find(name) ?? undefined, MAX_ROOTS_PER_REQUEST)
    if (partitions === undefined) return 'malformed'
    return { body: { type: 'sync-progress', counts: partitions.map((partition) => this.#ctx.transfers.maxReadQuorum(partition)) } }
  }

  #open(partition: number, body: MessageBody): SyncReply | SyncRefusal {
    const { membership, copies, transfers, id } = this.#ctx
    const push = readFlag(body.push)
    if (push === undefined) return 'malformed'
    if (push && !membership.ring.replicasOf(partition).includes(id)) return 'not-home'
    // The peer may drop its own copies once this reply says that we have them, so our copies must be durable first.
    const after = copies.flush()
    const [counts, misses] = [transfers.maxReadQuorum(partition), transfers.unmergedSources(partition)]
    const partial = transfers.substitutesFor(partition) !== null
    return { body: { type: 'sync-opened', root: copies.tree(partition).root, partial, counts, misses }, after }
  }

  #children(partition: number, body: MessageBody): SyncReply | SyncRefusal {
    const paths = parsePaths(body.paths)
    if (paths === undefined) return 'malformed'
    const tree = this.#ctx.copies.tree(partition)
    return { body: { type: 'sync-children', children: paths.map((path) => tree.children(path)) }, after: this.#ctx.copies.flush() }
  }

  /** Returns the key digests of the requested Merkle leaves, for as many leaves as fit into one reply. */
  #keys(partition: number, body: MessageBody): SyncReply | SyncRefusal {
    const paths = parsePaths(body.paths)
    if (paths === undefined) return 'malformed'
    const tree = this.#ctx.copies.tree(partition)
    const leaves: (readonly (readonly [string, string])[])[] = []
    let count = 0
    for (const path of paths) {
      const keys = tree.keys(path)
      count += keys.length
      if (leaves.length > 0 && count > MAX_KEYS_PER_REPLY) break
      leaves.push(keys)
    }
    return { body: { type: 'sync-keys', leaves }, after: this.#ctx.copies.flush() }
  }

  /**
   * Returns as many of the requested copies as fit into one reply. Its field `told` counts the keys handled, including those no longer
   * stored.
   */
  #fetch(body: MessageBody): SyncReply | SyncRefusal {
    const keys = readList(body.keys, readKey, MAX_BATCH_ITEMS)
    if (keys === undefined) return 'malformed'
    const items = keys.flatMap((key): readonly CopyItem[] => {
      const copy = this.#ctx.copies.get(key)
      return copy === null ? [] : [[key, copy]]
    })
    const sent = takeBatch(items)
    const last = sent.length === items.length ? undefined : items[sent.length]?.[0]
    return { body: { type: 'sync-items', items: sent, told: last === undefined ? keys.length : keys.indexOf(last) } }
  }

  #storeItems(body: MessageBody): SyncReply | SyncRefusal {
    const parsed = parseCopyItems(body.items)
    if (parsed === undefined) return 'malformed'
    const { copies } = this.#ctx
    if (parsed.bad.length > 0) this.#ctx.drop('bad-copy')
    const cause = body.cause === 'transfer' ? 'transfer' : 'merkle'
    const positions = parsed.items.map(([key, copy]) => copies.merge(key, copy, cause, true) ?? 0)
    return { body: { type: 'sync-given', refused: parsed.bad }, after: Math.max(0, ...positions) }
  }
}

interface SyncReply {
  readonly body: MessageBody
  /** The log position that must be durable before the reply is sent. */
  readonly after?: number
}

/** Maximum number of Merkle roots in one message. The rest are compared in a later round. */
export const MAX_ROOTS_PER_REQUEST = 600

function parseRoots(raw: unknown): readonly (readonly [string, string])[] | undefined {
  return readList(
    raw,
    (item) =>
      Array.isArray(item) && typeof item[0] === 'string' && typeof item[1] === 'string' ? ([item[0], item[1]] as const) : undefined,
    MAX_ROOTS_PER_REQUEST,
  )
}

function parsePaths(raw: unknown): readonly string[] | undefined {
  return readList(raw, (item) => readText(item, 64), MAX_PATHS_PER_REQUEST)
}
