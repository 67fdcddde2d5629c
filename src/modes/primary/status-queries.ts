/** Answers read-only queries about a server's state, for screens and checks. Each answer is plain data of at most 64 KB. */
import { unreachable } from '../../protocol/assert.ts'
import type { EndpointId, InspectQuery } from '../../protocol/machine.ts'
import { utf8Length } from '../../protocol/size-limits.ts'
import { entryLabels } from '../shared/replication/entry-labels.ts'
import { EMPTY_DIGEST, extendDigest, formatDigest } from '../shared/replication/hash-chain.ts'
import { termRuns } from '../shared/replication/term-runs.ts'
import { truncate, truncateForReply } from '../shared/value-truncation.ts'
import type { RoleMap } from './role-map.ts'
import type { LatestRead, ServerState } from './server-state.ts'
import { canServe } from './serving/lease.ts'
import type { LogChecksum } from './storage/server-log.ts'
import type { PrimaryLogEntry } from './storage/wal-records.ts'

export type PrimaryRole = 'primary' | 'backup' | 'joining' | 'replica' | 'waiting'

export interface FollowerStatus {
  readonly id: EndpointId
  readonly match: number
  /** Whether the follower replied within the failure timeout (setting `silence`). */
  readonly isHeard: boolean
  readonly copy: { readonly chunks: number; readonly of: number } | null
}

/** The status without its costliest lists, which the simulator's invariants do not read. */
export interface BriefPrimaryStatus {
  readonly role: PrimaryRole
  readonly epoch: number
  readonly map: RoleMap
  readonly replicas: readonly EndpointId[]
  readonly lost: boolean
  readonly last: number
  readonly lastEpoch: number
  /** The first log index still in memory. */
  readonly first: number
  readonly durable: number
  /** The commit index; 0 unless this server is the primary. */
  readonly settled: number
  readonly serves: boolean
  /** Remaining lease time; null if the server is not the primary or leases are off. */
  readonly leaseMs: number | null
  /** Whether semi-synchronous replication has fallen back to asynchronous. */
  readonly alone: boolean
  /** Number of entries discarded after a failover; `discardedAnswered` counts those that had been acknowledged to clients. */
  readonly discarded: number
  readonly discardedAnswered: number
  readonly answered: number
  readonly reads: number
  readonly digest: string
  /** The epochs of the newest log entries, as [epoch, number of entries] pairs, oldest first. */
  readonly tail: readonly (readonly [epoch: number, count: number])[]
  readonly sessionDigest: string
  readonly life: number
}

export interface PrimaryNodeStatus extends BriefPrimaryStatus {
  readonly followers: readonly FollowerStatus[]
  /** What the newest log entries hold, oldest first. */
  readonly labels: readonly string[]
  readonly latestRead?: LatestRead | null
  readonly marks: readonly LogChecksum[]
  readonly dropped: Readonly<Record<string, number>>
}

const MAX_LINES = 200
const MAX_LOG_BYTES = 48_000
const MAX_VALUE_CHARACTERS = 120
/** Maximum number of log entries described in a status's `tail`: enough to fill one row on a wide screen. */
const MAX_TAIL_ENTRIES = 64

export function inspect(state: ServerState, query: InspectQuery): unknown {
  switch (query.what) {
    case 'status':
      return query.brief ? briefStatus(state) : status(state)
    case 'log':
      return logLines(state, query.from, query.limit ?? MAX_LINES)
    case 'peek':
      return { key: query.key, value: truncateForReply(state.store.read(query.key)), applied: state.log.last }
    case 'mode':
      return query.about === 'store' ? digestOf(state) : null
    default:
      return unreachable(query)
  }
}

function digestOf({ store, log }: ServerState): { readonly applied: number; readonly digest: string } {
  let digest = EMPTY_DIGEST
  for (const record of store.snapshot()) digest = extendDigest(digest, record)
  return { applied: log.last, digest: formatDigest(digest) }
}

