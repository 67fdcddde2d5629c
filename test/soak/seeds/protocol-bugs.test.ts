import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { withSimulation } from '../../../src/modes/load-simulation.ts'
import { runSimCommand } from '../../../src/sim/cli/sim-command.ts'

const SOURCE = `
import { protocol } from 'splitbrain/protocol'
import { outputTo } from '../../sim/command-output.ts'
const p = protocol()
const n = p.role({ memory: { bad: false } }, { request(me, op) { me.memory.bad = me.bug('right') || me.bug('wrong'); me.ok(op) } })
export default p.define({
  roles: { n },
  operations: { ask: {} },
  bugs: { right: { breaks: 'x', caughtBy: 'good' }, wrong: { breaks: 'x', caughtBy: 'other' }, idle: 'x' },
  always: { other: () => true },
  guarantees: { good: { help: 'no node is bad', safety: ({ world }) => world.all(n).every(({ memory }) => !memory.bad) } },
  scenarios: { one: { run: (script) => script.request('c1', { f: 'ask' }) } },
})`

test('--all-bugs tries scenarios first, and accepts only the stated rule', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-mutants-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'mine.ts')
  writeFileSync(file, SOURCE)
  const lines: string[] = []
  const code = await runSimCommand({
    mode: await withSimulation(await loadMode(file)),
    seeds: '1..2',
    allBugs: true,
    jobs: 1,
    ...outputTo(lines),
  })
  expect(lines.slice(0, 3)).toEqual([
    'right  caught by "good", in the scenario "one"',
    'wrong  NOT caught by "other" in 2 seeds. The bug broke only other rules: "good"',
    'idle   NOT caught by 2 seeds',
  ])
  expect(code).toBe(1)
})
