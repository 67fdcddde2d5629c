/** Reads the settings `zones` and `zone-delay`: the zone of each node and client, and the distances between the zones. */
import { formatDuration, parseCount, parseDuration } from '../util/units.ts'
import type { Settings } from './cluster-view.ts'
import { endpointOf, isClient, isNode } from './endpoint-ids.ts'
import type { EndpointId } from './machine.ts'

export const ZONES = 'zones'
export const ZONE_DELAY = 'zone-delay'
export const NO_ZONES = 'none'
export const DEFAULT_ZONE_DELAY = 'auto'

/** The time that a message takes between two zones, in either direction. */
export interface ZoneDistance {
  readonly between: readonly [string, string]
  readonly ms: number
}

export interface ZoneLayout {
  readonly names: readonly string[]
  /** The nodes and clients that the setting lists, each with its zone. */
  readonly listed: ReadonlyMap<EndpointId, string>
  /** One for each pair of zones, in the order of `names`. */
  readonly distances: readonly ZoneDistance[]
}

/** The terminal's pane and the picture have room for this many. */
const MAX_ZONES = 6
const MAX_NAME_LENGTH = 16
/**
 * Light in a fibre reaches the other side of the earth in 100 ms, and real routes take up to twice that. A client's first write can need
 * five round trips, which must fit its default timeout of 3 s.
 */
const MAX_DISTANCE_MS = 250
/** The data centres of one region are up to about 100 km apart, which light in a fibre crosses in under a millisecond. */
const REGION_DISTANCE_MS = 1

const PRESETS: ReadonlyMap<string, { readonly names: string; readonly delays: string }> = new Map([
  ['region', { names: 'a/b/c', delays: `${REGION_DISTANCE_MS}ms` }],
  // Round figures, of the order of the delays between central Europe, the east of the United States and Japan.
  ['continents', { names: 'eu/us/asia', delays: 'eu-us:40ms,eu-asia:110ms,us-asia:80ms' }],
])

export const ZONE_PRESETS: readonly string[] = [...PRESETS.keys()]

const ZONE_NAME = /^[a-z][a-z0-9]*(?:-[a-z0-9]+)*$/
const ZONES_USAGE = `${ZONES} takes ${ZONE_PRESETS.join(', ')}, a count such as 3, names such as eu/us, or a list such as eu:n1,n2/us:n3`
const DELAY_USAGE = `${ZONE_DELAY} takes one delay such as 20ms, or one for each pair such as eu-us:40ms,eu-asia:110ms,us-asia:80ms`

/** Returns null without zones. Throws RangeError if a setting is invalid. */
export function parseZoneLayout(settings: Settings): ZoneLayout | null {
  const zones = settings[ZONES] ?? NO_ZONES
  const delays = settings[ZONE_DELAY] ?? DEFAULT_ZONE_DELAY
  if (zones === NO_ZONES) {
    if (delays !== DEFAULT_ZONE_DELAY) throw new RangeError(`${ZONE_DELAY}=${delays} needs zones. Add a setting such as ${ZONES}=3`)
    return null
  }
  const preset = PRESETS.get(zones)
  const { names, listed } = parseZones(preset?.names ?? zones)
  const given = delays === DEFAULT_ZONE_DELAY ? [] : [delays]
  const defaults = preset?.delays ?? (given.length === 0 ? `${REGION_DISTANCE_MS}ms` : null)
  return { names, listed, distances: parseDistances(names, defaults === null ? given : [...given, defaults]) }
}

/**
 * Returns the zone of a node or client. Those that the setting does not list take the zones in turn: n1, c1 and l1 are in the first, and
 * n2, c2 and l2 in the second. So a node that joins later has a zone too. The number 0, as in c0, is in the first zone.
 */
export function zoneInLayout({ names, listed }: ZoneLayout, id: EndpointId): string {
  const endpoint = endpointOf(id)
  return listed.get(endpoint) ?? zoneInTurn(names, Math.max(0, Number(endpoint.slice(1)) - 1))
}

export function zoneInTurn(names: readonly string[], turn: number): string {
  const name = names[turn % names.length]
  if (name === undefined) throw new RangeError(`turn ${turn} has no zone`)
  return name
}

/** Returns undefined for a zone and itself. */
export function findDistance({ distances }: Pick<ZoneLayout, 'distances'>, a: string, b: string): ZoneDistance | undefined {
  return distances.find(({ between }) => a !== b && between.includes(a) && between.includes(b))
}

/** Returns the round trip between the two zones that are furthest apart. */
export function longestRoundTripMs({ distances }: Pick<ZoneLayout, 'distances'>): number {
  return 2 * Math.max(0, ...distances.map(({ ms }) => ms))
}

/** Returns why the layout does not fit a cluster that starts with these nodes; null if it fits. */
export function findLayoutConflict({ listed }: ZoneLayout, nodes: readonly EndpointId[]): string | null {
  const listedNodes = [...listed.keys()].filter(isNode)
  if (listedNodes.length === 0) return null
  const missing = nodes.filter((id) => !listed.has(id))
  if (missing.length > 0) return `${ZONES} puts ${missing.join(' ')} in no zone. List every node, or change the setting "nodes"`
  const unknown = listedNodes.filter((id) => !nodes.includes(id))
  if (unknown.length > 0) return `${ZONES} lists ${unknown.join(' ')}, but the cluster has only the nodes ${nodes[0]} to ${nodes.at(-1)}`
  return null
}

