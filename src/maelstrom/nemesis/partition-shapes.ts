/** The four kinds of partition that Maelstrom's nemesis chooses from. */
import type { EndpointId } from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'

export const PARTITION_KINDS = ['one', 'majority', 'minority-third', 'majorities-ring'] as const
export type PartitionKind = (typeof PARTITION_KINDS)[number]

export interface PartitionShape {
  readonly kind: PartitionKind
  /** The two sides, unless the partition is a ring or cuts nothing. */
  readonly sides: readonly (readonly EndpointId[])[] | null
  /** For each node that misses some messages, the nodes whose messages it does not get. Empty if the cluster is too small for this kind. */
  readonly blocked: ReadonlyMap<EndpointId, readonly EndpointId[]>
}

/** Up to this many nodes, `majorities-ring` is a true ring. */
const MAX_RING_NODES = 5

export function drawPartition(kind: PartitionKind, nodes: readonly EndpointId[], random: Random): PartitionShape {
  const shuffled = random.shuffle(nodes)
  const shape = (sides: PartitionShape['sides'], hears: (node: EndpointId, sender: EndpointId) => boolean): PartitionShape => {
    const all = nodes.map((node) => [node, nodes.filter((sender) => !hears(node, sender))] as const)
    const blocked = new Map(all.filter(([, senders]) => senders.length > 0))
    return { kind, sides: blocked.size === 0 ? null : sides, blocked }
  }
  if (kind === 'majorities-ring') {
    const heard = nodes.length <= MAX_RING_NODES ? ring(shuffled) : randomMajorities(shuffled, random)
    return shape(null, (node, sender) => heard.get(node)?.has(sender) === true)
  }
  const sizes = { one: 1, majority: Math.floor(nodes.length / 2), 'minority-third': Math.floor((nodes.length - 1) / 3) }
  const minority = new Set(shuffled.slice(0, sizes[kind]))
  const sides = [nodes.filter((node) => minority.has(node)), nodes.filter((node) => !minority.has(node))]
  return shape(sides, (node, sender) => minority.has(node) === minority.has(sender))
}

function majorityOf(nodes: readonly EndpointId[]): number {
  return Math.floor(nodes.length / 2) + 1
}

/** Each node hears a majority that is centred on it. With three nodes that is itself and its predecessor, so the ring is one-way. */
function ring(nodes: readonly EndpointId[]): Map<EndpointId, Set<EndpointId>> {
  const size = majorityOf(nodes)
  const twice = [...nodes, ...nodes]
  const windowStart = (at: number): number => (at + nodes.length - Math.floor(size / 2)) % nodes.length
  return new Map(nodes.map((node, at) => [node, new Set(twice.slice(windowStart(at), windowStart(at) + size))]))
}

/** Adds two-way links between the nodes with the fewest links, until each node hears a majority. */
function randomMajorities(nodes: readonly EndpointId[], random: Random): Map<EndpointId, Set<EndpointId>> {
  const all = nodes.map((id) => ({ id, heard: new Set([id]) }))
  for (;;) {
    const [first, ...others] = random.shuffle(all).sort((a, b) => a.heard.size - b.heard.size)
    const second = others.find(({ id }) => first?.heard.has(id) === false)
    if (first === undefined || second === undefined || first.heard.size >= majorityOf(nodes)) break
    first.heard.add(second.id)
    second.heard.add(first.id)
  }
  return new Map(all.map(({ id, heard }) => [id, heard]))
}
