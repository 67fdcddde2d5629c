import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { defaultChoices, moveOf, offersOf, withChoice } from '../../../src/browser-lab/ui/lesson/move-choices.ts'
import { menuOf } from '../../../src/browser-lab/ui/picture/menus/menus.ts'
import { matchesMove, parseMovePattern } from '../../../src/language/challenge/move-pattern.ts'
import { sceneWith } from './lab-states.ts'

const NODES = ['n1', 'n2', 'n3']

it.each([
  ['partition NODES | NODES', 'partition n1 | n2 n3'],
  ['partition NODES | NODE', 'partition n2 n3 | n1'],
  ['partition NODES | NODES | NODES', 'partition n1 | n2 | n3'],
  ['partition NODES | rest', 'partition n1 | rest'],
  ['cut NODE -> NODE', 'cut n1 -> n2'],
  ['cut n1 | NODES', 'cut n1 | n2'],
  ['put x {1,2} [via=NODE] &', 'put x 1 &'],
])('clicks on "%s" give only its moves, and name no node twice', async (text, first) => {
  const pattern = parseMovePattern(text)
  expect(moveOf(pattern, defaultChoices(pattern, NODES))).toBe(first)
  const property = fc.property(fc.array(fc.tuple(fc.nat(pattern.parts.length - 1), fc.nat())), (clicks) => {
    let choices = defaultChoices(pattern, NODES)
    for (const [at, offer] of clicks) {
      const offers = offersOf(pattern, pattern.parts[at], NODES)
      const word = offers[offer % offers.length]
      const toggled = offers.filter((id) => choices[at].includes(id) !== (id === word))
      choices = withChoice(pattern, choices, at, pattern.parts[at].takes === 'NODES' ? toggled : [word])
    }
    const move = moveOf(pattern, choices)
    fc.pre(move !== null)
    const named = (move.match(/n\d/g) ?? []).sort()
    expect(matchesMove(pattern, move, 'leader')).toBe(true)
    expect(named).toEqual(pattern.name === 'partition' && !text.includes('rest') ? NODES : [...new Set(named)])
  })
  await fc.assert(property)
})

it("a node's menu offers only the challenge's moves", () => {
  const patterns = ['put seat {Ada,Bo} via=NODE', 'restart {n1,n2}', 'wipe n3'].map(parseMovePattern)
  const scene = sceneWith({ operations: ['put', 'get'], allowedMoves: { patterns, leader: 'leader' } })
  const { items } = menuOf({ kind: 'node', id: 'n2' }, { scene, flights: [], labNs: 0 })
  expect(items.flatMap(({ commands }) => commands)).toEqual(['put seat Ada via=n2', 'put seat Bo via=n2', 'restart n2'])
})
