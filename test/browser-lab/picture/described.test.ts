/** The layouts and menus of a picture that a mode describes. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { hasMainContent } from '../../../src/browser-lab/ui/picture/layout/frame.ts'
import { seatingOf } from '../../../src/browser-lab/ui/picture/layout/seating.ts'
import { menuOf } from '../../../src/browser-lab/ui/picture/menus/menus.ts'
import { treeCells } from '../../../src/browser-lab/ui/picture/panel/tree-cells.ts'
import { isBroad, treeLevels } from '../../../src/browser-lab/ui/picture/panel/tree-levels.ts'
import { scene } from './scenes.ts'

const PHONE = { width: 376, height: 210 }
const IDS = ['n1', 'n2', 'n3', 'n4', 'n5']

it('keeps the order of the nodes and a key on a ring, however close they are', async () => {
  const positions = fc.uniqueArray(fc.nat(999), { minLength: 6, maxLength: 6 })
  const clockwise = (turns) => Object.keys(turns).sort((a, b) => ((turns[a] - turns.n1 + 3) % 1) - ((turns[b] - turns.n1 + 3) % 1))
  await fc.assert(
    fc.property(positions, (all) => {
      const ring = Object.fromEntries([...IDS, 'key'].map((name, at) => [name, all[at] / 1000]))
      const seating = seatingOf(scene({ picture: { ring } }), ['c0'], PHONE, 12)
      const turnOf = ({ x, y }) => Math.atan2(x - seating.centre.x, seating.centre.y - y) / (2 * Math.PI)
      const drawn = Object.fromEntries([...seating.processes].map(([id, seat]) => [id, turnOf(seat)]))
      expect(clockwise({ ...drawn, key: seating.ring.marks[0].turn })).toEqual(clockwise(ring))
    }),
  )
})

it('seats each process within the picture, also if a layout omits, repeats or invents some', async () => {
  const members = fc.array(fc.constantFrom(...IDS, 'c0', 'n9', 'constructor'))
  const groups = fc.array(fc.record({ name: fc.constant('a'), members }), { maxLength: 3 })
  const ring = members.map((names) => Object.fromEntries(names.map((name) => [name, 0.5])))
  await fc.assert(
    fc.property(fc.record({ tiers: groups, groups, ring }, { requiredKeys: [] }), (picture) => {
      const { processes } = seatingOf(scene({ picture }), ['c0'], PHONE, 12)
      const inside = [...processes].filter(([, { x, y }]) => x > 0 && x < PHONE.width && y > 0 && y < PHONE.height)
      expect(inside.map(([id]) => id).sort()).toEqual(IDS)
    }),
  )
})

it('gives each branch of a tree its own row, and survives a cycle', () => {
  const parents = { a: 'c', b: 'a', x: 'a', c: 'b', y: 'b' }
  const cells = treeCells(Object.entries(parents).map(([id, parent]) => ({ id, parent, item: id })))
  expect(cells.map(({ vertex, column, row }) => `${vertex.id}${column}${row}`)).toEqual(['a00', 'b10', 'c20', 'y21', 'x12'])
})

it('puts the root of a broad tree at the top, and each row as nearly below its parents as the widest row allows', () => {
  const fan = (parent, count) => Array.from({ length: count }, (_, at) => ({ id: `${parent}${at}`, parent, item: '' }))
  const cellsOf = (count) => treeCells([{ id: 'r', item: '' }, ...fan('r', count), ...fan('r0', 3), ...fan('r02', 1)])
  expect([isBroad(cellsOf(8)), isBroad(cellsOf(9))]).toEqual([false, true])
  const [root, , third, fourth] = treeLevels(cellsOf(9), () => 2).map((level) => level.map(({ x, parentX }) => `${parentX}>${x}`))
  expect([root, third, fourth]).toEqual([['9>9'], ['1>1', '1>3', '1>5'], ['5>5']])
})

it("offers the mode's commands, and the cut of a link that is not drawn", () => {
  const context = { scene: scene({ picture: { links: [], nodes: { n1: { commands: { Mine: 'mine n1' } } } } }), flights: [], labNs: 0 }
  const commandsOf = (subject) => menuOf(subject, context).items.flatMap((item) => item.commands ?? [])
  expect(commandsOf({ kind: 'node', id: 'n1' })).toContain('mine n1')
  expect(menuOf({ kind: 'links', id: 'n1' }, context).items.flatMap(({ opens }) => commandsOf(opens))).toContain('cut n1 | n5')
})

it('prefers a panel to the nodes only once it holds something', () => {
  const withRow = (items) => scene({ picture: { focus: 'panels', panels: [{ title: 'Votes', rows: [{ label: 'n1', items }] }] } })
  expect([[], [null], ['vote']].map((items) => hasMainContent(withRow(items), 'main'))).toEqual([false, false, true])
})
