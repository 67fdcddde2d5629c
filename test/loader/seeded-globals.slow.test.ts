/** JavaScript's clocks and random functions are those of the running process, in a user's file and in its packages. */
import { expect, it } from 'vitest'
import { seededCrypto } from '../../src/loader/seeded-crypto.ts'
import { seededRandom } from '../../src/protocol/random.ts'
import { enginesFor } from './engines.ts'

const PACKAGES = {
  'node_modules/dice/index.js': "module.exports = { random: Math.random, now: Date.now, web: require('crypto').webcrypto }",
  'node_modules/waits/package.json': '{ "type": "module", "main": "index.js" }',
  'node_modules/waits/index.js': 'await 0; export const { random } = Math',
  'node_modules/tags/index.js': `exports.tag = (value) => {
    Object.defineProperty(Function, 'tag', { value })
    Reflect.defineProperty(Date, 'tag', { value })
    Object.defineProperties(Int16Array, { tag: { value } })
  }`,
}

const load = (top: string, start: string, tick = '', more = 'operations: []') =>
  enginesFor({
    ...PACKAGES,
    'a.ts': `import { protocol } from 'splitbrain/protocol'
${top}
const p = protocol()
const node = p.role({ memory: { id: '' } }, {
  start(me) { me.after('tick', 10); ${start} }, timers: { tick(me) { ${tick} } }, request(me, op) { console.log(op.value); me.ok(op) } })
export default p.define({ roles: { n: node }, nodes: 2, explore: { crashes: 0, timers: 2 }, ${more} })`,
  })

const printed = ({ rows }: { rows: string[] }): string[] => rows.flatMap((row) => /prints .*/.exec(row) ?? [])

it.each([
  ["import { randomUUID } from 'node:crypto'", 'randomUUID()'],
  ["import { random } from 'dice'", 'random()'],
  ["import { random } from 'waits'", 'random()'],
  ["import { web } from 'dice'", 'web.getRandomValues(new Uint32Array(2))'],
])('ids follow the seed and do not collide: %s', async (top, draw) => {
  const rule = 'operations: [], always: { unique: (w) => { const [a, b] = w.all(); return !a?.memory.id || a.memory.id !== b?.memory.id } }'
  const { sim, explore } = await load(top, `me.memory.id = String(${draw}); console.log(me.memory.id)`, '', rule)
  const first = sim(1, true)
  expect(first.outcome).toBe('valid')
  expect(printed(sim(2, true))[0]).not.toBe(printed(first)[0])
  expect(sim(1, true).rows).toEqual(first.rows)
  expect(await explore()).toMatchObject({ code: 0, text: expect.stringContaining('only one value was tried') })
})

it("explore branches on a file's own Math.random", async () => {
  const { explore } = await load('', "me.assert(Math.random() < 0.9999, 'unlucky')")
  expect(await explore()).toMatchObject({ code: 1, text: expect.stringContaining('unlucky') })
})

it("the clocks are the node's", async () => {
  const tick = `for (const wall of [Date.now(), +new Date(), now()]) me.assert(wall === Math.floor(me.wall), 'wall')
    const [s, ns] = process.hrtime()
    for (const ms of [performance.now(), process.uptime() * 1e3, s * 1e3 + ns / 1e6]) me.assert(Math.abs(ms - me.now) < 1e-3, 'now')`
  const { sim, explore } = await load("import { now } from 'dice'", '', tick)
  expect(sim(1).outcome).toBe('valid')
  expect(await explore()).toMatchObject({ code: 0 })
})

it('a package may draw in a rule, and gets new numbers in each call of the workload', async () => {
  const more = `operations: ['put'], checks: [], always: { draws: () => random() < now() },
    workload: () => ({ f: 'put', key: 'k', value: String(random()) })`
  const run = (await load("import { now, random } from 'dice'", '', '', more)).sim(1, true)
  expect(run.outcome).toBe('valid')
  expect(new Set(printed(run)).size).toBeGreaterThan(2)
})

it('a tag on a built-in object belongs to one incarnation', async () => {
  const tagsAre = (value: string): string => `me.assert([Function, Date, Int16Array].every((one) => one.tag === ${value}), 'own tags')`
  const { sim } = await load("import { tag } from 'tags'", `${tagsAre('undefined')}; tag(me.id)`, tagsAre('me.id'))
  expect([1, 2].map((seed) => sim(seed).outcome)).toEqual(['valid', 'valid'])
  expect([Function, Date, Int16Array].filter((one) => 'tag' in one)).toEqual([])
})

it("the crypto functions take Node's arguments", () => {
  const { randomFillSync, randomInt, randomUUID } = seededCrypto(seededRandom(1).next, setImmediate)
  expect([...randomFillSync(new Uint32Array(4), 1, 2)].map(Boolean)).toEqual([false, true, true, false])
  expect(() => randomFillSync(Buffer.alloc(2), 1, 2)).toThrow(RangeError)
  expect(new Set(Array.from({ length: 50 }, () => randomInt(-1, 2)))).toEqual(new Set([-1, 0, 1]))
  expect(() => randomInt(0)).toThrow(RangeError)
  expect(randomUUID()).toMatch(/^\w{8}-\w{4}-4\w{3}-[89ab]\w{3}-\w{12}$/)
})
