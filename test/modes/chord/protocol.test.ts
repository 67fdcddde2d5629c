import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { guarantees } from '../../../src/modes/chord/guarantees.ts'
import { between, type Config, idealPointers, keyProblem, settingsProblem } from '../../../src/modes/chord/identifiers.ts'
import { allMembers, invariantProblem } from '../../../src/modes/chord/inspection.ts'
import type { Run, World } from '../../../src/protocol/public/types.ts'
import { repetitions } from '../../depth.ts'

const SETTINGS: Config = {
  bits: 3,
  ids: '0,1,3,7',
  successors: 2,
  outside: 1,
  silence: 1000,
  stabilise: 'auto',
  fingers: true,
  autoJoin: false,
}
const peer = (id: number) => ({ node: `n${id}`, id })

/** Builds a world from the successor list of each member, by identifier. */
function worldOf(lists: Record<number, number[]>): World {
  const states = Object.entries(lists).map(([id, list]) => ({
    id: `n${id}`,
    up: true,
    disk: { id: Number(id), successors: list.map(peer) },
  }))
  return { all: () => states } as unknown as World
}

describe('Chord identifiers', () => {
  it('give the finger table of Figure 3 of the paper', () => {
    expect(idealPointers([0, 1, 3].map(peer), 1, SETTINGS).fingers.map(({ id }) => id)).toEqual([3, 3, 0])
  })

  it.each([
    [{ ids: '0,1,3' }, /4 whole numbers/],
    [{ ids: '0,1,3,-1' }, /4 whole numbers/],
    [{ ids: '0,1,3,8' }, /does not fit/],
    [{ ids: '0,1,3,3' }, /n3 and n4 both/],
    [{ successors: 3 }, /need 5 nodes/],
  ])('refuse the settings %j', (change, problem) => expect(settingsProblem(4, { ...SETTINGS, ...change })).toMatch(problem))

  it('are distinct for the largest cluster with the default of 16 bits', () => {
    expect(settingsProblem(128, { ...SETTINGS, ids: 'hash', bits: 16 })).toBeNull()
  })

  it.each(['', '8', '-1', '9'.repeat(40), 'x'.repeat(65)])('refuse the key "%s"', (key) => {
    expect(keyProblem(key, SETTINGS)).toBeTypeOf('string')
  })
})

describe("Zave's invariant", () => {
  it('agrees with its definition on random lists, also those that wrap or name dead nodes', async () => {
    const id = fc.integer({ min: 0, max: 7 })
    const entries = fc.uniqueArray(fc.tuple(id, fc.array(id, { minLength: 1, maxLength: 3 })), { selector: ([member]) => member })
    const property = fc.property(entries, fc.integer({ min: 0, max: 2 }), (lists, r) => {
      const members = lists.map(([member]) => member)
      const isSkipped = (x: number) => lists.some(([member, list]) => list.some((to, at) => between(list[at - 1] ?? member, x, to)))
      const holds = lists.every(([, list]) => list.some((to) => members.includes(to))) && members.filter((x) => !isSkipped(x)).length > r
      expect(invariantProblem(allMembers(worldOf(Object.fromEntries(lists))), r) === null).toBe(holds)
    })
    await fc.assert(property, { numRuns: repetitions(300, 1000) })
  })
})

describe('the guarantee one-ring', () => {
  const judge = (lists: Record<number, number[]>) => guarantees['one-ring'].safety?.({ world: worldOf(lists) } as Run)

  it('accepts a ring with a dead first successor and a newcomer', () => {
    expect(judge({ 0: [1, 2], 2: [4], 3: [4], 4: [0] })).toEqual({ valid: 'one ring of 3 nodes' })
  })

  it('rejects two rings, a ring out of order, and a node without a live successor', () => {
    expect(judge({ 0: [2], 1: [3], 2: [0], 3: [1] })).toMatch(/2 rings/)
    expect(judge({ 0: [2], 1: [0], 2: [1] })).toMatch(/out of order/)
    expect(judge({ 0: [1], 1: [0], 2: [3, 4] })).toMatch(/the ring is broken: there is no live node in the successor list of n2/)
  })
})

describe('the guarantee owners', () => {
  /** n1, n2 and n3 stand at 0, 1 and 3. Key 1 is looked up at 5 s. `drops` says when nodes were dropped. */
  function judge(owner: { node: string; id: number } | null, drops: Record<string, number> = {}) {
    const events = [
      { type: 'resolved', id: 'c1.1', atMs: 5000 },
      ...Object.entries(drops).map(([successor, atMs]) => ({ type: 'dropped', successor, atMs })),
    ]
    const history = owner === null ? [] : [{ f: 'lookup', outcome: 'ok', result: { id: 'c1.1', key: 1, owner } }]
    const world = { nodes: ['n1', 'n2', 'n3', 'n4'], settings: SETTINGS, all: () => [] }
    const trace = (...types: string[]) => events.filter(({ type }) => types.includes(type))
    return guarantees.owners.safety?.({ history, world, trace } as unknown as Run)
  }

  it('lets a lookup pass over a node only if that was dropped before', () => {
    expect(judge({ node: 'n3', id: 3 }, { n2: 4000 })).toEqual({ valid: '1 lookup, checked against 2 nodes that never left the ring' })
    expect(judge({ node: 'n3', id: 3 }, { n2: 9000 })).toMatch(/n2 at position 1 comes earlier/)
  })

  it('rejects an owner that does not exist', () => {
    expect(judge({ node: 'n3', id: 1 })).toMatch(/no such node/)
  })

  it('is unknown without a lookup, or without a node to judge it against', () => {
    expect(judge(null)).toHaveProperty('unknown')
    expect(judge({ node: 'n3', id: 3 }, { n1: 1000, n2: 1000, n3: 1000 })).toEqual({ unknown: expect.stringContaining('1 of 1 lookup') })
  })
})
