/**
 * The initiator's side of a sync session, used by both anti-entropy and partition transfer (Dynamo §4.7). It compares one partition with a
 * peer by Merkle tree, and exchanges the differing copies in bounded messages that are acknowledged once durable. The responder is in
 * sync-server.ts.
 */

import { assert } from '../../../protocol/assert.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import { readCount, readList, readPair, readText } from '../../../util/schema.ts'
import { readEndpoint } from '../../shared/message-field-schemas.ts'
import type { MessageBody, NodeContext } from '../core/node-context.ts'
import type { PartitionNames } from '../ring/partition-name-lookup.ts'
import { type CopyItem, MAX_BATCH_ITEMS, parseCopyItems, parseRefusedIndexes, takeBatch } from '../rpc/key-value-batches.ts'
import { situations } from '../situations.ts'
import { isPurgeable } from '../versions/tombstones.ts'
import type { KeyCopy } from '../versions/version-types.ts'
import { DescentRecorder } from './descent-recorder.ts'
import { type ChildHashes, MerkleComparison } from './merkle-comparison.ts'
import { MAX_PATHS_PER_REQUEST } from './sync-server.ts'

export interface SyncGoal {
  readonly peer: EndpointId
  /** The partition to compare, identified by a name that stays the same across ring changes. */
  readonly partition: string
  readonly cause: 'merkle' | 'transfer'
  /** `pull` fetches the peer's differing copies, and `push` sends the local ones. */
  readonly pull: boolean
  readonly push: boolean
  /** Whether to sync even if the peer has not yet received all data of the partition. */
  readonly allowsIncomplete: boolean
}

export type SyncOutcome =
  SyncSuccess | { readonly kind: 'failed'; readonly why: 'silent' | 'map' | 'busy' | 'not-home' | 'partial' | 'restarted' | 'malformed' }

interface SyncSuccess {
  readonly kind: 'equal'
  /** The local Merkle root at the start of the comparison. */
  readonly root: string
  readonly moved: number
  /** Number of copies skipped as malformed. */
  readonly skipped: number
  /**
   * From the peer's first reply: the largest read quorum size (R) for which it counted, and the nodes from which it still had to fetch
   * data.
   */
  readonly peerMaxR: number
  readonly peerUnmerged: readonly EndpointId[]
}

/** A key whose digests differ. A digest is null if that node lacks the key. */
interface Difference {
  readonly key: string
  readonly mine: string | null
  readonly theirs: string | null
}

/** A request is resent after this timeout, so that one lost message does not abort the session. */
const TIMEOUT_US = 600_000
const MAX_TRIES = 4
const MAX_UNMERGED_SOURCES = 256
const THROTTLE_RETRY_US = 50_000

/** Starts a session, and calls `done` once, asynchronously. `id` must be unique among this node's sessions. */
export function startSyncSession(
  ctx: NodeContext,
  names: PartitionNames,
  id: string,
  goal: SyncGoal,
  done: (outcome: SyncOutcome) => void,
): void {
  new SyncSession(ctx, names, id, goal, done).start()
}

class SyncSession {
  readonly #ctx: NodeContext
  readonly #names: PartitionNames
  readonly #id: string
  readonly #goal: SyncGoal
  readonly #done: (outcome: SyncOutcome) => void
  readonly #mapDigest: string
  readonly #descent: DescentRecorder
  #root = ''
  /** The peer's incarnation (start count) in its first reply, kept to detect a restart during the session. */
  #peerIncarnation: unknown = null
  #peerMaxR = 0
  #peerUnmerged: readonly EndpointId[] = []
  #moved = 0
  #skipped = 0
  #ended = false

  constructor(ctx: NodeContext, names: PartitionNames, id: string, goal: SyncGoal, done: (outcome: SyncOutcome) => void) {
    this.#ctx = ctx
    this.#names = names
    this.#id = id
    this.#goal = goal
    this.#done = done
    this.#mapDigest = ctx.membership.ring.digest
    this.#descent = new DescentRecorder(ctx, goal.peer)
  }

