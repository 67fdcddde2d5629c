/** What screens, health, `expect` and invariants may ask a node. Answers are plain data of at most 64 KB and change nothing. */
import { unreachable } from '../../machine/assert.ts'
import type { EndpointId, Facts, InspectQuery } from '../../machine/contract.ts'
import { chain, EMPTY_DIGEST, showDigest } from '../led/digest.ts'
import { utf8Length } from '../limits.ts'
import { cutTo, valueIn } from './command-words.ts'
import type { Command } from './entry.ts'
import type { RaftLog } from './log.ts'
import { hears } from './members.ts'
import type { RaftState, Role } from './state.ts'

/** How many chunks of a snapshot a follower has, `of` so many. */
export interface SnapshotProgress {
  /** The last entry that it covers. */
  readonly index: number
  readonly chunks: number
  readonly of: number
}

export interface PeerStatus {
  readonly id: EndpointId
  readonly match: number
  readonly next: number
  readonly state: 'probe' | 'replicate' | 'snapshot'
  /** What it gets in the place of entries that are gone; null when it needs no snapshot. */
  readonly snapshot: SnapshotProgress | null
  readonly inflight: number
  readonly inflightBytes: number
  /** Milliseconds since its last answer in this term; null if there was none. */
  readonly ackAgeMs: number | null
  /** Answered within the longest election timeout; a new leader has not had the time to ask, so its followers are given one. */
  readonly acknowledged: boolean
  readonly lost: boolean
}

export interface RaftStatus {
  readonly role: Role
  readonly term: number
  readonly vote: EndpointId | null
  readonly leader: EndpointId | null
  /** How many belong to the cluster, as this node knows it; and who. */
  readonly members: number
  /** Where the log begins: everything before is in a snapshot. */
  readonly first: number
  readonly voters: readonly EndpointId[]
  /** The voters before, while a change of voters is under way. */
  readonly outgoing: readonly EndpointId[]
  readonly learners: readonly EndpointId[]
  /** Learners that stay what they are. */
  readonly standbys: readonly EndpointId[]
  /** What this node is by its own log: `outsider` to one that does not name it. */
  readonly standing: 'voter' | 'learner' | 'outsider'
  readonly last: number
  readonly lastTerm: number
  /** The last entry that this node's newest snapshot covers; 0 without one. */
  readonly snapshot: number
  /** Bytes of that snapshot. */
  readonly snapshotBytes: number
  readonly commit: number
  readonly applied: number
  /** Entries behind the commit index. */
  readonly uncommitted: number
  /** The last index that is durable on this node. */
  readonly durable: number
  /** Hash chain over the whole log, and over its committed part. */
  readonly digest: string
  readonly commitDigest: string
  /**
   * The terms of the newest entries as runs, oldest first: so many entries of that term. They end at `last`, and may begin with the last entry
   * before `first`, whose term is still known.
   */
  readonly tail: readonly (readonly [term: number, count: number])[]
  /** Empty unless leader. */
  readonly peers: readonly PeerStatus[]
  readonly electionsStarted: number
  readonly electionsWon: number
  /** Bytes of this leadership's uncommitted entries. */
  readonly uncommittedBytes: number
  /** Reads that it answered under a lease, without asking the others. */
  readonly leaseReads: number
  readonly sessions: number
  /** Hash chain over every change of the session table; equal at equal `applied`. */
  readonly sessionDigest: string
  readonly lostDisk: boolean
  /** The life (incarnation) of this node. */
  readonly life: number
  /** Messages dropped, by reason. */
  readonly dropped: Readonly<Record<string, number>>
}

export interface LogLine {
  readonly index: number
  readonly term: number
  /** `noop open`, or the operation. */
  readonly kind: string
  readonly key: string | null
  /** For people: long values are cut, a cas reads `old → new`. */
  readonly value: string | null
  readonly client: EndpointId | null
  readonly session: number | null
  readonly serial: number | null
  readonly committed: boolean
  /** Hash chain up to this entry. */
  readonly digest: string
}

export interface LogAnswer {
  /** Where the log begins: everything before is in a snapshot. */
  readonly first: number
  readonly last: number
  readonly commit: number
  /** Ascending. */
  readonly entries: readonly LogLine[]
}

export interface PeekAnswer {
  readonly key: string
  /** This node's own copy; null when absent. A value over 60,000 bytes is cut. */
  readonly value: string | null
  readonly applied: number
  /** Another group of nodes has this key. */
  readonly elsewhere?: true
}

/** The question `store`, which reads it all. */
export interface StoreDigest {
  readonly applied: number
  /** Over everything that the stores and the sessions hold: equal stores have equal ones. */
  readonly digest: string
}

const MOST_LINES = 200
const MOST_LOG_BYTES = 48_000

export function inspect(raft: RaftState, query: InspectQuery): RaftStatus | LogAnswer | PeekAnswer | StoreDigest | Facts | null {
  switch (query.what) {
    case 'status':
      return status(raft)
    case 'log':
      return logLines(raft, query.from, query.limit ?? MOST_LINES)
    case 'peek':
      return peek(raft, query.key)
    case 'mode':
      return aboutStores(raft, query.about, query.args.key ?? '')
    default:
      return unreachable(query)
  }
}