/** Parses the value of `zones`, unless that is a preset. */
function parseZones(text: string): Pick<ZoneLayout, 'names' | 'listed'> {
  const entries = splitZones(text)
  if (entries.length < 2) throw new RangeError(`${ZONES}=${text} is only one zone. ${ZONES_USAGE}`)
  if (entries.length > MAX_ZONES) throw new RangeError(`${ZONES}=${text} has too many zones; the limit is ${MAX_ZONES}`)
  const names: string[] = []
  const listed = new Map<EndpointId, string>()
  for (const entry of entries) {
    const { name = letterAt(names.length), members } = parseZone(entry)
    if (names.includes(name)) throw new RangeError(`${ZONES} has two zones with the name ${name}`)
    names.push(name)
    for (const id of members) {
      if (listed.has(id)) throw new RangeError(`${ZONES} lists ${id} twice, but it can be in only one zone`)
      listed.set(id, name)
    }
  }
  return { names, listed }
}

function splitZones(text: string): readonly string[] {
  const count = parseCount(text)
  if (count !== null) return Array.from({ length: Math.min(count, MAX_ZONES + 1) }, (_, at) => letterAt(at))
  const words = splitAt(text, ',')
  const hasOnlyNames = words.every((word) => ZONE_NAME.test(word) && !isMember(word))
  return hasOnlyNames ? words : splitAt(text, '/')
}

/** A zone is `eu`, `eu:n1,n2`, or `n1,n2` without a name. */
function parseZone(entry: string): { readonly name?: string; readonly members: readonly EndpointId[] } {
  const [head = '', list, ...more] = splitAt(entry, ':')
  if (more.length > 0) throw new RangeError(`cannot read "${entry}": put "/" between two zones. ${ZONES_USAGE}`)
  const isUnnamed = list === undefined && splitAt(head, ',').some(isMember)
  if (isUnnamed) return { members: parseMembers(head) }
  return { name: parseName(head), members: list === undefined || list === '' ? [] : parseMembers(list) }
}

function parseName(name: string): string {
  if (!ZONE_NAME.test(name) || isMember(name))
    throw new RangeError(`"${name}" cannot be the name of a zone: use small letters, digits and "-". ${ZONES_USAGE}`)
  if (name.length > MAX_NAME_LENGTH) throw new RangeError(`the name of the zone ${name} is longer than ${MAX_NAME_LENGTH} characters`)
  return name
}

function parseMembers(list: string): readonly EndpointId[] {
  const ids = splitAt(list, ',')
  const wrong = ids.find((id) => !isMember(id))
  if (wrong !== undefined) throw new RangeError(`${ZONES} lists "${wrong}", which is no node such as n1, and no client such as c1`)
  return ids
}

function isMember(id: string): boolean {
  return isNode(id) || isClient(id)
}

function letterAt(position: number): string {
  return String.fromCharCode('a'.charCodeAt(0) + position)
}

/** Each of `sources` is a value of `zone-delay`. A pair gets its delay from the first source that has one for it. */
function parseDistances(names: readonly string[], sources: readonly string[]): readonly ZoneDistance[] {
  const pairs = names.flatMap((a, at) => names.slice(at + 1).map((b): ZoneDistance['between'] => [a, b]))
  const tables = sources.map((source) => parseDelays(source, pairs))
  return pairs.map((between) => {
    const ms = tables.map((table) => table.get(between) ?? table.get(ALL_PAIRS)).find((found) => found !== undefined)
    if (ms !== undefined) return { between, ms }
    throw new RangeError(`${ZONE_DELAY} has no delay for ${between.join('-')}. Add one, such as ${between.join('-')}:20ms`)
  })
}

const ALL_PAIRS = 'all pairs'

function parseDelays(text: string, pairs: readonly ZoneDistance['between'][]): Map<ZoneDistance['between'] | typeof ALL_PAIRS, number> {
  const delays = new Map<ZoneDistance['between'] | typeof ALL_PAIRS, number>()
  for (const item of splitAt(text, ',')) {
    const [first = '', second, ...more] = splitAt(item, ':')
    const ms = parseDuration(second ?? first)
    if (ms === null || more.length > 0) throw new RangeError(`cannot read "${item}": ${DELAY_USAGE}`)
    if (ms > MAX_DISTANCE_MS) throw new RangeError(`${ZONE_DELAY} must be at most ${formatDuration(MAX_DISTANCE_MS)}, not "${item}"`)
    const pair = second === undefined ? ALL_PAIRS : findPair(first, pairs)
    if (delays.has(pair)) throw new RangeError(`${ZONE_DELAY} has two delays for ${pair === ALL_PAIRS ? pair : pair.join('-')}`)
    delays.set(pair, ms)
  }
  return delays
}

/** A zone's name may contain "-" too, so the text is compared with every pair. */
function findPair(text: string, pairs: readonly ZoneDistance['between'][]): ZoneDistance['between'] {
  const [pair, other] = pairs.filter(([a, b]) => text === `${a}-${b}` || text === `${b}-${a}`)
  if (pair === undefined)
    throw new RangeError(`${ZONE_DELAY} names ${text}, but the pairs of zones are ${pairs.map((each) => each.join('-')).join(', ')}`)
  if (other !== undefined) throw new RangeError(`${text} in ${ZONE_DELAY} can mean two pairs of zones. Rename a zone`)
  return pair
}

function splitAt(text: string, separator: string): readonly string[] {
  return text.split(separator).map((part) => part.trim())
}
