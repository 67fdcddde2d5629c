/** Tests through the real command that a node of a user's protocol must serve again after a fault, unless it never did. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { deepOnly } from '../../../depth.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'
import { simulatedTable } from '../../simulated-table.ts'

const PROTOCOL = readFileSync(join(ROOT, 'test/fixtures/protocols/recovery/restarted-node.js'), 'utf8')
const SAME_KEY = 'put a 2 via=n2'
const OTHER_KEY = 'put b 2 via=n2'
const THREE_NODES = { roles: 'n2: proxy, n3: proxy' }
const addLab = simulatedTable()

function labOf(flaw: string, withinMs = 2_000, firstSteps = ['put b 2 via=n1'], { roles = 'n2: proxy', lastSteps = [] as string[] } = {}) {
  const path = join(freshFolder(), 'restarted-node.js')
  writeFileSync(path, PROTOCOL.replace('mustAnswer: true', `mustAnswer: true, withinMs: ${withinMs}`).replace('n2: proxy', roles))
  const steps = [...firstSteps, 'put a 1 via=n1', 'restart n2', 'get a via=n1', ...lastSteps]
  return addLab(`---\nmode: ${path}\nflaw: ${flaw}\nseed: 1\n---\n~~~lab\n> ${steps.join('\n> ')}\n~~~\n`)
}

test.for([
  ['refuses reads', labOf('reads')],
  ['refuses writes', labOf('writes', 2_000, [SAME_KEY])],
  ['refuses a write that two others accept', labOf('writes', 2_000, [OTHER_KEY], THREE_NODES)],
  ...deepOnly(
    ['refuses writes after a setting was changed back', labOf('writes', 2_000, ['set frozen=on', 'set frozen=off', SAME_KEY])],
    ['refuses writes that it served under a changed setting', labOf('none', 2_000, ['set flaw=writes', SAME_KEY])],
  ),
  ['hangs', labOf('hangs')],
  ...deepOnly(['warms up for longer than the stated time', labOf('warming')]),
])('a node that %s did not recover', async ([, result]) => {
  expect((await result()).checks.filter(({ passed }) => !passed)).toMatchObject([
    { name: 'recovers', verdict: 'invalid', kind: 'node', why: expect.stringMatching(/^n2 did not recover.*recovers\.withinMs/) },
  ])
  expect((await result()).checks.find(({ passed }) => !passed).cause.choice).toBe('own')
})

test.for([
  ['has no flaw', labOf('none')],
  ...deepOnly(['has no flaw and two peers', labOf('none', 2_000, [OTHER_KEY], THREE_NODES)]),
  ['leaves its key to one other node', labOf('writes', 2_000, [OTHER_KEY])],
  ['refuses writes because of a setting', labOf('none', 2_000, [SAME_KEY], { lastSteps: ['set frozen=on'] })],
  ['never serves', labOf('never-serves')],
  ...deepOnly(['warms up in the stated time', labOf('warming', 20_000)]),
])('a node that %s passes', async ([, result]) => {
  const { checks } = await result()
  expect(checks.filter(({ passed }) => !passed)).toEqual([])
  expect(checks.find(({ name }) => name === 'linearizable').verdict).toBe('valid')
})

test('a round of chaos that does not recover names the setting that allows longer', { tags: 'deep', timeout: 120_000 }, async () => {
  const dir = freshFolder()
  writeFileSync(join(dir, 'mine.js'), PROTOCOL)
  const command = 'chaos --mode ./mine.js --set flaw=writes --faults kill --simulated --seed 1 --rounds 1 --json -'
  const { code, out, err } = await runBuilt(command.split(' '), '', dir)
  const notes = [{ code: 'recovery-time', message: expect.stringContaining('recovers.withinMs') }]
  expect({ code, ...JSON.parse(out).suites[0] }, err).toMatchObject({ code: 1, recovered: 'no', notes })
  expect(err).toContain('recovers.withinMs')
})
