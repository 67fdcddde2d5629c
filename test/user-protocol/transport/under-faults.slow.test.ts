/** A property test of calls and connections: the seeds of the simulator choose the traffic and the faults. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { simulate } from '../../../src/sim/simulate.ts'
import { repetitions } from '../../depth.ts'

const FILE = join(import.meta.dirname, 'promises.protocol.js')
const SEEDS = Array.from({ length: repetitions(8, 200) }, (_, at) => at + 1)

test('calls and connections keep their promises', { timeout: repetitions(1, 10) * 60_000 }, async () => {
  const mode = await loadSimulatedMode(FILE)
  const results = SEEDS.map((seed) => simulate({ mode, seed }))
  expect(results.flatMap(({ verdict, violation }, at) => (verdict === 'valid' ? [] : [[SEEDS[at], violation?.why]]))).toEqual([])
  expect(results.flatMap(({ stats }) => stats.situations)).toContain('a connection breaks')
})

test('plain messages break them', async () => {
  const mode = await loadSimulatedMode(FILE)
  expect(simulate({ mode, seed: 1, bug: 'datagrams' }).violation?.invariant).toBe('assertion')
})
