/**
 * Predicts a Dynamo cluster's health from the active faults, for each partition and live coordinator, and reports the worst case.
 * - healthy: the coordinator reaches all N replicas.
 * - degraded: R and W can be met, with at least one replica.
 * - unhealthy: R or W cannot be met, or only by fallback nodes that lack the data.
 * Only replicas count in a strict quorum, and in W without hinted handoff. A replica that came back empty does not count until others have
 * refilled it (reads) or confirmed its map (strict writes). With a load balancer, clients reach only the nodes that it reaches.
 */
import { abbreviateIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { FaultView, HealthState, PredictedHealth } from '../../../protocol/mode.ts'
import { formatFaultTolerance } from '../../../util/fault-tolerance-label.ts'
import { LOAD_BALANCER_ID } from '../client/request-router.ts'
import { type DynamoOptions, parseDynamoOptions } from '../settings.ts'
import { affectedQuorumLabel, asDynamoStatus } from './inspect-reply-types.ts'
import { type RingView, ringViewsOf } from './per-node-ring-views.ts'

/** A live ring member as a possible coordinator: its view of the ring, and the members that it can reach (including itself). */
interface Coordinator {
  readonly id: EndpointId
  readonly map: RingView
  readonly reach: ReadonlySet<EndpointId>
  /** The reachable members that are still fetching missing data, and so do not yet count towards all quorums. */
  readonly refilling: readonly EndpointId[]
}

type PartitionHealth = 'healthy' | 'lacking' | 'uncounted' | 'no-data' | 'unreachable'

const WORST_FIRST: readonly PartitionHealth[] = ['unreachable', 'no-data', 'uncounted', 'lacking', 'healthy']
const STATES: Readonly<Record<PartitionHealth, HealthState>> = {
  healthy: 'healthy',
  lacking: 'degraded',
  uncounted: 'unhealthy',
  'no-data': 'unhealthy',
  unreachable: 'unhealthy',
}

export function predictDynamoHealth(view: FaultView): PredictedHealth {
  const options = parseDynamoOptions(view.settings)
  const links = linksOf(view)
  const maps = ringViewsOf(view)
  const refilling = view.nodes.flatMap(({ id, status }) => (view.isUp(id) && (asDynamoStatus(status)?.uncounted ?? 0) > 0 ? [id] : []))
  const coordinators = [...links].flatMap(([id, linked]): Coordinator[] => {
    const map = maps.get(id)
    if (map === undefined || !map.ring.members.includes(id)) return []
    const reach = new Set(map.ring.members.filter((member) => linked.has(member)))
    return [{ id, map, reach, refilling: refilling.filter((replica) => reach.has(replica)) }]
  })
  // The prediction is uncertain while a node is fetching missing data, because only that node knows which partitions are affected.
  const uncertain = view.isImpaired || refilling.length > 0 || !isTransitive(links)
  const [balancer] = view.helpersDown
  if (balancer !== undefined) return { state: 'unhealthy', uncertain, spare: 0, why: `the load balancer ${balancer} is down` }
  if (coordinators.length === 0) return { state: 'unhealthy', uncertain, spare: 0, why: 'no node of the ring is up' }
  const entryNodes = options.coordination === 'client' ? coordinators : coordinators.filter(({ id }) => view.isLinked(LOAD_BALANCER_ID, id))
  if (entryNodes.length === 0)
    return { state: 'unhealthy', uncertain, spare: 0, why: `the load balancer ${LOAD_BALANCER_ID} reaches no node of the ring` }
  const { worst, partitions, by, othersServe, spare: nodes } = worstCaseOf(coordinators, options)
  if (worst === 'uncounted')
    return {
      state: 'unhealthy',
      writes: writesThrough(entryNodes, options),
      uncertain,
      spare: 0,
      why: whyUncounted(
        coordinators.filter(({ id }) => by.includes(id)),
        affectedQuorumLabel(view.settings),
      ),
    }
  const spare = Math.min(nodes, entryNodes.length - 1)
  const all = entryNodes.length === coordinators.length
  const text =
    all || worst !== 'healthy'
      ? describeHealth(worst, partitions, formatVia(by, othersServe && worst === 'unreachable'), spare, options.n)
      : `${LOAD_BALANCER_ID} reaches ${entryNodes.length} of ${coordinators.length} nodes; ${formatFaultTolerance(spare, 'broken')}`
  const why = isDiverging(coordinators, links, options) ? `${text}; diverging` : text
  const state = STATES[worst]
  return { state, uncertain, spare, why, ...(state === 'unhealthy' && { writes: writesThrough(entryNodes, options) }) }
}

function writesThrough(coordinators: readonly Coordinator[], options: DynamoOptions): 'some' | 'none' {
  return coordinators.some((coordinator) => writableBy(coordinator, options).size > 0) ? 'some' : 'none'
}

/** Returns, for each live node, the nodes with which it has a link in both directions, including itself. */
function linksOf(view: FaultView): ReadonlyMap<EndpointId, ReadonlySet<EndpointId>> {
  const up = view.members.filter((id) => view.isUp(id))
  return new Map(up.map((a) => [a, new Set(up.filter((b) => a === b || view.isLinked(a, b)))]))
}

/**
 * Whether the nodes form fully connected groups with no links between groups. If not, a request's outcome depends on its coordinator and on
 * timing.
 */
function isTransitive(links: ReadonlyMap<EndpointId, ReadonlySet<EndpointId>>): boolean {
  const neighbourSets = new Map([...links].map(([id, linked]) => [id, [...linked].join()]))
  return [...links].every(([id, linked]) => [...linked].every((other) => neighbourSets.get(other) === neighbourSets.get(id)))
}

interface WorstCase {
  readonly worst: PartitionHealth
  /** How many partitions have the worst health, as text (`7 of 64 partitions`). `by` lists the coordinators that see this health. */
  readonly partitions: string
  readonly by: readonly EndpointId[]
  /** Whether some coordinators are not among the worst-off ones (`by`), and all of those can serve every partition. */
  readonly othersServe: boolean
  readonly spare: number
}

function worstCaseOf(coordinators: readonly Coordinator[], options: DynamoOptions): WorstCase {
  const found = new Map<PartitionHealth, { readonly names: Set<string>; readonly by: Set<EndpointId> }>()
  // The number of further node failures that the cluster tolerates. At least one coordinator must survive, which gives the initial upper
  // bound.
  let spare = coordinators.length - 1
  for (const coordinator of coordinators) {
    for (const { replicas, names } of coordinator.map.groups) {
      const { health, tolerance } = partitionHealthOf(coordinator, replicas, options)
      spare = Math.min(spare, tolerance)
      const entry = found.get(health) ?? { names: new Set(), by: new Set() }
      found.set(health, entry)
      for (const name of names) entry.names.add(name)
      entry.by.add(coordinator.id)
    }
  }
  const worst = WORST_FIRST.find((health) => found.has(health)) ?? 'unreachable'
  const { names, by } = found.get(worst) ?? { names: new Set(), by: new Set<EndpointId>() }
  const all = new Set([...found.values()].flatMap((each) => [...each.names])).size
  const failing = new Set([...found].flatMap(([health, entry]) => (STATES[health] === 'unhealthy' ? [...entry.by] : [])))
  const othersServe = failing.size === by.size && by.size < coordinators.length
  return {
    worst,
    partitions: `${names.size} of ${all} partitions`,
    by: [...by],
    othersServe,
    spare: STATES[worst] === 'unhealthy' ? 0 : spare,
  }
}

/** Returns a replica set's health through this coordinator, and how many more failures it tolerates in the worst case. */
function partitionHealthOf(
  { id, reach, refilling }: Coordinator,
  replicas: readonly EndpointId[],
  options: DynamoOptions,
): { health: PartitionHealth; tolerance: number } {
  const { n, r, w, quorum } = options
  const reached = replicas.filter((replica) => reach.has(replica)).length
  const isReplica = replicas.includes(id)
  // Returns how many more failures a quorum of `needed` survives, or -1 if it is unmet. The coordinator is assumed not to fail.
  const spareOf = (needed: number, onlyReplicas: boolean): number => {
    const counting = onlyReplicas ? reached : reach.size
    if (Math.min(n, counting) < needed) return -1
    return needed === 1 && (!onlyReplicas || isReplica) ? Number.POSITIVE_INFINITY : counting - needed
  }
  const quorumMargin = Math.min(spareOf(r, quorum === 'strict'), spareOf(w, writesNeedReplicas(options)))
  if (quorumMargin < 0) return { health: 'unreachable', tolerance: 0 }
  if (reached === 0) return { health: 'no-data', tolerance: 0 }
  // Replicas that are still fetching data do not count. This matters only while some replica is unreachable. A sloppy quorum then needs
  // just one complete replica.
  const counting = reached - refilling.filter((replica) => replicas.includes(replica)).length
  if (reached < replicas.length && counting < (quorum === 'strict' ? Math.max(r, w) : 1)) return { health: 'uncounted', tolerance: 0 }
  const tolerance = Math.min(quorumMargin, isReplica ? Number.POSITIVE_INFINITY : reached - 1)
  return { health: reached === n ? 'healthy' : 'lacking', tolerance }
}

/** Whether fallback nodes cannot count towards W: with a strict quorum, or without hinted handoff. */
function writesNeedReplicas({ quorum, hintedHandoff }: DynamoOptions): boolean {
  return quorum === 'strict' || !hintedHandoff
}

/**
 * Returns the explanation shown when replicas cannot count towards quorums, because the nodes that have their missing data are unreachable.
 */
function whyUncounted(coordinators: readonly Coordinator[], counting: string): string {
  const empty = new Set(coordinators.flatMap(({ refilling }) => refilling))
  const unreachable = new Set(coordinators.flatMap(({ map, reach }) => map.ring.members.filter((id) => !reach.has(id))))
  return `${counting} do not count ${abbreviateIds([...empty])} without ${abbreviateIds([...unreachable])}`
}

/**
 * Formats the worst-off coordinators as `via n1 n2`. Prefixes `only` if other coordinators still serve, since the health probe then reports
 * just `degraded`.
 */
function formatVia(by: readonly EndpointId[], only: boolean): string {
  return `${only ? 'only ' : ''}via ${by.length <= 2 ? by.join(' ') : `${by.length} nodes`}`
}

/** Describes the health in at most nine words, so that the word `diverging` can still be appended. */
function describeHealth(health: Exclude<PartitionHealth, 'uncounted'>, partitions: string, via: string, spare: number, n: number): string {
  switch (health) {
    case 'healthy':
      return n === 1
        ? `every replica is reachable; ${formatFaultTolerance(spare, 'whole')}`
        : `all ${n} replicas are reachable; ${formatFaultTolerance(spare, 'whole')}`
    case 'lacking':
      return `${partitions} lack copies; ${formatFaultTolerance(spare, 'broken')}`
    case 'no-data':
      return `${partitions} without data ${via}`
    case 'unreachable':
      return `${partitions} unreachable ${via}`
  }
}

/**
 * Whether two coordinators can write the same partition without seeing each other's writes, because they have no link or are in different
 * rings.
 */
function isDiverging(
  coordinators: readonly Coordinator[],
  links: ReadonlyMap<EndpointId, ReadonlySet<EndpointId>>,
  options: DynamoOptions,
): boolean {
  const sees = (a: Coordinator, b: Coordinator): boolean => links.get(a.id)?.has(b.id) === true && a.map.ring.members.includes(b.id)
  const writable = new Map<Coordinator, ReadonlySet<string>>()
  const writes = (coordinator: Coordinator): ReadonlySet<string> => {
    const entry = writable.get(coordinator) ?? writableBy(coordinator, options)
    writable.set(coordinator, entry)
    return entry
  }
  return coordinators.some((a, i) =>
    coordinators.slice(i + 1).some((b) => !(sees(a, b) && sees(b, a)) && [...writes(a)].some((name) => writes(b).has(name))),
  )
}

function writableBy({ map, reach }: Coordinator, options: DynamoOptions): ReadonlySet<string> {
  const counts = (replicas: readonly EndpointId[]): number =>
    writesNeedReplicas(options) ? replicas.filter((replica) => reach.has(replica)).length : Math.min(options.n, reach.size)
  return new Set(map.groups.flatMap(({ replicas, names }) => (counts(replicas) >= options.w ? names : [])))
}
