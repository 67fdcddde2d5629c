/**
 * Selects random seeds that each elect a different first leader, so that no submission passes only because a node it names happened to be
 * the leader.
 */

import type { RunOptions } from '../../lab/run/run-options.ts'
import { nodeIds } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { isMachineMode } from '../../protocol/machine-mode.ts'
import { incarnationSeed, seededRandom } from '../../protocol/random.ts'
import { seedAfter } from '../../util/seed-range.ts'

/**
 * The first leader counts as predictable only if its election timer fires this long before any other node's. A vote takes a few ms, and a
 * busy host adds tens of ms.
 */
const MIN_LEAD_US = 60_000
/** Limit on seeds tried. Only one seed in 22 gives a predictable first leader with five nodes, and one in 100 with nine. */
const MAX_SEEDS_SEARCHED = 3_000
/** Seeds that are derived from file names lie below this bound. A search that starts among them wraps around at it. */
export const SEED_LIMIT = 1_000_000_000

type ClusterConfig = Pick<RunOptions, 'mode' | 'nodes' | 'settings'>

export function selectSeeds(first: number, count: number, cluster: ClusterConfig): readonly string[] {
  const wraps = first >= 0 && first <= SEED_LIMIT
  const seeds = Array.from({ length: MAX_SEEDS_SEARCHED }, (_, at) => String(wraps ? (first + at) % SEED_LIMIT : seedAfter(first, at)))
  if (cluster.nodes === 1 || !hasRandomTimeouts(String(first), cluster)) return seeds.slice(0, count)
  const chosen: string[] = []
  const timesLeader = new Map<EndpointId, number>()
  for (const seed of seeds) {
    const leader = predictFirstLeader(seed, cluster)
    const times = leader === null ? 0 : (timesLeader.get(leader) ?? 0)
    // Let every node lead once before any node leads twice.
    if (leader === null || times > Math.floor(chosen.length / cluster.nodes)) continue
    timesLeader.set(leader, times + 1)
    chosen.push(seed)
    if (chosen.length === count) return chosen
  }
  return seeds.slice(0, count)
}

/** Returns the first leader under this seed, or null if the race is too close or does not depend on the seed. */
export function predictFirstLeader(seed: string, cluster: ClusterConfig): EndpointId | null {
  const [first, second] = firstDeadlines(seed, cluster)
  return first !== undefined && second !== undefined && second.atUs - first.atUs >= MIN_LEAD_US ? first.id : null
}

function hasRandomTimeouts(seed: string, cluster: ClusterConfig): boolean {
  const times = firstDeadlines(seed, cluster).map(({ atUs }) => atUs)
  return times.some((atUs) => atUs !== times[0])
}

/** Starts each node's state machine and returns the first timer deadlines, earliest first. Empty for a leaderless mode. */
function firstDeadlines(
  seed: string,
  { mode, nodes, settings }: ClusterConfig,
): readonly { readonly id: EndpointId; readonly atUs: number }[] {
  if (mode.topology?.leaderLabels === undefined || !isMachineMode(mode)) return []
  const members = nodeIds(nodes)
  const deadlines = members.map((id) => {
    const random = seededRandom(incarnationSeed(incarnationSeed(seed, id, 1), id, 1))
    const node = mode.createNode({ id, members, settings, bug: 'none', random })
    const start = { kind: 'start', log: [], bulk: [], lostDisk: false, incarnation: 1 } as const
    return { id, atUs: node.step({ nowUs: 0, wallMs: 0, inputs: [start] }).deadlineUs }
  })
  return deadlines.sort((a, b) => a.atUs - b.atUs)
}
