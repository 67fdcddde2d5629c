import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { checkedPicture, isCheckedPicture, PICTURE_LIMITS } from '../../src/events/picture-check.ts'
import { VIEW_STYLES } from '../../src/protocol/display-types.ts'
import { codePoint } from '../code-point.ts'
import { quickOr } from '../quick-tier.ts'

it('takes numbers as text, and leaves out optional fields that are null or false', () => {
  const drawn = { caption: null, nodes: { n1: { style: false, holds: [7, { text: 'a', tentative: false, colour: 0 }] } } }
  expect(checkedPicture(() => drawn)).toEqual({ nodes: { n1: { holds: ['7', { text: 'a', colour: 0 }] } } })
})

it.each([
  [{ nodes: { n1: { hold: [] } } }, 'picture.nodes.n1'],
  [{ nodes: new Map() }, 'picture.nodes'],
  [{ ring: { n1: 54 } }, 'picture.ring.n1'],
  [{ arrows: [{ from: 'n1' }] }, 'picture.arrows[0].to'],
  [{ panels: [{ title: '', rows: [{ label: '', items: Array(1e9) }] }] }, String(PICTURE_LIMITS.values)],
])('says where mistake %# is', (drawn, where) => {
  expect(checkedPicture(() => drawn)).toEqual({ mistake: expect.stringContaining(where) })
})

const isReadBack = (checked) => isCheckedPicture(JSON.parse(JSON.stringify(checked)))

const id = fc.constantFrom('n1', 'n2', 'c1', '__proto__')
// The limit cuts this text between the two halves of a surrogate pair.
const longText = fc.constant(`a${'😀'.repeat(PICTURE_LIMITS.textLength)}`)
const text = fc.oneof(fc.string({ unit: codePoint }), fc.double(), longText)
const style = fc.constantFrom(...VIEW_STYLES)
const list = (each) => fc.array(each, { maxLength: 3 })
const byId = (each) => fc.dictionary(id, each, { maxKeys: 3 })

function fields(required, optional = {}) {
  const unset = fc.constantFrom(null, false)
  const others = Object.entries(optional).map(([key, value]) => [key, fc.oneof({ arbitrary: value, weight: 4 }, unset)])
  return fc.record({ ...required, ...Object.fromEntries(others) }, { requiredKeys: Object.keys(required) })
}

const item = fc.oneof(text, fields({ text }, { style, tentative: fc.boolean(), colour: fc.integer() }))
const group = fields({ name: text, members: list(id) })
const row = fields({ label: text, items: list(fc.option(item)) }, { note: text })
const branch = fields({ id, item }, { parent: id, note: text })
const validPicture = fields(
  {},
  {
    caption: text,
    ring: byId(fc.double({ min: 0, max: 1, noNaN: true })),
    tiers: list(group),
    groups: list(group),
    links: list(fc.tuple(id, id)),
    arrows: list(fields({ from: id, to: id }, { label: text, style })),
    nodes: byId(fields({}, { label: text, style, holds: list(item), commands: byId(text) })),
    panels: list(fields({ title: text }, { columns: list(text), rows: list(row), tree: list(branch) })),
    focus: fc.constantFrom('nodes', 'panels'),
  },
)

it('keeps the nodes and panels of a valid picture, and can read it back from a file', async () => {
  const reached = new Set()
  const property = fc.property(validPicture, (drawn) => {
    const checked = checkedPicture(() => drawn)
    const { nodes = {}, panels = [] } = checked
    expect(checked.mistake).toBeUndefined()
    expect(Object.keys(nodes)).toEqual(Object.keys(drawn.nodes || {}))
    expect(panels).toHaveLength((drawn.panels || []).length)
    expect(isReadBack(checked)).toBe(true)
    if (Object.values(nodes).some(({ holds }) => holds?.length > 0)) reached.add('holds')
    if (panels.some(({ rows }) => rows?.length > 0)) reached.add('rows')
    if (panels.some(({ tree }) => tree?.length > 0)) reached.add('tree')
  })
  await fc.assert(property, { numRuns: quickOr(50, 300) })
  expect(reached).toEqual(new Set(['holds', 'rows', 'tree']))
})

it('turns any other value into one that can be read back from a file, which is usually a mistake', async () => {
  const key = fc.constantFrom('caption', 'nodes', 'holds', 'text', 'panels', 'title', 'ring', 'n1', '__proto__')
  const property = fc.property(fc.anything({ key, maxKeys: 2 }), (value) => isReadBack(checkedPicture(() => value)))
  await fc.assert(property, { numRuns: 300 })
  expect(isCheckedPicture({ tiers: [{ name: 'a' }] })).toBe(false)
})
