/** Tests that `sim --for` keeps the schedule of a finding without being asked to. */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { COMMAND, freshFolder, runBuilt } from '../built-cli-runner.ts'

const SEARCH = 'sim --mode ./counter.js --for 1m --seeds 1 --jobs 1'.split(' ')

/** A plain seed breaks the rule. With a high limit, the shrinking takes long. */
function project(limit: number): string {
  const folder = freshFolder()
  const source = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const node = p.role({ disk: { count: 0 } }, { request(me, op) { me.disk.count++; me.ok(op) } })
export default p.define({
  roles: { n: node }, operations: ['ask'], always: { few: (w) => w.all(node).every(({ disk }) => disk.count < ${limit}) },
})`
  writeFileSync(join(folder, 'counter.js'), source)
  return folder
}

async function runHint(output: string, command: RegExp, folder: string): Promise<number | null> {
  const [line] = command.exec(output) ?? expect.unreachable(output)
  return (await runBuilt(line.split(' '), '', folder)).code
}

test('a shard with --json keeps its finding, and prunes other runs before earlier findings', async () => {
  const folder = project(2)
  const runs = join(folder, '.splitbrain', 'runs')
  for (let year = 1970; year < 2000; year++) mkdirSync(join(runs, String(year)), { recursive: true })
  writeFileSync(join(runs, '1970', 'run.schedule'), '')
  const { code, out, err } = await runBuilt([...SEARCH, '--shard', '2/2', '--json', '-'], '', folder)
  expect([code, JSON.parse(out).search]).toMatchObject([1, { rule: 'few', runs: 0 }])
  expect(readdirSync(runs)).toHaveLength(21)
  expect(readdirSync(runs)).toContain('1970')
  expect(existsSync(join(folder, '.splitbrain', 'latest'))).toBe(false)
  expect(await runHint(err, /debug \S+schedule/, folder)).toBe(1)
  await runHint(err, /sim --schedule .*/, folder)
  expect((await runBuilt(['run', 'FILE.schedule'], '', folder)).code).toBe(1)
})

test('ctrl-c during the shrinking keeps the shortest run so far', async () => {
  const cwd = project(25)
  const child = execa(process.execPath, [COMMAND, ...SEARCH, '--json', '-'], { cwd, reject: false })
  // The report is printed between the search and the shrinking.
  child.stdout.once('data', () => child.kill('SIGINT'))
  const { exitCode, stderr } = await child
  expect(exitCode).toBe(130)
  expect(await runHint(stderr, /debug \S+schedule/, cwd)).toBe(1)
})

test('a folder that cannot be written does not hide the finding', async () => {
  const folder = project(2)
  writeFileSync(join(folder, '.splitbrain'), '')
  const { code, out } = await runBuilt(SEARCH, '', folder)
  expect(code).toBe(1)
  expect(await runHint(out, /sim --mode .*--minimise/, folder)).toBe(1)
})

test('a seed whose schedule does not repeat its violation is kept whole', async () => {
  // Only the trailing load of a seed spares the old clients a final write, which repairs the damage of the new client.
  const source = `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const node = p.role({ disk: { last: '' } }, { request(me, op) { me.disk.last = op.client; me.ok(op) } })
export default p.define({
  roles: { n: node }, nodes: 1, operations: ['ask'], faults: { crash: false, loss: false, partition: false, pause: false },
  atEnd: { old: (w) => w.all(node).every(({ disk }) => disk.last !== 'c90') },
})`
  const folder = freshFolder()
  writeFileSync(join(folder, 'counter.js'), source)
  const { code, out } = await runBuilt(SEARCH, '', folder)
  expect(code).toBe(1)
  expect(await runHint(out, /debug \S+schedule/, folder)).toBe(0)
})
