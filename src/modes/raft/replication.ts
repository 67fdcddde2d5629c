/** Log replication (§5.3) and commitment (§5.4.2), leader and follower. */

import { assert } from '../../machine/assert.ts'
import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { agreed } from './agreed.ts'
import { type DecodedEntry, decodeRecord } from './entry.ts'
import { askForPromise, promise } from './lease.ts'
import type { PeerMessage } from './messages.ts'
import type { Progress } from './progress.ts'
import { reachedBy } from './quorum.ts'
import { commitDueUs, releaseEntries } from './sending.ts'
import { situations } from './situations.ts'
import { endSending, handleSnapshotReply, sendSnapshot } from './snapshot-sending.ts'
import type { RaftState } from './state.ts'
import { tellDeleted, tellLate } from './write-fates.ts'

type Of<T extends PeerMessage['type']> = Extract<PeerMessage, { type: T }>

/** The appends that this step has made from the log. Followers that need the same one get the same object, and it is encoded once. */
type Made = Of<'append'>[]

/** One step sends a follower at most this many appends, whatever the window holds. */
const MOST_APPENDS_A_STEP = 64

/** Leader: sends each follower what is due and its window allows. */
export function replicate(raft: RaftState): void {
  const { leadership, nowUs } = raft
  if (leadership === null) return
  leadership.nextSendUs = releaseEntries(raft)
  const made: Made = []
  for (const peer of leadership.progress.values()) {
    if (peer.next < raft.log.first) {
      sendSnapshot(raft, peer)
      continue
    }
    if (peer.sending !== null) endSending(raft, peer)
    for (let sent = 0; sent < MOST_APPENDS_A_STEP && mustAppend(raft, peer); sent++) sendAppend(raft, peer, made)
    const dueUs = commitDueUs(raft, peer)
    if (dueUs <= nowUs) tellCommit(raft, peer)
    else leadership.nextSendUs = Math.min(leadership.nextSendUs, dueUs)
  }
}

function mustAppend(raft: RaftState, peer: Progress): boolean {
  if (peer.nudged) return true
  if (!peer.mayAppend(raft.options.inflight, raft.options.inflightBytes)) return false
  return peer.state === 'probe' || peer.next <= (raft.leadership?.released ?? 0)
}

function sendAppend(raft: RaftState, peer: Progress, made: Made): void {
  const room = peer.mayAppend(raft.options.inflight, raft.options.inflightBytes)
  peer.nudged = false
  const append = room ? fullAppend(raft, peer, made) : appendOf(raft, peer, [])
  const { prevIndex, commit, entries } = append
  raft.send(peer.id, append)
  const bytes = entries.reduce((sum, entry) => sum + entry.length, 0)
  if (peer.state === 'probe' || entries.length > 0) peer.sent(prevIndex + entries.length, bytes, raft.options.inflight)
  // Only a follower that is known to match can be said to have been told.
  if (peer.state === 'replicate') peer.toldCommit = Math.max(peer.toldCommit, Math.min(commit, prevIndex + entries.length))
}

function fullAppend(raft: RaftState, peer: Progress, made: Made): Of<'append'> {
  const known = made.find(({ prevIndex }) => prevIndex === peer.next - 1)
  if (known !== undefined) return known
  const append = appendOf(raft, peer, raft.log.batch(peer.next, raft.options.batchBytes))
  made.push(append)
  return append
}

function appendOf({ log, term }: RaftState, peer: Progress, entries: readonly Uint8Array[]): Of<'append'> {
  const prevIndex = peer.next - 1
  const prevTerm = log.termAt(prevIndex)
  assert(prevTerm !== null, () => `next ${peer.next} of ${peer.id} is beyond the log`)
  return { type: 'append', term, prevIndex, prevTerm, commit: log.commit, entries }
}

/** Tells a follower how far the log is committed, unless it knows. Its own reads wait for that. */
export function tellCommit(raft: RaftState, peer: Progress): void {
  const commit = Math.min(raft.log.commit, peer.match)
  if (peer.state !== 'replicate' || commit <= peer.toldCommit) return
  peer.toldCommit = commit
  raft.send(peer.id, { type: 'heartbeat', term: raft.term, commit, round: 0 })
}

/** A new round: each answer proves that this node still led when the round began. `asked`: everybody, unless said. */
export function heartbeat(raft: RaftState, asked?: Iterable<Progress>): void {
  const { leadership } = raft
  assert(leadership !== null, 'only a leader sends heartbeats')
  leadership.round++
  if (asked === undefined) leadership.readRounds.askAllUs = Number.POSITIVE_INFINITY
  const promiseUs = askForPromise(raft)
  for (const peer of asked ?? leadership.progress.values()) {
    // Never beyond what the follower is known to hold: it could not tell our entries from others there.
    const commit = Math.min(raft.log.commit, peer.match)
    peer.toldCommit = Math.max(peer.toldCommit, commit)
    raft.send(peer.id, { type: 'heartbeat', term: raft.term, commit, round: leadership.round, ...(promiseUs > 0 && { promiseUs }) })
  }
}

