/**
 * Predicts a Dynamo cluster's health from the active faults, for each key range (a partition of the ring) and live coordinator.
 * - healthy: every coordinator reaches all N replicas.
 * - degraded: each key range has a coordinator that meets R and W, with at least one replica.
 * - unhealthy: for some key range no coordinator meets R and W, or only with fallback nodes that lack the data.
 * Only replicas count in a strict quorum, and in W without hinted handoff. A replica that came back empty does not count until others have
 * refilled it (reads) or confirmed its map (strict writes). With a load balancer, clients reach only the nodes that it reaches.
 * A coordinator is judged by the local quorum of its own zone, as the probe sees it. A zone whose clients no coordinator serves degrades the
 * cluster.
 */

import { abbreviateIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { FaultView, PredictedHealth } from '../../../protocol/mode.ts'
import { formatFaultTolerance } from '../../../util/fault-tolerance-label.ts'
import { ZoneDistances } from '../../shared/zone-distances.ts'
import { LOAD_BALANCER_ID } from '../client/request-router.ts'
import { isInScope, LOCAL, type Quorum, resolveQuorum } from '../quorum.ts'
import { type DynamoOptions, parseDynamoOptions } from '../settings.ts'
import { affectedQuorumLabel, asDynamoStatus } from './inspect-reply-types.ts'
import { type RingView, ringViewsOf } from './per-node-ring-views.ts'

/** A live ring member as a possible coordinator: its view of the ring, and the members that it can reach (including itself). */
interface Coordinator {
  readonly id: EndpointId
  readonly zone: string | null
  readonly map: RingView
  readonly reach: ReadonlySet<EndpointId>
  /** The reachable members that are still fetching missing data, and so do not yet count towards all quorums. */
  readonly refilling: readonly EndpointId[]
}

/** Why a coordinator cannot serve a key range, worst first. */
const FAILURES = ['no-quorum', 'no-read-quorum', 'no-write-quorum', 'no-data', 'uncounted'] as const
type Failure = (typeof FAILURES)[number]

/** What one coordinator can do for the key ranges that have the same replicas. */
interface Service {
  readonly coordinator: Coordinator
  readonly ranges: readonly string[]
  readonly failure: Failure | null
  readonly lacksCopies: boolean
  /** How many more nodes may fail in the worst case. */
  readonly tolerance: number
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
    return [
      {
        id,
        zone: ZoneDistances.ofEndpoint(options.zones, id).zone,
        map,
        reach,
        refilling: refilling.filter((replica) => reach.has(replica)),
      },
    ]
  })
  // The prediction is uncertain while a node is fetching missing data, because only that node knows which partitions are affected.
  const uncertain = view.isImpaired || refilling.length > 0 || !isTransitive(links)
  const [balancer] = view.helpersDown
  if (balancer !== undefined) return { state: 'unhealthy', uncertain, spare: 0, why: `the load balancer ${balancer} is down` }
  if (coordinators.length === 0) return { state: 'unhealthy', uncertain, spare: 0, why: 'no node of the ring is up' }
  const entryNodes = options.coordination === 'client' ? coordinators : coordinators.filter(({ id }) => view.isLinked(LOAD_BALANCER_ID, id))
  if (entryNodes.length === 0)
    return { state: 'unhealthy', uncertain, spare: 0, why: `the load balancer ${LOAD_BALANCER_ID} reaches no node of the ring` }
  const services = coordinators.flatMap((coordinator) => listServices(coordinator, coordinator.zone, options))
  const diverging = isDiverging(coordinators, links, options) ? '; diverging' : ''
  const failing = services.filter(({ failure }) => failure !== null)
  const hitsOnlyReads = failing.every(({ failure }) => failure === 'no-read-quorum')
  const hindered = new Set(failing.map(({ coordinator }) => coordinator))
  const serving = entryNodes.filter((coordinator) => !hindered.has(coordinator))
  const share = (some: readonly Service[]): string => `${rangesOf(some).size}/${rangesOf(services).size} key ranges`
  const offered = services.filter(({ coordinator }) => entryNodes.includes(coordinator))
  const unserved = serving.length > 0 ? [] : unservedOf(offered)
  const worst = FAILURES.find((failure) => unserved.some((service) => service.failure === failure))
  if (worst !== undefined) {
    const writes = writesThrough(entryNodes, options)
    const affected = unserved.filter(({ failure }) => failure === worst)
    const why =
      worst === 'uncounted'
        ? whyUncounted([...new Set(affected.map(({ coordinator }) => coordinator))], affectedQuorumLabel(view.settings))
        : `${share(affected)} ${RANGE_PROBLEMS[worst]}${diverging}`
    // While some keys can be written and some can be read, the probe and the clients may well get their answers.
    const isPartial = writes === 'some' && offered.some(({ failure }) => failure === null || failure === 'no-data')
    return { state: 'unhealthy', writes: hitsOnlyReads ? 'all' : writes, uncertain: uncertain || isPartial, spare: 0, why }
  }
  const unservedZones = findUnservedZones(entryNodes, options)
  if (unservedZones.length > 0) {
    // The outcome of a request depends on its client's zone.
    const why = `clients in ${unservedZones.join(' ')} lack a local quorum${diverging}`
    return { state: 'degraded', writes: options.w === LOCAL ? 'some' : 'all', uncertain: true, spare: 0, why }
  }
  const spare = services
    .filter(({ failure }) => failure === null)
    .reduce((least, { tolerance }) => Math.min(least, tolerance), Math.max(0, serving.length - 1))
  const margin = formatFaultTolerance(spare, 'broken')
  if (failing.length > 0) {
    const why = `${whyHindered(services, hindered)}${diverging || `; ${margin}`}`
    return { state: 'degraded', writes: hitsOnlyReads ? 'all' : 'some', uncertain, spare, why }
  }
  const lacking = services.filter(({ lacksCopies }) => lacksCopies)
  if (lacking.length > 0) return { state: 'degraded', uncertain, spare, why: `${share(lacking)} lack copies; ${margin}${diverging}` }
  const text =
    entryNodes.length < coordinators.length
      ? `${LOAD_BALANCER_ID} reaches ${entryNodes.length} of ${coordinators.length} nodes; ${margin}`
      : `${options.n === 1 ? 'every replica is' : `all ${options.n} replicas are`} reachable; ${formatFaultTolerance(spare, 'whole')}`
  return { state: 'healthy', uncertain, spare, why: `${text}${diverging}` }
}

