/** The state of a server's snapshots: those that are complete, being written, or being received. */
import { type Digest, EMPTY_DIGEST } from '../../shared/replication/hash-chain.ts'
import type { SnapshotMetadata } from './wal-records.ts'

export interface PrimarySnapshot {
  readonly about: SnapshotMetadata
  readonly chunks: readonly Uint8Array[]
}

export interface SnapshotWrite {
  readonly about: Pick<SnapshotMetadata, 'index' | 'epochs' | 'digest'>
  readonly source: Generator<Uint8Array>
  readonly series: number
  /** The WAL position of the snapshot's first chunk. */
  readonly firstAt: number
  readonly chunks: Uint8Array[]
  hash: Digest
}

export class IncomingSnapshot {
  readonly about: SnapshotMetadata
  readonly series: number
  readonly firstAt: number
  readonly chunks: Uint8Array[] = []
  hash: Digest = EMPTY_DIGEST

  constructor(about: SnapshotMetadata, series: number, firstAt: number) {
    this.about = about
    this.series = series
    this.firstAt = firstAt
  }
}
