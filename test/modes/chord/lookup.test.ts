import type { Scenario } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import { loadBundled } from '../../../src/loader/load-bundled.ts'
import { allMembers } from '../../../src/modes/chord/inspection.ts'
import chord from '../../../src/modes/chord/protocol.ts'
import { withSimulation } from '../../../src/modes/load-simulation.ts'
import { simulate } from '../../../src/sim/simulate.ts'

test('a lookup that avoids a slow node still names it as the owner', async () => {
  let result: unknown
  // Nobody knows the newcomer n5 yet. Its lookup of its own key goes once around the ring, and so asks n2 first and n1 last.
  const slowOwner: Scenario = {
    nodes: 5,
    settings: { bits: 6, ids: '0,16,28,40,8', successors: 2, outside: 1, stabilise: 'manual' },
    run(script) {
      script.act('n5', 'join', { seed: 'n1' })
      script.until('n5 has joined', (world) => allMembers(world).length === 5)
      const release = script.hold((_, __, to) => to === 'n2')
      result = script.request('c1', { f: 'lookup', args: { key: '5' }, via: 'n5' }).result
      release()
    },
  }
  const mode = await withSimulation(loadBundled('chord', { default: { ...chord, scenarios: { slowOwner } } }), { scenario: 'slowOwner' })
  expect(simulate({ mode, seed: 1 }).violation).toBeUndefined()
  expect(result).toMatchObject({ owner: { node: 'n2' } })
})
