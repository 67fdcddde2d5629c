/** Tests object roles through the built command: in the simulator and on real processes. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, type Ran, runBuilt } from '../built-cli-runner.ts'

const STORE = `import { setTimeout as sleep } from 'node:timers/promises'
import { protocol } from 'splitbrain/protocol'
const p = protocol()
let starts = 0
class Store {
  constructor(saved) { this.values = new Map(Object.entries(saved)) }
}
const server = p.objectRole({ disk: { saved: {} }, memory: { size: 0 } }, {
  async create(me) {
    me.assert(++starts === 1, 'a crash loses the state of modules')
    me.send(me.id, { type: 'start' })
    await sleep(20)
    return new Store(me.bug('forget') ? {} : me.disk.saved)
  },
  receive(store, message, from, me) {
    me.assert(store instanceof Store, 'messages wait for create')
  },
  async request(store, op, me) {
    await sleep(2)
    if (op.key === 'locked') return me.fail(op, 'refused')
    if (op.f === 'get') return store.values.get(op.key)
    if (me.bug('reject')) throw new RangeError('full')
    store.values.set(op.key, op.value)
    me.disk.saved[op.key] = op.value
  },
  show: (store) => ({ size: store.values.size }),
})
export default p.define({ roles: { n1: server }, bugs: ['forget', 'reject'] })
`

function folderWith(source: string): string {
  const dir = freshFolder()
  writeFileSync(join(dir, 'store.js'), source)
  return dir
}

function run(command: string, dir = folderWith(STORE)): Promise<Ran> {
  return runBuilt([...command.split(' '), '--mode', './store.js'], '', dir)
}

test('an async class passes if it restarts from its disk, and fails if it does not', async () => {
  expect(await run('sim --seeds 1..5 --jobs 1')).toMatchObject({ code: 0, out: expect.stringContaining('5 valid') })
  expect(await run('sim --seeds 1..5 --jobs 1 --bug forget')).toMatchObject({ code: 1, out: expect.stringContaining('"linearizable"') })
})

test('a rejection after an await is a finding at the step of its timer', async () => {
  const { code, out } = await run('sim --seeds 1 --bug reject')
  expect(out).toMatch(/store\.js:22: in n1, timer \S+: RangeError: full/)
  expect(code).toBe(1)
})

test('a shrunk failure replays from its schedule, and opens in the debugger', { tags: ['deep'] }, async () => {
  const { out, dir } = await run('sim --seeds 1 --bug reject --minimise --save full.schedule')
  expect(out).toMatch(/; \d of \d+ steps left/)
  expect(await runBuilt(['run', 'full.schedule'], '', dir)).toMatchObject({ code: 1, out: expect.stringContaining('RangeError') })
  expect((await runBuilt(['debug', 'full.schedule'], '', dir)).out).toContain('fires the timer sleep')
})

test('a wrong result of an async request is reported at that handler', async () => {
  const { out } = await run('sim --seeds 1', folderWith(STORE.replace('store.values.get(op.key)', 'store.values')))
  expect(out).toContain('store.js:18: in n1, handler request: the result.value is a Map')
})

test('a run that does not replay is not valid, even if only the shown state differs', async () => {
  // Node's own functions are shared by all realms, so a property of one outlives a run.
  const source = STORE.replace('size: store.values.size', 'size: (URL.canParse.calls = (URL.canParse.calls ?? 0) + 1)')
  const folder = folderWith(source)
  const { code, out } = await run('sim --seeds 1', folder)
  expect(out).toContain('not deterministic: a second run of this seed first differs when n1 handles the timer')
  expect(code).toBe(1)
  await runBuilt(['debug', '--mode', './store.js'], 'next 1\nsave first', folder)
  const replayed = await runBuilt(['run', 'first.schedule'], '', folder)
  expect(replayed).toMatchObject({ code: 1, out: expect.stringContaining('not deterministic') })
})

test('explore refuses an object role', async () => {
  const { code, out, err } = await run('explore')
  expect(out + err).toContain('has an object role, whose state "explore" cannot copy')
  expect(code).toBe(2)
})

test('the same file runs on real processes, and survives a kill', async () => {
  const script = ['expect healthy within 30s', 'put city Oslo timeout=10s', 'kill n1', 'restart n1', 'expect size(n1) = 1 within 30s']
  const input = [...script, 'get city timeout=10s', 'put locked 1 timeout=10s', ''].join('\n')
  const { out } = await runBuilt(['--mode', './store.js'], input, folderWith(STORE))
  expect(out).toMatch(/^Oslo$/m)
  expect(out).toContain('refused')
})
