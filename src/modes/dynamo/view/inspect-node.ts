/** Answers the lab's read-only `inspect` queries about a node. Each reply is plain data of at most 64 KB (inspect-reply-types.ts). */
import { unreachable } from '../../../protocol/assert.ts'
import type { ActorAlias } from '../../../protocol/display-types.ts'
import type { EndpointId, InspectQuery } from '../../../protocol/machine.ts'
import { utf8Length } from '../../../protocol/size-limits.ts'
import { truncate, truncateForReply } from '../../shared/value-truncation.ts'
import type { NodeKernel } from '../core/node-kernel.ts'
import { formatMembershipHistory } from '../ring/membership-history.ts'
import type { Ring } from '../ring/ring-types.ts'
import type { RecordSummary } from '../storage/record-codec.ts'
import type { InMemoryReplicaStore } from '../storage/replica-store.ts'
import { nodeOfActor } from '../versions/actor-ids.ts'
import { byActor } from '../versions/causal-context.ts'
import { countSiblings, distinctWrites } from '../versions/siblings.ts'
import type { Dot, KeyCopy, VectorClock } from '../versions/version-types.ts'
import { formatClock, formatDot } from './clock-format.ts'
import { inspectPartitions, rootsPage } from './inspect-partitions.ts'
import type { DynamoStatus, KeyPeekSummary, RepairsPage } from './inspect-reply-types.ts'

const MAX_REPLY_BYTES = 60_000
const MAX_LINES = 200
/** Number of partitions that each status report checks for a node listed twice among the replicas. */
const MAX_CHECKED_PARTITIONS = 64
/** So many keys of the greatest length still fit into a status. */
const MAX_HINTED_KEYS = 32
const MAX_ROOTS = 256
/** An inspection of one key (`peek`) lists at most this many versions, and only counts the rest. */
const MAX_VERSIONS = 50

export interface VersionLine {
  /** The value, truncated, or null for a tombstone. */
  readonly value: string | null
  readonly op: string
  readonly dot: string
  /** The vector clock as text, such as `[(n1,2),(n2,1)]`: the version's own with `versions=classic`, otherwise the whole copy's. */
  readonly clock: string
  readonly hasOwnClock?: true
  /** The first alias in `dot` and `clock`. */
  readonly alias?: ActorAlias
  /** With `versions=lww`, the timestamp that decides. */
  readonly wallMs?: number
  readonly from: 'own' | 'hint'
}

export type KeyPeek = KeyPeekSummary & { readonly versions: readonly VersionLine[] }

export interface DynamoLogPage {
  /** The last written and the last synced position in each of the node's two disk streams: the main log and the hints. */
  readonly log: { readonly last: number; readonly durable: number }
  readonly bulk: { readonly last: number; readonly durable: number }
  readonly entries: readonly RecordSummary[]
}

export function inspectNode(kernel: NodeKernel, copies: InMemoryReplicaStore, query: InspectQuery): unknown {
  switch (query.what) {
    case 'status':
      return buildStatus(kernel, copies)
    case 'log':
      return buildLogPage(kernel, query.limit ?? MAX_LINES)
    case 'peek':
      return peekKey(kernel, query.key)
    case 'mode':
      return inspectTopic(kernel, copies, query.about, query.args)
    default:
      return unreachable(query)
  }
}

function buildStatus(kernel: NodeKernel, copies: InMemoryReplicaStore): DynamoStatus {
  const { membership, detector, transfers, options } = kernel
  return {
    id: kernel.id,
    life: kernel.incarnation,
    isMember: membership.isMember,
    departure: membership.departure,
    members: membership.ring.members,
    history: formatMembershipHistory(membership.history),
    mapDigest: membership.ring.digest,
    doubled: countDuplicateReplicaLists(membership.ring),
    keys: copies.size,
    partitions: copies.partitions().length,
    hints: hintCounts(kernel),
    ...(options.panel === 'hints' && { hintedKeys: kernel.hints.list(MAX_HINTED_KEYS) }),
    down: detector.down,
    ...(options.detector === 'swim' && { indirect: detector.indirect }),
    incoming: transfers.incoming,
    uncounted: transfers.uncounted,
    outgoing: transfers.outgoing,
    repairs: Object.fromEntries(copies.repairLog.countsByCause),
    unsynced: copies.bufferedCount,
    ...(options.panel === 'trees' && { roots: rootsPage(kernel, 0).roots.slice(0, MAX_ROOTS) }),
    ...(options.panel === 'trees' && kernel.lastDescent && { descent: kernel.lastDescent }),
    ...(options.panel === 'maps' && membership.toldBy !== null && { toldBy: membership.toldBy }),
    siblings: copies.maxSiblings,
    dropped: Object.fromEntries(kernel.dropped),
    counters: Object.fromEntries(kernel.counters),
  }
}

