/**
 * Faults that outlast the fault phase. Healing everything hides a protocol that needs a node which it claims to do without. So some seeds
 * first heal only a quorum, and demand progress from it, as in TigerBeetle's "Simulation Testing For Liveness" (2023):
 * https://tigerbeetle.com/blog/2023-07-06-simulation-testing-for-liveness/
 */
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'
import { applyFaultAction, isApplicable } from '../nemesis/fault-actions.ts'
import { formatLinks, idsOf, type Link, linksBetween, linksFrom } from '../nemesis/links.ts'
import type { Scenario } from '../runner/scenario.ts'
import type { World } from '../world/world.ts'

/** The share of seeds with lasting faults. Such a seed takes up to a third longer. */
export const LASTING_SHARE = 0.1

export interface LastingFaults {
  /** The nodes that are healed. They reach one another, the helpers and the clients. */
  readonly quorum: readonly EndpointId[]
  readonly down?: readonly EndpointId[]
  readonly asleep?: readonly EndpointId[]
  readonly cut?: readonly Link[]
}

/** What may last on a node outside the quorum. `isolated` cuts all its links to other servers, and `partial` only some. */
export type LastingKind = 'down' | 'asleep' | 'isolated' | 'partial'

export interface LastingFaultLimits {
  readonly kinds: readonly LastingKind[]
  quorumSize(nodes: number): number
  /** Whether a node may count towards the quorum. */
  isTrusted?(id: EndpointId): boolean
}

/** The limits for a built-in mode: a majority, and the kinds of fault that the seed has, since its settings may not tolerate others. */
export function majorityLimits({ faults }: Scenario): LastingFaultLimits {
  const kinds = {
    down: faults.kill || faults['kill-leader'] || faults['power-cut'],
    asleep: faults.sleep,
    isolated: faults.isolate || faults.partition,
    partial: faults['one-way'] || faults['cut-pair'],
  }
  return { kinds: (Object.keys(kinds) as LastingKind[]).filter((kind) => kinds[kind]), quorumSize: (nodes) => Math.floor(nodes / 2) + 1 }
}

/** Picks a quorum. Each other node keeps the fault that it has, or gets a new one. Returns null if no node can be left out. */
export function drawLastingFaults(world: World, limits: LastingFaultLimits, random: Random): LastingFaults | null {
  const { kinds } = limits
  const nodes = world.nodes.filter(({ incarnation }) => incarnation > 0)
  const size = limits.quorumSize(nodes.length)
  const trusted = random.shuffle(nodes.filter((node) => !world.isAmnesiac(node) && (limits.isTrusted?.(node.id) ?? true)))
  if (kinds.length === 0 || size >= nodes.length || size > trusted.length) return null
  const leader = random.chance(0.5) ? world.leader() : null
  const healed = trusted.toSorted((a, b) => Number(a === leader) - Number(b === leader)).slice(0, size)
  const servers = idsOf([...nodes, ...world.helpers])
  const frozen = world.network.cutLinks().filter((link) => link.every((id) => servers.includes(id)))
  const [down, asleep, cut]: [EndpointId[], EndpointId[], Link[]] = [[], [], []]
  for (const { id, state } of nodes.filter((node) => !healed.includes(node))) {
    const own = frozen.filter((link) => link.includes(id))
    const kind = state !== 'up' ? state : own.length > 0 && kinds.includes('partial') ? 'partial' : random.pick(kinds)
    if (kind === 'down') down.push(id)
    else if (kind === 'asleep') asleep.push(id)
    else if (kind === 'isolated') cut.push(...linksBetween([id], servers))
    else cut.push(...(own.length > 0 ? own : drawPartialCut(id, servers, random)))
  }
  return {
    quorum: idsOf(nodes.filter((node) => healed.includes(node))),
    ...(down.length > 0 && { down }),
    ...(asleep.length > 0 && { asleep }),
    ...(cut.length > 0 && { cut: [...new Map(cut.map((link) => [link.join(), link])).values()] }),
  }
}

function drawPartialCut(id: EndpointId, servers: readonly EndpointId[], random: Random): Link[] {
  const other = random.pick(servers.filter((server) => server !== id))
  return random.pick([linksFrom(servers, [id]), linksFrom([id], servers), linksBetween([id], [other])])
}

/** Returns why these faults make no sense in this cluster, or null. */
export function lastingFaultsProblem(world: World, { quorum, down = [], asleep = [], cut = [] }: LastingFaults): string | null {
  const nodes = idsOf(world.nodes)
  const unknown =
    [...quorum, ...down, ...asleep].find((id) => !nodes.includes(id)) ?? cut.flat().find((id) => !idsOf(world.servers).includes(id))
  if (unknown !== undefined) return `there is no node ${unknown}`
  const faulty = [...down, ...asleep].find((id) => quorum.includes(id))
  if (faulty !== undefined) return `${faulty} cannot stay down or asleep, because it is in the quorum that must make progress`
  const inner = cut.filter((link) => link.every((id) => quorum.includes(id) || !nodes.includes(id)))
  return inner.length === 0 ? null : `the links ${formatLinks(inner)} cannot stay cut, because the quorum needs them to make progress`
}

/** Injects those of the faults that are not active yet. Call it after the network was healed. */
export function applyLastingFaults(world: World, { down = [], asleep = [], cut = [] }: LastingFaults): void {
  const actions = [
    ...down.map((node) => ({ does: 'kill', node }) as const),
    ...asleep.flatMap((node) => [{ does: 'restart', node } as const, { does: 'sleep', node } as const]),
    ...cut.map(([from, to]) => ({ does: 'cut', from, to }) as const),
  ]
  for (const action of actions) if (isApplicable(world, action)) applyFaultAction(world, action)
}

/** Splits the cut links into the nodes that have no link with the quorum, and the links of other nodes. */
export function classifyCuts({ quorum, cut = [] }: LastingFaults): { readonly isolated: EndpointId[]; readonly partial: Link[] } {
  const names = new Set(cut.map((link) => link.join()))
  const others = [...new Set(cut.flat())].filter((id) => isNode(id) && !quorum.includes(id))
  const isolated = others.filter((id) => linksBetween([id], quorum).every((link) => names.has(link.join())))
  return { isolated, partial: cut.filter((link) => !link.some((id) => isolated.includes(id))) }
}

/** Such as `only n1 n3 are healed (n2 stays down)`. */
export function describeLastingFaults(lasting: LastingFaults): string {
  const { quorum, down = [], asleep = [] } = lasting
  const { isolated, partial } = classifyCuts(lasting)
  const stay = (names: readonly string[], state: string): string[] =>
    names.length === 0 ? [] : [`${names.join(' ')} ${names.length === 1 ? 'stays' : 'stay'} ${state}`]
  const links = partial.map((link) => formatLinks([link]))
  const faults = [...stay(down, 'down'), ...stay(asleep, 'paused'), ...stay(isolated, 'cut off'), ...stay(links, 'cut')]
  return `only ${quorum.join(' ')} ${quorum.length === 1 ? 'is' : 'are'} healed${faults.length === 0 ? '' : ` (${faults.join(', ')})`}`
}

/** Returns the lasting faults of a `recover` choice; null if it heals everything at once. */
export function lastingFaultsOf({ quorum, down, asleep, cut }: Partial<LastingFaults>): LastingFaults | null {
  return quorum === undefined ? null : { quorum, ...(down && { down }), ...(asleep && { asleep }), ...(cut && { cut }) }
}
