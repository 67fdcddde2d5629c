/** Read-only queries on a Raft node, for views, health, `expect` and invariants. Results are plain data of at most 64 KB. */

import { unreachable } from '../../../protocol/assert.ts'
import type { VoteCount } from '../../../protocol/display-types.ts'
import type { EndpointId, InspectQuery, ResultFacts } from '../../../protocol/machine.ts'
import { utf8Length } from '../../../protocol/size-limits.ts'
import { entryLabels } from '../../shared/replication/entry-labels.ts'
import { EMPTY_DIGEST, extendDigest, formatDigest } from '../../shared/replication/hash-chain.ts'
import { termRuns } from '../../shared/replication/term-runs.ts'
import { truncate, truncateForReply } from '../../shared/value-truncation.ts'
import { isRecentlyActive } from '../membership/reconfiguration.ts'
import type { RaftRole, RaftState } from '../node-state.ts'
import type { RaftLog } from '../storage/raft-log.ts'
import type { RaftCommand } from '../storage/wal-records.ts'
import { formatCommandValue } from './log-command-format.ts'
import { voteCountOf } from './quorums.ts'

export interface SnapshotProgress {
  /** Index of the last entry that the snapshot covers. */
  readonly index: number
  readonly chunks: number
  readonly of: number
}

interface BriefPeerStatus {
  readonly id: EndpointId
  readonly match: number
  readonly next: number
}

export interface RaftPeerStatus extends BriefPeerStatus {
  readonly state: 'probe' | 'replicate' | 'snapshot'
  readonly snapshot: SnapshotProgress | null
  readonly inflight: number
  readonly inflightBytes: number
  /** Milliseconds since the follower's last reply in this term; null if there was none. */
  readonly ackAgeMs: number | null
  /** Whether the follower replied within the maximum election timeout. A new leader assumes so for the length of one such timeout. */
  readonly acknowledged: boolean
  readonly lost: boolean
}

/** The part of the status that the simulator's invariants read after every step. It is cheap to build. */
export interface BriefRaftStatus {
  readonly role: RaftRole
  readonly term: number
  readonly vote: EndpointId | null
  readonly leader: EndpointId | null
  /** Index of the first entry in the log. Earlier entries were compacted into a snapshot. */
  readonly first: number
  readonly voters: readonly EndpointId[]
  /** The old voters during joint consensus; otherwise empty. */
  readonly outgoing: readonly EndpointId[]
  readonly learners: readonly EndpointId[]
  /** Learners that are not promoted automatically. */
  readonly standbys: readonly EndpointId[]
  readonly last: number
  /** Index of the last entry covered by this node's newest snapshot; 0 if there is none. */
  readonly snapshot: number
  readonly commit: number
  readonly applied: number
  readonly durable: number
  readonly uncommittedBytes: number
  readonly leaseReads: number
  /** Hash chain over every update of the session table. Equal on nodes with the same `applied` index. */
  readonly sessionDigest: string
  readonly lostDisk: boolean
  readonly peers: readonly BriefPeerStatus[]
}

export interface RaftStatus extends BriefRaftStatus {
  readonly members: number
  /** Present in a candidate and a pre-candidate. */
  readonly votes?: VoteCount
  /** This node's role in the membership that it knows; `outsider` if it is not a member. */
  readonly standing: 'voter' | 'learner' | 'outsider'
  readonly lastTerm: number
  readonly snapshotBytes: number
  readonly uncommitted: number
  /** Hash chain over the whole log; `commitDigest` covers only the committed prefix. */
  readonly digest: string
  readonly commitDigest: string
  /**
   * The terms of the newest log entries, as [term, number of entries] pairs, oldest first. They end at index `last`, and may include the
   * last compacted entry.
   */
  readonly tail: readonly (readonly [term: number, count: number])[]
  /** What the newest log entries hold, oldest first. */
  readonly labels: readonly string[]
  /** The progress of each follower; empty unless this node is the leader. */
  readonly peers: readonly RaftPeerStatus[]
  readonly electionsStarted: number
  readonly electionsWon: number
  readonly sessions: number
  /** The stored reply of each session. Absent if there are more than `MAX_LISTED_SESSIONS`. */
  readonly replies?: readonly (readonly [client: EndpointId, serial: number, reply: string])[]
  /** This node's incarnation: how many times it has started. */
  readonly life: number
  readonly dropped: Readonly<Record<string, number>>
}

