/** Rebuilds a server's state from its write-ahead log at startup. */
import { assert } from '../../../protocol/assert.ts'
import { reached } from '../../../protocol/situations.ts'
import { joinChunks } from '../../shared/replication/snapshot-chunks.ts'
import type { ServerState } from '../server-state.ts'
import { situations } from '../situations.ts'
import { decodeRecord, type ServerRecord } from './wal-records.ts'

type SnapshotCommitRecord = Extract<ServerRecord, { kind: 'state' }>

export function recoverFromWal(state: ServerState, log: readonly Uint8Array[]): void {
  const records = log.map((bytes, i) => {
    const record = decodeRecord(bytes)
    assert(record !== null, `log record ${i + 1} is not readable`)
    return record
  })
  const snapshotAt = records.findLastIndex(({ kind }) => kind === 'state')
  const snapshotRecord = records[snapshotAt]
  const entriesFrom = snapshotRecord?.kind === 'state' ? restoreSnapshot(state, records, snapshotRecord, snapshotAt) : 0
  for (const [i, record] of records.entries()) {
    state.position = i + 1
    if (record.kind === 'map') {
      state.map = record.map
      state.lost = record.lost
    }
    if (record.kind === 'answered') state.acknowledgedIndex = record.index
    if (record.kind === 'chunk') state.series = Math.max(state.series, record.series)
    if (record.kind !== 'entry' || i < entriesFrom || record.entry.index <= state.log.last) continue
    state.log.append(record.entry, state.position)
    state.apply(record.entry)
    state.loggedBytes += record.entry.bytes.length
  }
  state.durable = state.position
  state.log.markDurable(state.durable)
}

/** Restores the store from a snapshot. Returns the position of the first record whose entry must be replayed. */
function restoreSnapshot(
  state: ServerState,
  records: readonly ServerRecord[],
  { series, about, foreign }: SnapshotCommitRecord,
  at: number,
): number {
  const isChunk = (record: ServerRecord): record is Extract<ServerRecord, { kind: 'chunk' }> =>
    record.kind === 'chunk' && record.series === series
  const chunks = records.filter(isChunk).map(({ bytes }) => bytes)
  assert(chunks.length === about.chunks, `the store up to entry ${about.index} has ${chunks.length} of ${about.chunks} chunks`)
  reached(situations.restartedFromSnapshot)
  state.store.restore(joinChunks(chunks))
  state.log.resetToSnapshot(about.index, about.epochs, about.digest)
  state.snapshot = { about, chunks }
  state.snapshotBytes = about.bytes
  const firstAt = records.findIndex(isChunk)
  // Schedule the WAL compaction again, since the server may have crashed before it was done.
  state.pendingCompaction = { recordAt: at + 1, upTo: firstAt }
  return foreign ? at : firstAt
}