  start(): void {
    this.#ctx.count('sync-sessions')
    // Do not retry a peer that has left the ring, since it may be gone for good.
    const tries = this.#ctx.membership.peers.includes(this.#goal.peer) ? MAX_TRIES : 1
    const opened = (reply: MessageBody, partition: number) => {
      const [root, counts, misses] = [
        readText(reply.root),
        readCount(reply.counts),
        readList(reply.misses, readEndpoint, MAX_UNMERGED_SOURCES),
      ]
      if (root === undefined || counts === undefined || misses === undefined) return this.#fail('malformed')
      if (reply.partial === true && !this.#goal.allowsIncomplete) return this.#fail('partial')
      this.#root = this.#ctx.copies.tree(partition).root
      this.#peerMaxR = counts
      this.#peerUnmerged = misses
      this.#descent.addRoots([this.#root, root])
      this.#descend(new MerkleComparison(this.#root, root))
    }
    this.#call('sync-open', { push: this.#goal.push }, opened, tries)
  }

  #descend(comparison: MerkleComparison): void {
    const next = comparison.next()
    if ('differing' in next) {
      this.#ctx.count('merkle-hashes', comparison.hashes)
      this.#diffLeaves(next.differing, [])
      return
    }
    this.#call('sync-children', { paths: next.ask }, (reply, partition) => {
      const theirs = readList(reply.children, parseHashes, MAX_PATHS_PER_REQUEST)
      const tree = this.#ctx.copies.tree(partition)
      const mine: readonly ChildHashes[] = next.ask.map((path) => tree.children(path))
      if (theirs === undefined || !comparison.addAnswers(mine, theirs)) return this.#fail('malformed')
      this.#descent.addChildren(next.ask[0] ?? '', mine[0] ?? [], theirs[0] ?? [])
      this.#descend(comparison)
    })
  }

  /** Collects the keys that differ in these leaves, one batch of leaves per request. */
  #diffLeaves(leaves: readonly string[], found: readonly Difference[]): void {
    if (leaves.length === 0) {
      this.#exchange(found)
      return
    }
    const asked = leaves.slice(0, MAX_PATHS_PER_REQUEST)
    this.#call('sync-keys', { paths: asked }, (reply, partition) => {
      const theirs = readList(reply.leaves, parseDigests, asked.length)
      if (theirs === undefined || theirs.length === 0) return this.#fail('malformed')
      const tree = this.#ctx.copies.tree(partition)
      const differ = theirs.map((digests, i) => diffDigests(new Map(tree.keys(asked[i] ?? '')), new Map(digests)))
      const first = differ[0]?.[0]
      if (first !== undefined) this.#descent.addKey(asked[0] ?? '', first.key, [first.mine, first.theirs])
      this.#ctx.count(
        'merkle-keys',
        theirs.reduce((sum, digests) => sum + digests.length, 0),
      )
      this.#diffLeaves(leaves.slice(theirs.length), [...found, ...differ.flat()])
    })
  }

  #exchange(differ: readonly Difference[]): void {
    if (differ.length === 0) {
      const [root, moved, skipped] = [this.#root, this.#moved, this.#skipped]
      this.#end({ kind: 'equal', root, moved, skipped, peerMaxR: this.#peerMaxR, peerUnmerged: this.#peerUnmerged })
      return
    }
    const admitted = this.#ctx.admission.admit(Math.min(MAX_BATCH_ITEMS, differ.length))
    if (admitted === 0) {
      this.#ctx.after('sync-throttle', THROTTLE_RETRY_US, () => this.#exchange(differ))
      return
    }
    reached(situations.syncExchange)
    const batch = differ.slice(0, admitted)
    const keys = this.#goal.pull ? batch.filter(({ theirs }) => theirs !== null).map(({ key }) => key) : []
    this.#fetch(keys, () => {
      const items = this.#goal.push ? batch.flatMap((difference) => this.#itemsToPush(difference)) : []
      this.#push(items, () => this.#exchange(differ.slice(admitted)))
    })
  }

  #fetch(keys: readonly string[], then: () => void): void {
    if (keys.length === 0) {
      then()
      return
    }
    this.#call('sync-fetch', { keys }, (reply) => {
      const parsed = parseCopyItems(reply.items)
      const handled = readCount(reply.told)
      if (parsed === undefined || handled === undefined || handled === 0 || handled > keys.length) return this.#fail('malformed')
      const asked = new Set(keys)
      for (const [key, copy] of parsed.items) if (asked.has(key)) this.#mergeCopy(key, copy)
      this.#skip(parsed.bad.length)
      this.#fetch(keys.slice(handled), then)
    })
  }

  #mergeCopy(key: string, copy: KeyCopy): void {
    if (this.#goal.cause === 'merkle' && this.#ctx.copies.get(key) === null && this.#isPurgeable(copy)) return
    this.#ctx.copies.merge(key, copy, this.#goal.cause, true)
    this.#moved++
  }

  #itemsToPush({ key, theirs }: Difference): readonly CopyItem[] {
    const copy = this.#ctx.copies.get(key)
    if (copy === null || (theirs !== null && this.#ctx.versioning.digest(copy) === theirs)) return []
    if (this.#goal.cause === 'merkle' && theirs === null && this.#isPurgeable(copy)) {
      this.#ctx.copies.unsharedTombstones.add(key)
      return []
    }
    return [[key, copy]]
  }

  #isPurgeable(copy: KeyCopy): boolean {
    const { wallMs, options } = this.#ctx
    return isPurgeable(copy, wallMs, options.graceUs)
  }

  #push(items: readonly CopyItem[], then: () => void): void {
    if (items.length === 0) {
      then()
      return
    }
    const sent = takeBatch(items)
    this.#call('sync-give', { items: sent, cause: this.#goal.cause }, (reply) => {
      const refused = parseRefusedIndexes(reply.refused)
      if (refused === undefined) return this.#fail('malformed')
      this.#skip(refused.size)
      this.#moved += sent.length - refused.size
      this.#push(items.slice(sent.length), then)
    })
  }

  #skip(count: number): void {
    this.#skipped += count
    if (count > 0) this.#ctx.count('sync-skipped', count)
  }

  #call(
    type: string,
    body: Readonly<Record<string, unknown>>,
    then: (reply: MessageBody, partition: number) => void,
    tries = MAX_TRIES,
  ): void {
    const { peer, partition } = this.#goal
    if (this.#ctx.membership.ring.digest !== this.#mapDigest) {
      this.#fail('map')
      return
    }
    const request = { ...body, type, session: this.#id, partition, map: this.#mapDigest }
    this.#ctx.call(peer, request, TIMEOUT_US, (reply) => {
      if (reply === null) return tries > 1 ? this.#call(type, body, then, tries - 1) : this.#fail('silent')
      if (reply.type === 'sync-refused') return this.#onRefused(reply.why)
      // A node that was removed while it waited has deleted its data, and could never hand over what the reply brings.
      if (this.#ctx.membership.isRemoved(this.#ctx.id)) return this.#fail('map')
      this.#peerIncarnation ??= reply.life
      // A restarted peer may have lost its disk, so its earlier replies say nothing about the data that it has now.
      if (reply.life !== this.#peerIncarnation) return this.#fail('restarted')
      const partitionIndex = this.#names.find(partition)
      if (this.#ctx.membership.ring.digest !== this.#mapDigest || partitionIndex === null) return this.#fail('map')
      then(reply, partitionIndex)
    })
  }

  #onRefused(why: unknown): void {
    if (why === 'map') this.#ctx.membership.reconcileWith(this.#goal.peer)
    this.#fail(why === 'map' || why === 'busy' || why === 'not-home' ? why : 'malformed')
  }

  #fail(why: Extract<SyncOutcome, { kind: 'failed' }>['why']): void {
    if (why === 'restarted') reached(situations.syncPeerRestarted)
    if (why === 'map') reached(situations.syncMapChanged)
    this.#ctx.count('sync-failed')
    this.#end({ kind: 'failed', why })
  }

  #end(outcome: SyncOutcome): void {
    assert(!this.#ended, 'a session ends once')
    this.#ended = true
    const { peer, partition, cause } = this.#goal
    if (this.#moved > 0) this.#ctx.emit('sync', { peer, partition, cause, moved: this.#moved, whole: outcome.kind === 'equal' })
    this.#ctx.send(peer, { type: 'sync-close', session: this.#id })
    this.#ctx.after('sync-done', 0, () => this.#done(outcome))
  }
}

function diffDigests(mine: ReadonlyMap<string, string>, theirs: ReadonlyMap<string, string>): readonly Difference[] {
  const found: Difference[] = []
  for (const [key, digest] of theirs) if (mine.get(key) !== digest) found.push({ key, mine: mine.get(key) ?? null, theirs: digest })
  for (const [key, digest] of mine) if (!theirs.has(key)) found.push({ key, mine: digest, theirs: null })
  return found
}

function parseHashes(raw: unknown): readonly string[] | undefined {
  return readList(raw, (item) => readText(item), 16)
}

function parseDigests(raw: unknown): readonly (readonly [string, string])[] | undefined {
  return readList(
    raw,
    (item) =>
      readPair(
        item,
        (key) => readText(key),
        (digest) => readText(digest),
      ),
    100_000,
  )
}