function listServices(coordinator: Coordinator, clientZone: string | null, options: DynamoOptions): readonly Service[] {
  return coordinator.map.groups.map(({ replicas, names }) => ({
    coordinator,
    ranges: names,
    ...serviceOf(coordinator, replicas, clientZone, options),
  }))
}

/** Returns the zones whose clients cannot use some key range through any of these coordinators. */
function findUnservedZones(coordinators: readonly Coordinator[], options: DynamoOptions): readonly string[] {
  const { zones, r, w } = options
  if (zones === null || (r !== LOCAL && w !== LOCAL)) return []
  return zones.names.filter((zone) => unservedOf(coordinators.flatMap((each) => listServices(each, zone, options))).length > 0)
}

function rangesOf(services: readonly Service[]): ReadonlySet<string> {
  return new Set(services.flatMap(({ ranges }) => ranges))
}

/** Returns the failures for the key ranges that none of these coordinators serves. */
function unservedOf(services: readonly Service[]): readonly Service[] {
  const served = rangesOf(services.filter(({ failure }) => failure === null))
  return services
    .map((service) => ({ ...service, ranges: service.ranges.filter((name) => !served.has(name)) }))
    .filter(({ ranges }) => ranges.length > 0)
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

function serviceOf(
  { id, reach, refilling }: Coordinator,
  replicas: readonly EndpointId[],
  clientZone: string | null,
  options: DynamoOptions,
): Omit<Service, 'coordinator' | 'ranges'> {
  const { n } = options
  const { read, write } = resolveQuorums(replicas, clientZone, options)
  const reached = replicas.filter((replica) => reach.has(replica)).length
  const isReplica = replicas.includes(id)
  // Returns how many more failures a quorum survives, or -1 if it is unmet. The coordinator is assumed not to fail, unless the quorum is
  // local: then no other zone can take over.
  const spareOf = (quorum: Quorum): number => {
    const counting = countNodes(quorum, replicas, reach)
    if (Math.min(n, counting) < quorum.needed) return -1
    const needsOnlyCoordinator = quorum.needed === 1 && quorum.local === null && (!quorum.strict || isReplica)
    return needsOnlyCoordinator ? Number.POSITIVE_INFINITY : counting - quorum.needed
  }
  const fails = (failure: Failure) => ({ failure, lacksCopies: true, tolerance: 0 })
  const [readMargin, writeMargin] = [spareOf(read), spareOf(write)]
  if (readMargin < 0) return fails(writeMargin < 0 ? 'no-quorum' : 'no-read-quorum')
  if (writeMargin < 0) return fails('no-write-quorum')
  if (reached === 0) return fails('no-data')
  // Replicas that are still fetching data do not count. This matters only while some replica is unreachable. A sloppy quorum then needs
  // just one complete replica.
  const complete = replicas.filter((replica) => reach.has(replica) && !refilling.includes(replica))
  const hasEnough = (quorum: Quorum): boolean =>
    complete.filter((replica) => isInScope(quorum, replica)).length >=
    (options.quorum === 'strict' || quorum.local !== null ? quorum.needed : 1)
  if (reached < replicas.length && !(hasEnough(read) && hasEnough(write))) return fails('uncounted')
  const tolerance = Math.min(readMargin, writeMargin, isReplica ? Number.POSITIVE_INFINITY : reached - 1)
  return { failure: null, lacksCopies: reached !== n, tolerance }
}

/** Without hinted handoff, fallback nodes cannot count towards W. */
function resolveQuorums(replicas: readonly EndpointId[], zone: string | null, options: DynamoOptions): Record<'read' | 'write', Quorum> {
  const strict = options.quorum === 'strict'
  return {
    read: resolveQuorum(options.r, { strict, zone }, replicas, options),
    write: resolveQuorum(options.w, { strict: strict || !options.hintedHandoff, zone }, replicas, options),
  }
}

/** Returns how many of the reached nodes may count for the quorum. */
function countNodes(quorum: Quorum, replicas: readonly EndpointId[], reach: ReadonlySet<EndpointId>): number {
  return quorum.strict ? replicas.filter((replica) => reach.has(replica) && isInScope(quorum, replica)).length : reach.size
}

/**
 * Returns the explanation shown when replicas cannot count towards quorums, because the nodes that have their missing data are unreachable.
 */
function whyUncounted(coordinators: readonly Coordinator[], counting: string): string {
  const empty = new Set(coordinators.flatMap(({ refilling }) => refilling))
  const unreachable = new Set(coordinators.flatMap(({ map, reach }) => map.ring.members.filter((id) => !reach.has(id))))
  return `${counting} do not count ${abbreviateIds([...empty])} without ${abbreviateIds([...unreachable])}`
}

/** These texts say "key range", because on the screen a partition is a fault of the network. */
const RANGE_PROBLEMS: Readonly<Record<Exclude<Failure, 'uncounted'>, string>> = {
  'no-quorum': 'lack a quorum',
  'no-read-quorum': 'lack a read quorum',
  'no-write-quorum': 'lack a write quorum',
  'no-data': 'have no reachable copy',
}

/** Says what the `hindered` coordinators cannot do, while others can. */
function whyHindered(services: readonly Service[], hindered: ReadonlySet<Coordinator>): string {
  const who = hindered.size <= 2 ? [...hindered].map(({ id }) => id).join(' ') : `${hindered.size} nodes`
  const own = services.filter(({ coordinator }) => hindered.has(coordinator))
  const always = (...failures: Failure[]): boolean => own.every(({ failure }) => failure !== null && failures.includes(failure))
  if (always('no-quorum')) return `${who} cannot serve requests`
  if (always('no-quorum', 'no-write-quorum')) return `${who} cannot take writes`
  return always('no-quorum', 'no-read-quorum') ? `${who} cannot serve reads` : `${who} cannot serve some keys`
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
  const writes = (coordinator: Coordinator): ReadonlySet<string> =>
    writable.getOrInsertComputed(coordinator, () => writableBy(coordinator, options))
  return coordinators.some((a, i) =>
    coordinators.slice(i + 1).some((b) => !(sees(a, b) && sees(b, a)) && [...writes(a)].some((name) => writes(b).has(name))),
  )
}

function writableBy({ map, reach, zone }: Coordinator, options: DynamoOptions): ReadonlySet<string> {
  const isWritable = (replicas: readonly EndpointId[]): boolean => {
    const { write } = resolveQuorums(replicas, zone, options)
    return Math.min(options.n, countNodes(write, replicas, reach)) >= write.needed
  }
  return new Set(map.groups.flatMap(({ replicas, names }) => (isWritable(replicas) ? names : [])))
}
