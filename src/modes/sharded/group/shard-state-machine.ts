/**
 * The shards that a group owns, as a state machine on its Raft log, so that all its servers agree on ownership at every entry. A migrating
 * shard is frozen at the source, copied in chunks, opened at the target, and dropped at the source. Each command carries a map version, and
 * one with an older version is refused (fencing).
 *
 * A shard's deduplication table migrates with its keys, so that a write retried at another group is applied only once. So do the
 * versions of its keys and the timestamp floor. Locks do not: a shard is frozen only once no transaction has a lock in it.
 */
import type { KvStore } from '../../../models/kv-store.ts'
import { TRANSACTION_STEP } from '../../../models/operations.ts'
import type { ShardOwner, SnapshotRow, StoreCommand, StoreResponse } from '../../../models/state-machine.ts'
import { PROBE_KEY } from '../../../protocol/endpoint-ids.ts'
import type { ResultFacts } from '../../../protocol/machine.ts'
import type { EncodedShard } from '../controller/persistent-state.ts'
import { encodeShard } from '../controller/persistent-state.ts'
import { findShard, keyPosition, type Placement, type Shard, shardContains } from '../shard-map/placement.ts'
import type { TransactionCommand } from '../transactions/state/commands.ts'
import { type ShardHistory, TransactionState } from '../transactions/state/transaction-state.ts'
import { type CompletedOperation, DeduplicationTable } from './deduplication-table.ts'

/** `open` shards are served, `frozen` ones are migrating away, and `coming` ones are still being received. */
export type ShardState = 'open' | 'frozen' | 'coming'

export interface HeldShard extends Shard {
  readonly version: number
  readonly standing: ShardState
  /**
   * For an incoming shard, the part of its serialized data that has arrived so far. For a frozen one, its `ShardHistory` as JSON, if it has
   * any: it is fixed at the freeze, so that all chunks come from the same text.
   */
  readonly pieces: string
}

interface OwnedShard extends HeldShard {
  readonly done: DeduplicationTable
}

export interface ShardCommand extends Shard {
  readonly version: number
  /** The chunk's offset within the serialized shard. Used by the commands that read (`part-take`) and install (`part-give`) a chunk. */
  readonly at?: number
  readonly text?: string
  /** The length of the whole serialized shard, in the command that installs a chunk (`part-give`). */
  readonly length?: number
  /**
   * In a split, the key position at which the new shard starts. `next` is the id of that new shard or, in a merge, of the shard that is
   * absorbed.
   */
  readonly place?: string
  readonly next?: string
  /** Further shards that the same `part-open` command tells the group to start serving. */
  readonly more?: readonly Shard[]
  /**
   * The random token that identifies a recovering controller. Sent with `part-claim`, the command that makes a group refuse earlier
   * controllers.
   */
  readonly by?: string
}

/** Characters per migration chunk. Encoded at up to three bytes per character, a chunk must fit in a value of 64 kB. */
export const MIGRATION_CHUNK_CHARACTERS = 10_000
const OK: StoreResponse = { status: 'ok', value: null }

export class ShardStateMachine implements ShardOwner {
  readonly transactions: TransactionState
  readonly #keys: KvStore
  readonly #placement: Placement
  readonly #bug: string
  readonly #shards = new Map<string, OwnedShard>()
  /** Sorted cache of the shards that the group serves; null after any change of the shards. */
  #servedShards: readonly OwnedShard[] | null = null
  /** The map version at which each shard was last dropped, so that an older command cannot bring it back. */
  readonly #droppedVersions = new Map<string, number>()
  /**
   * The map version and token of the last controller that claimed this group while rebuilding a lost map. Commands with a lower version are
   * refused.
   */
  #claim = { version: 0, by: '' }
  /** The id of the shard that waits for prepared transactions before it is frozen, or null. It grants no new locks. */
  #closingShard: string | null = null
  /** Cache of a frozen shard's serialized form, which cannot change. */
  #serializedShard: { readonly name: string; readonly text: string } | null = null

  constructor(keys: KvStore, placement: Placement, bug: string) {
    this.#keys = keys
    this.#placement = placement
    this.#bug = bug
    const serves = (key: string): boolean => this.#servedShardOf(key) !== null
    const canLock = (key: string): boolean => serves(key) && this.#servedShardOf(key)?.id !== this.#closingShard
    this.transactions = new TransactionState(keys, { serves, canLock }, bug)
  }

