import { readdirSync } from 'node:fs'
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

test.each(readdirSync('examples/published-bugs/leaderless'))('each scenario of leaderless/%s fails only with its bug', async (name) => {
  const loaded = await loadMode(`examples/published-bugs/leaderless/${name}/protocol.ts`)
  const bugs = Object.keys(programOf(loaded)?.bugs ?? {})
  expect(bugs.length).toBeGreaterThan(1)
  for (const bug of bugs) {
    const mode = await withSimulation(loaded, { scenario: bug })
    const { verdict, violation } = simulate({ mode, seed: 1, bug })
    // A scenario has no lasting faults, so that of blocked-quorum can only throw when its quorum does not decide.
    expect([verdict, violation?.invariant === 'mistake'], bug).toEqual(['invalid', bug === 'blocked-quorum'])
    expect(simulate({ mode, seed: 1 }).verdict, bug).toBe('valid')
  }
})
