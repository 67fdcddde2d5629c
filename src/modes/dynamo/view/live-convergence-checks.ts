/** Checks on a running cluster once it is quiescent: all replicas of a key are equal, and each key is stored on exactly its replicas. */
import { abbreviateIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ClusterInspector, Judgement, ModeCheck, NodeView, Settings } from '../../../protocol/mode.ts'
import type { PartitionedRing } from '../ring/ring-builder.ts'
import { parseDynamoOptions } from '../settings.ts'
import { shortDigest } from './cluster-summary.ts'
import {
  allKeysOf,
  convergenceBoundUs,
  type DigestsByNode,
  describePendingWork,
  findMisplacedCopies,
  findUnequalCopies,
  findUnequalTrees,
  quietPeriodUs,
  type RootsByNode,
} from './convergence-criteria.ts'
import { fetchDigests, fetchMerkleRoots, fetchRepairs, type PartitionRoot, type RepairReport } from './node-queries.ts'
import { joinedNodesOf, liveStatusesOf, type ReportedStatus, ringSeenBy } from './ring-from-statuses.ts'
import { plural, sanitizeForDisplay } from './text-format.ts'

export const dynamoLiveChecks: readonly ModeCheck[] = [
  {
    name: 'converged',
    comparesReplicas: true,
    help: 'all replicas are equal, all nodes have the same map, and no hints, transfers or repairs are pending',
    withinMs: (settings, nodes) => convergenceBoundMs(settings, nodes) + quietPeriodMs(settings),
    reads: 'states',
    liveness: (port) => runCheck(port, checkConverged),
  },
  {
    name: 'placement',
    help: 'each key is kept by exactly its N replicas',
    withinMs: convergenceBoundMs,
    reads: 'states',
    liveness: (port) => runCheck(port, checkPlacement),
  },
]

function convergenceBoundMs(settings: Settings, nodes: number): number {
  return convergenceBoundUs(parseDynamoOptions(settings), nodes) / 1_000
}

function quietPeriodMs(settings: Settings): number {
  return quietPeriodUs(parseDynamoOptions(settings)) / 1_000
}

/** The key digests and Merkle roots of all live members, which agree on one ring. */
interface ClusterSnapshot {
  readonly port: ClusterInspector
  readonly ring: PartitionedRing
  readonly members: readonly EndpointId[]
  readonly copies: DigestsByNode
  readonly roots: RootsByNode
}

/** Runs one convergence check. It looks at the nodes' statuses first, which is cheap, and only then fetches every key's digest. */
async function runCheck(port: ClusterInspector, check: (cluster: ClusterSnapshot) => Judgement | Promise<Judgement>): Promise<Judgement> {
  const nodes = joinedNodesOf(await port.refresh())
  const reports = liveStatusesOf(nodes)
  const pending = findPendingWork(nodes, reports)
  if (pending !== null) return failure(pending)
  const [first] = reports
  if (first === undefined) return failure('no node answers')
  const ring = ringSeenBy(first.status, port.settings)
  const answers = await Promise.all(
    reports.map(async ({ id }) => ({ id, entries: await fetchDigests(port, id), roots: await fetchMerkleRoots(port, id) })),
  )
  const copies = new Map<EndpointId, ReadonlyMap<string, string>>()
  const roots = new Map<EndpointId, readonly PartitionRoot[]>()
  for (const { id, entries, roots: found } of answers) {
    if (entries === null || found === null) return failure(`${id} did not report its keys`)
    copies.set(id, new Map(entries.map(([, key, digest]) => [key, digest])))
    roots.set(id, found.roots)
  }
  return check({ port, ring, members: reports.map(({ id }) => id), copies, roots })
}

function failure(why: string): Judgement {
  return { holds: false, why }
}

function findPendingWork(nodes: readonly NodeView[], reports: readonly ReportedStatus[]): string | null {
  const unreachable = nodes.filter(({ id }) => !reports.some((report) => report.id === id)).map(({ id }) => id)
  if (unreachable.length > 0) return `${abbreviateIds(unreachable)} cannot be asked`
  const maps = new Map(reports.map(({ id, status }) => [status.mapDigest, id]))
  if (maps.size > 1) return `membership maps differ: ${[...maps].map(([digest, id]) => `${id} has ${shortDigest(digest)}`).join(', ')}`
  for (const { id, status } of reports) {
    const work = describePendingWork(id, status)
    if (work !== null) return work
  }
  return null
}

async function checkConverged({ port, ring, members, copies, roots }: ClusterSnapshot): Promise<Judgement> {
  const problem = findUnequalCopies(ring, copies, formatKey) ?? findUnequalTrees(ring, roots)
  if (problem !== null) return failure(problem)
  const repair = await findRecentRepair(port, members)
  if (repair !== null) return { ...failure(repair), equalNow: true }
  return { holds: true, why: `${plural(allKeysOf(copies).size, 'key')}: all replicas on ${plural(members.length, 'node')} are equal` }
}

/** Describes the newest repair that changed data too recently for the cluster to count as converged, or returns null. */
async function findRecentRepair(port: ClusterInspector, members: readonly EndpointId[]): Promise<string | null> {
  const quietMs = quietPeriodMs(port.settings)
  const answers = await Promise.all(members.map(async (id) => ({ id, healed: await fetchRepairs(port, id, null) })))
  let newest: (RepairReport & { readonly id: EndpointId }) | null = null
  for (const { id, healed } of answers) {
    if (healed === null) return `${id} did not report its repairs`
    const last = healed.at(-1)
    if (last !== undefined && last.agoMs < (newest?.agoMs ?? quietMs)) newest = { ...last, id }
  }
  if (newest === null) return null
  const [ago, wanted] = [newest.agoMs, quietMs].map((ms) => (ms / 1_000).toFixed(1))
  return `${newest.cause} repaired key ${formatKey(newest.key)} on ${newest.id} ${ago} s ago, but the check requires ${wanted} s without repairs`
}

function checkPlacement({ ring, copies }: ClusterSnapshot): Judgement {
  const problem = findMisplacedCopies(ring, copies, formatKey)
  return problem === null
    ? { holds: true, why: `${plural(allKeysOf(copies).size, 'key')}, each on its replicas and nowhere else` }
    : failure(problem)
}

const formatKey = (key: string): string => sanitizeForDisplay(key, 40)