  intercept(change: StoreCommand): StoreResponse | null {
    const shard = this.#servedShardOf(change.key)
    if (shard === null) return this.#movedReply(change.key)
    return (change.op === undefined ? null : shard.done.cachedResultOf(change.op)) ?? this.transactions.beforePlainWrite(change)
  }

  recordApplied(change: StoreCommand, answer: StoreResponse): void {
    const { key, op } = change
    if (answer.status === 'ok') this.transactions.afterPlainWrite(change)
    if (op !== undefined) this.#servedShardOf(key)?.done.add({ op, answer })
  }

  interceptRead(key: string): StoreResponse | null {
    // The health probe only asks whether the group is serving, so its key needs no shard.
    if (key === PROBE_KEY) return null
    return this.#servedShardOf(key) === null ? this.#movedReply(key) : this.transactions.beforePlainRead(key)
  }

  #servedShardOf(key: string): OwnedShard | null {
    this.#servedShards ??= [...this.#shards.values()]
      .filter(({ standing }) => standing === 'open' || (standing === 'frozen' && this.#bug === 'serve-while-frozen'))
      .sort((a, b) => (a.from < b.from ? -1 : 1))
    return findShard(this.#servedShards, keyPosition(key, this.#placement))
  }

  #movedReply(key: string): StoreResponse {
    return { status: 'moved', value: null, why: `this group does not have the shard of ${key}` }
  }

  apply({ f, key, value }: StoreCommand): StoreResponse {
    if (f === TRANSACTION_STEP) {
      this.transactions.apply({ kind: key, ...JSON.parse(String(value)) } as TransactionCommand)
      return OK
    }
    const command = JSON.parse(String(value)) as ShardCommand
    if (f === 'part-claim') return { status: 'ok', value: JSON.stringify(this.#applyClaim(command)) }
    const existing = this.#shards.get(key)
    const newest = Math.max(existing?.version ?? 0, this.#droppedVersions.get(key) ?? 0, this.#claim.version)
    if (command.version < newest && this.#bug !== 'accept-old-map') return { status: 'old-map', value: String(newest) }
    this.#servedShards = null
    switch (f) {
      case 'part-open':
        return this.#open(command)
      case 'part-freeze':
        return this.#freeze(command, existing)
      case 'part-take':
        return this.#readChunk(command, existing)
      case 'part-give':
        return this.#installChunk(command, existing)
      case 'part-split':
        return this.#split(command, existing)
      case 'part-merge':
        return this.#merge(command, existing)
      case 'part-thaw':
        return this.#unfreeze(command, existing)
      default:
        return this.#drop(command, existing)
    }
  }

  #open(command: ShardCommand): StoreResponse {
    const { version } = command
    for (const { id, from, to } of [command, ...(command.more ?? [])]) {
      const isLate = version < (this.#droppedVersions.get(id) ?? 0) && this.#bug !== 'accept-old-map'
      if (!this.#shards.has(id) && !isLate)
        this.#shards.set(id, { id, from, to, version, standing: 'open', done: new DeduplicationTable(), pieces: '' })
    }
    return OK
  }

  /**
   * Stops serving a shard so that it can migrate, and returns its number of keys. A retry returns the number too, because it cannot be
   * obtained once the shard is dropped.
   */
  #freeze({ id, version }: ShardCommand, existing: OwnedShard | undefined): StoreResponse {
    if (existing === undefined) return { status: 'gone', value: null }
    if (existing.standing === 'open') {
      const isInShard = (key: string): boolean => shardContains(existing, keyPosition(key, this.#placement))
      this.#closingShard = this.transactions.clearLocks(isInShard) ? null : id
      if (this.#closingShard !== null) return { status: 'locked', value: null, why: `a prepared transaction has a lock in ${id}` }
      const history = this.transactions.exportHistory(isInShard)
      this.#shards.set(id, { ...existing, version, standing: 'frozen', pieces: history === null ? '' : JSON.stringify(history) })
    }
    return { status: 'ok', value: String(this.#rowsOf(existing).length) }
  }

  #readChunk({ id, version, at = 0 }: ShardCommand, existing: OwnedShard | undefined): StoreResponse {
    if (existing === undefined) return { status: 'gone', value: null }
    if (existing.standing === 'open') return { status: 'not-frozen', value: null }
    const name = `${id} ${version}`
    if (this.#serializedShard?.name !== name) this.#serializedShard = { name, text: this.#serialize(existing) }
    const { text } = this.#serializedShard
    return { status: 'ok', value: JSON.stringify({ text: text.slice(at, at + MIGRATION_CHUNK_CHARACTERS), length: text.length }) }
  }

  #serialize(shard: OwnedShard): string {
    const done = this.#bug === 'sessions-stay-behind' ? [] : shard.done.entries
    const history = shard.standing !== 'frozen' || shard.pieces === '' ? {} : { history: JSON.parse(shard.pieces) as ShardHistory }
    return JSON.stringify({ rows: this.#rowsOf(shard), done: done.map((entry) => ['', entry]), ...history })
  }

  #rowsOf(shard: OwnedShard): readonly (readonly [string, string])[] {
    return this.#keys.rowsOf((key) => shardContains(shard, keyPosition(key, this.#placement)))
  }

  /** Appends a chunk if it is the next in order, and opens the shard once it is complete. A duplicate changes nothing. */
  #installChunk({ id, from, to, version, at = 0, text = '', length = 0 }: ShardCommand, existing: OwnedShard | undefined): StoreResponse {
    const isOpen = existing?.standing === 'open' && existing.version === version
    if (isOpen && this.#bug !== 'install-twice') return { status: 'ok', value: String(length) }
    const pieces = existing?.standing === 'coming' && existing.version === version ? existing.pieces : ''
    const all = at === pieces.length ? pieces + text : pieces
    const coming = { id, from, to, version, standing: 'coming', done: new DeduplicationTable(), pieces: all } as const
    if (all.length < length) {
      this.#shards.set(id, coming)
      return { status: 'ok', value: String(all.length) }
    }
    const { rows, done, history } = JSON.parse(all) as {
      rows: [string, string][]
      done: [string, CompletedOperation][]
      history?: ShardHistory
    }
    this.#keys.insertRows(rows)
    if (history !== undefined) this.transactions.importHistory(history)
    this.#shards.set(id, { ...coming, standing: 'open', done: new DeduplicationTable(done.map(([, entry]) => entry)), pieces: '' })
    return { status: 'ok', value: String(length) }
  }

  #drop({ id, version }: ShardCommand, existing: OwnedShard | undefined): StoreResponse {
    if (existing === undefined) return OK
    this.#keys.deleteKeys(this.#rowsOf(existing).map(([key]) => key))
    this.#shards.delete(id)
    this.#droppedVersions.set(id, version)
    this.#serializedShard = null
    return OK
  }

  /**
   * Splits a shard. A duplicate command is detected by its map version, not by the presence of the new shard, which may have migrated away
   * since.
   */
  #split({ id, version, place = '', next = '' }: ShardCommand, existing: OwnedShard | undefined): StoreResponse {
    if (existing === undefined) return { status: 'gone', value: null }
    if (existing.version === version) return OK
    this.#shards.set(id, { ...existing, version, to: place })
    this.#shards.set(next, { ...existing, id: next, version, from: place, done: new DeduplicationTable(existing.done.entries) })
    return OK
  }

  /**
   * Merges two shards. A duplicate command is detected by its map version, not by the absence of the shard `next`, whose id a later split
   * may have reused.
   */
  #merge({ id, version, next = '' }: ShardCommand, existing: OwnedShard | undefined): StoreResponse {
    const other = this.#shards.get(next)
    if (existing === undefined || existing.version === version || other === undefined) return OK
    this.#shards.set(id, {
      ...existing,
      version,
      to: other.to,
      done: new DeduplicationTable([...existing.done.entries, ...other.done.entries]),
    })
    this.#shards.delete(next)
    this.#droppedVersions.set(next, version)
    return OK
  }

  // -- Commands for rebuilding a lost shard map (see map-recovery.ts)

  /**
   * Accepts a recovering controller: refuses commands of earlier controllers from now on, and lists the group's shards. Open shards
   * continue to be served.
   */
  #applyClaim({ version, by = '' }: ShardCommand): ClaimReply {
    const isRepeated = version === this.#claim.version && by === this.#claim.by
    const versions = [...this.#shards.values()].map((shard) => shard.version)
    const newest = Math.max(this.#claim.version, ...versions, ...this.#droppedVersions.values())
    if (version <= newest && !isRepeated) return { newest }
    this.#claim = { version, by }
    // A new controller abandons its predecessor's migration. A delayed duplicate must not interrupt one that it has begun since.
    if (!isRepeated) this.#closingShard = null
    const all = [...this.#shards.values()]
    const shardsInState = (wanted: ShardState) =>
      all.flatMap(({ id, from, to, standing }) => (standing === wanted ? [encodeShard({ id, from, to, group: '' })] : []))
    return { open: shardsInState('open'), frozen: shardsInState('frozen'), coming: shardsInState('coming') }
  }

  #unfreeze({ id, version }: ShardCommand, existing: OwnedShard | undefined): StoreResponse {
    if (existing?.standing === 'frozen') {
      if (existing.pieces !== '') this.transactions.importHistory(JSON.parse(existing.pieces) as ShardHistory)
      this.#shards.set(id, { ...existing, version, standing: 'open', pieces: '' })
    }
    this.#serializedShard = null
    return OK
  }

  /** The group's shards, for the simulator's invariants. A shard that changes is replaced by a new object. */
  get heldShards(): readonly HeldShard[] {
    return [...this.#shards.values()]
  }

  /** The shard that grants no new locks because it waits to be frozen, for the simulator's invariants. */
  get closingShard(): string | null {
    return this.#closingShard
  }

  /** Returns the details of the named shard or, if the name is `*`, how many shards are open and how many are migrating. */
  read(name: string): StoreResponse {
    if (name === '*') {
      const open = [...this.#shards.values()].filter(({ standing }) => standing === 'open')
      return { status: 'ok', value: null, facts: { parts: open.length, moving: this.#shards.size - open.length } }
    }
    const shard = this.#shards.get(name)
    if (shard === undefined) return { status: 'ok', value: null, facts: {} }
    const facts: ResultFacts = { version: shard.version, standing: shard.standing, keys: this.#rowsOf(shard).length }
    return { status: 'ok', value: null, facts }
  }

  snapshot(): Iterable<SnapshotRow> {
    const parts = [...this.#shards.values()].map(({ id, from, to, version, standing, done, pieces }): SnapshotRow => {
      return ['part', id, from, to, version, standing, done.entries.map(({ op, answer }) => ['', op, answer]), pieces]
    })
    const { version, by } = this.#claim
    const claim: readonly SnapshotRow[] = version === 0 ? [] : [['claim', by, version]]
    const dropped = [...this.#droppedVersions].map(([id, version]): SnapshotRow => ['dropped', id, version])
    const closing: readonly SnapshotRow[] = this.#closingShard === null ? [] : [['closing', this.#closingShard]]
    return concatenate([...parts, ...dropped, ...claim, ...closing], this.transactions.snapshot())
  }

  restore(snapshot: Iterable<SnapshotRow>): void {
    const rows = [...snapshot]
    this.transactions.restore(rows)
    this.#closingShard = null
    this.#shards.clear()
    this.#droppedVersions.clear()
    this.#claim = { version: 0, by: '' }
    this.#serializedShard = null
    this.#servedShards = null
    for (const [kind, id, from, to, version, standing, done, pieces] of rows) {
      if (kind === 'dropped') {
        this.#droppedVersions.set(String(id), Number(from))
        continue
      }
      if (kind === 'claim') {
        this.#claim = { version: Number(from), by: String(id) }
        continue
      }
      if (kind === 'closing') this.#closingShard = String(id)
      if (kind !== 'part') continue
      // Skip the first element of each row. It is unused now, but held the client id in snapshots of earlier versions.
      const existing = (done as [string, string, StoreResponse][]).map(([, op, answer]) => ({ op, answer }))
      const shard = {
        id: String(id),
        from: String(from),
        to: to as string | null,
        version: Number(version),
        standing: standing as ShardState,
      }
      this.#shards.set(shard.id, { ...shard, done: new DeduplicationTable(existing), pieces: String(pieces) })
    }
  }
}

function* concatenate<T>(first: Iterable<T>, second: Iterable<T>): Generator<T, void> {
  yield* first
  yield* second
}

/** A group's reply to a recovering controller: its shards by state or, if the request is stale, its newest map version. */
export type ClaimReply = { readonly [standing in ShardState]: readonly EncodedShard[] } | { readonly newest: number }
