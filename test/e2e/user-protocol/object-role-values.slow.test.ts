/** Tests that an object role's async context and received values behave as in Node, in the simulator and on real processes. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const STORE = `import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { protocol } from 'splitbrain/protocol'
const p = protocol()
const local = new AsyncLocalStorage()
const hello = () => ({ type: 'hello', list: [{ a: [1] }], bytes: Buffer.from('a') })
const server = p.objectRole({ disk: { saved: {}, hello: hello() } }, {
  create(me) {
    me.send(me.nodes, hello())
    return {}
  },
  receive(_, message, from, me) {
    assert.deepEqual([message, me.disk.hello], [hello(), me.bug('differs') ? {} : hello()])
    assert.deepEqual([message.list.constructor, me.disk.hello.list.constructor], [Array, Array])
  },
  async request(_, op, me) {
    assert.equal(local.getStore(), undefined)
    assert.equal(op.constructor, Object)
    local.enterWith(op)
    for (const defer of [setTimeout, setImmediate, process.nextTick, queueMicrotask])
      assert.equal(await new Promise((done) => defer(() => done(local.getStore()))), op)
    if (op.f === 'get') return me.disk.saved[op.key]
    me.disk.saved[op.key] = local.getStore().value
  },
})
export default p.define({ roles: { n1: server }, bugs: ['differs'] })
`

function run(args: readonly string[], input = '') {
  const dir = freshFolder()
  writeFileSync(join(dir, 'store.js'), STORE)
  return runBuilt([...args, '--mode', './store.js'], input, dir)
}

test('in the simulator, the assertions hold, and a wrong one fails', async () => {
  expect(await run(['sim', '--seeds', '1..2', '--jobs', '1'])).toMatchObject({ code: 0 })
  expect(await run(['sim', '--seeds', '1', '--bug', 'differs'])).toMatchObject({ code: 1, out: expect.stringContaining('store.js:13') })
})

test('on real processes, the assertions hold', async () => {
  const { code, out } = await run([], 'expect healthy within 30s\nput city Oslo timeout=10s\nget city timeout=10s\n')
  expect(out).toMatch(/^Oslo$/m)
  expect(code).toBe(0)
})
