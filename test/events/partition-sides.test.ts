/** Tests how nodes are grouped into sides under partitions, one-way link failures and partial connectivity. */
import { expect, test } from 'vitest'
import { type NetworkSide, networkSidesOf } from '../../src/events/partition-sides.ts'
import { LinkFaultSampler } from '../../src/lab/run/sampling/link-fault-sampler.ts'
import { NetworkPlan } from '../../src/network/fault-plan.ts'
import { nodeIds } from '../../src/protocol/endpoint-ids.ts'
import { SLOW } from '../quick-tier.ts'

function plan(nodes: number, ...more: readonly string[]): NetworkPlan {
  const made = new NetworkPlan()
  for (const id of [...nodeIds(nodes), ...more]) made.addEndpoint(id)
  return made
}

const seen = (made: NetworkPlan) => networkSidesOf(made.endpoints, new LinkFaultSampler().sample(made)?.bent ?? [])
const line = ({ groups, shape }: NetworkSide): string => `${shape} ${groups.map((group) => group.join(' ')).join(' - ')}`

test('without a partition all nodes are on one side, even over slow and lossy links', () => {
  const made = plan(3)
  expect(seen(made).sides.map(line)).toEqual(['whole n1 n2 n3'])
  made.link(['n1'], ['n2', 'n3'], false, { delayMs: 50, loss: 0.1 })
  expect(seen(made).sides.map(line)).toEqual(['whole n1 n2 n3'])
})

test('a partition, isolation, held messages and 100 % loss split the nodes into sides', () => {
  const made = plan(5)
  made.partition([
    ['n1', 'n4'],
    ['n2', 'n3', 'n5'],
  ])
  expect(seen(made).sides.map(line)).toEqual(['whole n1 n4', 'whole n2 n3 n5'])
  made.isolate(['n3'])
  expect(seen(made).sides.map(line)).toEqual(['whole n1 n4', 'whole n2 n5', 'whole n3'])
  made.heal()
  made.hold(['n1'], ['n2', 'n3', 'n4', 'n5'], false)
  expect(seen(made).sides.map(line)).toEqual(['whole n1', 'whole n2 n3 n4 n5'])
  made.clearHolds()
  made.link(['n5'], ['n1', 'n2', 'n3', 'n4'], false, { loss: 1 })
  expect(seen(made).sides.map(line)).toEqual(['whole n1 n2 n3 n4', 'whole n5'])
})

test('a one-way cut splits the nodes, and each side lists the nodes it still receives from', () => {
  const made = plan(3)
  made.cut(['n1'], ['n2', 'n3'], true)
  const { sides } = seen(made)
  expect(sides.map(line)).toEqual(['whole n1', 'whole n2 n3'])
  expect(sides.map(({ oneWaySenders: hears }) => hears)).toEqual([['n2', 'n3'], []])
})

test('a node that reaches two mutually unreachable nodes is placed between them', () => {
  const bridge = plan(5)
  bridge.partitionAs('bridge', nodeIds(5))
  expect(seen(bridge).sides.map(line)).toEqual(['chain n1 n2 - n3 - n4 n5'])
  const link = plan(5)
  link.cut(['n1'], ['n4'], false)
  expect(seen(link).sides.map(line)).toEqual(['chain n1 - n2 n3 n5 - n4'])
  const ring = plan(5)
  ring.partitionAs('ring', ['n1', 'n3', 'n2', 'n5', 'n4'])
  expect(seen(ring).sides.map(line)).toEqual(['circle n1 - n3 - n2 - n5 - n4'])
})

test('a mesh that is not a chain lists its mutually unreachable pairs', () => {
  const made = plan(7)
  made.partitionAs('ring', nodeIds(7))
  const [side, other] = seen(made).sides
  expect(other).toBeUndefined()
  expect(side?.shape).toBe('mesh')
  expect(side?.apart).toHaveLength(7)
  expect(side?.apart[0]).toEqual([0, 3])
})

test('a helper process is placed on the side it reaches, between two sides, or alone', () => {
  const made = plan(3, 'v0', 'v1', 'v2', 'c1')
  made.partition([
    ['n1', 'v0'],
    ['n2', 'n3', 'v1'],
  ])
  const { sides, between } = seen(made)
  expect(sides.map(({ helpers }) => helpers)).toEqual([['v0'], ['v1']])
  expect(between).toEqual([{ id: 'v2', sides: [0, 1] }])
  made.isolate(['v2'])
  expect(seen(made).sides.map(({ helpers }) => helpers)).toEqual([['v0'], ['v1'], ['v2']])
})

test('a hundred servers in two halves are two sides', SLOW, () => {
  const made = plan(100, 'c0', 'c1')
  made.partitionAs('halves', nodeIds(100))
  expect(seen(made).sides.map(({ groups }) => groups[0]?.length)).toEqual([50, 50])
  made.heal()
  made.isolate(nodeIds(100))
  expect(seen(made).sides).toHaveLength(100)
})

test('a blocked link is recognised by its fields, not by its description', () => {
  const sides = (link: { words: string; held?: boolean; loss?: number }): number =>
    networkSidesOf(['n1', 'n2'], [{ from: 'n1', to: 'n2', cut: false, ...link }]).sides.length
  expect(sides({ words: 'reworded', held: true, loss: 0 })).toBe(2)
  expect(sides({ words: 'reworded', held: false, loss: 1 })).toBe(2)
  expect(sides({ words: 'held', held: false, loss: 0.5 })).toBe(1)
})

test('shows a service on the side that reaches it, but not because a node is isolated', () => {
  const servicesBySide = (...links: string[]) => {
    const pairs = links
      .map((link) => link.split(' '))
      .flatMap(
        ([a = '', b = '']) =>
          [
            [a, b],
            [b, a],
          ] as const,
      )
    const impaired = pairs.map(([from, to]) => ({ from, to, cut: true, words: 'cut' }))
    return networkSidesOf(['n0', 'n1'], impaired).sides.map(({ helpers }) => helpers)
  }
  expect(servicesBySide('n0 n1', 'n1 lin-kv')).toEqual([['lin-kv'], []])
  expect(servicesBySide('n0 lin-kv', 'n1 lin-kv')).toEqual([[], ['lin-kv']])
  expect(servicesBySide('n0 n1', 'n0 c0', 'n0 lin-kv')).toEqual([[], []])
})
