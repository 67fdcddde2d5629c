/** State outside the node is refused, or else private to one incarnation of one process, as on real processes. */
import { describe, expect, it } from 'vitest'
import { enginesFor } from './engines.ts'

/** Two nodes without clients. `top` is line 2, `start` line 5, and `tick`, a timer that fires three times, line 6. */
const twoNodes = (top: string, start: string, tick = ''): string => `import { protocol } from 'splitbrain/protocol'
${top}
const p = protocol()
const node = p.role({ memory: { ticks: 0, vote: { term: 1 }, table: {} } }, { start(me) { me.after('tick', 10)
${start}
}, timers: { tick(me) { if (++me.memory.ticks < 3) me.after('tick', 10); ${tick} } } })
export default p.define({ roles: { n: node }, nodes: 2, operations: [], explore: { crashes: 0, timers: 3 } })
`

const PACKAGES = {
  'node_modules/cjs/index.js': "let n = require('./first.json'); exports.next = () => ++n; exports.drawn = Math.random() + Date.now()",
  'node_modules/cjs/first.json': '0',
  'node_modules/esm/package.json': '{ "type": "module", "sideEffects": false, "exports": { "./*": { "import": "./lib/*.js" } } }',
  'node_modules/esm/lib/index.js': "export { next } from './next.js'\nexport { unused } from './unused.js'",
  'node_modules/esm/lib/next.js': "import cjs from 'cjs'; export const next = () => cjs.next()",
  'node_modules/esm/lib/unused.js': "export const unused = 1; throw new Error('nobody imports this')",
  'node_modules/on-global/index.js': 'exports.next = () => (globalThis.count = (globalThis.count ?? 0) + 1)',
  'node_modules/cache/index.js': 'const known = new Map(); exports.twice = (n) => known.get(n) ?? known.set(n, 2 * n).get(n)',
}
const load = (top: string, start: string, tick?: string) => enginesFor({ 'a.ts': twoNodes(top, start, tick), ...PACKAGES })

describe('sim and explore refuse', () => {
  it.each([
    ['class C { #n = 0; next() { return ++this.#n } }; const c = new C()', 'c.next()', 'a.ts:2: .*#n is a variable outside the node'],
    ['class C { static #n = 0; static next() { C.#n += 1 } }', 'C.next()', 'a.ts:2: .*#n is a variable outside the node'],
    ['class C { #all = [[]]; add() { this.#all[0].push(1) } }; const c = new C()', 'c.add()', 'a.ts:2: .*a variable outside the node'],
    ['const ids = (function* () { yield 1 })()', 'ids.next()', 'a.ts:5: .*a Generator outside the node'],
    ['const next = ((n) => () => ++n)(0)', 'next()', 'a.ts:2: .*n is a variable outside the node'],
    ['const all = []; for (let n = 0; all.length < 1; ) all.push(() => n++)', 'all[0]()', 'n is a variable outside the node'],
    ['let done = false', 'if (!done) done = true', 'done is a variable outside the node'],
    ['', 'JSON.count ??= 1', 'JSON.count is a variable outside the node'],
    ['', 'Object.assign(String.prototype, { count: 1 })', 'String.prototype.count is a variable outside the node'],
    ['', 'import.meta.count ??= 1', 'a.ts:5: .*a variable outside the node'],
    ['', 'console.count.n ??= 1', 'a.ts:5: .*a variable outside the node'],
    ['', 'Math.max.count ??= 1', 'max.count is a variable outside the node'],
    ['', 'TextEncoder.count ??= 1', 'TextEncoder.count is a variable outside the node'],
    ["import { EventEmitter } from 'node:events'", 'EventEmitter.count ??= 1', 'events.count is a variable outside the node'],
    ['async function later(me) { await null; me.memory.ticks++ }', 'void later(me)', 'a.ts:2: .*waits for a promise'],
    ['', 'Promise.resolve().then(() => me.memory.ticks++)', 'a.ts:5: .*waits for a promise'],
    ["const check = async (me) => me.assert(false, 'no')", 'check(me)', 'a.ts:2: .*unhandled rejection'],
    ["const ask = (me) => me.send('n1', { type: 'request' })", '', 'a.ts:2: "request" cannot be the type of a message'],
  ])('%s %s', async (top, start, why) => {
    const { sim, explore } = await load(top, start)
    for (const seed of [1, 2]) expect(sim(seed).outcome).toMatch(new RegExp(`^mistake: .*${why}`))
    expect(await explore()).toMatchObject({ code: 1, text: expect.stringMatching(why) })
    expect(['count' in JSON, 'count' in String.prototype]).toEqual([false, false])
  })
})

it('a file may replace console.log while it loads', async () => {
  const { explore } = await load('console.log = () => {}', "console.log('started')")
  expect(await explore()).toMatchObject({ code: 0 })
})

