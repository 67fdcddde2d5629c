/**
 * A group's replicated transaction state: versions, locks, prepared transactions, the decisions that it made as a coordinator, and the
 * timestamp floor. It changes only by log entries and reads no clock, so all replicas agree on it (Spanner §4.2.1).
 */
import type { KvStore } from '../../../../models/kv-store.ts'
import type { SnapshotRow, StoreCommand, StoreResponse } from '../../../../models/state-machine.ts'
import { INITIAL_VERSION } from '../../../../models/transactions.ts'
import { reached } from '../../../../protocol/situations.ts'
import { MS } from '../../../../protocol/time.ts'
import type { Outcome, TransactionRef } from '../messages.ts'
import { situations } from '../situations.ts'
import type { FinishedHolder, TransactionChange } from '../status.ts'
import type { TransactionCommand } from './commands.ts'
import { type Decision, DecisionTable, type SavedDecisions } from './decision-table.ts'
import { type AttemptMark, clientOf, EndedAttempts, isEarlierAttempt } from './ended-attempts.ts'
import { type Holder, keysOf, type LockMode, LockTable } from './lock-table.ts'
import { endReasonOf, findConflicts, findPreparedWriter, findVeto, type ParticipantState } from './participant-rules.ts'
import { type Version, type VersionRow, VersionStore } from './version-store.ts'

/** The most characters of old versions that a group keeps. */
export const MAX_OLD_VERSIONS_SIZE = 4_000_000
/** The same limit in a group that no transaction has used lately. It is low, so that plain writes do not pay for large snapshots. */
export const MAX_UNUSED_VERSIONS_SIZE = 100_000
const MAX_FINISHED = 2

/** What moves with a shard besides its current values. */
export interface ShardHistory {
  readonly floor: number
  readonly horizon: number
  readonly isInUse: boolean
  readonly versions: readonly VersionRow[]
}

interface ShardAccess {
  serves(key: string): boolean
  canLock(key: string): boolean
}

export class TransactionState implements ParticipantState {
  readonly bug: string
  readonly locks = new LockTable()
  readonly ended = new EndedAttempts()
  readonly decisions = new DecisionTable()
  readonly versions: VersionStore
  readonly serves: ShardAccess['serves']
  readonly canLock: ShardAccess['canLock']
  /** Every timestamp that the group assigns from now on is above this one. It replaces Spanner's safe time (§4.1.3). */
  floor = 0
  /** Whether a transaction has used the group within the time for which versions are kept. */
  isInUse = false
  /** The transactions that ended last, oldest first. Only the picture reads them, and no snapshot has them. */
  readonly finished: FinishedHolder[] = []
  observe: ((change: TransactionChange) => void) | null = null
  readonly #keys: KvStore
  /** The version that the plain write now being applied replaces. */
  #replaced: Version | null = null

  constructor(keys: KvStore, { serves, canLock }: ShardAccess, bug: string) {
    this.#keys = keys
    this.versions = new VersionStore(keys)
    this.serves = serves
    this.canLock = canLock
    this.bug = bug
  }

  get holders(): readonly Holder[] {
    return [...this.locks.holders.values()]
  }

  // -- Plain operations

  /** Returns a refusal if a transaction has locked the key. Otherwise the caller applies the write, and calls `afterPlainWrite`. */
  beforePlainWrite({ key }: StoreCommand): StoreResponse | null {
    if (!this.locks.isLocked(key)) {
      this.#replaced = this.versions.newest(key)
      return null
    }
    reached(situations.plainWriteBlocked)
    const owners = this.locks.conflicts('', key, 'exclusive').map(({ id }) => clientOf(id))
    return { status: 'locked', value: null, why: `a transaction of ${owners[0]} holds a lock on ${key}` }
  }

