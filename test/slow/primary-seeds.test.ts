/** The shipped primary mode under the one shared fault mix: honest, it survives; with any one rule broken, it is caught. */
import { describe, expect, test } from 'vitest'
import { primary } from '../../src/modes/primary/primary.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { firstBreach } from '../sim/first-seed.ts'

test('the same seed gives the same trace, byte for byte', () => {
  expect(simulate({ mode: primary, seed: 12 })).toEqual(simulate({ mode: primary, seed: 12 }))
})

test('no disk is wiped while only the memory of the monitor knows who else has every write', () => {
  expect(simulate({ mode: primary, seed: 7_719_322 })).toMatchObject({ verdict: 'valid' })
})

describe('known-bad variants are caught soon; test/slow/mutants.test.ts has all of them', () => {
  test.each([
    ['no-sessions', /^exactly once/],
    ['ack-by-position', /^the primary is whole|^nothing answered is given up/],
    ['local-reads', /^read safety|^nothing lost|^linearizable/],
  ])('%s', (bug, rule) => {
    expect(firstBreach(primary, bug, rule)).toBeDefined()
  })
})
