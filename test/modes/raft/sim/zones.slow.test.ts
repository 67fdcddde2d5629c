/** With zones, Raft overlaps its read rounds and a follower's ReadIndex requests. The simulator's rules must hold for that code too. */
import { expect, test } from 'vitest'
import { simulate } from '../../../../src/sim/simulate.ts'
import { repetitions } from '../../../depth.ts'
import { firstBreach } from '../../../sim/first-failing-seed.ts'
import { raft } from '../../../sim/simulated-modes.ts'

/** Each seed draws its own timeouts, which these distances fit. */
const ZONES = { zones: '3', 'zone-delay': '2ms,a-c:8ms' }

function drawTest(mode, seed, changes) {
  const { settings } = raft.simulation.drawTest(mode, seed, changes).scenario
  return raft.simulation.drawTest(mode, seed, { ...changes, settings: { ...settings, ...ZONES } })
}

const zoned = { ...raft, simulation: { ...raft.simulation, drawTest } }

test.each(Array.from({ length: repetitions(12, 300) }, (_, at) => at + 1))('seed %i breaks no rule', (seed) => {
  expect(simulate({ mode: zoned, seed }).violation?.why).toBeUndefined()
})

test('the zones change the run', () => {
  expect(simulate({ mode: zoned, seed: 1 })).not.toEqual(simulate({ mode: raft, seed: 1 }))
})

test('a stale read is still caught', () => {
  expect(firstBreach(zoned, 'local-reads', /read safety|linearizable/)).toBeDefined()
})