function peek({ store, applied }: RaftState, key: string): PeekAnswer {
  const { status, value } = store.ask(key)
  return { key, value: fitting(value), applied, ...(status === 'moved' && { elsewhere: true }) }
}

/** `locks`, `queues`, and `parts` where keys are spread over groups: what the store here knows of one now. */
function aboutStores(raft: RaftState, about: string, key: string): StoreDigest | Facts | null {
  if (about === 'store') return digestOf(raft)
  if (about === 'parts') return raft.store.part(key)
  return about === 'locks' || about === 'queues' ? raft.store.look(about, key, raft.clock.read(raft.nowUs)) : null
}

function digestOf(raft: RaftState): StoreDigest {
  let digest = EMPTY_DIGEST
  for (const part of raft.store.snapshot()) digest = chain(digest, part)
  return { applied: raft.applied, digest: showDigest(digest) }
}

function status(raft: RaftState): RaftStatus {
  const { log, membership, snapshots } = raft
  return {
    role: raft.role,
    term: raft.term,
    vote: raft.vote,
    leader: raft.leader,
    members: membership.ids.length,
    voters: membership.voters,
    outgoing: membership.outgoing,
    learners: membership.learners,
    standbys: membership.standbys,
    standing: standingOf(raft),
    first: log.first,
    last: log.last,
    lastTerm: log.lastTerm,
    snapshot: snapshots.newest?.about.index ?? 0,
    snapshotBytes: snapshots.newest?.about.bytes ?? 0,
    commit: log.commit,
    applied: raft.applied,
    uncommitted: log.last - log.commit,
    durable: log.durableIndex,
    digest: log.digestAt(log.last),
    commitDigest: log.digestAt(log.commit),
    tail: tailOf(log),
    peers: peers(raft),
    electionsStarted: raft.electionsStarted,
    electionsWon: raft.electionsWon,
    uncommittedBytes: raft.leadership?.uncommittedBytes ?? 0,
    leaseReads: raft.leaseReads,
    sessions: raft.store.sessionCount,
    sessionDigest: raft.store.sessionDigest,
    lostDisk: raft.lostDisk,
    life: raft.life,
    dropped: Object.fromEntries(raft.dropped),
  }
}

/** As many entries as a row on a wide screen has cells. */
const MOST_TAIL = 64

function standingOf({ id, membership }: RaftState): RaftStatus['standing'] {
  if (membership.isVoter(id)) return 'voter'
  return membership.has(id) ? 'learner' : 'outsider'
}

function tailOf(log: RaftLog): RaftStatus['tail'] {
  const runs: [term: number, count: number][] = []
  for (let index = Math.max(1, log.before.index, log.last - MOST_TAIL + 1); index <= log.last; index++) {
    const term = log.termAt(index) ?? 0
    const run = runs.at(-1)
    if (run?.[0] === term) run[1]++
    else runs.push([term, 1])
  }
  return runs
}

function peers(raft: RaftState): readonly PeerStatus[] {
  const { leadership, nowUs } = raft
  if (leadership === null) return []
  return [...leadership.progress.values()].map((peer) => ({
    id: peer.id,
    match: peer.match,
    next: peer.next,
    state: peer.sending === null ? peer.state : 'snapshot',
    snapshot: peer.sending?.progress ?? null,
    inflight: peer.inflight,
    inflightBytes: peer.inflightBytes,
    ackAgeMs: Number.isFinite(peer.lastAckUs) ? Math.round((nowUs - peer.lastAckUs) / 1_000) : null,
    acknowledged: hears(raft, peer.id),
    lost: peer.lost,
  }))
}

/** From `from` upward, or the newest; as many as fit. */
function logLines(raft: RaftState, from: number | undefined, limit: number): LogAnswer {
  const { log } = raft
  const count = Math.max(0, Math.min(limit, MOST_LINES, log.last - log.before.index))
  const entries: LogLine[] = []
  let bytes = 0
  const first = Math.max(log.first, from ?? log.last - count + 1)
  // The newest end is what people ask for, so without `from` the oldest lines give way.
  const indexes = Array.from({ length: Math.min(count, Math.max(0, log.last - first + 1)) }, (_, i) => first + i)
  if (from === undefined) indexes.reverse()
  for (const index of indexes) {
    const line = describeEntry(raft, index)
    bytes += utf8Length(JSON.stringify(line))
    if (bytes > MOST_LOG_BYTES) break
    entries.push(line)
  }
  if (from === undefined) entries.reverse()
  return { first: log.first, last: log.last, commit: log.commit, entries }
}

function describeEntry(raft: RaftState, index: number): LogLine {
  const command = raft.log.commandAt(index)
  const write = command.kind === 'write' ? command : null
  return {
    index,
    term: raft.log.termAt(index) ?? 0,
    kind: write === null ? command.kind : write.f,
    key: write?.key ?? null,
    value: valueIn(command),
    client: clientOf(command),
    session: write?.session ?? null,
    serial: write?.serial ?? null,
    committed: index <= raft.log.commit,
    digest: raft.log.digestAt(index),
  }
}

function clientOf(command: Command): EndpointId | null {
  return command.kind === 'noop' || command.kind === 'members' ? null : command.client
}

function fitting(value: string | null): string | null {
  return value === null || utf8Length(value) <= 60_000 ? value : cutTo(value, 15_000)
}
