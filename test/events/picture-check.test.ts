import fc from 'fast-check'
import { expect, it } from 'vitest'
import { checkedPicture, isCheckedPicture, PICTURE_LIMITS } from '../../src/events/picture-check.ts'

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

it('turns any value into one that can be read back from a file', () => {
  const key = fc.constantFrom('caption', 'nodes', 'holds', 'text', 'panels', 'title', 'ring', 'n1', '__proto__')
  const isReadBack = (value) => isCheckedPicture(JSON.parse(JSON.stringify(checkedPicture(() => value))))
  fc.assert(fc.property(fc.anything({ key, maxKeys: 2 }), isReadBack), { numRuns: 1_000 })
  expect(isCheckedPicture({ tiers: [{ name: 'a' }] })).toBe(false)
})
