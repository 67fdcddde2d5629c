/** Tests how the picture shows a partition and the other faults of links. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { distance } from '../../../src/browser-lab/ui/picture/geometry.ts'
import { linkCaptions } from '../../../src/browser-lab/ui/picture/labels/link-captions.ts'
import { seatingOf } from '../../../src/browser-lab/ui/picture/layout/seating.ts'
import { linkOf, separatedSides } from '../../../src/browser-lab/ui/picture/network.ts'
import { nodeIds } from '../../../src/protocol/endpoint-ids.ts'
import { cut, cutBetween, node, scene } from './scenes.ts'

const STAGES = [
  [{ width: 376, height: 250 }, 12],
  [{ width: 470, height: 590 }, 17],
]

it('seats each side in its own column, apart and within the stage', async () => {
  const sidesOfNodes = fc.array(fc.nat(2), { minLength: 2, maxLength: 9 }).filter((sides) => new Set(sides).size > 1)
  const property = fc.property(sidesOfNodes, fc.constantFrom(...STAGES), fc.boolean(), (sideOf, [size, em], hasTiers) => {
    const ids = nodeIds(sideOf.length)
    const sides = [...new Set(sideOf)].map((side) => ids.filter((_, at) => sideOf[at] === side))
    const impairedLinks = sides.flatMap((side, at) => cutBetween(side, sides.slice(at + 1).flat()))
    const picture = hasTiers ? { tiers: [ids.slice(0, 4), ids.slice(4)].map((members) => ({ name: 'a', members })) } : {}
    const { processes, split } = seatingOf(scene({ nodes: ids.map((id) => node(id)), impairedLinks, picture }), ['c0'], size, em)
    const discs = [...processes.values()]
    expect(discs.filter((a) => discs.some((b) => a !== b && distance(a, b) < a.radius + b.radius))).toEqual([])
    expect(discs.filter(({ x, y, radius }) => Math.min(x, y, size.width - x, size.height - y) < radius)).toEqual([])
    // Tiers may have no room for the gaps.
    if (hasTiers && split === undefined) return
    const idsIn = ({ x, width }) => ids.filter((id) => processes.get(id).x > x && processes.get(id).x < x + width)
    expect(split.sides.map(idsIn)).toEqual(sides)
  })
  await fc.assert(property)
})

it('puts a client on the only side that it reaches', () => {
  const impairedLinks = cutBetween(['n1', 'n2', 'c1'], ['n3', 'n4', 'n5', 'c2'])
  expect(separatedSides(scene({ impairedLinks }), ['c0', 'c1', 'c2'])).toEqual([
    ['n1', 'n2', 'c1'],
    ['n3', 'n4', 'n5', 'c2'],
  ])
})

it.each([
  ['a bridge', { impairedLinks: cutBetween(['n1', 'n2'], ['n4', 'n5']) }],
  ['a one-way cut', { impairedLinks: ['n2', 'n3', 'n4', 'n5'].map((to) => cut('n1', to)) }],
  ['a ring', { impairedLinks: cutBetween(['n1'], ['n2', 'n3', 'n4', 'n5']), picture: { ring: {} } }],
])('leaves the nodes in their places for %s', (_, more) => {
  expect(separatedSides(scene(more))).toEqual([])
})

it('gives equal faults one caption, with their direction', () => {
  const impair = (from, to, words) => ({ from, to, cut: false, words })
  const lossy = ['c1', 'c2'].flatMap((client) => [impair(client, 'n1', 'loss'), impair('n1', client, 'loss')])
  const network = scene({ impairedLinks: [...lossy, impair('n2', 'n1', 'held'), impair('n3', 'n1', 'held'), cut('n4', 'n1')] })
  const links = ['c1', 'c2', 'n2', 'n3', 'n4', 'n5'].map((id) => linkOf(network, 'n1', id))
  expect([...linkCaptions(links).values()]).toEqual(['loss', 'n2 n3 → n1: held', 'only n1 → n4'])
})