/** Leader: what any answer of this term tells, whatever it answers. Null if it comes from a life that is over. */
function heard(raft: RaftState, from: EndpointId, reply: { readonly life: number; readonly lost: boolean }): Progress | null {
  const peer = raft.leadership?.progress.get(from)
  if (peer === undefined) return null
  if (reply.life < peer.life) {
    reached(situations.oldIncarnationAnswered)
    return null
  }
  if (reply.life > peer.life) {
    if (peer.life > 0) peer.reborn()
    peer.life = reply.life
  }
  peer.lastAckUs = raft.nowUs
  peer.lost = reply.lost && peer.trustedLife !== reply.life
  return peer
}

export function handleAppendReply(raft: RaftState, from: EndpointId, reply: Of<'append-reply'>): void {
  const peer = heard(raft, from, reply)
  if (peer === null) return
  if (reply.index > raft.log.last) {
    raft.drop('answer-beyond-log')
    return
  }
  if (reply.ok) {
    // An entry of this term is followed by no configuration of an earlier leader, so the follower judged itself by this leader's.
    const hasConfiguration = reply.index >= raft.log.configurations.index && raft.log.termAt(reply.index) === raft.term
    if (hasConfiguration && !reply.lost) peer.trustedLife = reply.life
    peer.acknowledged(reply.index, reply.life)
    return
  }
  // What a follower proved was durable. A later life that differs there has lost its disk's word (wiped, or never synced). Index 0
  // refuses a term, not a place in the log.
  if (reply.index > 0 && reply.index <= peer.match && reply.life > peer.matchLife) {
    reached(situations.followerLostLog)
    raft.emit('follower-lost-log', { follower: peer.id, had: peer.match })
    peer.regressed()
    return
  }
  // Our entries above the hint with a later term than the hint's cannot be in the follower's log.
  peer.rejected(reply.index, raft.log.lastOfTermAtMost(reply.hintIndex, reply.hintTerm) + 1)
}

export function handleSnapshotProgress(raft: RaftState, from: EndpointId, reply: Of<'snapshot-reply'>): void {
  const peer = heard(raft, from, reply)
  if (peer !== null) handleSnapshotReply(raft, peer, reply)
}

export function handleHeartbeatReply(raft: RaftState, from: EndpointId, reply: Of<'heartbeat-reply'>): void {
  const peer = heard(raft, from, reply)
  if (peer === null || raft.leadership === null) return
  const round = Math.min(reply.round, raft.leadership.round)
  peer.round = Math.max(peer.round, round)
  if (reply.promiseUs !== undefined) peer.promised = Math.max(peer.promised, round)
  peer.paused = false
  if (peer.match < raft.log.last || peer.state === 'probe') peer.nudged = true
}

/** Leader: commits what a quorum holds durably, and only entries of its own term by counting (§5.4.2). */
export function advanceCommit(raft: RaftState): void {
  const { leadership, log } = raft
  if (leadership === null) return
  const own = raft.bug === 'reply-before-sync' ? log.last : log.durableIndex
  const index = raft.bug === 'commit-minority' ? heldByHalf(raft, own) : agreed(raft, own, (peer) => peer.match)
  if (index <= log.commit) return
  if (log.termAt(index) !== raft.term && raft.bug !== 'commit-old-term') {
    reached(situations.oldTermNotCounted)
    return
  }
  for (let i = log.commit + 1; i <= index; i++) leadership.uncommittedBytes -= ownBytes(raft, i)
  tellLate(raft, index)
  log.commitTo(index)
  leadership.committedUs = raft.nowUs
}

/** The `commit-minority` variant: half of the nodes, rounded down, are enough. */
function heldByHalf(raft: RaftState, own: number): number {
  const held = [...(raft.leadership?.progress.values() ?? [])].map((peer) => (peer.lost ? 0 : peer.match))
  return reachedBy([own, ...held], Math.max(1, Math.floor((held.length + 1) / 2)))
}

/** Only what clients asked of this leadership was counted into its bound. */
function ownBytes(raft: RaftState, index: number): number {
  const { log, term } = raft
  if (log.termAt(index) !== term) return 0
  const { kind } = log.commandAt(index)
  return kind === 'noop' || kind === 'members' ? 0 : log.bytesAt(index).length
}

