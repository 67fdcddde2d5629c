/** Tests, through the built command, what a new user meets first: seeds, hints, and what a report says of faults and copies. */

import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { FIRST_PATH, SECOND_PATH } from '../../../src/course/lessons/paths.ts'
import { freshFolder, ROOT } from '../built-cli-runner.ts'

/** Makes a project in which the package is linked as npm would install it. */
function project() {
  const cwd = freshFolder()
  const script = join(cwd, 'node_modules/.bin/splitbrain')
  mkdirSync(join(script, '..'), { recursive: true })
  symlinkSync(join(ROOT, 'bin/splitbrain.js'), script)
  const cli = (line: string, input = '') =>
    execa(process.execPath, [script, ...line.split(' ').filter(Boolean)], { cwd, input, env: { XDG_STATE_HOME: cwd }, reject: false })
  const report = async (run: string): Promise<string> => {
    await cli(`report ${run} --out page.html`)
    return readFileSync(join(cwd, 'page.html'), 'utf8').replace(/<[^>]*>/g, '')
  }
  return { cwd, cli, report }
}

const FORGETFUL = (more = ''): string => `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const store = p.role({ memory: { data: {} } }, { request: (me, op) => me.reply(op, applyOp(me.memory.data, op)) })
export default p.define({ roles: { n1: store }, ${more} })
`

test('the largest seeds are split with --shard, written to standard output, and joined', async () => {
  const { cwd, cli } = project()
  for (const part of [1, 2]) {
    const { stdout, stderr } = await cli(`sim --seeds 9007199254740990..9007199254740991 --shard ${part}/2 --json -`)
    expect(JSON.parse(stdout)).toMatchObject({ done: 1, invalid: [] })
    expect(stderr).toContain('sim: 1 seed in ')
    writeFileSync(join(cwd, `${part}.json`), stdout)
  }
  expect(existsSync(join(cwd, '-'))).toBe(false)
  expect((await cli('join 1.json 2.json')).stdout).toMatch(/9007199254740990\.\.9007199254740990.*9007199254740991\.\.9007199254740991/s)
  expect((await cli('sim --seeds 1..10000001')).stdout).toContain('at most 10,000,000 seeds')
  expect((await cli('sim --seeds 9007199254740992')).stderr).toContain('to 9007199254740991')
})

test('a lab keeps a large or negative seed through reset, save, run and resume', async () => {
  const { cli } = project()
  const { stdout } = await cli('--nodes 1 --seed 9007199254740991', 'reset seed=-9007199254740991\nput k v timeout=20s\nsave mine.md\n')
  expect(stdout).toContain('seed -9007199254740991')
  expect((await cli('--resume latest', 'reset\n')).stdout).toContain('seed -9007199254740991')
  expect((await cli('run mine.md --patience 5')).exitCode).toBe(0)
})

test('the report of a minimised run, of a scenario and of a search lists the crash', async () => {
  const { cwd, cli, report } = project()
  const scenario =
    "run(s) { s.request('c1', { f: 'put', key: 'k', value: 'v' }); s.restart('n1'); s.request('c1', { f: 'get', key: 'k' }) }"
  writeFileSync(join(cwd, 'plain.mjs'), FORGETFUL())
  writeFileSync(join(cwd, 'scripted.mjs'), FORGETFUL(`scenarios: { crash: { ${scenario} } }`))
  for (const line of [
    'sim --mode ./plain.mjs --seeds 1 --minimise',
    'sim --mode ./scripted.mjs --seeds 1 --scenario crash',
    'explore --mode ./plain.mjs --crashes 1',
  ]) {
    expect((await cli(`${line} --out saved`)).exitCode, line).toBe(1)
    const page = await report('saved')
    expect(page, line).toMatch(/▼ .*(kill n1|power-cut n1|n1 crashes|n1 loses power)/)
    expect(page).toContain('npx splitbrain replay saved')
  }
})

test.each(['heal', 'recover', ''])('the report shows the copies that diverged just before "%s" ended a partition', async (end) => {
  const { cli, report } = project()
  const lines = ['expect healthy within 30s', 'put k old timeout=20s', 'partition n1 c1 | n2 c2', 'wait 500ms']
  const writes = ['put k left as=c1 via=n1 w=1 timeout=20s', 'put k right as=c2 via=n2 w=1 timeout=20s']
  await cli('--mode dynamo --nodes 2 --n 2 --r 1 --w 2 --versions lww', `${[...lines, ...writes, end].join('\n')}\n`)
  expect(await report('latest')).toMatch(/copies of k: left on n1.*copies of k: right on n2/)
})

test('a mode typed as a command gets a hint, and the lists are complete and short', async () => {
  const { cli } = project()
  for (const mode of ['dynamo', 'gfs', './mine.ts']) expect((await cli(mode)).stderr).toContain(`npx splitbrain --mode ${mode}`)
  expect((await cli('--help-flags')).stdout).toMatch(/^ {2}maelstrom /m)
  expect((await cli('learn')).stdout.match(/(?<= min {2})\S+/g)).toEqual([...FIRST_PATH.lessons, ...SECOND_PATH.lessons])
  expect((await cli('learn all')).stdout).toMatch(/^Week 13:/m)
})
