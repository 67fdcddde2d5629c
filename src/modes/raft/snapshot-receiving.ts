/**
 * A follower that lacks what its leader's log does not have any more gets a snapshot in its place (§7). Chunks count in their order only, and the
 * leader is told which comes next: whatever is lost, doubled or late, and whoever leads, the follower goes on where it is.
 */

import { assert } from '../../machine/assert.ts'
import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { partsOf } from '../led/chunks.ts'
import { chain, type Digest, EMPTY_DIGEST, showDigest } from '../led/digest.ts'
import { decodeRecord } from './entry.ts'
import type { PeerMessage } from './messages.ts'
import { acknowledge } from './replication.ts'
import { situations } from './situations.ts'
import { type About, encodeChunk, encodeIncoming, isSame, membershipOf, placeOf } from './snapshot.ts'
import { giveUpTaking } from './snapshot-taking.ts'
import { adopt } from './snapshots.ts'
import type { RaftState } from './state.ts'

type Of<T extends PeerMessage['type']> = Extract<PeerMessage, { type: T }>

export class Incoming {
  readonly about: About
  readonly series: number
  /** Where its first record stands in the `bulk` stream. */
  readonly firstAt: number
  readonly chunks: Uint8Array[] = []
  /** Of the leader that sent the newest chunk. Null until one has in this life. */
  term: number | null = null
  private hash: Digest = EMPTY_DIGEST

  constructor(about: About, series: number, firstAt: number) {
    this.about = about
    this.series = series
    this.firstAt = firstAt
  }

  take(chunk: Uint8Array): void {
    this.chunks.push(chunk)
    this.hash = chain(this.hash, chunk)
  }

  get isWhole(): boolean {
    return this.chunks.length === this.about.chunks
  }

  /** Whether it has all its chunks, and they are not those that the leader has. */
  get isSpoiled(): boolean {
    return this.isWhole && showDigest(this.hash) !== this.about.hash
  }
}

/** The caller has taken the term and knows the leader. */
export function handleSnapshot(raft: RaftState, from: EndpointId, message: Of<'snapshot'>): void {
  const { about, number, bytes } = message
  const { term, life, lostDisk: lost } = raft
  if (hasAlready(raft, about)) {
    acknowledge(raft, from, raft.log.commit)
    return
  }
  const incoming = incomingFor(raft, message)
  if (incoming !== null && !incoming.isWhole && number === incoming.chunks.length) {
    incoming.take(bytes)
    raft.storeBulk(encodeChunk(incoming.series, bytes))
    reached(incoming.isWhole ? situations.snapshotReceived : situations.snapshotChunkReceived)
    if (raft.bug === 'ack-snapshot-early' && incoming.isWhole) {
      raft.send(from, { type: 'append-reply', term, ok: true, index: about.index, hintIndex: 0, hintTerm: 0, life, lost })
    }
    if (incoming.isSpoiled && raft.bug !== 'mix-snapshots') {
      raft.drop('snapshot-hash')
      raft.snapshots.incoming = null
    }
  }
  const next = raft.snapshots.incoming === incoming ? (incoming?.chunks.length ?? 0) : 0
  if (number > next) reached(situations.snapshotChunkMissing)
  // What it says it has is on its disk: so a slow disk slows the leader down, and a new life goes on from there.
  raft.sendOnceKept(from, { type: 'snapshot-reply', term, index: about.index, next, missing: number > next, life, lost })
}

/** Whether this log has the last entry that the snapshot covers. Then it has all before it too (§5.3), and they are committed. */
function hasAlready(raft: RaftState, { index, term }: About): boolean {
  const { log } = raft
  if (raft.bug === 'install-old-snapshot' && index < log.commit) return false
  const own = log.termAt(index)
  assert(
    index > log.commit || own === null || own === term,
    `a snapshot has entry ${index} of term ${term}, committed here is one of ${own}`,
  )
  if (index > log.commit && own !== term) return false
  raft.proven = Math.max(raft.proven, index)
  log.commitTo(index)
  return true
}

/** What this chunk belongs to. Only a first chunk begins a snapshot, and never one that its leader has replaced by a newer one. */
function incomingFor(raft: RaftState, { term, about, number }: Of<'snapshot'>): Incoming | null {
  const { snapshots } = raft
  const { incoming } = snapshots
  if (incoming !== null && (isSame(incoming.about, about) || raft.bug === 'mix-snapshots')) {
    if (incoming.term !== term) reached(situations.snapshotResumed)
    incoming.term = term
    return incoming
  }
  if (number > 0 || (incoming !== null && incoming.term === term && about.index < incoming.about.index)) return null
  if (incoming !== null) reached(situations.snapshotSuperseded)
  giveUpTaking(raft)
  snapshots.series++
  const begun = new Incoming(about, snapshots.series, raft.bulkPosition + 1)
  begun.term = term
  snapshots.incoming = begun
  raft.storeBulk(encodeIncoming(begun.series, about))
  return begun
}

/** At the end of each step: once all of it is on the disk. */
export function installWhole(raft: RaftState): void {
  const { snapshots, leader, log } = raft
  const { incoming } = snapshots
  if (incoming === null || !incoming.isWhole || raft.bulkDurable < raft.bulkPosition) return
  if (raft.role !== 'follower' || leader === null) return
  // A power cut can take the sender's term, which is in the other stream. The leader may then be an earlier one, with another log.
  if (incoming.term === null) {
    reached(situations.snapshotAwaitsLeader)
    return
  }
  snapshots.incoming = null
  if (!hasAlready(raft, incoming.about)) install(raft, incoming)
  acknowledge(raft, leader, log.commit)
}

/** The log is another than the leader's, or ends too early: all of it goes, before anybody sees the new store. */
function install(raft: RaftState, incoming: Incoming): void {
  const { log, snapshots } = raft
  const { about, chunks } = incoming
  const { index } = about
  const entries = log.last - log.before.index
  const foreign = raft.bug === 'keep-foreign-tail' ? log.batch(index + 1, Number.POSITIVE_INFINITY) : []
  log.restartBehind(placeOf(about), raft.bug === 'forget-members' ? log.configurations.at(0) : membershipOf(about))
  raft.store.restore(partsOf(chunks))
  if (raft.bug === 'forget-sessions') raft.store.forgetSessions()
  raft.applied = index
  raft.proven = Math.max(raft.proven, index)
  snapshots.coveredBytes = snapshots.appliedBytes
  adopt(raft, { about, chunks }, incoming, log.before)
  for (const bytes of foreign) {
    const record = decodeRecord(bytes)
    if (record?.kind === 'entry') raft.appendEntry(record.entry)
  }
  reached(situations.snapshotInstalled)
  raft.emit('snapshot-installed', { index, from: raft.leader, entries })
}
