/** The runs that the search of `chaos` adds to the usual seeds: those with rare writes, and those with one node more. */
import { protocol } from 'splitbrain/protocol'
import { describe, expect, test } from 'vitest'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { toMode } from '../../src/user-protocol/mode.ts'
import { toProgram } from '../../src/user-protocol/resolved-definition.ts'
import tombstones from '../fixtures/protocols/tombstones.ts'

const SEEDS = Array.from({ length: 3 }, (_, at) => 1_000_000_009 + 12 * at)
const modeOf = (definition, overrides = {}) => withSimulation(toMode(toProgram(definition, 'test')), overrides)

function threeKeys({ random, unique }) {
  const f = random.pick(['get', 'put', 'del'])
  return { f, key: random.pick(['a', 'b', 'c']), value: f === 'put' ? unique : null }
}

describe.each([
  ['the default workload', tombstones],
  ['a workload with three keys', { ...tombstones, workload: threeKeys }],
])('with %s', (_, definition) => {
  const verdicts = async (options) => {
    const mode = await modeOf(definition)
    return new Set(SEEDS.map((seed) => simulate({ mode, seed, rowsOnDemand: true, ...options }).verdict))
  }

  test('only rare writes show a key that outlives its tombstone', async () => {
    expect(await verdicts({ bug: 'misses-delete' })).toContain('invalid')
    expect(await verdicts({ bug: 'misses-delete', changes: { rareWrites: false } })).toEqual(new Set(['valid']))
  })

  test('they do not accuse the correct protocol', async () => {
    expect(await verdicts({})).toEqual(new Set(['valid']))
  })
})

const n = protocol().role({}, { request: (me, op) => me.ok(op) })

test.each([
  ['any number of nodes', { roles: { n } }, {}, 4],
  ['the nodes that the user gave', { roles: { n } }, { nodes: 3 }, undefined],
  ['a number of nodes', { roles: { n }, nodes: 3 }, {}, undefined],
  ['a role for each node', { roles: { n1: n, n2: n, n3: n } }, {}, undefined],
  ['its own configurations', { roles: { n }, configure: () => ({ nodes: 3 }) }, {}, undefined],
])('the larger size of a protocol with %s', async (_, definition, overrides, size) => {
  expect((await modeOf(definition, overrides)).simulation.largerSize).toBe(size)
})
