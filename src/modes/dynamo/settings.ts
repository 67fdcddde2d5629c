/** The settings of Dynamo mode: their specs, presets, parsing and validation. */

import type { EndpointId } from '../../protocol/machine.ts'
import type { SettingSpec, Settings } from '../../protocol/mode.ts'
import { fixedRpcSetting } from '../../protocol/rpc-semantics.ts'
import { parseZoneLayout, type ZoneLayout, zoneInLayout } from '../../protocol/zones.ts'
import { panelSetting } from '../shared/panel-setting.ts'
import { settingsReader } from '../shared/settings-reader.ts'
import { describeMissingZones, LOCAL, type QuorumSize } from './quorum.ts'

/** A timeout lasts at least this many round trips between zones, so that distance alone never ends a call. */
export const MIN_ROUND_TRIPS = 2

export const settings: readonly SettingSpec[] = [
  { name: 'n', kind: 'count', defaultValue: '3', live: false, fixedOnResume: true, help: 'N: how many nodes keep each key' },
  {
    name: 'r',
    kind: 'count',
    keyword: LOCAL,
    defaultValue: '2',
    live: true,
    help: "R: how many answers a read waits for. local: a majority of the replicas in the client's zone",
  },
  {
    name: 'w',
    kind: 'count',
    keyword: LOCAL,
    defaultValue: '2',
    live: true,
    help: "W: how many acknowledgements a write waits for. local: a majority of the replicas in the client's zone",
  },
  {
    name: 'quorum',
    kind: 'choice',
    choices: ['sloppy', 'strict'],
    defaultValue: 'sloppy',
    live: true,
    help: 'which nodes count for a quorum: the first N healthy nodes (sloppy), or only the replicas (strict)',
  },
  {
    name: 'strategy',
    kind: 'choice',
    choices: ['1', '2', '3'],
    defaultValue: '3',
    live: false,
    fixedOnResume: true,
    help: 'how the ring is partitioned and assigned to nodes (Dynamo paper, §6.2)',
  },
  {
    name: 'partitions',
    kind: 'count',
    defaultValue: '64',
    live: false,
    fixedOnResume: true,
    help: 'Q: how many equal partitions the ring has (strategies 2 and 3)',
  },
  {
    name: 'tokens',
    kind: 'count',
    defaultValue: '16',
    live: false,
    fixedOnResume: true,
    help: 'T: how many tokens (positions on the ring) each node has (strategies 1 and 2)',
  },
  {
    name: 'racks',
    kind: 'groups',
    choices: ['none'],
    defaultValue: 'none',
    live: false,
    fixedOnResume: true,
    help: 'the nodes of each rack, with "/" between racks: n1,n2/n3,n4 is two racks. Replicas go to different racks',
  },
  {
    name: 'versions',
    kind: 'choice',
    choices: ['dotted', 'classic', 'merged', 'lww'],
    defaultValue: 'dotted',
    live: false,
    fixedOnResume: true,
    help: 'how versions of a value are compared. dotted: dotted version vectors; classic: a vector clock per version; merged: a vector clock per key; lww: last writer wins',
  },
  { name: 'clock-cap', kind: 'count', defaultValue: '10', live: false, help: 'maximum entries in a classic or merged vector clock' },
  { name: 'sibling-warn', kind: 'count', defaultValue: '25', live: true, help: 'warn when a key has this many siblings' },
  {
    name: 'sibling-limit',
    kind: 'count',
    defaultValue: '100',
    live: true,
    help: 'maximum siblings per key; further writes are refused, but repairs are not',
  },
  {
    name: 'read-repair',
    kind: 'choice',
    choices: ['async', 'blocking', 'off'],
    defaultValue: 'async',
    live: true,
    help: 'when a read repairs stale copies: after it answers (async), before (blocking), or never (off)',
  },
  {
    name: 'hinted-handoff',
    kind: 'on-off',
    defaultValue: 'on',
    live: true,
    help: 'whether fallback nodes keep writes for unreachable replicas',
  },
  {
    name: 'hint-window',
    kind: 'duration',
    defaultValue: '10m',
    live: true,
    help: 'a node stores no more hints for a replica once its oldest hint for that replica is this old',
  },
  {
    name: 'hint-scan',
    kind: 'duration',
    defaultValue: '1s',
    live: true,
    help: 'how often a fallback node checks whether a replica is back',
  },
  { name: 'hint-rate', kind: 'count', defaultValue: '1000', live: true, help: 'hints per second that one fallback node delivers' },
  {
    name: 'anti-entropy',
    kind: 'on-off',
    defaultValue: 'on',
    live: true,
    help: 'whether nodes compare Merkle trees with random peers, to repair stale copies',
  },
  { name: 'anti-entropy-every', kind: 'duration', defaultValue: '5s', live: true, help: 'how often a node compares Merkle trees' },
  {
    name: 'gossip',
    kind: 'duration',
    defaultValue: '1s',
    live: true,
    help: 'how often the membership map is compared with one random peer',
  },
  {
    name: 'seeds',
    kind: 'nodes',
    choices: ['none', 'all'],
    defaultValue: 'n1',
    live: true,
    help: 'the seed nodes, with which all other nodes also gossip regularly',
  },
  {
    name: 'founders',
    kind: 'groups',
    choices: ['together'],
    defaultValue: 'together',
    live: false,
    help: 'whether the nodes start in one ring (together), or in separate rings: n1,n2/n3,n4,n5 is two rings',
  },
  {
    name: 'detector',
    kind: 'choice',
    choices: ['local', 'swim'],
    defaultValue: 'local',
    live: true,
    help: 'how a node decides that a peer is down: by itself (local), or after asking other nodes (swim)',
  },
  {
    name: 'detector-timeout',
    kind: 'duration',
    defaultValue: '300ms',
    minRoundTrips: MIN_ROUND_TRIPS,
    live: true,
    help: 'a peer that answers nothing for this long counts as down',
  },
  {
    name: 'forward-timeout',
    kind: 'duration',
    defaultValue: '150ms',
    minRoundTrips: MIN_ROUND_TRIPS,
    live: true,
    help: 'how long a forwarded request waits before another coordinator is tried',
  },
  {
    name: 'coordination',
    kind: 'choice',
    choices: ['client', 'server'],
    defaultValue: 'client',
    live: false,
    help: 'where clients send requests: directly to a replica (client), or to a load balancer (server)',
  },
  {
    name: 'routing',
    kind: 'choice',
    choices: ['adaptive', 'basic'],
    defaultValue: 'adaptive',
    live: false,
    help: 'which nodes a client avoids. adaptive: those that are silent, slow or without a quorum, until they pass its probes; basic: only silent ones, for a few seconds',
  },
  { name: 'map-poll', kind: 'duration', defaultValue: '10s', live: false, help: 'how often a client fetches the membership map' },
  {
    name: 'durability',
    kind: 'choice',
    choices: ['all', 'one', 'buffered'],
    defaultValue: 'all',
    live: false,
    help: 'how many replicas sync a write to disk before they acknowledge it: all, one, or none (buffered)',
  },
  {
    name: 'flush-every',
    kind: 'duration',
    defaultValue: '100ms',
    live: true,
    help: 'how long a buffered write may stay in memory before it is synced to disk',
  },
  {
    name: 'clean-at',
    kind: 'size',
    defaultValue: '4mb',
    live: true,
    help: 'compact a log when its outdated records reach both this many bytes and 3 times the current data',
  },
  {
    name: 'grace',
    kind: 'duration',
    defaultValue: '30s',
    live: true,
    help: 'how old a tombstone (the marker of a deleted key) must be before it may be removed',
  },
  {
    name: 'admission',
    kind: 'on-off',
    defaultValue: 'on',
    live: true,
    help: 'whether repairs and other background work slow down when client requests get slow',
  },
  {
    name: 'foreground-target',
    kind: 'duration',
    defaultValue: '50ms',
    live: true,
    help: 'background work slows down when the p99 request latency of the last minute exceeds this',
  },
  fixedRpcSetting(
    'at-most-once',
    'retry an unanswered write with the same id, so that a server that already has it creates no second version',
  ),
  panelSetting('trees', 'maps', 'hints'),
]

