/** Tests the output of `new --autograder`, unpacked into each platform's folder layout. */

import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { execa } from 'execa'
import { beforeEach, describe, expect, test } from 'vitest'
import { papers } from '../../marking/submission-fixtures.ts'
import { needs } from '../../needs.ts'
import { cli, grade, readJson, removeControlGroupsAfterAll, scores, unpack, upload } from './autograder.ts'

removeControlGroupsAfterAll()

const register = (place: 'disk' | 'memory', top = ''): string => `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
${top}
const server = p.role({ ${place}: { values: {} } }, { request: (me, op) => me.reply(op, applyOp(me.${place}.values, op)) })
export default p.define({ roles: { n1: server } })`

const EXERCISE = {
  'kv/rules.ts': `export const stages = [
    { name: 'store', points: 2, seeds: 2, rules: { faults: { crash: false } } },
    { name: 'crashes', points: 3, seeds: 8, rules: {} },
  ]`,
  'kv/hidden-stages.ts': "export const stages = [{ name: 'secret', points: 5, seeds: 4, rules: {} }]",
  'kv/skeleton.ts': register('memory', "throw new Error('to do')"),
  'kv/solution.ts': register('disk'),
}
const NOTHING = ['store: 0/2', 'crashes: 0/3', 'hidden stage 1: 0/5']

beforeEach((context) => {
  needs('python3', context)
  needs('unzip', context)
})

test('no shipped solution, lab or code cache is in the upload', async () => {
  const root = papers({})
  await unpack(root, 'paxos')
  expect(readdirSync(join(root, 'source'), { recursive: true }).filter((name) => /solution|code-cache|\.md$/.test(String(name)))).toEqual(
    [],
  )
}, 120_000)

test('an archive that Classroom 50 would not fetch is refused', async () => {
  const root = papers({ ...EXERCISE, 'kv/data.json': JSON.stringify(randomBytes(10 * 2 ** 20).toString('base64')) })
  expect(await cli(root, 'new --autograder kv')).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('at most 10 MiB') })
  expect(readdirSync(join(root, 'kv-autograder'))).toEqual(['gradescope.zip'])
}, 120_000)

test('a programming exercise', { timeout: 180_000 }, async () => {
  const root = papers(EXERCISE)
  await unpack(root, 'kv')
  await cli(root, 'new --exercise kv handout')
  expect(readdirSync(join(root, 'handout'))).not.toContain('hidden-stages.ts')

  const handout = { 'hw/skeleton.ts': readFileSync(join(root, 'handout/skeleton.ts'), 'utf8'), 'hw/rules.ts': EXERCISE['kv/rules.ts'] }
  const wrong = await grade(root, { ...handout, 'hw/my work.ts': register('memory'), 'a.ts': 'export const a = 1', 'report.pdf': '' })
  expect(scores(wrong.tests)).toEqual(['store: 2/2', 'crashes: 0/3', 'hidden stage 1: 0/5'])
  expect(wrong.tests[1]?.output).toMatch(/A short run that fails:\n[\s\S]* 1\. c\d begins/)
  expect(wrong.seen).not.toMatch(/secret|stage 3/)
  const repeat = /splitbrain (sim .*)/.exec(wrong.tests[1]?.output ?? '')?.[1]
  const again = await execa(`node ${resolve('bin/splitbrain.js')} ${repeat}`, {
    shell: true,
    cwd: join(root, 'submission/hw'),
    reject: false,
  })
  expect(again).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('broke "linearizable"') })

  expect(scores((await grade(root, { 'solution.ts': register('disk') })).tests)).toEqual([
    'store: 2/2',
    'crashes: 3/3',
    'hidden stage 1: 5/5',
  ])
  const empty = await grade(root, {})
  expect([scores(empty.tests), empty.tests[0]?.output]).toEqual([NOTHING, 'your upload: it is a folder without a .ts file'])
  for (const file of [join(root, 'kv/solution.ts'), './hidden-stages.ts']) {
    const { tests } = await grade(root, { 'a.ts': `export { default } from '${file}'` })
    expect([scores(tests), tests[0]?.output]).toEqual([NOTHING, expect.stringContaining('not in the handout')])
  }
  upload(root, {})
  symlinkSync(join(root, 'kv/solution.ts'), join(root, 'submission/a.ts'))
  expect((await cli(root, 'mark submission --key kv --gradescope r.json')).stdout).toContain('a link to a file outside the upload')

  upload(root, { 'a.ts': register('disk') })
  await execa('python3', [join(root, 'kv-autograder/classroom50/autograder.py')], {
    cwd: join(root, 'submission'),
    env: { CLASSROOM: 'cs1', OWNER: 'ada' },
  })
  expect(readJson(root, 'submission/result.json')).toMatchObject({ classroom: 'cs1', owner: 'ada', score: 5, 'max-score': 5 })
})

describe('without marks', () => {
  test('a submission that waits for ever is not marked, and Classroom 50 gets an error', async () => {
    const root = papers({ ...EXERCISE, 'in/a.ts': register('disk', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)') })
    expect(await cli(root, 'mark in --key kv --classroom50 result.json --time-limit 1')).toMatchObject({ exitCode: 3 })
    expect(readJson(root, 'result.json').tests[0]).toMatchObject({
      'test-name': 'store (NOT MARKED)',
      output: expect.stringContaining('ran out'),
    })
  }, 60_000)

  test('a wrong key leaves a result that does not quote it', async () => {
    const root = papers({ 'kv/rules.ts': "throw new Error('secret')", 'in/a.ts': '' })
    expect((await cli(root, 'mark in --key kv --gradescope r.json')).exitCode).not.toBe(0)
    expect(readJson(root, 'r.json')).toMatchObject({ score: 0, output: expect.stringMatching(/^NOT MARKED(?![\s\S]*secret)/) })
  }, 60_000)
})

test("a lab's hidden checks count apart, and its solution is not in the upload", async () => {
  const lab = (todo: string): string =>
    `---\nmode: raft\nnodes: 1\n---\n\`\`\`lab todo write\n${todo}\n\`\`\`\n\`\`\`lab check write points=2\n> get a\n1\n\`\`\`\n`
  const root = papers({ 'key.md': `${lab('> put a 1\n> put secret 2')}\`\`\`lab check write points=3 hidden\n> get secret\n2\n\`\`\`\n` })
  await unpack(root, 'key.md', 'key')
  expect(readFileSync(join(root, 'source/key/key.md'), 'utf8')).not.toContain('put')
  const { tests, seen } = await grade(root, { 'a.md': lab(''), 'README.md': 'Hello', 'work/mine.md': lab('> put a 1') })
  expect(scores(tests)).toEqual(['write: 2/2', 'hidden stage 1: 0/3'])
  expect(seen).not.toContain('secret')
}, 120_000)
