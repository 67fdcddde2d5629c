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
  hasStrayCopies,
  quietPeriodUs,
  type RootsByNode,
} from './convergence-criteria.ts'
import {
  describeRepairsOff,
  describeUnequalValues,
  describeUnreachable,
  formatKey,
  remainingRepairOf,
  withCauses,
} from './divergence-causes.ts'
import { fetchDigests, fetchMerkleRoots, fetchRepairs, type PartitionRoot, type RepairReport } from './node-queries.ts'
import { joinedNodesOf, liveStatusesOf, type ReportedStatus, ringSeenBy } from './ring-from-statuses.ts'
import { plural } from './text-format.ts'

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
  readonly reports: readonly ReportedStatus[]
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
  return check({ port, ring, reports, copies, roots })
}

function failure(why: string): Judgement {
  return { holds: false, why }
}

function findPendingWork(nodes: readonly NodeView[], reports: readonly ReportedStatus[]): string | null {
  const silent = nodes.filter(({ id }) => !reports.some((report) => report.id === id))
  const stopped = silent.filter(({ state }) => state !== 'live').map(({ id, state }) => `${id} is ${state}`)
  if (silent.length > 0) return withCauses(`${abbreviateIds(silent.map(({ id }) => id))} cannot be asked`, stopped)
  const maps = new Map(reports.map(({ id, status }) => [status.mapDigest, id]))
  if (maps.size > 1) return `membership maps differ: ${[...maps].map(([digest, id]) => `${id} has ${shortDigest(digest)}`).join(', ')}`
  for (const { id, status } of reports) {
    const work = describePendingWork(id, status)
    if (work !== null) return withCauses(work, describeUnreachable(reports))
  }
  return null
}

/** Returns the failure for copies that differ or are missing. A stray copy is no matter of repairs, so no setting explains it. */
function divergence({ port, ring, reports, copies }: ClusterSnapshot, problem: string): Judgement {
  if (hasStrayCopies(ring, copies)) return failure(problem)
  const why = withCauses(problem, [...describeUnreachable(reports), ...describeRepairsOff(port.settings)])
  const remainingRepair = remainingRepairOf(port.settings)
  return { ...failure(why), ...(remainingRepair !== undefined && { remainingRepair }) }
}

async function checkConverged(cluster: ClusterSnapshot): Promise<Judgement> {
  const { port, ring, reports, copies, roots } = cluster
  const unequal = findUnequalCopies(ring, copies)
  if (unequal !== null) return divergence(cluster, await describeUnequalValues(port, unequal))
  const staleTree = findUnequalTrees(ring, roots)
  if (staleTree !== null) return failure(staleTree)
  const members = reports.map(({ id }) => id)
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

function checkPlacement(cluster: ClusterSnapshot): Judgement {
  const { ring, copies } = cluster
  const problem = findMisplacedCopies(ring, copies, formatKey)
  return problem === null
    ? { holds: true, why: `${plural(allKeysOf(copies).size, 'key')}, each on its replicas and nowhere else` }
    : divergence(cluster, problem)
}
