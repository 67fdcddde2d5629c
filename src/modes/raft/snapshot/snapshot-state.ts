/**
 * A node's snapshots: the active one, the one being written and the one being received. A snapshot becomes active with its marker in the
 * `log` stream, and the log is compacted only once that marker is durable.
 */
import type { LogPoint } from '../../shared/replication/hash-chain.ts'
import type { RaftState } from '../node-state.ts'
import { encodeSnapshotMarker, type RaftSnapshot } from './snapshot-format.ts'
import type { IncomingSnapshot } from './snapshot-receiver.ts'
import type { SnapshotInProgress } from './snapshot-writer.ts'

/** The compaction to perform once the active snapshot's marker is durable. */
interface PendingCompaction {
  readonly recordAt: number
  /** The last entry to compact. */
  readonly before: LogPoint
  /** The first WAL positions to keep. Entries that the marker refers to are kept even if they have been overwritten since. */
  readonly logFrom: number
  readonly bulkFrom: number
}

export class SnapshotState {
  /** The active snapshot. The store equals this snapshot plus the entries applied since. */
  newest: RaftSnapshot | null = null
  inProgress: SnapshotInProgress | null = null
  incoming: IncomingSnapshot | null = null
  pendingCompaction: PendingCompaction | null = null
  /** Id of the newest chunk series in the `bulk` stream. */
  series = 0
  /** Bytes of entries applied in this incarnation, and how many of those a snapshot covers. */
  appliedBytes = 0
  coveredBytes = 0
}

/** The location of a snapshot's chunks in the `bulk` stream. */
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
