import { expect, test } from 'vitest'
import { block } from '../../runner/run-labs-fixture.ts'
import { simulatedTable } from '../simulated-table.ts'

const READ_REPAIR_ONLY = ['anti-entropy: off', 'hinted-handoff: off']
const ALL_OFF = [...READ_REPAIR_ONLY, 'read-repair: off']
const MISSED_WRITE = ['isolate n3', 'wait 1s', 'put city Bergen', 'wait 4s']
const OLD_COPY = ['put city Oslo w=3', ...MISSED_WRITE]
const DENIAL = 'expect not converged'

const add = simulatedTable()

for (const [name, settings, commands, status, verdict] of [
  ['an old copy that is stated', ALL_OFF, [...OLD_COPY, 'heal', DENIAL], 'passed', 'invalid'],
  ['a missing copy that is stated before the repair of the fault', ALL_OFF, [...MISSED_WRITE, DENIAL], 'passed', 'invalid'],
  ['an old copy that no read has met', READ_REPAIR_ONLY, [...OLD_COPY, 'recover', DENIAL], 'passed', 'invalid'],
  ['replicas that become equal after the claim', ALL_OFF, [...OLD_COPY, 'heal', DENIAL, 'put city Rome w=3'], 'passed', 'valid'],
  ['a difference that is not stated', ALL_OFF, [...OLD_COPY, 'heal'], 'failed', 'invalid'],
  ['a claim from before a repair could run', READ_REPAIR_ONLY, [...OLD_COPY, DENIAL, 'heal'], 'failed', 'invalid'],
  ['a claim from before a repair was turned on', ALL_OFF, [...OLD_COPY, 'heal', DENIAL, 'set hinted-handoff=on'], 'failed', 'invalid'],
]) {
  const lines = commands.map((command) => `> ${command}`)
  const result = add(['---', 'mode: dynamo', 'nodes: 3', ...settings, '---', '# A test', block('One', lines)].join('\n'))
  test(name, async () => {
    const suite = await result()
    const converged = suite.checks.find((check) => check.name === 'converged')
    expect([suite.status, converged?.verdict, converged?.passed]).toEqual([status, verdict, status === 'passed'])
  })
}
