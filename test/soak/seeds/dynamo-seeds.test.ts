/** Simulates Dynamo under the standard random faults: the correct implementation passes, and deliberate bugs are caught. */

import { describe, expect, test } from 'vitest'
import { simulate } from '../../../src/sim/simulate.ts'
import { firstBreach } from '../../sim/first-failing-seed.ts'
import { dynamo } from '../../sim/simulated-modes.ts'

/** Turns off targeted faults. The seeds below were chosen to reach their situations with random faults only. */
const UNAIMED = { aimedShare: 0 }

describe('the shipped Dynamo', () => {
  test('the same seed gives the same trace, byte for byte', () => {
    expect(simulate({ mode: dynamo, seed: 12 })).toEqual(simulate({ mode: dynamo, seed: 12 }))
  })

  test.each([
    [540_293_831, 'a node was a home by a map that it skipped'],
    [540_295_089, 'a node without a map was asked in the place of another'],
    [540_301_065, 'a wiped node named a former home that had handed over'],
    [696_034_173, 'both founders lost their disks, and only a newcomer had the key'],
    [509_232_222, 'a source lost its disk in the middle of a session'],
    [41_004_172, 'the only home was wiped while a leaver still had the key'],
  ])('strict reads are fresh under seed %i, where %s', (seed) => {
    expect(simulate({ mode: dynamo, seed, changes: UNAIMED }).violation).toBeUndefined()
  })

  test.each([
    [854_232_737, 'a context had to forget events of two coordinators, and the only copy of a write was lost'],
    [509_233_106, 'a stand-in minted on a copy whose full clock had never seen its last event'],
    [854_235_487, 'the only question that a home did not answer was too large for one datagram'],
  ])('no invariant is violated under seed %i, where %s', (seed) => {
    expect(simulate({ mode: dynamo, seed, changes: UNAIMED }).violation).toBeUndefined()
  })

  test('the replicas converge under seed 25642610, where a node with a slow clock misses the purge of a tombstone', () => {
    expect(simulate({ mode: dynamo, seed: 25_642_610 }).violation).toBeUndefined()
  })
})

describe('deliberate bugs are caught soon; test/soak/seeds/bugs-sim.test.ts has all of them', () => {
  test.each([
    ['no-incarnation', /^counters never go back/],
    ['hide-hints', /^hints are served/],
    ['equal-dominates', /^no acknowledged write lost|^durable before reply/],
    ['compact-too-early', /^nothing needed is dropped/],
  ])('%s', (bug, rule) => {
    expect(firstBreach(dynamo, bug, rule)).toBeDefined()
  })
})
