/** docs/simulator.md shows a seed that breaks a rule. Another order of random numbers can make it a sound one. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { simulate } from '../../src/sim/simulate.ts'
import { raft } from './simulated-modes.ts'

test('the seed that the page makes smaller breaks the rule that it names', () => {
  const page = readFileSync('docs/simulator.md', 'utf8')
  const [, seed, bug = '', told = ''] =
    /^\$ splitbrain sim --mode raft --seeds (\d+) --bug (\S+) --minimise\n[^`]*^([a-z ]+): /m.exec(page) ?? []
  expect(simulate({ mode: raft, seed: Number(seed), bug }).violation).toMatchObject({ invariant: told })
})
