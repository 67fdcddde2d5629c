/**
 * A node writes down what its store came to (§7), while it goes on serving: a piece at a time, and the next once the disk has the last, so that
 * votes, heartbeats and appends come in between.
 */
import { reached } from '../../machine/situations.ts'
import { chunksOf } from '../led/chunks.ts'
import { chain, type Digest, EMPTY_DIGEST, type Place, showDigest } from '../led/digest.ts'
import { situations } from './situations.ts'
import { encodeChunk, MOST_CHUNK_BYTES } from './snapshot.ts'
import { heldBehind } from './snapshot-sending.ts'
import { adopt } from './snapshots.ts'
import type { RaftState } from './state.ts'

/** Written in one go: about a millisecond of work. */
const GO_BYTES = 64 * 1_024

export interface Taking {
  /** The last entry that it covers. */
  readonly place: Place
  readonly membership: readonly unknown[]
  readonly source: Generator<Uint8Array>
  readonly series: number
  readonly firstAt: number
  readonly chunks: Uint8Array[]
  bytes: number
  hash: Digest
}

/** After each entry that is applied: equal logs make nodes take their snapshots at equal entries, so that one may go on with another's. */
export function takeWhenDue(raft: RaftState, index: number): void {
  const { snapshots } = raft
  snapshots.appliedBytes += raft.log.sizeAt(index)
  if (snapshots.taking !== null || !isDue(raft, index)) return
  if (snapshots.incoming !== null && snapshots.incoming.about.index > index) return
  reached(situations.snapshotBegun)
  snapshots.incoming = null
  snapshots.coveredBytes = snapshots.appliedBytes
  snapshots.series++
  snapshots.taking = {
    place: raft.log.placeAt(index),
    membership: raft.log.configurations.at(index).data,
    source: chunksOf(raft.store.snapshot(), Math.min(raft.options.batchBytes, MOST_CHUNK_BYTES)),
    series: snapshots.series,
    firstAt: raft.bulkPosition + 1,
    chunks: [],
    bytes: 0,
    hash: EMPTY_DIGEST,
  }
}

/** One from the leader comes in its place. */
export function giveUpTaking({ snapshots }: RaftState): void {
  snapshots.taking?.source.return(undefined)
  snapshots.taking = null
}

function isDue({ snapshots, options }: RaftState, index: number): boolean {
  const { index: covered, bytes: size } = snapshots.newest?.about ?? { index: 0, bytes: 0 }
  const bytes = snapshots.appliedBytes - snapshots.coveredBytes
  if (index - covered < options.snapshotAfter && bytes < options.snapshotBytes) return false
  // A large store is not written again and again for a few entries: what is written stays in proportion to what comes in.
  return size <= options.snapshotBytes || bytes >= size
}

/** At the end of each step. */
export function writeSnapshot(raft: RaftState): void {
  const { snapshots } = raft
  const { taking } = snapshots
  if (taking === null || raft.bulkDurable < raft.bulkPosition) return
  writeMore(raft, taking)
  if (raft.bulkDurable < raft.bulkPosition) return
  const { place, membership, chunks, bytes, hash } = taking
  const { index, term, digest } = place
  const about = { index, term, digest: showDigest(digest), membership, chunks: chunks.length, bytes, hash: showDigest(hash) }
  snapshots.taking = null
  adopt(raft, { about, chunks }, taking, keptBehind(raft, index))
  raft.emit('snapshot-taken', { index, bytes, leads: raft.leadership !== null })
}

/** Stores nothing if nothing is left. */
function writeMore(raft: RaftState, taking: Taking): void {
  const enough = taking.bytes + GO_BYTES
  while (taking.bytes < enough) {
    const { done, value: chunk } = taking.source.next()
    if (done === true) return
    raft.storeBulk(encodeChunk(taking.series, chunk))
    taking.chunks.push(chunk)
    taking.bytes += chunk.length
    taking.hash = chain(taking.hash, chunk)
  }
}

/** The entry behind which the log will begin: a follower that is a little behind shall find what it needs. */
function keptBehind(raft: RaftState, index: number): Place {
  const { log, options } = raft
  const oldest = Math.max(log.before.index, index - options.keepTail)
  let behind = index
  for (let bytes = log.sizeAt(behind); behind > oldest && bytes <= options.snapshotBytes; bytes += log.sizeAt(behind)) behind--
  return log.placeAt(Math.max(log.before.index, Math.min(behind, heldBehind(raft))))
}
