/** When a Dynamo lab may end with replicas that differ. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { RunResult } from '../../../src/report/result.ts'
import { block } from '../../runner/run-labs-fixture.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const READ_REPAIR_ONLY = ['anti-entropy: off', 'hinted-handoff: off']
const ALL_OFF = [...READ_REPAIR_ONLY, 'read-repair: off']
const MISSED_WRITE = ['isolate n3', 'wait 1s', 'put city Bergen', 'wait 4s']
const OLD_COPY = ['put city Oslo w=3', ...MISSED_WRITE]
const DENIAL = 'expect not converged'

test.each([
  ['an old copy that is stated', ALL_OFF, [...OLD_COPY, 'heal', DENIAL], 0, 'invalid'],
  ['a missing copy that is stated before the repair of the fault', ALL_OFF, [...MISSED_WRITE, DENIAL], 0, 'invalid'],
  ['an old copy that no read has met', READ_REPAIR_ONLY, [...OLD_COPY, 'recover', DENIAL], 0, 'invalid'],
  ['replicas that become equal after the claim', ALL_OFF, [...OLD_COPY, 'heal', DENIAL, 'put city Rome w=3'], 0, 'valid'],
  ['a difference that is not stated', ALL_OFF, [...OLD_COPY, 'heal'], 1, 'invalid'],
  ['a claim from before a repair could run', READ_REPAIR_ONLY, [...OLD_COPY, DENIAL, 'heal'], 1, 'invalid'],
  ['a claim from before a repair was turned on', ALL_OFF, [...OLD_COPY, 'heal', DENIAL, 'set hinted-handoff=on'], 1, 'invalid'],
])('%s', async (_, settings, commands, exitCode, verdict) => {
  const folder = freshFolder()
  const lines = commands.map((command) => `> ${command}`)
  const front = ['---', 'mode: dynamo', 'nodes: 3', ...settings, '---']
  writeFileSync(join(folder, 'a.md'), [...front, '# A test', block('One', lines)].join('\n'))
  const { code, out } = await runBuilt(['run', 'a.md', '--simulated', '--json', '-'], '', folder)
  const { suites }: RunResult = JSON.parse(out)
  const converged = suites[0]?.checks.find(({ name }) => name === 'converged')
  expect([code, converged?.verdict, converged?.passed]).toEqual([exitCode, verdict, exitCode === 0])
})
