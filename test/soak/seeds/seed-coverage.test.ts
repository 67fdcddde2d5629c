/**
 * Tests that random seeds of each mode have no violations and really exercise faults and operations. `splitbrain sim` runs many more seeds,
 * but cannot check the latter.
 */
import { expect, test } from 'vitest'
import { simulate } from '../../../src/sim/simulate.ts'
import { simulatedMode } from '../../sim/simulated-modes.ts'

test.each([
  ['raft', 10, 6],
  ['dynamo', 6, 3],
  ['primary', 12, 8],
  ['sharded', 8, 4],
])('%s, %i seeds: no violation, and more than %i runs are non-vacuous', async (name, count, full) => {
  const mode = await simulatedMode(name)
  const results = Array.from({ length: count }, (_, i) => simulate({ mode, seed: 7_000 + i }))
  expect(results.flatMap(({ seed, violation }) => (violation === undefined ? [] : [[seed, violation.invariant, violation.why]]))).toEqual(
    [],
  )
  expect(results.filter(({ verdict }) => verdict === 'valid').length).toBeGreaterThan(full)
  const [marks, virtualMs] = [
    results.reduce((sum, { stats }) => sum + (stats.marks.primaries ?? 0), 0),
    results.map(({ stats }) => stats.virtualMs),
  ]
  if (name === 'primary') expect(marks).toBeGreaterThan(30)
  if (name === 'dynamo') {
    expect(Math.min(...virtualMs)).toBeGreaterThanOrEqual(30_000)
    for (const { verdict, stats } of results) if (verdict === 'valid') expect(stats.opsOk).toBeGreaterThanOrEqual(100)
  }
})