export function roleOf({ id, map, replicas }: ServerState): PrimaryRole {
  if (map.epoch === 0) return 'waiting'
  if (map.primary === id) return 'primary'
  if (map.backups.includes(id)) return 'backup'
  return replicas.includes(id) ? 'replica' : 'joining'
}

function status(state: ServerState): PrimaryNodeStatus {
  const { log, primaryState, options, nowUs, latestRead } = state
  return Object.assign(briefStatus(state), {
    followers: [...(primaryState?.followers.values() ?? [])].map(({ id, match, lastAckUs: heardUs, sending }) => ({
      id,
      match,
      isHeard: nowUs - heardUs < options.silenceUs,
      copy: sending === null ? null : { chunks: sending.window.requested ?? 0, of: sending.window.total },
    })),
    labels: entryLabels(log.first, log.last, (index) => log.entry(index)?.command),
    latestRead: latestRead && { ...latestRead, value: latestRead.value && truncate(latestRead.value, MAX_VALUE_CHARACTERS) },
    marks: log.marks.slice(-16),
    dropped: state.dropped.size === 0 ? {} : Object.fromEntries(state.dropped),
  })
}

function briefStatus(state: ServerState): BriefPrimaryStatus {
  const { map, log, primaryState, options, leaseUntilUs, nowUs, store } = state
  const hasLease = primaryState !== null && Number.isFinite(options.leaseUs)
  return {
    role: roleOf(state),
    epoch: map.epoch,
    map,
    replicas: state.replicas,
    lost: state.lost,
    last: log.last,
    lastEpoch: log.lastEpoch,
    first: log.first,
    durable: log.durable,
    settled: primaryState?.commitIndex ?? 0,
    serves: canServe(state, 'answer'),
    leaseMs: hasLease ? Math.max(0, Math.round((leaseUntilUs - nowUs) / 1_000)) || 0 : null,
    alone: primaryState?.isSemiSyncDegraded ?? false,
    discarded: state.discarded,
    discardedAnswered: state.discardedAnswered,
    answered: state.acknowledgedIndex,
    reads: state.reads,
    digest: log.digest,
    tail: tailOf(state),
    sessionDigest: store.sessionDigest,
    life: state.incarnation,
  }
}

function tailOf({ log }: ServerState): PrimaryNodeStatus['tail'] {
  return termRuns(Math.max(1, log.last - MAX_TAIL_ENTRIES + 1), log.last, (index) => log.epochAt(index))
}

function logLines({ log, primaryState }: ServerState, from: number | undefined, limit: number): unknown {
  const count = Math.max(0, Math.min(limit, MAX_LINES, log.last - log.first + 1))
  const first = Math.max(log.first, from ?? log.last - count + 1)
  const indexes = Array.from({ length: Math.min(count, Math.max(0, log.last - first + 1)) }, (_, i) => first + i)
  const settled = primaryState?.commitIndex ?? log.last
  const lines = []
  let bytes = 0
  // If the query gives no start index (`from`), go from newest to oldest, so that the size limit cuts off the oldest entries.
  for (const index of from === undefined ? indexes.reverse() : indexes) {
    const entry = log.entry(index)
    if (entry === null) continue
    const line = describeEntry(entry, index <= settled)
    bytes += utf8Length(JSON.stringify(line))
    if (bytes > MAX_LOG_BYTES) break
    lines.push(line)
  }
  return { first: log.first, last: log.last, commit: settled, entries: from === undefined ? lines.reverse() : lines }
}

function describeEntry({ index, epoch, command }: PrimaryLogEntry, committed: boolean): unknown {
  const write = command.kind === 'write' ? command : null
  const { session = null, serial = null, key = null, f: kind = command.kind } = write ?? {}
  return { index, term: epoch, kind, key, value: formatValue(write?.value ?? null), client: command.client, session, serial, committed }
}

function formatValue(value: string | readonly [string | null, string | null] | null): string | null {
  if (value === null || typeof value === 'string') return value === null ? null : truncate(value, MAX_VALUE_CHARACTERS)
  return value.map((side) => truncate(side ?? 'none', MAX_VALUE_CHARACTERS)).join(' → ')
}
