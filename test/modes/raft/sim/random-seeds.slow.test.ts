/** Simulates Raft under the standard random faults: the correct implementation passes, and deliberate bugs are caught. */

import { describe, expect, test } from 'vitest'
import { simulate } from '../../../../src/sim/simulate.ts'
import { firstBreach } from '../../../sim/first-failing-seed.ts'
import { raft } from '../../../sim/simulated-modes.ts'

describe('the shipped Raft', () => {
  test('the same seed gives the same trace, byte for byte', () => {
    for (const seed of [3, 4]) expect(simulate({ mode: raft, seed })).toEqual(simulate({ mode: raft, seed }))
  })

  test('the recovery restarts a node that left, and rejoined by an admin request', () => {
    expect(simulate({ mode: raft, seed: 123344246 }).verdict).toBe('valid')
  })
})

describe('deliberate bugs are caught quickly; test/soak/seeds/bugs-sim.test.ts covers all of them', () => {
  test.each([
    ['commit-old-term', /commit only the current term|leader completeness|committed immutable/],
    ['reply-before-sync', /durable before reply|committed on a quorum of disks/],
    ['commit-minority', /committed on a quorum of disks|state machine safety/],
    ['forget-sessions', /equal sessions|exactly once/],
    ['drop-vote', /compaction/],
    ['no-agreement', /nothing lost|phantom|read safety|linearizable|exactly once/],
  ])('%s', (bug, rule) => {
    expect(firstBreach(raft, bug, rule)).toBeDefined()
  })
})
