import { expect, test } from 'vitest'
import { withSimulation } from '../../../src/modes/load-simulation.ts'
import { raft } from '../../../src/modes/raft/mode.ts'
import { simulate } from '../../../src/sim/simulate.ts'
import { MAX_SEED, MIN_SEED } from '../../../src/util/seed-range.ts'

test('seeds beyond 32 bits and negative seeds run, also as bytes, and each gives a run of its own', async () => {
  const mode = await withSimulation(raft, {})
  const seeds = [1, 1 + 2 ** 32, 1 + 2 ** 52, -1, -2, 2 ** 32 - 1, MAX_SEED, MIN_SEED]
  const results = seeds.map((seed) => simulate({ mode, seed, changes: { faultPhaseUs: 200_000, maxFaultPhaseUs: 200_000 } }))
  expect(results.map(({ violation }) => violation?.why)).toEqual(seeds.map(() => undefined))
  expect(new Set(results.map(({ stats }) => JSON.stringify(stats))).size).toBe(seeds.length)
})
