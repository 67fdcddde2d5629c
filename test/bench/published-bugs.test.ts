import { expect, test } from 'vitest'
import { PUBLISHED_BUGS } from '../../src/bench/published-bugs.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import { simulate } from '../../src/sim/simulate.ts'
import { programOf } from '../../src/user-protocol/mode.ts'

test.each(Object.entries(PUBLISHED_BUGS))('each scenario of %s fails only with its bug', async (file, bugs) => {
  const loaded = await loadMode(`examples/published-bugs/${file}`)
  for (const bug of bugs) {
    const mode = await withSimulation(loaded, { scenario: bug })
    const rules = ['recovers', ...Object.keys(programOf(mode)?.definition.always ?? {})]
    expect(rules, bug).toContain(simulate({ mode, seed: 1, bug }).violation?.invariant)
    expect(simulate({ mode, seed: 1 }).verdict, bug).toBe('valid')
  }
})
