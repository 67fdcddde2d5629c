/** Runs labs on the simulated computer through the built command. */

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { start } from '../../start.ts'
import { eventually } from '../../wait.ts'
import { COMMAND, freshFolder, ROOT, refusal, runBuilt } from '../built-cli-runner.ts'

const lab = (frontMatter, commands) => `---\n${frontMatter}\n---\n# A lab\n\`\`\`lab\n${commands}\n\`\`\`\n`
const GUIDE = readFileSync(join(ROOT, 'docs/guides/ci.md'), 'utf8')
const RARE = /````markdown file=rare\.md\n(.*?)````/s.exec(GUIDE)[1]
const FAILOVER = '> put a 1\n> kill leader\n> get a timeout=10s\n1\n> restart last\n> expect healthy'

function folderWith(files) {
  const folder = freshFolder()
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(folder, name, '..'), { recursive: true })
    writeFileSync(join(folder, name), text)
  }
  return folder
}

async function run(folder, ...args) {
  const { code } = await runBuilt(['run', ...args, '--json', 'result.json'], '', folder)
  return { code, suites: JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')).suites }
}

const hashesOf = ({ suites }) => Object.fromEntries(suites.map(({ simulated }) => [simulated.timing, simulated.hash]))

test('a timing gives the same run with any --jobs and in any folder, and another timing gives another run', async () => {
  const files = { 'a.md': lab('mode: raft\nnodes: 3\nseed: 5', FAILOVER) }
  const alone = await run(folderWith(files), 'a.md', '--simulated', '--repeat', '3')
  const together = await run(folderWith(files), 'a.md', '--simulated', '--repeat', '3', '--jobs', '2', '--folder', '.')
  expect([alone.code, together.code]).toEqual([0, 0])
  expect(hashesOf(together)).toEqual(hashesOf(alone))
  expect(new Set(Object.values(hashesOf(alone))).size).toBe(3)
})

test("--repeat finds the guide's rare failure, and the printed command and --failed repeat it", { tags: 'deep' }, async () => {
  const folder = folderWith({ 'rare.md': RARE })
  const all = await run(folder, 'rare.md', '--simulated', '--repeat', '12')
  const failed = all.suites.filter(({ status }) => status === 'failed')
  expect(all.code).toBe(1)
  expect(failed.length).toBeLessThan(12)
  expect(hashesOf(await run(folder, '--failed'))).toEqual(hashesOf({ suites: failed }))
  const last = failed.at(-1)
  const again = await run(folder, ...last.reproduce.split(' run ')[1].split(' '))
  expect(again.code).toBe(1)
  expect(again.suites.map(({ simulated }) => simulated)).toEqual([last.simulated])
})

test('--failed keeps each seed with its timing when one seed has failed with several', { tags: 'deep' }, async () => {
  const folder = folderWith({ 'a.md': lab('mode: raft\nnodes: 1', '> get a\nwrong') })
  const pairsOf = ({ suites }) => suites.map(({ seed, simulated }) => `${seed}/${simulated.timing}`)
  await run(folder, 'a.md', '--simulated', '--repeat', '2')
  const record = join(folder, '.splitbrain/failed.json')
  const [failure] = JSON.parse(readFileSync(record, 'utf8')).failed
  writeFileSync(record, JSON.stringify({ failed: [{ ...failure, seeds: ['1', '1', '2'], timings: [1, 3, 4] }] }))
  await run(folder, '--failed')
  expect(pairsOf(await run(folder, '--failed'))).toEqual(['1/1', '1/3', '2/4'])
})

test('load set needs a running load, and a saved session repeats it', { tags: 'deep' }, async () => {
  const commands = ['load start rate=1/s', 'load set rate=50/s', 'expect acked >= 40 within 20s', 'load stop', 'save saved.md']
  const folder = folderWith({ 'stopped.md': lab('mode: jobs', '> load start\n> load stop\n> load set rate=50/s') })
  expect((await run(folder, 'stopped.md', '--simulated')).code).toBe(1)
  expect((await runBuilt(['--mode', 'jobs'], commands.join('\n'), folder)).code).toBe(0)
  expect((await run(folder, 'saved.md', '--simulated')).code).toBe(0)
})

test('the timing after the greatest is 0, so that each can be repeated', async () => {
  const { suites } = await run(folderWith({ 'a.md': lab('mode: raft', '> put a 1') }), 'a.md', '--timing', '999999999999', '--repeat', '2')
  expect(suites.map(({ simulated }) => simulated.timing)).toEqual([999_999_999_999, 0])
})

test('a stale read fails the check of a lab that asks to be simulated', async () => {
  const commands = '> put a 1 w=3\n> partition n1 n2 | n3\n> put a 2 via=n1\n> get a via=n3\n1\n> check linearizable\nlinearizable: valid'
  const { code, suites } = await run(folderWith({ 'a.md': lab('mode: dynamo\nnodes: 3\nw: 2\nr: 1\nsimulated: true', commands) }), 'a.md')
  expect(code).toBe(1)
  expect(suites[0].simulated.timing).toBe(1)
  expect(suites[0].cases[0].commands.map(({ passed }) => passed)).toEqual([true, true, true, true, false])
})

test.each(['register.ts', ...deepOnly('gossip/object-role.ts')])("a user's protocol repeats: %s", async (file) => {
  const folder = folderWith({
    'a.md': lab(`mode: ${join(ROOT, 'examples', file)}`, '> load start\n> wait 1s\n> load stop\n> expect acked > 0'),
  })
  const [first, second] = [await run(folder, 'a.md', '--timing', '7'), await run(folder, 'a.md', '--timing', '7')]
  expect(first.suites[0].status).toBe('passed')
  expect(hashesOf(second)).toEqual(hashesOf(first))
})

test.each([
  ...deepOnly(['a long loop passes', 'for (let i = 0; i < 100_000; i++) {}', 0]),
  ['an endless loop fails', "while (op.f === 'put') {}", 1],
])("in a user's handler, %s", async (_name, loop, expected) => {
  const protocol = readFileSync(join(ROOT, 'examples/register.ts'), 'utf8').replace('me.reply(', `${loop}\nme.reply(`)
  const { code } = await run(
    folderWith({ 'a.ts': protocol, 'a.md': lab('mode: ./a.ts\nchecks: none', '> put a 1') }),
    'a.md',
    '--simulated',
  )
  expect(code).toBe(expected)
})

test.each([
  ['30 s', "const text = 'x'.repeat(1e6)\nwhile (op.f === 'put') JSON.stringify(text)"],
  ['2 GB', "const all = []\nwhile (op.f === 'put') all.push(new Uint8Array(200_000).fill(1))"],
])('a computation that takes over %s leaves no verdict', { tags: 'deep', timeout: 120_000 }, async (limit, loop) => {
  const protocol = readFileSync(join(ROOT, 'examples/register.ts'), 'utf8').replace('me.reply(', `${loop}\nme.reply(`)
  const { code, suites } = await run(folderWith({ 'a.ts': protocol, 'a.md': lab('mode: ./a.ts', '> put a 1') }), 'a.md', '--simulated')
  expect(code).toBe(4)
  expect(suites[0].checks).toMatchObject([{ name: 'simulation', verdict: 'unknown', why: expect.stringContaining(limit) }])
})

test('a lab of real servers is refused by name, and skipped in a folder', async () => {
  const folder = folderWith({ 'labs/etcd.md': lab('mode: etcd', '> put a 1'), 'labs/raft.md': lab('mode: raft', '> put a 1') })
  expect(await runBuilt(['run', 'labs/etcd.md', '--simulated'], '', folder)).toMatchObject(refusal('cannot be simulated'))
  const { suites } = await run(folder, './labs', '--simulated')
  expect(Object.fromEntries(suites.map(({ mode, status }) => [mode, status]))).toEqual({ etcd: 'skipped', raft: 'passed' })
})

test('a part of Node that is not imitated is named, and leaves no verdict', async () => {
  const folder = folderWith({ 'a.md': lab('mode: jobs', '> job words files=in.txt out=out.txt'), 'in.txt': 'a b a\n' })
  const { code, suites } = await run(folder, 'a.md', '--simulated')
  expect(code).toBe(4)
  expect(suites[0].checks).toMatchObject([{ name: 'simulation', verdict: 'unknown', why: expect.stringContaining('node:child_process') }])
})

test.each(['metric(cpu-us) < 5', 'not metric(rss-bytes) > 5'])('"expect %s" has no verdict, since nothing measures it', async (claim) => {
  const { code } = await run(
    folderWith({ 'a.md': lab('mode: raft\nnodes: 1', `> put a 1\n> expect ${claim} within 100ms`) }),
    'a.md',
    '--simulated',
  )
  expect(code).toBe(4)
})

test('ctrl-C ends a busy run', async () => {
  const folder = folderWith({ 'a.md': lab('mode: raft\nlimit: 60m', '> load start rate=max\n> wait 50m') })
  const child = start(process.execPath, [COMMAND, 'run', 'a.md', '--simulated', '--reporter', 'verbose'], { cwd: folder })
  let out = ''
  child.stdout.on('data', (chunk) => {
    out += chunk
  })
  await eventually(() => expect(out).toContain('wait 50m'))
  child.kill('SIGINT')
  expect((await child.result).exitCode).toBe(130)
})

test('the prompt runs simulated, and a later run resumes its data', async () => {
  const folder = freshFolder()
  expect((await runBuilt(['--simulated'], 'put city Oslo\n', folder)).code).toBe(0)
  const resumed = await runBuilt(['--simulated', '--resume', 'latest'], 'get city\n', folder)
  expect(resumed.out.split('\n')).toContain('Oslo')
})

test('a simulated session writes its report, refuses real servers, and goes on', async () => {
  const folder = folderWith({ 'etcd.md': lab('mode: etcd', '> put a 1') })
  const { out } = await runBuilt(['--timing', '7'], 'put a Oslo\nreport\nreset mode=redis\nrun etcd.md\nget a\nsave s.md\n', folder)
  expect(existsSync(join(folder, /\S+report\.html/.exec(out)[0]))).toBe(true)
  expect(out.split('\n')).toContain('Oslo')
  expect(out).toContain('run s.md --simulated --timing 7')
})

test('a check of the key that has judged nothing of a wrong solution gives it no points, and leaves it to the teacher', {
  tags: 'deep',
}, async () => {
  const paper = (solution) =>
    `${lab('mode: raft\nnodes: 3\nchecks: none\nsimulated: true', '> put a 1')}\`\`\`lab todo a\n> put a 2\n${solution}\n\`\`\`\n\`\`\`lab check a points=2\n> expect unserved-ops = 0\n\`\`\`\n`
  const folder = folderWith({
    'key.md': paper('> kill follower\n> put a 3'),
    'class/ada.md': paper('> kill follower\n> put a 3'),
    'class/bob.md': paper('> kill all'),
  })
  const { code } = await runBuilt(['mark', 'class', '--key', 'key.md', '--csv', 'marks.csv'], '', folder)
  expect(code).toBe(3)
  expect(readFileSync(join(folder, 'marks.csv'), 'utf8')).toMatch(/^ada,a,2,2,.*\r\nbob,a,,2,.*unserved-ops.*not marked/m)
})

test('marking a class twice gives the same table', { tags: 'deep' }, async () => {
  const paper = (solution) =>
    `---\nmode: raft\nnodes: 3\nchecks: none\nsimulated: true\n---\n# Key\n\`\`\`lab todo stop\n${solution}\n\`\`\`\n\`\`\`lab check stop points=2\n> expect unhealthy within 5s\n\`\`\`\n`
  const right = paper('> kill leader\n> kill follower')
  const folder = folderWith({ 'key.md': right, 'class/ada.md': right, 'class/bob.md': paper('> kill follower') })
  const tables = []
  for (const jobs of ['1', '2']) {
    await runBuilt(['mark', 'class', '--key', 'key.md', '--csv', `${jobs}.csv`, '--jobs', jobs], '', folder)
    tables.push(readFileSync(join(folder, `${jobs}.csv`), 'utf8'))
  }
  expect(tables[1]).toBe(tables[0])
  expect(tables[0]).toMatch(/^ada,.*stop,2,2.*\n^bob,.*stop,0,2/ms)
  const runs = join(folder, '.splitbrain/runs')
  const kept = readdirSync(runs).filter((name) => /^\d/.test(name))
  expect(JSON.parse(readFileSync(join(runs, kept[0], 'result.json'), 'utf8'))).toHaveProperty('simulated.timing')
})

test("a stream in a user's protocol ends within its step, as on real processes", { tags: 'deep' }, async () => {
  const protocol = `
    import { PassThrough } from 'node:stream'
    import { protocol } from 'splitbrain/protocol'
    const p = protocol()
    const request = () => new Promise((resolve) => new PassThrough().on('end', () => resolve(7)).resume().end())
    const n = p.objectRole({}, { create: () => ({}), receive() {}, request })
    export default p.define({ roles: { n }, operations: { drain: {} }, workload: () => ({ f: 'drain' }) })`
  const folder = folderWith({ 'p.mjs': protocol, 'a.md': lab('mode: ./p.mjs\nnodes: 1\nchecks: none', '> drain\n7') })
  expect((await run(folder, 'a.md', '--simulated')).suites[0].status).toBe('passed')
})