export interface RaftLogLine {
  readonly index: number
  readonly term: number
  /** The entry's type: `noop`, `open` (a client session), `members` (a membership change), or the name of a write operation. */
  readonly kind: string
  readonly key: string | null
  /** The value for display: long values are truncated, and a cas is shown as `old → new`. */
  readonly value: string | null
  readonly client: EndpointId | null
  readonly session: number | null
  readonly serial: number | null
  readonly committed: boolean
  readonly digest: string
}

export interface RaftLogPage {
  /** Index of the first entry in the log. Earlier entries were compacted into a snapshot. */
  readonly first: number
  readonly last: number
  readonly commit: number
  readonly entries: readonly RaftLogLine[]
}

export interface RaftPeekResult {
  readonly key: string
  /** The value in this node's local store, or null if absent. A value over 60,000 bytes is truncated. */
  readonly value: string | null
  readonly applied: number
  /** Set if another replica group owns the key. */
  readonly elsewhere?: true
}

export interface StoreDigest {
  readonly applied: number
  /** Hash of all state machines and sessions. Equal stores have equal digests. */
  readonly digest: string
}

const MAX_LINES = 200
const MAX_LOG_BYTES = 48_000

export function inspectRaft(
  raft: RaftState,
  query: InspectQuery,
): BriefRaftStatus | RaftLogPage | RaftPeekResult | StoreDigest | ResultFacts | null {
  switch (query.what) {
    case 'status':
      return query.brief ? briefStatusOf(raft) : statusOf(raft)
    case 'log':
      return logLines(raft, query.from, query.limit ?? MAX_LINES)
    case 'peek':
      return peek(raft, query.key)
    case 'mode':
      return inspectStore(raft, query.about, query.args.key ?? '')
    default:
      return unreachable(query)
  }
}

function peek({ store, applied }: RaftState, key: string): RaftPeekResult {
  const { status, value } = store.readResponse(key)
  return { key, value: truncateForReply(value), applied, ...(status === 'moved' && { elsewhere: true }) }
}

function inspectStore(raft: RaftState, about: string, key: string): StoreDigest | ResultFacts | null {
  if (about === 'store') return digestOf(raft)
  if (about === 'parts') return raft.store.shardFacts(key)
  return about === 'locks' || about === 'queues' ? raft.store.factsOf(about, key, raft.clock.read(raft.nowUs)) : null
}

function digestOf(raft: RaftState): StoreDigest {
  let digest = EMPTY_DIGEST
  for (const part of raft.store.snapshot()) digest = extendDigest(digest, part)
  return { applied: raft.applied, digest: formatDigest(digest) }
}

function briefStatusOf(raft: RaftState): BriefRaftStatus {
  const { log, membership, leadership } = raft
  const peers: BriefPeerStatus[] = []
  if (leadership !== null) for (const { id, match, next } of leadership.progress.values()) peers.push({ id, match, next })
  return {
    role: raft.role,
    term: raft.term,
    vote: raft.vote,
    leader: raft.leader,
    voters: membership.voters,
    outgoing: membership.outgoing,
    learners: membership.learners,
    standbys: membership.standbys,
    first: log.first,
    last: log.last,
    snapshot: raft.snapshots.newest?.about.index ?? 0,
    commit: log.commit,
    applied: raft.applied,
    durable: log.durableIndex,
    peers,
    uncommittedBytes: leadership?.uncommittedBytes ?? 0,
    leaseReads: raft.leaseReads,
    sessionDigest: raft.store.sessionDigest,
    lostDisk: raft.lostDisk,
  }
}

function statusOf(raft: RaftState): RaftStatus {
  const { log, membership, snapshots } = raft
  const digest = log.digestAt(log.last)
  return Object.assign(briefStatusOf(raft), {
    members: membership.ids.length,
    ...(raft.candidacy !== null && { votes: voteCountOf(raft, raft.candidacy) }),
    standing: standingOf(raft),
    lastTerm: log.lastTerm,
    snapshotBytes: snapshots.newest?.about.bytes ?? 0,
    uncommitted: log.last - log.commit,
    digest,
    commitDigest: log.commit === log.last ? digest : log.digestAt(log.commit),
    tail: tailOf(log),
    labels: labelsOf(log, digest),
    peers: peerStatuses(raft),
    electionsStarted: raft.electionsStarted,
    electionsWon: raft.electionsWon,
    sessions: raft.store.sessionCount,
    ...(raft.store.sessionCount <= MAX_LISTED_SESSIONS && { replies: repliesOf(raft) }),
    life: raft.incarnation,
    dropped: raft.dropped.size === 0 ? {} : Object.fromEntries(raft.dropped),
  })
}

