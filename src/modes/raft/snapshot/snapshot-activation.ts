/** Puts a snapshot into effect by writing a marker record to the WAL, and compacts the log once that marker is durable. */
import type { LogPoint } from '../../shared/replication/hash-chain.ts'
import type { RaftState } from '../node-state.ts'
import { encodeSnapshotMarker, type RaftSnapshot } from './snapshot-format.ts'

export interface ChunkLocation {
  readonly series: number
  readonly firstAt: number
}

/** Writes the marker that makes the snapshot active. Its chunks must be durable. */
export function activateSnapshot(raft: RaftState, snapshot: RaftSnapshot, { series, firstAt }: ChunkLocation, before: LogPoint): void {
  const hardStateAt = raft.bug === 'drop-vote' ? raft.position + 1 : raft.rewriteHardState()
  const logFrom = Math.min(hardStateAt, raft.log.positionAt(before.index + 1) ?? hardStateAt)
  const recordAt = raft.storeRecord(encodeSnapshotMarker({ about: snapshot.about, series, last: raft.log.last, before }))
  raft.snapshots.newest = snapshot
  raft.snapshots.pendingCompaction = { recordAt, before, logFrom, bulkFrom: firstAt }
}

/** Compacts the log and the WAL up to the active snapshot, once its marker is durable. */
export function compactIfDurable(raft: RaftState): void {
  const { log, snapshots } = raft
  const { pendingCompaction } = snapshots
  if (pendingCompaction === null || (raft.durable < pendingCompaction.recordAt && raft.bug !== 'drop-log-early')) return
  snapshots.pendingCompaction = null
  log.compactTo(pendingCompaction.before.index)
  raft.compact('log', pendingCompaction.logFrom - 1)
  raft.compact('bulk', pendingCompaction.bulkFrom - 1)
}
