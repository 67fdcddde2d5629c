/** How a search divides its work between plain seeds and guided runs. */
import { type Definition, protocol } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import { withOnlySeeds } from '../../src/bench/search.ts'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import { Search } from '../../src/sim/search/search.ts'
import { totalWork } from '../../src/sim/search/search-types.ts'
import type { SimulatedMode } from '../../src/sim/simulation.ts'
import { toMode } from '../../src/user-protocol/mode.ts'
import { toProgram } from '../../src/user-protocol/resolved-definition.ts'

function searchToEnd(mode: SimulatedMode, seed: number) {
  const search = new Search(mode, 'none', seed)
  let finding = null
  while (finding === null && search.counts.seeds < 2_000) finding = search.next()
  return { finding, counts: search.counts }
}

test('a bug that only seeds reach costs a search at most three times their work', async () => {
  // Only guided runs put a 0 before the number in `unique`.
  const n = protocol<never>().role(
    { disk: { count: 0 } },
    {
      request(me, op) {
        if (!op.value?.includes('-0')) me.disk.count++
        me.assert(me.disk.count < 60 || me.incarnation < 9, 'few restarts')
        me.ok(op)
      },
    },
  )
  const mode = await withSimulation(toMode(toProgram({ roles: { n }, nodes: 1, operations: ['put'], checks: [] } as Definition, 'test')))
  const alone = searchToEnd(withOnlySeeds(mode), 1)
  const shared = searchToEnd(mode, 1)
  expect(alone.counts.seeds).toBeGreaterThan(5)
  expect(shared.finding).toMatchObject({ seed: alone.finding?.seed, violation: { invariant: 'assertion' } })
  expect(totalWork(shared.counts)).toBeLessThan(3 * totalWork(alone.counts))
  expect(shared.counts.guidedWork).toBeGreaterThan(shared.counts.seedWork / 2)
})