const MAX_LISTED_SESSIONS = 8
const MAX_REPLY_LENGTH = 10

function repliesOf({ store }: RaftState): NonNullable<RaftStatus['replies']> {
  return store
    .allSessions()
    .flatMap(({ client, serial, result }) =>
      result === null ? [] : [[client, serial, truncate(result.value ?? result.status, MAX_REPLY_LENGTH)] as const],
    )
}

/** Maximum number of log entries whose terms a status reports: enough to fill a status row on a wide screen. */
const MAX_TAIL_ENTRIES = 64

function standingOf({ id, membership }: RaftState): RaftStatus['standing'] {
  if (membership.isVoter(id)) return 'voter'
  return membership.has(id) ? 'learner' : 'outsider'
}

function tailOf(log: RaftLog): RaftStatus['tail'] {
  return termRuns(Math.max(1, log.before.index, log.last - MAX_TAIL_ENTRIES + 1), log.last, (index) => log.termAt(index))
}

/** An applied entry has to be decoded for its label, so the labels are kept until the log changes. */
const labelCache = new WeakMap<RaftLog, { readonly digest: string; readonly labels: readonly string[] }>()

function labelsOf(log: RaftLog, digest: string): readonly string[] {
  const cached = labelCache.get(log)
  if (cached?.digest === digest) return cached.labels
  const labels = entryLabels(log.first, log.last, (index) => log.commandAt(index))
  labelCache.set(log, { digest, labels })
  return labels
}

function peerStatuses(raft: RaftState): readonly RaftPeerStatus[] {
  const { leadership, nowUs } = raft
  if (leadership === null) return []
  return [...leadership.progress.values()].map((peer) => ({
    id: peer.id,
    match: peer.match,
    next: peer.next,
    state: peer.snapshotTransfer === null ? peer.state : 'snapshot',
    snapshot: peer.snapshotTransfer?.progress ?? null,
    inflight: peer.inflight,
    inflightBytes: peer.inflightBytes,
    ackAgeMs: Number.isFinite(peer.lastAckUs) ? Math.round((nowUs - peer.lastAckUs) / 1_000) : null,
    acknowledged: isRecentlyActive(raft, peer.id),
    lost: peer.lost,
  }))
}

function logLines(raft: RaftState, from: number | undefined, limit: number): RaftLogPage {
  const { log } = raft
  const count = Math.max(0, Math.min(limit, MAX_LINES, log.last - log.before.index))
  const entries: RaftLogLine[] = []
  let bytes = 0
  const first = Math.max(log.first, from ?? log.last - count + 1)
  // If the query gives no start index (`from`), the newest entries matter most, so the size limit drops the oldest.
  const indexes = Array.from({ length: Math.min(count, Math.max(0, log.last - first + 1)) }, (_, i) => first + i)
  if (from === undefined) indexes.reverse()
  for (const index of indexes) {
    const line = describeEntry(raft, index)
    bytes += utf8Length(JSON.stringify(line))
    if (bytes > MAX_LOG_BYTES) break
    entries.push(line)
  }
  if (from === undefined) entries.reverse()
  return { first: log.first, last: log.last, commit: log.commit, entries }
}

function describeEntry(raft: RaftState, index: number): RaftLogLine {
  const command = raft.log.commandAt(index)
  const write = command.kind === 'write' ? command : null
  return {
    index,
    term: raft.log.termAt(index) ?? 0,
    kind: write === null ? command.kind : write.f,
    key: write?.key ?? null,
    value: formatCommandValue(command),
    client: clientOf(command),
    session: write?.session ?? null,
    serial: write?.serial ?? null,
    committed: index <= raft.log.commit,
    digest: raft.log.digestAt(index),
  }
}

function clientOf(command: RaftCommand): EndpointId | null {
  return command.kind === 'noop' || command.kind === 'members' ? null : command.client
}
