/** The data that the node core exchanges with its host, which is a real process or the simulator. */
import type { EndpointId, HostTask, MachineEvent, OperationResult, Stream } from '../../protocol/machine.ts'

export interface Datagram {
  readonly to: EndpointId
  /** An envelope of at most `MAX_DATAGRAM_BYTES`, with several messages or one fragment. */
  readonly bytes: Uint8Array
}

/**
 * One batch to append. The host writes `bytes` at `offset`, fsyncs according to the sync mode, overwrites the sync mark file with `mark`,
 * and only then calls `stored`. Each stream has at most one write in flight.
 */
export interface DiskWrite {
  readonly stream: Stream
  /** The start offset of the batch's segment. If it equals `offset`, the batch starts a new segment. */
  readonly segment: number
  /** The offset in the stream, not in the segment. */
  readonly offset: number
  readonly bytes: Uint8Array
  /** The position of the last record in the batch. */
  readonly upTo: number
  /** The content of the sync mark file: the synced length twice and a CRC, followed by the logical clock. */
  readonly mark: Uint8Array
}

/** Allows the host to delete the log segments that start before this offset: oldest first, each deletion durable before the next. */
export interface SegmentDrop {
  readonly stream: Stream
  readonly before: number
}

/** The output of one turn. The host may send and write in any order, since the core holds back messages that need an fsync. */
export interface Turn {
  readonly datagrams: readonly Datagram[]
  readonly writes: readonly DiskWrite[]
  readonly drops: readonly SegmentDrop[]
  readonly events: readonly MachineEvent[]
  readonly results: readonly OperationResult[]
  readonly hostTasks: readonly HostTask[]
  /** The absolute time of the next turn, on the `nowUs` clock; Infinity for none. */
  readonly deadlineUs: number
}

/** One file of a write-ahead log stream. Compaction deletes whole segments. */
export interface WalSegment {
  /** The segment's byte offset in the stream. */
  readonly offset: number
  readonly bytes: Uint8Array
}

/** A stream as read from disk at start, oldest segment first. `mark` is null if there is no sync mark file. */
export interface StoredStream {
  readonly segments: readonly WalSegment[]
  readonly mark: Uint8Array | null
}

/** The stream that an endpoint without a disk recovers from. */
export const EMPTY_STREAM: StoredStream = { segments: [], mark: null }

/** A segment's byte offset, and the number of records before the segment, in this incarnation's numbering. */
export interface SegmentStart {
  readonly offset: number
  readonly records: number
}

export interface RecoveredStream {
  readonly records: readonly Uint8Array[]
  readonly segments: readonly SegmentStart[]
  /** Data before this offset may have been deleted. Some can remain, if a crash interrupted the deletion. */
  readonly dropped: number
  /** The length of the valid data. The host truncates any torn tail beyond it. */
  readonly length: number
  /** CRC of the last good batch, which the next batch repeats. */
  readonly lastCrc: number
  readonly tornBytes: number
}
