/** Tests through the real command that a node of a user's protocol must serve again after a fault, unless it never did. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, ROOT } from '../../built-cli-runner.ts'
import { simulatedTable } from '../../simulated-table.ts'

const PROTOCOL = readFileSync(join(ROOT, 'test/fixtures/protocols/recovery/restarted-node.js'), 'utf8')
const addLab = simulatedTable()

function labOf(flaw: string, withinMs = 2_000, firstStep = 'put b 2 via=n1') {
  const path = join(freshFolder(), 'restarted-node.js')
  writeFileSync(path, PROTOCOL.replace('mustAnswer: true', `mustAnswer: true, withinMs: ${withinMs}`))
  const steps = [firstStep, 'put a 1 via=n1', 'restart n2', 'get a via=n1']
  return addLab(`---\nmode: ${path}\nflaw: ${flaw}\nseed: 1\n---\n~~~lab\n> ${steps.join('\n> ')}\n~~~\n`)
}

test.for([
  ['refuses reads', labOf('reads')],
  ['refuses writes', labOf('writes', 2_000, 'put a 2 via=n2')],
  ['hangs', labOf('hangs')],
  ['warms up for longer than the stated time', labOf('warming')],
])('a node that %s did not recover', async ([, result]) => {
  expect((await result()).checks.filter(({ passed }) => !passed)).toMatchObject([
    { name: 'recovers', verdict: 'invalid', kind: 'node', why: expect.stringMatching(/^n2 did not recover.*recovers\.withinMs/) },
  ])
})

test.for([
  ['has no flaw', labOf('none')],
  ['never serves', labOf('never-serves')],
  ['warms up in the stated time', labOf('warming', 20_000)],
])('a node that %s passes', async ([, result]) => {
  const { checks } = await result()
  expect(checks.filter(({ passed }) => !passed)).toEqual([])
  expect(checks.find(({ name }) => name === 'linearizable').verdict).toBe('valid')
})
