/** Simulates primary mode under the standard random faults: the correct implementation passes, and deliberate bugs are caught. */

import { describe, expect, test } from 'vitest'
import { simulate } from '../../../src/sim/simulate.ts'
import { firstBreach } from '../../sim/first-failing-seed.ts'
import { primary } from '../../sim/simulated-modes.ts'

test('the same seed gives the same trace, byte for byte', () => {
  expect(simulate({ mode: primary, seed: 12 })).toEqual(simulate({ mode: primary, seed: 12 }))
})

test.each([
  [224, 'a primary restarts with entries that it had answered'],
  [288, "a failover gives a client's session id to a client with more refused attempts"],
])('seed %i, in which %s, is valid', (seed) => {
  expect(simulate({ mode: primary, seed }).verdict).toBe('valid')
})

describe('deliberate bugs are caught soon; test/soak/seeds/bugs-sim.test.ts has all of them', () => {
  test.each([
    ['no-sessions', /^exactly once/],
    ['ack-by-position', /^candidates are whole|^replicated before answered/],
    ['local-reads', /^read safety|^nothing lost|^linearizable/],
  ])('%s', (bug, rule) => {
    expect(firstBreach(primary, bug, rule)).toBeDefined()
  })
})