export const presets: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  /** R = W = 1: always writable, with the lowest latency. */
  available: { r: '1', w: '1' },
  /** Fallback nodes do not count, so the minority side of a network partition refuses requests. */
  strict: { quorum: 'strict' },
}

export interface DynamoOptions {
  readonly n: number
  readonly r: QuorumSize
  readonly w: QuorumSize
  readonly quorum: 'sloppy' | 'strict'
  readonly strategy: 1 | 2 | 3
  readonly partitions: number
  readonly tokens: number
  readonly racks: ReadonlyMap<EndpointId, string>
  readonly zones: ZoneLayout | null
  readonly versions: 'dotted' | 'classic' | 'merged' | 'lww'
  readonly clockCap: number
  readonly siblingWarn: number
  readonly siblingLimit: number
  readonly readRepair: 'async' | 'blocking' | 'off'
  readonly hintedHandoff: boolean
  readonly hintWindowUs: number
  readonly hintScanUs: number
  readonly hintRate: number
  readonly antiEntropy: boolean
  readonly antiEntropyUs: number
  readonly gossipUs: number
  /** The seed nodes, or null if every node is a seed. */
  readonly seeds: readonly EndpointId[] | null
  /** Groups of initial members that start as separate rings, or null if all start as one ring. */
  readonly founders: readonly (readonly EndpointId[])[] | null
  readonly detector: 'local' | 'swim'
  readonly detectorUs: number
  readonly forwardUs: number
  readonly coordination: 'client' | 'server'
  readonly routing: 'adaptive' | 'basic'
  readonly mapPollUs: number
  readonly durability: 'all' | 'one' | 'buffered'
  readonly flushUs: number
  readonly cleanBytes: number
  readonly graceUs: number
  readonly admission: boolean
  readonly foregroundUs: number
  /** A node's status has what this panel of the picture needs. */
  readonly panel: string
}

