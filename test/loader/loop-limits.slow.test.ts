/** A loop that reaches a limit is the user's mistake only if it is provably endless. Otherwise the run has no verdict. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { MAX_ITERATIONS } from '../../src/loader/loop-and-sharing-guard.ts'
import { enginesFor } from './engines.ts'

// No proof depends on the size of a limit. The end-to-end test of the same name counts to the real ones.
const REAL_LIMITS = { ...MAX_ITERATIONS }
beforeAll(() => void Object.assign(MAX_ITERATIONS, { handler: 50_000, rule: 500_000 }))
afterAll(() => void Object.assign(MAX_ITERATIONS, REAL_LIMITS))

const ROLES = {
  plain: (body: string) => `p.role({ memory: { ready: false, n: 0 } }, { request() {}, start(me) {\n${body}\n} })`,
  object: (body: string) => `p.objectRole({}, { request: () => null, async create(me) {\n${body}\n} })`,
}

/** The body is on line 4. `N` is above every limit on iterations. */
const enginesOf = (kind: keyof typeof ROLES, body: string, library = '', more = '') =>
  enginesFor({
    'node_modules/lib/index.js': `const N = 1e9; exports.run = ${library || 'null'}`,
    'a.ts': `import { protocol } from 'splitbrain/protocol'; ${library && "import { run } from 'lib'"}
const p = protocol(), N = 1e9, stopAt = (n) => { if (n > N) throw new RangeError('done') }
export default p.define({ roles: { n1: ${ROLES[kind](body)} }, operations: [], ${more} })`,
  })

async function judge(...args: Parameters<typeof enginesOf>): Promise<string> {
  const { outcome, refusal } = (await enginesOf(...args)).sim(1)
  return (refusal === undefined ? outcome : `no verdict: ${refusal.why}`).replace(/(a\.ts:\d+).*/, '$1')
}

const ENDLESS = 'mistake: a.ts:4'
const NO_VERDICT = 'no verdict: a.ts:4'

describe('in a plain role', () => {
  it.each([
    'while (true) Math.abs(1)',
    'outer: for (;;) { for (;;) break; switch (1) { case 1: break } continue outer }',
    'for (let i = 0; i < 10; ) stopAt(i)',
    'let i = 0, sum = 0; const log = [1]; while (i < log.length) sum += log[i]',
    'while (!me.memory.ready) {}',
    'const state = { n: 0, done: false }; do state.n++; while (!state.done)',
    'try { while (true); } catch {}',
    'while (true) try { for (let i = 0; i < N; i++); } catch {}',
    "for (;;) me.send('n1', { type: 'request' + 1 }) }, request1() {",
  ])('%s is endless', async (body) => expect(await judge('plain', body)).toBe(ENDLESS))

  it.each([
    'for (let i = 0; i < N; i++);',
    'try { for (let i = 0; i < N; i++); } catch {}',
    'const last = Date.now(); while (Date.now() <= last);',
    'let i = 0; while (true) if (++i > N) break',
    'let i = 0; outer: for (const _ of [1]) for (;;) if (++i > N) continue outer',
    'let i = 0; try { for (;;) stopAt(i++) } catch (error) { if (!(error instanceof RangeError)) throw error }',
    'let i = 0; const drain = () => { for (;;) stopAt(i++) }; try { drain() } catch {}',
    'let i = 0, done = false; const step = () => { done = ++i > N }; while (!done) step()',
    'let i = 0; const state = { get done() { return ++i > N } }; while (!state.done);',
    'let i = 0; const state = new Proxy({}, { get: () => ++i > N }); while (!state.done);',
    'let i = 0; const state = { done: false, set n(_) { state.done = ++i > N } }; while (!state.done) state.n = 1',
    'let i = 0; const counter = { valueOf: () => i++ }; while (counter < N);',
    'const state = { n: 0 }, same = state; while (state.n < N) same.n++',
    'const once = false; do for (let i = 0; i < N; i++); while (once)',
    'try { for (let i = 0; i < N; i++); } catch { for (;;); }',
    "for (let i = 0; i < N; i++) me.send('n1', { type: 'request' + 1 }) }, request1() {",
  ])('%s may end', async (body) => expect(await judge('plain', body)).toBe(NO_VERDICT))

  it('the text of a function with a catch still runs', async () => {
    expect(await judge('plain', "Function('(' + (() => { try { null.x } catch {} }) + ')()')()")).toBe('valid')
  })

  it('a package may catch the exception that ends a loop', async () => {
    const library = '(work) => { try { work() } catch (error) { if (!(error instanceof RangeError)) throw error } }'
    expect(await judge('plain', 'let i = 0; run(() => { for (;;) stopAt(i++) })', library)).toBe(NO_VERDICT)
  })

  it.each([
    ['for (;;);', 1],
    ['for (let i = 0; i < N; i++);', 4],
  ])('explore ends %s with code %i', async (body, code) => {
    expect(await (await enginesOf('plain', body)).explore()).toMatchObject({ code, text: expect.stringContaining('a.ts:4') })
  })

  it('a long loop in a rule leaves no verdict', async () => {
    expect(await judge('plain', '', '', '\nalways: { slow() { for (let i = 0; i < N; i++); } }')).toBe('no verdict: a.ts:6')
  })
})

describe('in an object role', () => {
  it.each([
    'while (true) await null',
    'const spin = async () => { while (true) Math.abs(1) }; return spin().finally(() => {})',
    'const spin = () => process.nextTick(spin); spin()',
    'async function spin() { await 0; spin() } spin()',
  ])('%s is endless', async (body) => expect(await judge('object', body)).toBe(ENDLESS))

  it.each([
    'for (let i = 0; i < N; i++) await Math.abs(i)',
    'let i = 0; const next = () => (++i < N ? null : new Promise(() => {})); while (true) await next()',
    'let i = 0; const drain = async () => { for (;;) stopAt(i++) }; drain().then(() => {}).catch(() => {})',
    'let i = 0; const drain = async () => { for (;;) stopAt(i++) }; await Promise.allSettled([drain(), drain()])',
    "let i = 0; process.on('uncaughtException', () => {}); process.nextTick(() => { for (;;) stopAt(i++) })",
    'let i = 0; const next = () => ++i < N && process.nextTick(next); next()',
  ])('%s may end', async (body) => expect(await judge('object', body)).toBe(NO_VERDICT))

  it.each([
    ['() => { while (true) Math.abs(1) }', ENDLESS],
    ['() => { for (let i = 0; i < N; i++); }', NO_VERDICT],
    ['() => { let i = 0; const step = () => { if (++i > N) throw 0 }; try { for (;;) step() } catch (e) { if (e) throw e } }', NO_VERDICT],
  ])('a package with %s', async (library, expected) => expect(await judge('object', 'run()', library)).toBe(expected))
})
