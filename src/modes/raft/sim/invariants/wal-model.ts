/** A model of one Raft node's write-ahead log: the records written, those that are synced, and whether compaction is safe. */
import type { EndpointId, Input, Stream } from '../../../../protocol/machine.ts'
import { Violation } from '../../../../sim/invariants/invariant-checker.ts'
import { WalRecordCount } from '../../../../sim/invariants/wal-durability-check.ts'
import { EMPTY_DIGEST, extendDigest, formatDigest } from '../../../shared/replication/hash-chain.ts'
import { decodeBulkRecord, type RaftBulkRecord, type SnapshotMarker } from '../../snapshot/snapshot-format.ts'
import type { RaftWalRecord } from '../../storage/wal-records.ts'
import { type CommittedPrefix, decodeRecordOrFail, RaftLogModel } from './log-model.ts'

interface PositionedRecord<T> {
  readonly position: number
  readonly record: T
}

class StreamModel<T> {
  readonly #count: WalRecordCount
  /** Synced records that have not been compacted. */
  retained: PositionedRecord<T>[] = []
  pending: PositionedRecord<T>[] = []

  constructor(count: WalRecordCount) {
    this.#count = count
  }

  append(record: T): void {
    this.pending.push({ position: this.#count.store(), record })
  }

  sync(upTo: number): readonly T[] {
    const newlySynced = this.pending.filter(({ position }) => position <= upTo)
    this.pending = this.pending.slice(newlySynced.length)
    this.retained.push(...newlySynced)
    this.#count.sync(upTo)
    return newlySynced.map(({ record }) => record)
  }

  drop(upTo: number): void {
    this.#count.compact(upTo)
    this.retained = this.retained.filter(({ position }) => position > upTo)
  }

  restart(found: readonly T[], lostDisk: boolean): void {
    this.#count.checkRecovered(found.length, lostDisk)
    this.retained = found.map((record, i) => ({ position: i + 1, record }))
    this.pending = []
  }
}

export class RaftWalModel {
  readonly #id: EndpointId
  readonly #committed: CommittedPrefix
  readonly #log: StreamModel<RaftWalRecord>
  readonly #bulk: StreamModel<RaftBulkRecord>
  /** The state implied by all written records, synced or not. */
  readonly stored: RaftLogModel
  /** The state implied by the synced records, which is guaranteed to survive a power loss. */
  readonly durable: RaftLogModel
  /** The snapshot chunks that were hashed last. Every compaction checks the current snapshot, whose chunks are usually the same. */
  #lastHashed: { readonly chunks: readonly Uint8Array[]; readonly hash: string } | null = null

  constructor(id: EndpointId, committed: CommittedPrefix) {
    this.#id = id
    this.#log = new StreamModel(new WalRecordCount(id, 'log'))
    this.#bulk = new StreamModel(new WalRecordCount(id, 'bulk'))
    this.#committed = committed
    this.stored = new RaftLogModel(committed)
    this.durable = new RaftLogModel(committed)
  }

  /** Resets the model to the records that a new incarnation recovered. No synced record may be missing unless it was compacted. */
  recordStart({ log, bulk, lostDisk }: Extract<Input, { kind: 'start' }>): void {
    const found = log.map((bytes) => decodeRecordOrFail(this.#id, bytes))
    this.#log.restart(found, lostDisk)
    this.#bulk.restart(
      bulk.map((bytes) => decodeBulkOrFail(this.#id, bytes)),
      lostDisk,
    )
    const model = RaftLogModel.fromRecords(this.#id, found, this.#committed)
    this.stored.copyFrom(model)
    this.durable.copyFrom(model)
  }

  recordLogWrite(record: RaftWalRecord): void {
    if (record.kind === 'snapshot') this.#checkSnapshotChunks(record.note)
    this.stored.apply(this.#id, record)
    this.#log.append(record)
  }

  recordBulkWrite(bytes: Uint8Array): void {
    this.#bulk.append(decodeBulkOrFail(this.#id, bytes))
  }

  recordSync(stream: Stream, upTo: number): void {
    if (stream === 'bulk') this.#bulk.sync(upTo)
    else for (const record of this.#log.sync(upTo)) this.durable.apply(this.#id, record)
  }

  /** Checks that the WAL records left after a compaction rebuild the same state as all the records did before. */
  checkCompaction(stream: Stream, upTo: number): void {
    const records = stream === 'log' ? this.#log : this.#bulk
    const unsynced = records.pending.find(({ position }) => position <= upTo)
    if (unsynced !== undefined) {
      throw new Violation(
        'compaction',
        `${this.#id} discards record ${unsynced.position} of its ${stream} file before that record is synced to disk`,
      )
    }
    records.drop(upTo)
    if (this.durable.marker !== null) this.#checkSnapshotChunks(this.durable.marker)
    const remaining = RaftLogModel.fromRecords(
      this.#id,
      this.#log.retained.map(({ record }) => record),
      this.#committed,
    )
    const difference = remaining.describeDifference(this.durable)
    if (difference !== null)
      throw new Violation('compaction', `${this.#id} deleted records that it needs: the remaining records show ${difference}`)
  }

  recordCrash(): void {
    this.#log.pending = []
    this.#bulk.pending = []
    this.stored.copyFrom(this.durable)
  }

  #checkSnapshotChunks({ series, about }: SnapshotMarker): void {
    const chunks: Uint8Array[] = []
    for (const { record } of this.#bulk.retained) if (record.kind === 'chunk' && record.series === series) chunks.push(record.bytes)
    if (chunks.length < about.chunks) {
      throw new Violation(
        'snapshot',
        `${this.#id} relies on a snapshot of ${about.chunks} chunks, but only ${chunks.length} are on its disk`,
      )
    }
    if (this.#hashOf(chunks) === about.hash) return
    throw new Violation('snapshot', `${this.#id} mixed chunks of a different snapshot into its snapshot up to entry ${about.index}`)
  }

  #hashOf(chunks: readonly Uint8Array[]): string {
    const last = this.#lastHashed
    if (last?.chunks.length === chunks.length && last.chunks.every((chunk, i) => chunk === chunks[i])) return last.hash
    this.#lastHashed = { chunks, hash: formatDigest(chunks.reduce(extendDigest, EMPTY_DIGEST)) }
    return this.#lastHashed.hash
  }
}

function decodeBulkOrFail(node: EndpointId, bytes: Uint8Array): RaftBulkRecord {
  const record = decodeBulkRecord(bytes)
  if (record === null) throw new Violation('records', `${node} stored bytes in its snapshot file that are not a valid record`)
  return record
}
