/**
 * What the faults in force mean for a Dynamo cluster: predicted health, for each partition and each live coordinator, the worst shown
 * with how many.
 *
 * healthy: all N homes linked with the coordinator. degraded: R and W can be met, with at least one home. unhealthy: they cannot, or
 * only by stand-ins, which answer but have not the data. A strict quorum counts homes alone, and so does W without hinted handoff. A read
 * does not count a home that came back empty before others have filled it, nor does a strict write before others have told it their map:
 * while one of them is away that may last. Where clients go through a load balancer they reach nobody without it, and whom it does not
 * reach they do not.
 */
import type { EndpointId } from '../../machine/contract.ts'
import { some } from '../../machine/ids.ts'
import type { FaultView, HealthState, PredictedHealth } from '../mode.ts'
import { canLose } from '../spare.ts'
import { BALANCER } from './client-route.ts'
import { type MapView, mapsOf } from './predict-maps.ts'
import { type DynamoOptions, readOptions } from './settings.ts'
import { statusOf, whoCounts } from './status.ts'

/** A live member, the ring as it sees it, and whom it reaches of that ring (itself too). */
interface Coordinator {
  readonly id: EndpointId
  readonly map: MapView
  readonly reach: ReadonlySet<EndpointId>
  /** Of those, the ones that do not count in all reads and strict writes yet. */
  readonly refilling: readonly EndpointId[]
}

type Fate = 'healthy' | 'lacking' | 'uncounted' | 'no-data' | 'unreachable'

const WORST_FIRST: readonly Fate[] = ['unreachable', 'no-data', 'uncounted', 'lacking', 'healthy']
const STATES: Readonly<Record<Fate, HealthState>> = {
  healthy: 'healthy',
  lacking: 'degraded',
  uncounted: 'unhealthy',
  'no-data': 'unhealthy',
  unreachable: 'unhealthy',
}

export function predict(view: FaultView): PredictedHealth {
  const options = readOptions(view.settings)
  const links = linksOf(view)
  const maps = mapsOf(view)
  const refilling = view.nodes.flatMap(({ id, status }) => (view.up(id) && (statusOf(status)?.uncounted ?? 0) > 0 ? [id] : []))
  const coordinators = [...links].flatMap(([id, linked]): Coordinator[] => {
    const map = maps.get(id)
    if (map === undefined || !map.ring.members.includes(id)) return []
    const reach = new Set(map.ring.members.filter((member) => linked.has(member)))
    return [{ id, map, reach, refilling: refilling.filter((home) => reach.has(home)) }]
  })
  // In which partitions it does not count only the home itself knows.
  const uncertain = view.bent || refilling.length > 0 || !isTransitive(links)
  const [balancer] = view.helpersDown
  if (balancer !== undefined) return { state: 'unhealthy', uncertain, spare: 0, why: `the load balancer ${balancer} is down` }
  if (coordinators.length === 0) return { state: 'unhealthy', uncertain, spare: 0, why: 'no node of the ring is up' }
  const doors = options.coordination === 'client' ? coordinators : coordinators.filter(({ id }) => view.linked(BALANCER, id))
  if (doors.length === 0)
    return { state: 'unhealthy', uncertain, spare: 0, why: `the load balancer ${BALANCER} reaches no node of the ring` }
  const { worst, partitions, by, othersServe, spare: nodes } = worstOf(coordinators, options)
  if (worst === 'uncounted')
    return {
      state: 'unhealthy',
      uncertain,
      spare: 0,
      why: whyUncounted(
        coordinators.filter(({ id }) => by.includes(id)),
        whoCounts(view.settings),
      ),
    }
  const spare = Math.min(nodes, doors.length - 1)
  const all = doors.length === coordinators.length
  const words =
    all || worst !== 'healthy'
      ? wordsFor(worst, partitions, viaWords(by, othersServe && worst === 'unreachable'), spare, options.n)
      : `${BALANCER} reaches ${doors.length} of ${coordinators.length} nodes; ${canLose(spare, 'broken')}`
  const why = isDiverging(coordinators, links, options) ? `${words}; diverging` : words
  return { state: STATES[worst], uncertain, spare, why }
}

/** Whom each node that is up is linked with, both ways; itself too. */
function linksOf(view: FaultView): ReadonlyMap<EndpointId, ReadonlySet<EndpointId>> {
  const up = view.members.filter((id) => view.up(id))
  return new Map(up.map((a) => [a, new Set(up.filter((b) => a === b || view.linked(a, b)))]))
}

/** Whether those that one node sees all see the same nodes: else it depends on who coordinates, and on what was noticed when. */
function isTransitive(links: ReadonlyMap<EndpointId, ReadonlySet<EndpointId>>): boolean {
  const circle = new Map([...links].map(([id, linked]) => [id, [...linked].join()]))
  return [...links].every(([id, linked]) => [...linked].every((other) => circle.get(other) === circle.get(id)))
}

interface Worst {
  readonly worst: Fate
  /** `7 of 64 partitions`, and the coordinators through which they fare so. */
  readonly partitions: string
  readonly by: readonly EndpointId[]
  /** There are other coordinators, and each of them serves every partition. */
  readonly othersServe: boolean
  readonly spare: number
}

