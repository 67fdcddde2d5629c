import { describe, expect, it } from 'vitest'
import { openLoop } from './event-loop-harness.ts'
import { itMatchesNode } from './same-as-node.ts'

const LOCAL = `const { AsyncLocalStorage, AsyncResource } = require('async_hooks')
  const local = new AsyncLocalStorage(), store = () => local.getStore() ?? null;`

describe('AsyncLocalStorage in an object role', () => {
  itMatchesNode([
    [
      'callbacks',
      `${LOCAL} const once = (callback) => { const timer = setInterval(() => { clearInterval(timer); callback() }, 1) }
      const defers = [setTimeout, setImmediate, process.nextTick, queueMicrotask, once, (callback) => Promise.resolve().then(callback)]
      const seen = defers.map((defer, at) => new Promise((done) => local.run(at, () => defer(() => done(store())))))
      return [await Promise.all(seen), store()]`,
    ],
    [
      'interleaved async functions',
      `${LOCAL} const shared = sleep(3)
      async function* stores() { await null; yield store() }
      const work = async () => {
        const seen = []
        for (const wait of [() => null, () => shared, () => require('timers/promises').setTimeout(1), () => Promise.reject().catch(() => {}),
          () => ({ then: (wake) => { seen.push(store()); setTimeout(wake, 1) } })]) { await wait(); seen.push(store()) }
        for await (const one of stores()) seen.push(one)
        return seen
      }
      return Promise.all([local.run('a', work), local.run('b', work), work()])`,
    ],
    [
      'nesting, exit and errors',
      `${LOCAL} const other = new AsyncLocalStorage()
      return local.run(1, () => other.run(2, async (argument) => {
        try { local.run(3, () => { throw 0 }) } catch {}
        return [argument, store(), local.exit(store), await local.run(4, async () => { await sleep(1); return [store(), other.getStore()] }), store()]
      }, 5))`,
    ],
    [
      'enterWith and disable',
      `${LOCAL} const seen = []
      setTimeout(() => { local.enterWith(1); setTimeout(() => seen.push(store()), 1) }, 1)
      setTimeout(() => seen.push(store()), 1)
      while (seen.length < 2) await sleep(1)
      return [seen, store(), local.run(2, () => { local.disable(); return store() })]`,
    ],
    [
      'bind, snapshot and AsyncResource',
      `${LOCAL} class Query extends AsyncResource { constructor() { super('Query') } }
      const [bound, snapshot, query, method, emitter] = local.run(1, () => [AsyncLocalStorage.bind(store), AsyncLocalStorage.snapshot(),
        new Query(), AsyncResource.bind(function (a) { return [this.b, a, store()] }), new (require('events').EventEmitterAsyncResource)({ name: 'e' })])
      await sleep(1)
      let heard
      emitter.on('a', () => { heard = store() })
      return local.run(2, () => [bound(), snapshot((a) => [a, store()], 3), query.runInAsyncScope(store), query.bind(store)(),
        method.call({ b: 4 }, 5), method.length, emitter.emit('a'), heard, store()])`,
    ],
    [
      'streams and abort signals',
      `${LOCAL} const keepAlive = setInterval(() => {}, 1000)
      const seen = await Promise.all([
        new Promise((done) => local.run(1, () => require('stream').Readable.from(['a']).on('end', () => done(store())).resume())),
        new Promise((done) => local.run(2, () => AbortSignal.timeout(1).addEventListener('abort', () => done(store())))),
      ])
      clearInterval(keepAlive)
      return seen`,
    ],
  ])

  it('keeps no store for the next step, even after an error', () => {
    const { run } = openLoop()
    run("globalThis.local = new (require('async_hooks').AsyncLocalStorage)(); local.enterWith(1); queueMicrotask(() => local.enterWith(2))")
    expect(run('local.getStore()')).toBeUndefined()
    expect(() => run('local.enterWith(3); throw new RangeError()')).toThrow()
    expect(run('local.getStore()')).toBeUndefined()
  })
})