/** Follower: the caller has taken the term and knows the leader. */
export function handleAppend(raft: RaftState, from: EndpointId, whole: Of<'append'>): void {
  const { log } = raft
  // All below the commit index is settled; a late append that starts there proves nothing new and cannot conflict.
  if (whole.prevIndex < log.commit && whole.prevIndex + whole.entries.length <= log.commit) {
    acknowledge(raft, from, log.commit)
    return
  }
  const append = whole.prevIndex < log.before.index ? behindDropped(raft, whole) : whole
  if (append === null) {
    raft.drop('malformed-entries')
    return
  }
  if (log.termAt(append.prevIndex) !== append.prevTerm) {
    reject(raft, from, append)
    return
  }
  const entries = decodeEntries(append)
  if (entries === null) {
    raft.drop('malformed-entries')
    return
  }
  if (raft.bug === 'truncate-always' && log.last > append.prevIndex) cut(raft, append.prevIndex + 1, append.term)
  for (const entry of entries) {
    const term = log.termAt(entry.index)
    // Skip what is there: an append that was delayed may end before entries that were acknowledged since.
    if (term === entry.term) continue
    if (term !== null) cut(raft, entry.index, entry.term)
    raft.appendEntry(entry)
  }
  const proven = append.prevIndex + entries.length
  raft.proven = Math.max(raft.proven, proven)
  log.commitTo(Math.min(append.commit, proven))
  acknowledge(raft, from, raft.bug === 'ack-last' ? log.last : proven)
}

/** Without the entries that this log dropped: they are committed. Null if they are none. */
function behindDropped({ log }: RaftState, append: Of<'append'>): Of<'append'> | null {
  reached(situations.appendOverlapsSnapshot)
  const { index, term } = log.before
  const covered = index - append.prevIndex
  const record = decodeRecord(append.entries[covered - 1] ?? new Uint8Array())
  if (record?.kind !== 'entry' || record.entry.index !== index) return null
  assert(record.entry.term === term, `entry ${index} of term ${record.entry.term} would replace a committed one of term ${term}`)
  return { ...append, prevIndex: index, prevTerm: term, entries: append.entries.slice(covered) }
}

function cut(raft: RaftState, index: number, by: number): void {
  reached(situations.entriesOverwritten)
  if (index === raft.log.configurations.index) reached(situations.configurationOverwritten)
  // The log itself refuses to give up what is committed.
  if (index > raft.log.commit) tellDeleted(raft, index, by)
  raft.log.truncateFrom(index)
}

/** Null if the bytes are not consecutive entries with terms that never fall and never exceed the leader's. */
function decodeEntries(append: Of<'append'>): readonly DecodedEntry[] | null {
  const out: DecodedEntry[] = []
  let term = append.prevTerm
  for (const bytes of append.entries) {
    const record = decodeRecord(bytes)
    if (record?.kind !== 'entry') return null
    const { entry } = record
    if (entry.index !== append.prevIndex + out.length + 1 || entry.term < term || entry.term > append.term) return null
    term = entry.term
    out.push(entry)
  }
  return out
}

export function acknowledge(raft: RaftState, to: EndpointId, index: number): void {
  const { term, life, lostDisk: lost } = raft
  raft.sendDurably(to, { type: 'append-reply', term, ok: true, index, hintIndex: 0, hintTerm: 0, life, lost })
}

function reject(raft: RaftState, to: EndpointId, append: Of<'append'>): void {
  const { term, life, lostDisk: lost, log } = raft
  // What we hold with a later term than the leader has there cannot match: skip whole terms at once.
  const hintIndex = log.lastOfTermAtMost(append.prevIndex, append.prevTerm)
  const hintTerm = log.termAt(hintIndex) ?? 0
  raft.sendDurably(to, { type: 'append-reply', term, ok: false, index: append.prevIndex, hintIndex, hintTerm, life, lost })
}

/** An append or heartbeat of an older term: the answer frees a leader that does not know, and through it a stuck candidate. */
export function answerOldTerm(raft: RaftState, to: EndpointId): void {
  const { term, life, lostDisk: lost } = raft
  raft.sendDurably(to, { type: 'append-reply', term, ok: false, index: 0, hintIndex: 0, hintTerm: 0, life, lost })
}

export function handleHeartbeat(raft: RaftState, from: EndpointId, beat: Of<'heartbeat'>): void {
  // The leader never names an index that we have not proven to hold, but an earlier life may have proven it, with a log that is lost.
  raft.log.commitTo(Math.min(beat.commit, raft.bug === 'commit-unproven' ? raft.log.last : raft.proven))
  if (beat.round === 0) return
  const { term, life, lostDisk: lost } = raft
  const promiseUs = promise(raft, beat.promiseUs ?? 0)
  raft.send(from, { type: 'heartbeat-reply', term, round: beat.round, life, lost, ...(promiseUs > 0 && { promiseUs }) })
}