function worstOf(coordinators: readonly Coordinator[], options: DynamoOptions): Worst {
  const found = new Map<Fate, { readonly names: Set<string>; readonly by: Set<EndpointId> }>()
  // When all are gone it is unhealthy, whatever else holds.
  let spare = coordinators.length - 1
  for (const coordinator of coordinators) {
    for (const { homes, names } of coordinator.map.groups) {
      const { fate, more } = fateOf(coordinator, homes, options)
      spare = Math.min(spare, more)
      const known = found.get(fate) ?? { names: new Set(), by: new Set() }
      found.set(fate, known)
      for (const name of names) known.names.add(name)
      known.by.add(coordinator.id)
    }
  }
  const worst = WORST_FIRST.find((fate) => found.has(fate)) ?? 'unreachable'
  const { names, by } = found.get(worst) ?? { names: new Set(), by: new Set<EndpointId>() }
  const all = new Set([...found.values()].flatMap((each) => [...each.names])).size
  const failing = new Set([...found].flatMap(([fate, known]) => (STATES[fate] === 'unhealthy' ? [...known.by] : [])))
  const othersServe = failing.size === by.size && by.size < coordinators.length
  return {
    worst,
    partitions: `${names.size} of ${all} partitions`,
    by: [...by],
    othersServe,
    spare: STATES[worst] === 'unhealthy' ? 0 : spare,
  }
}

/** How a request for these homes fares through this node, and how many more may fail, in the worst choice, before that is unhealthy. */
function fateOf({ id, reach, refilling }: Coordinator, homes: readonly EndpointId[], options: DynamoOptions): { fate: Fate; more: number } {
  const { n, r, w, quorum } = options
  const reached = homes.filter((home) => reach.has(home)).length
  const isHome = homes.includes(id)
  // Nobody asks a dead coordinator: its own copy and its own vote are always there.
  const spareOf = (needed: number, onlyHomes: boolean): number => {
    const counting = onlyHomes ? reached : reach.size
    if (Math.min(n, counting) < needed) return -1
    return needed === 1 && (!onlyHomes || isHome) ? Number.POSITIVE_INFINITY : counting - needed
  }
  const votes = Math.min(spareOf(r, quorum === 'strict'), spareOf(w, writesNeedHomes(options)))
  if (votes < 0) return { fate: 'unreachable', more: 0 }
  if (reached === 0) return { fate: 'no-data', more: 0 }
  // With all homes there it has its copies in a moment. A sloppy read counts it once it has met one other.
  const counting = reached - refilling.filter((home) => homes.includes(home)).length
  if (reached < homes.length && counting < (quorum === 'strict' ? Math.max(r, w) : 1)) return { fate: 'uncounted', more: 0 }
  const more = Math.min(votes, isHome ? Number.POSITIVE_INFINITY : reached - 1)
  return { fate: reached === n ? 'healthy' : 'lacking', more }
}

/** No stand-in counts, or none would keep a write. */
function writesNeedHomes({ quorum, hintedHandoff }: DynamoOptions): boolean {
  return quorum === 'strict' || !hintedHandoff
}

/** What an empty home lacks comes with those who are away. */
function whyUncounted(coordinators: readonly Coordinator[], counting: string): string {
  const empty = new Set(coordinators.flatMap(({ refilling }) => refilling))
  const away = new Set(coordinators.flatMap(({ map, reach }) => map.ring.members.filter((id) => !reach.has(id))))
  return `${counting} do not count ${some([...empty])} without ${some([...away])}`
}

/** The prediction is about the worst coordinator. Where others serve, `degraded` is observed, and "only" says why the two differ. */
function viaWords(by: readonly EndpointId[], only: boolean): string {
  return `${only ? 'only ' : ''}via ${by.length <= 2 ? by.join(' ') : `${by.length} nodes`}`
}

/** Nine words at most, and `diverging` may follow. */
function wordsFor(fate: Exclude<Fate, 'uncounted'>, partitions: string, via: string, spare: number, n: number): string {
  switch (fate) {
    case 'healthy':
      return n === 1
        ? `every partition's home linked; ${canLose(spare, 'whole')}`
        : `all ${n} homes linked everywhere; ${canLose(spare, 'whole')}`
    case 'lacking':
      return `${partitions} lack copies; ${canLose(spare, 'broken')}`
    case 'no-data':
      return `${partitions} without data ${via}`
    case 'unreachable':
      return `${partitions} unreachable ${via}`
  }
}

/** Whether two coordinators can write the same partition without seeing each other: over no link, or on no map. */
function isDiverging(
  coordinators: readonly Coordinator[],
  links: ReadonlyMap<EndpointId, ReadonlySet<EndpointId>>,
  options: DynamoOptions,
): boolean {
  const sees = (a: Coordinator, b: Coordinator): boolean => links.get(a.id)?.has(b.id) === true && a.map.ring.members.includes(b.id)
  const writable = new Map<Coordinator, ReadonlySet<string>>()
  const writes = (one: Coordinator): ReadonlySet<string> => {
    const known = writable.get(one) ?? writableBy(one, options)
    writable.set(one, known)
    return known
  }
  return coordinators.some((a, i) =>
    coordinators.slice(i + 1).some((b) => !(sees(a, b) && sees(b, a)) && [...writes(a)].some((name) => writes(b).has(name))),
  )
}

function writableBy({ map, reach }: Coordinator, options: DynamoOptions): ReadonlySet<string> {
  const counts = (homes: readonly EndpointId[]): number =>
    writesNeedHomes(options) ? homes.filter((home) => reach.has(home)).length : Math.min(options.n, reach.size)
  return new Set(map.groups.flatMap(({ homes, names }) => (counts(homes) >= options.w ? names : [])))
}
