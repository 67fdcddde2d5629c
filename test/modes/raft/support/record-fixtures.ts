/** Records and snapshots as nodes would have made them. */

import type { RaftPeerMessage } from '../../../../src/modes/raft/messages.ts'
import type { SnapshotMetadata } from '../../../../src/modes/raft/snapshot/snapshot-format.ts'
import { encodeEntry, encodeHardState } from '../../../../src/modes/raft/storage/wal-records.ts'
import { EMPTY_DIGEST, extendDigest, formatDigest } from '../../../../src/modes/shared/replication/hash-chain.ts'
import { ReplicatedStore } from '../../../../src/modes/shared/replication/replicated-store.ts'
import { splitIntoChunks } from '../../../../src/modes/shared/replication/snapshot-chunks.ts'

type SnapshotMessage = Extract<RaftPeerMessage, { type: 'snapshot' }>

export function entry(index: number, term: number): Uint8Array {
  return encodeEntry(index, term, { kind: 'noop' }).bytes
}

export function disk(term: number, terms: readonly number[]): Uint8Array[] {
  return [encodeHardState(term, null), ...terms.map((entryTerm, i) => entry(i + 1, entryTerm))]
}

/** A snapshot of a store that holds one value, as a leader would send it. */
export function snapshotOf(
  value: string,
  index: number,
  term: number,
  chunkBytes = 12,
): { about: SnapshotMetadata; messages: (leaderTerm: number) => SnapshotMessage[] } {
  const store = new ReplicatedStore(8, 'none')
  store.apply(1, { kind: 'open', client: 'c1' })
  store.apply(2, { kind: 'write', client: 'c1', session: 1, serial: 1, f: 'put', key: 'k', value })
  const chunks = [...splitIntoChunks(store.snapshot(), chunkBytes)]
  const about: SnapshotMetadata = {
    index,
    term,
    digest: '0123456789abcdef',
    membership: [['n1', 'n2', 'n3'], [], [], [], []],
    chunks: chunks.length,
    bytes: chunks.reduce((sum, { length }) => sum + length, 0),
    hash: formatDigest(chunks.reduce(extendDigest, EMPTY_DIGEST)),
  }
  return { about, messages: (leaderTerm) => chunks.map((bytes, number) => ({ type: 'snapshot', term: leaderTerm, about, number, bytes })) }
}