export function parseDynamoOptions(given: Settings): DynamoOptions {
  const { text, count, duration, size, onOff, choice } = settingsReader(settings, given)
  const quorumSize = (name: string): QuorumSize => (text(name) === LOCAL ? LOCAL : count(name))
  return {
    n: count('n'),
    r: quorumSize('r'),
    w: quorumSize('w'),
    quorum: choice('quorum', ['sloppy', 'strict']),
    strategy: Number(choice('strategy', ['1', '2', '3'])) as 1 | 2 | 3,
    partitions: count('partitions'),
    tokens: count('tokens'),
    racks: parseRacks(text('racks')),
    zones: parseZoneLayout(given),
    versions: choice('versions', ['dotted', 'classic', 'merged', 'lww']),
    clockCap: count('clock-cap'),
    siblingWarn: count('sibling-warn'),
    siblingLimit: count('sibling-limit'),
    readRepair: choice('read-repair', ['async', 'blocking', 'off']),
    hintedHandoff: onOff('hinted-handoff'),
    hintWindowUs: duration('hint-window'),
    hintScanUs: duration('hint-scan'),
    hintRate: count('hint-rate'),
    antiEntropy: onOff('anti-entropy'),
    antiEntropyUs: duration('anti-entropy-every'),
    gossipUs: duration('gossip'),
    seeds: text('seeds') === 'all' ? null : text('seeds') === 'none' ? [] : text('seeds').split(','),
    founders: text('founders') === 'together' ? null : parseGroups(text('founders')),
    detector: choice('detector', ['local', 'swim']),
    detectorUs: duration('detector-timeout'),
    forwardUs: duration('forward-timeout'),
    coordination: choice('coordination', ['client', 'server']),
    routing: choice('routing', ['adaptive', 'basic']),
    mapPollUs: duration('map-poll'),
    durability: choice('durability', ['all', 'one', 'buffered']),
    flushUs: duration('flush-every'),
    cleanBytes: size('clean-at'),
    graceUs: duration('grace'),
    admission: onOff('admission'),
    foregroundUs: duration('foreground-target'),
    panel: text('panel'),
  }
}

/**
 * Whether these settings guarantee fresh strict-quorum reads. That requires a versioning scheme that loses no writes, synced writes and one
 * initial ring.
 */
export function guaranteesFreshReads({ versions, durability, founders }: DynamoOptions): boolean {
  return (versions === 'dotted' || versions === 'merged') && durability === 'all' && founders === null
}

function parseGroups(text: string): readonly (readonly EndpointId[])[] {
  return text.split('/').map((group) => group.split(','))
}

function parseRacks(text: string): ReadonlyMap<EndpointId, string> {
  if (text === 'none') return new Map()
  return new Map(parseGroups(text).flatMap((group, i) => group.map((node): [EndpointId, string] => [node, `rack${i + 1}`])))
}

/** Maximum number of partitions or tokens in a ring. Each costs every node a replica list, and a Merkle tree once it holds a key. */
const MAX_PARTITIONS = 16_384

export function validateDynamoSettings(given: Settings, nodes: number): string | null {
  for (const name of ['racks', 'founders']) {
    const duplicate = parseGroups(given[name] ?? '')
      .flat()
      .find((id, at, all) => id !== '' && all.indexOf(id) < at)
    if (duplicate !== undefined) return `${name}=${given[name]} names ${duplicate} twice: a node can be in only one group`
  }
  const { n, r, w, strategy, partitions, tokens, racks, zones } = parseDynamoOptions(given)
  if (n > nodes) return `n=${n} keeps each key on ${n} nodes, which is impossible in a ${nodes}-node cluster`
  if (zones === null && (r === LOCAL || w === LOCAL)) return describeMissingZones(r === LOCAL ? 'r' : 'w')
  if (r !== LOCAL && r > n) return `r=${r} is more than n=${n}: no read could be answered`
  if (w !== LOCAL && w > n) return `w=${w} is more than n=${n}: no write could be acknowledged`
  if (strategy !== 1 && partitions > MAX_PARTITIONS) return `partitions=${partitions} is too high: the maximum is ${MAX_PARTITIONS}`
  if (strategy !== 3 && tokens * nodes > MAX_PARTITIONS)
    return `tokens=${tokens} on ${nodes} nodes exceeds the limit of ${MAX_PARTITIONS} tokens in total`
  return zones === null ? null : findRackInTwoZones(racks, zones)
}

function findRackInTwoZones(racks: DynamoOptions['racks'], zones: ZoneLayout): string | null {
  const place = (node: EndpointId): string => `${node} (in ${zoneInLayout(zones, node)})`
  const firstInRack = new Map<string, EndpointId>()
  for (const [node, rack] of racks) {
    const first = firstInRack.getOrInsert(rack, node)
    if (zoneInLayout(zones, first) !== zoneInLayout(zones, node))
      return `racks puts ${place(first)} and ${place(node)} into one rack, but a rack must lie within one zone`
  }
  return null
}
