/** Tests how labels find room. In Node, a character is 0.6 em wide. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { overlap } from '../../../src/browser-lab/ui/picture/geometry.ts'
import { itemRows, widthOfItems } from '../../../src/browser-lab/ui/picture/items.ts'
import { layOutCaptions } from '../../../src/browser-lab/ui/picture/labels/caption-layout.ts'
import { placeLinkCaption } from '../../../src/browser-lab/ui/picture/labels/places.ts'
import { Room } from '../../../src/browser-lab/ui/picture/labels/room.ts'
import { seatingOf } from '../../../src/browser-lab/ui/picture/layout/seating.ts'
import { letteredSides, sideName } from '../../../src/browser-lab/ui/picture/network.ts'
import { cut, cutBetween, scene } from './scenes.ts'

const STAGE = { width: 420, height: 400 }
const IDS = ['n1', 'n2', 'n3', 'n4', 'n5']

function captionsWith(labels) {
  const nodes = Object.fromEntries(IDS.map((id) => [id, { label: labels[id] ?? '' }]))
  const shown = scene({ picture: { tiers: [{ name: '', members: IDS }], nodes } })
  const seating = seatingOf(shown, [], STAGE, 17)
  return layOutCaptions(shown, seating, new Room(seating))
}

it('gives a long caption the room that its neighbours leave', () => {
  expect(captionsWith({ n3: 'coordinators' }).get('n3')).toMatchObject({ isCut: false, px: 0.86 * 17 })
})

it('makes a caption smaller before it cuts it', () => {
  const crowded = (label) => captionsWith({ n2: 'followers', n3: label, n4: 'followers' }).get('n3')
  expect(crowded('coordinator')).toMatchObject({ isCut: false, px: 11 })
  expect(crowded('coordinator-in-chief')).toMatchObject({ isCut: true })
})

it('puts a label on the first free point', () => {
  const seating = seatingOf(scene(), [], STAGE, 17)
  const room = new Room(seating)
  const [font, free] = [
    { px: 12, isBold: true },
    { x: 30, y: 10 },
  ]
  expect(room.place('yes', font, [seating.processes.get('n1'), { x: 0, y: 10 }, free])).toEqual(free)
  expect(room.place('no', font, [free, { x: 30, y: 30 }])).toEqual({ x: 30, y: 30 })
  expect(room.place('maybe', font, [{ x: 30, y: 31 }])).toEqual({ x: 30, y: expect.closeTo(43.6) })
})

it('keeps the captions of four processes apart, although the edges of a narrow stage push them inwards', () => {
  const ids = IDS.slice(0, 4)
  const nodes = Object.fromEntries(ids.map((id) => [id, { holds: ['10:00 staff', '11:00 lab'] }]))
  const shown = scene({ nodes: scene().nodes.slice(0, 4), picture: { nodes } })
  for (let width = 300; width <= 500; width += 10) {
    const seating = seatingOf(shown, [], { width, height: 550 }, 17)
    const boxes = [...layOutCaptions(shown, seating, new Room(seating))].flatMap(([id, { items }]) => items.map((box) => ({ ...box, id })))
    const covered = boxes.filter((box) => boxes.some((other) => other.id !== box.id && overlap(box, other)))
    expect(covered, `${width} px`).toEqual([])
  }
})

it('puts the caption of a short link beside its badge', () => {
  const mark = { x: 210, y: 200 }
  const route = { start: { x: 210, y: 190 }, control: mark, end: { x: 210, y: 210 }, cutAt: 0.5 }
  const seating = { ...seatingOf(scene(), [], STAGE, 17), processes: new Map([['n2', { x: 210, y: 235, radius: 20 }]]) }
  const { x, y } = placeLinkCaption('only n1 → n2', route, mark, true, seating, new Room(seating))
  expect(y).toBeCloseTo(mark.y)
  expect(Math.abs(x - mark.x)).toBeGreaterThan(60)
})

it('keeps rows of items within their width, and counts the rest', async () => {
  const texts = fc.array(fc.stringMatching(/^[a-z]{1,20}$/), { minLength: 1, maxLength: 30 })
  const property = fc.property(texts, fc.integer({ min: 70, max: 300 }), fc.integer({ min: 1, max: 4 }), (items, width, maxRows) => {
    const { rows } = itemRows(items, width, maxRows, 11)
    expect(rows.length).toBeLessThanOrEqual(maxRows)
    expect(rows.filter((row) => widthOfItems(row, 11) > width + 0.01)).toEqual([])
    expect(rows.flat().reduce((sum, { text, classes }) => sum + (classes === 'item more' ? Number(text) : 1), 0)).toBe(items.length)
  })
  await fc.assert(property)
})

it('names sides by letters, which the nodes carry unless the layout alone tells the sides', () => {
  const split = scene({ impairedLinks: cutBetween(['n1', 'n2'], ['n3', 'n4', 'n5']) })
  const seating = seatingOf(split, [], STAGE, 17)
  expect([sideName(split, seating, 'n3'), letteredSides(split, seating).length]).toEqual(['side B', 0])
  const withRows = { ...split, picture: { panels: [{ title: 'Maps', rows: [{ label: 'n3', items: [] }] }] } }
  expect([sideName(withRows, seating, 'n3'), letteredSides(withRows, seating).length]).toEqual(['side B', 2])
  expect([sideName(split, {}, 'n3'), letteredSides(split, {}).length]).toEqual(['side B', 2])
})

it('names no sides for a one-way cut, whose links show it', () => {
  const oneWay = scene({ impairedLinks: IDS.slice(1).map((to) => cut('n1', to)) })
  expect([sideName(oneWay, {}, 'n1'), letteredSides(oneWay, {})]).toEqual([null, []])
})