  /** Gives a successful plain write its version. An entry from before there were transactions has no time, and makes no version. */
  afterPlainWrite({ f, key, value, op, atMs }: StoreCommand): void {
    if (atMs === 0 || this.#replaced === null) return
    this.floor = Math.max(this.floor + 1, atMs * MS)
    const written = f === 'put' ? String(value) : this.#keys.read(key).value
    this.#addVersion(this.#replaced, key, written, this.floor, op ?? INITIAL_VERSION)
    this.#replaced = null
  }

  /** Refuses a plain read of a key with a prepared write, whose commit a client may already know of. `peek` shows the refusal's value. */
  beforePlainRead(key: string): StoreResponse | null {
    const writer = findPreparedWriter(this, key)
    if (writer === null) return null
    reached(situations.plainReadBlocked)
    const why = `a prepared transaction of ${clientOf(writer.id)} writes ${key}, and waits for ${writer.prepared?.plan.coordinator}`
    return { status: 'locked', value: this.#keys.read(key).value, why }
  }

  // -- Log entries

  apply(command: TransactionCommand): void {
    this.isInUse = command.kind !== 'collect' || (this.isInUse && !command.isUnused)
    switch (command.kind) {
      case 'lock':
        if (endReasonOf(this, command.txn.id) === null && this.canLock(command.key) && !this.#isPrepared(command.txn.id))
          this.#acquire(command.txn, [command.key], command.mode)
        return
      case 'raise-floor':
        this.floor = Math.max(this.floor, command.timestamp)
        return
      case 'prepare':
        this.#prepare(command)
        return
      case 'finish':
        this.#finish(command.id, command.outcome)
        return
      case 'release':
        if (!this.#isPrepared(command.id)) this.#finish(command.id, command.reason)
        return
      case 'collect':
        this.#collect(command.before)
        return
      case 'decide':
        this.#decide(command.decision)
        return
      default:
        this.decisions.apply(command)
    }
  }

  #isPrepared(id: string): boolean {
    return (this.locks.holders.get(id)?.prepared ?? null) !== null
  }

  /** Takes all the locks, aborting younger holders, or takes none and returns null if the transaction has to wait. */
  #acquire(txn: TransactionRef, keys: readonly string[], mode: LockMode): Holder | null {
    this.#abortEarlierAttempts(txn.id)
    const conflicts = findConflicts(this, txn, keys, mode)
    if (conflicts.some(({ action }) => action !== 'abort')) return null
    for (const { holder } of conflicts) {
      reached(situations.wounded)
      this.#finish(holder.id, 'wounded')
    }
    return this.locks.grant(txn, keys, mode)
  }

  #abortEarlierAttempts(id: string): void {
    for (const holder of this.holders) if (holder.prepared === null && isEarlierAttempt(holder.id, id)) this.#finish(holder.id, 'aborted')
    this.ended.addEarlierThan(id)
  }

  #prepare({ request, wallUs, decision }: Extract<TransactionCommand, { kind: 'prepare' }>): void {
    const { txn, plan, writes, snapshot = 0 } = request
    const { id } = txn
    if (this.#isPrepared(id) || findVeto(this, request) !== null || (decision && this.decisions.outcomeOf(id) !== null)) return
    const keys = writes.map(([key]) => key)
    const holder = this.#acquire(txn, keys, 'exclusive')
    if (holder === null) return
    const timestamp = Math.max(this.floor + 1, snapshot + 1, wallUs)
    this.floor = timestamp
    this.locks.set({ ...holder, writes, prepared: { timestamp, plan } })
    this.observe?.({ kind: 'prepared', id, timestamp, plan, writes })
    if (decision === undefined) return
    const { latest, needsCommitWait } = decision
    const outcome = this.#decide({ id, outcome: latest, participants: plan.participants, needsCommitWait, isHeld: false })
    if (needsCommitWait) return
    this.#finish(id, outcome)
    this.decisions.apply({ kind: 'forget', ids: [id] })
  }

  /** Logs a decision unless there is one. A commit timestamp is first raised above the floor. */
  #decide(proposed: Decision): Outcome {
    const outcome = typeof proposed.outcome === 'number' ? Math.max(proposed.outcome, this.floor + 1) : proposed.outcome
    if (this.decisions.apply({ kind: 'decide', decision: { ...proposed, outcome } }))
      this.observe?.({ kind: 'decided', id: proposed.id, outcome })
    return outcome
  }