describe('state that no guard sees', () => {
  it.each([
    "import { next } from 'cjs'",
    "import { next } from 'esm/index'",
    "import { next } from 'on-global'",
    "const word = /a/g; const next = () => (word.test('aaaaaaaa'), word.lastIndex)",
    'const cells = new Uint8Array(1); const next = () => ++cells[0]',
    'const when = new Date(0); const next = () => when.setTime(when.getTime() + 1)',
    'const key = {}, counts = new WeakMap([[key, { n: 0 }]]); const next = () => ++counts.get(key).n',
    'const next = [].push.bind([], 0)',
    'const next = () => (require.main.count = (require.main.count ?? 0) + 1)',
    'class C { next() { return ++C.prototype.n } }; C.prototype.n = 0; const next = () => new C().next()',
  ])('belongs to one incarnation, and gets no pass from explore: %s', async (top) => {
    const { sim, explore } = await load(top, "me.assert(next() === 1, 'first')", "me.assert(next() === me.memory.ticks + 1, 'own')")
    const runs = [1, 2].map((seed) => sim(seed))
    expect(runs.map(({ outcome }) => outcome)).toEqual(['valid', 'valid'])
    expect(runs.some(({ stats }) => stats.crashes > 0)).toBe(true)
    expect(await explore()).toMatchObject({ code: 1, text: expect.stringContaining('gave different results for the same state and event') })
  })

  it('gets no pass from explore if it matters only after many calls', async () => {
    const { explore } = await load("import { next } from 'cjs'", '', "me.assert(next() < 200, 'early')")
    expect(await explore()).toMatchObject({ code: 1, text: expect.stringContaining('Look at the package cjs') })
  })

  it('is allowed in a cache, and explore names its assumption', async () => {
    const { sim, explore } = await load("import { twice } from 'cache'", "me.assert(twice(2) === 4, 'twice')")
    expect(sim(1).outcome).toBe('valid')
    expect(await explore()).toMatchObject({ code: 0, text: expect.stringContaining('assumes that the package cache keeps no state') })
  })
})

describe('a file in sloppy mode', () => {
  const withFile = (text: string, start: string, tick?: string) =>
    enginesFor({ 'a.ts': twoNodes("import { next } from './old.cjs'", start, tick), 'old.cjs': text })

  it.each([
    'state.n++',
    "state['n'] = 1",
    'delete state.n',
    '({ a: state.n } = { a: 1 })',
    'for (state.n in { a: 1 });',
    'Object.create(state).n = 1',
    'exports.count = 1',
    'leak = state.n = 1',
  ])('cannot change a value outside the node without notice: %s', async (change) => {
    const { sim } = await withFile(`var state = { n: 0 }\nexports.next = function () { ${change} }`, 'next()')
    expect(sim(1).outcome).toMatch(/^mistake: old\.cjs:2: .*a variable outside the node/)
  })

  it.each([
    'count = 0; exports.next = function () { return ++count }',
    'function add() { return this.count = (this.count || 0) + 1 }; exports.next = function () { return add() }',
  ])('keeps a global within one incarnation, and gets no pass from explore: %s', async (text) => {
    const { sim, explore } = await withFile(text, "me.assert(next() === 1, 'first')", "me.assert(next() === me.memory.ticks + 1, 'own')")
    const runs = [1, 2].map((seed) => sim(seed))
    expect(runs.map(({ outcome }) => outcome)).toEqual(['valid', 'valid'])
    expect(runs.some(({ stats }) => stats.crashes > 0)).toBe(true)
    expect(await explore()).toMatchObject({ code: 1 })
    expect('count' in globalThis).toBe(false)
  })
})

it('what a package draws as it loads is the same in each run, and differs between processes', async () => {
  const printed = async (): Promise<string[]> =>
    (await load("import { drawn } from 'cjs'", 'console.log(drawn)')).sim(1, true).rows.flatMap((row) => /prints .*/.exec(row) ?? [])
  const first = await printed()
  expect(new Set(first).size).toBe(2)
  expect(await printed()).toEqual(first)
})

it('a trace shows the removal of a key that objects also inherit', async () => {
  const { sim } = await load('', "me.memory.table['constructor'] = 1", "delete me.memory.table['constructor']")
  expect(sim(1, true).rows.join('\n')).toContain('memory.table.constructor: 1 → absent')
})

it('a file of constants and functions is proved to need no instances', async () => {
  const { program, explore } = await load(
    "const add = (a) => (b) => a + b, next = add(1), NAMES = new Map([[1, ['a']]]), { max } = Math",
    '',
  )
  expect(program.file?.unproven).toBeNull()
  expect((await explore()).text).not.toContain('assumes')
})