/** Counts the partitions whose replica list names a node twice. The ring caches these lists, so only the first call is costly. */
function countDuplicateReplicaLists({ partitions, replicasOf }: Ring): number {
  let count = 0
  for (let partition = 0; partition < Math.min(partitions, MAX_CHECKED_PARTITIONS); partition++)
    if (replicasOf(partition).some((node, i, replicas) => replicas.indexOf(node) < i)) count++
  return count
}

function hintCounts({ hints }: NodeKernel): Readonly<Record<EndpointId, number>> {
  return Object.fromEntries(hints.replicas.map((replica) => [replica, hints.count(replica)]))
}

function buildLogPage(kernel: NodeKernel, limit: number): DynamoLogPage {
  const entries: RecordSummary[] = []
  let bytes = 0
  for (const line of [...kernel.recentRecords.newest(Math.min(limit, MAX_LINES))].reverse()) {
    bytes += utf8Length(JSON.stringify(line))
    if (bytes > MAX_REPLY_BYTES) break
    entries.unshift(line)
  }
  return { log: kernel.positionsOf('log'), bulk: kernel.positionsOf('bulk'), entries }
}

function peekKey({ copies, hints, versioning, options }: NodeKernel, key: string): KeyPeek {
  const isLww = options.versions === 'lww'
  const [own, hinted] = [copies.get(key), hints.mergedCopyOf(key)]
  return {
    key,
    value: truncateForReply(formatValues(own)),
    siblings: own === null ? 0 : countSiblings(own),
    digest: own === null ? null : versioning.digest(own),
    hinted: hinted === null ? null : truncate(formatValues(hinted) ?? 'none', 1_000),
    versions: [...versionLines(own, 'own', isLww), ...versionLines(hinted, 'hint', isLww)].slice(-MAX_VERSIONS),
  }
}

/** Returns a copy's values sorted and joined into one string, or null if it has none apart from tombstones. */
function formatValues(copy: KeyCopy | null): string | null {
  const values = distinctWrites(copy?.versions ?? []).flatMap(({ value }) => (value === null ? [] : [value]))
  return values.length === 0 ? null : [...values].sort().join(' | ')
}

function versionLines(copy: KeyCopy | null, from: VersionLine['from'], isLww: boolean): readonly VersionLine[] {
  if (copy === null) return []
  return copy.versions.map(({ value, op, dot, clock: ownClock, wallMs }) => {
    const hasOwnClock = Object.keys(ownClock).length > 0
    const clock = hasOwnClock ? ownClock : copy.seen.clock
    const alias = firstAlias(dot, clock)
    return {
      value: value === null ? null : truncate(value, 120),
      op,
      dot: formatDot(dot),
      clock: truncate(formatClock(clock), 500),
      ...(hasOwnClock && { hasOwnClock }),
      ...(alias !== undefined && { alias }),
      ...(isLww && { wallMs }),
      from,
    }
  })
}

/** Searches the actors in the order in which they are printed. */
function firstAlias(dot: Dot, clock: VectorClock): ActorAlias | undefined {
  const actors = [dot.actor, ...Object.keys(clock).sort(byActor)]
  const actor = actors.find((one) => one !== nodeOfActor(one))
  return actor === undefined ? undefined : { actor, node: nodeOfActor(actor) }
}

function inspectTopic(kernel: NodeKernel, copies: InMemoryReplicaStore, what: string, args: Readonly<Record<string, string>>): unknown {
  switch (what) {
    case 'healed':
      return recentRepairs(copies, kernel.nowUs, args.key ?? null)
    case 'counters':
      return Object.fromEntries(kernel.counters)
    default:
      return inspectPartitions(kernel, what, args)
  }
}

function recentRepairs(copies: InMemoryReplicaStore, nowUs: number, onlyKey: string | null): RepairsPage {
  const found: RepairsPage['healed'][number][] = []
  let bytes = 0
  for (const { key, cause, atUs } of [...copies.repairLog.recent].reverse()) {
    if (onlyKey !== null && key !== onlyKey) continue
    const repair = { key, cause, agoMs: Math.max(0, Math.round((nowUs - atUs) / 1_000)) }
    bytes += utf8Length(JSON.stringify(repair))
    if (bytes > MAX_REPLY_BYTES) break
    found.unshift(repair)
  }
  return { healed: found }
}