  #finish(id: string, outcome: Outcome): void {
    const holder = this.locks.holders.get(id)
    this.ended.add(id, outcome)
    if (holder === undefined) return
    const { prepared, writes } = holder
    if (typeof outcome === 'number' && prepared !== null) {
      const timestamp = this.bug === 'stamp-per-group' ? prepared.timestamp : outcome
      if (writes.length > 0 || this.bug !== 'readers-miss-stamp') this.floor = Math.max(this.floor, outcome)
      for (const [key, value] of writes) {
        const replaced = this.versions.newest(key)
        this.#keys.apply({ f: value === null ? 'del' : 'put', key, value })
        this.#addVersion(replaced, key, value, timestamp, id)
      }
    }
    this.locks.release(holder)
    if (this.finished.push({ id, age: holder.age, prepared, outcome }) > MAX_FINISHED) this.finished.shift()
    this.observe?.({ kind: 'finished', id, outcome, wasPrepared: prepared !== null })
  }

  #addVersion(replaced: Version, key: string, value: string | null, timestamp: number, writer: string): void {
    this.versions.add(replaced, timestamp, writer, value)
    this.#collect(0)
    this.observe?.({ kind: 'written', key, value, timestamp, writer })
  }

  #collect(before: number): void {
    this.versions.collect(before, this.isInUse ? MAX_OLD_VERSIONS_SIZE : MAX_UNUSED_VERSIONS_SIZE)
  }

  // -- Shards that move

  /** Aborts the unprepared transactions with locks in a shard. Returns false while a prepared one still has a lock there. */
  clearLocks(isInShard: (key: string) => boolean): boolean {
    const holders = this.holders.filter((holder) => keysOf(holder).some(isInShard))
    const aborted = holders.filter(({ prepared }) => prepared === null || this.bug === 'move-prepared')
    for (const { id } of aborted) this.#finish(id, 'moved')
    if (aborted.length > 0) reached(situations.abortedByMove)
    if (aborted.length < holders.length) reached(situations.moveWaited)
    return aborted.length === holders.length
  }

  /** Removes a shard's versions and returns them. Returns null if the group has never assigned a timestamp. */
  exportHistory(isInShard: (key: string) => boolean): ShardHistory | null {
    if (this.floor === 0) return null
    return { floor: this.floor, horizon: this.versions.horizon, isInUse: this.isInUse, versions: this.versions.extract(isInShard) }
  }

  importHistory({ floor, horizon, isInUse, versions }: ShardHistory): void {
    const newestWrite = (): number => versions.reduce((newest, [, timestamp]) => Math.max(newest, timestamp), 0)
    this.floor = Math.max(this.floor, this.bug === 'floor-stays' ? newestWrite() : floor)
    this.versions.horizon = Math.max(this.versions.horizon, horizon)
    this.isInUse ||= isInUse
    this.versions.insert(versions)
  }

  // -- Snapshots

  /** Returns the rows `transactions`, `holder` and `version`; none if no entry has changed this state. */
  snapshot(): Iterable<SnapshotRow> {
    const { marks } = this.ended
    const decisions = this.decisions.save()
    if (this.floor === 0 && !this.isInUse && marks.length === 0 && decisions[1].length === 0) return []
    const head = ['transactions', this.floor, this.versions.horizon, this.isInUse, marks, decisions]
    return snapshotRows(head, this.holders, this.versions.rows())
  }

  /** Replaces the whole state. Ignores rows of other kinds. */
  restore(rows: readonly SnapshotRow[]): void {
    const head = rows.find(([kind]) => kind === 'transactions') ?? ['', 0, 0, false, [], [[], []]]
    const [, floor, horizon, isInUse, marks, decisions] = head as [string, number, number, boolean, AttemptMark[], SavedDecisions]
    this.floor = floor
    this.isInUse = isInUse
    this.ended.restore(marks)
    this.decisions.restore(decisions)
    this.finished.length = 0
    this.locks.clear()
    for (const [kind, holder] of rows) if (kind === 'holder') this.locks.set(holder as Holder)
    this.versions.clear()
    this.versions.horizon = horizon
    this.versions.insert(rows.filter(([kind]) => kind === 'version').map((row) => row.slice(1) as unknown as VersionRow))
  }
}

function* snapshotRows(head: SnapshotRow, holders: readonly Holder[], versions: Iterable<VersionRow>): Generator<SnapshotRow, void> {
  yield head
  for (const holder of holders) yield ['holder', holder]
  for (const version of versions) yield ['version', ...version]
}
