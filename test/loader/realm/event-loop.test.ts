import { describe, expect, it } from 'vitest'
import { everyNth } from '../../quick-tier.ts'
import { openLoop } from './event-loop-harness.ts'

describe('errors', () => {
  const PRELUDE = 'const boom = () => { throw new Error("boom") }; const fail = async () => { await 0; boom() };'

  // Vitest fails the run if one of these rejections reaches the host.
  it.each([
    'boom()',
    'fail()',
    'Promise.reject(new Error("boom"))',
    'Promise.resolve(fail())',
    'fail().then(log).finally(log)',
    'new Promise((resolve) => resolve(fail()))',
    'new (class extends Promise {})(boom)',
    'Object.freeze(fail())',
    '{ const late = fail(); setImmediate(() => late.catch(log)) }',
    'queueMicrotask(boom)',
    'process.nextTick(boom)',
    'setImmediate(fail)',
    '{ const c = new AbortController(); c.signal.onabort = boom; c.abort() }',
  ])('fails its own step and no other: %s', (source) => {
    const { run } = openLoop()
    expect(() => run(PRELUDE + source)).toThrow('boom')
    expect(run('1')).toBe(1)
  })

  it.each([
    'fail().catch(log)',
    '(async () => { try { await fail() } catch (error) { log(error) } })()',
    '(async () => { for await (const _ of [fail()]); })().catch(log)',
    '(async function* () { yield fail() })().next().catch(log)',
    'Promise.all([fail(), fail()]).catch(log)',
    'Promise.race([1, fail()]).then(log)',
    'new (class extends Promise {})(boom).catch(log)',
    '{ const early = new Promise(boom); queueMicrotask(() => process.nextTick(() => early.catch(log))) }',
    'require("util").callbackify(fail)(log)',
  ])('accepts a handled rejection: %s', (source) => {
    const { run, logged } = openLoop()
    run(PRELUDE + source)
    expect(logged).toHaveLength(1)
  })

  it('lets Node load its own modules during a step', () => {
    expect(openLoop().loop.run(() => typeof Headers)).toBe('function')
  })

  it('refuses a promise of the host', () => {
    expect(() => openLoop().run('hostAsync()')).toThrow('outside the simulation')
  })

  it.each(
    everyNth(4, [
      'const f = async () => { await 0; f() }; f()',
      'for (;;) try { while (true); } catch {}',
      'const P = Promise; const f = () => { P.resolve().then(f, f) }; f()',
      'const { nextTick } = process; const f = () => nextTick(f); f()',
    ]),
  )('stops endless code at its line: %s', (source) => {
    const expected = { message: expect.stringContaining('does not end'), stack: expect.stringContaining('library.js:2') }
    expect(() => openLoop().run(`\n${source}`)).toThrow(expect.objectContaining(expected))
  })
})

describe('timers and modules', () => {
  it('names a timer after its callback, with the lowest free number', () => {
    const { run, loop } = openLoop()
    run('function beat() {} const first = setTimeout(beat, 5); setTimeout(beat, 7); clearTimeout(+first); setInterval(beat, 9)')
    expect(loop.pendingTimers().map(({ name, atMs }) => `${name} ${atMs}`)).toEqual(['beat-2 7', 'beat 9'])
  })

  it.each<[string, unknown[]]>([
    ['const t = setTimeout(() => log(now()), 10).unref(); setTimeout(() => t.refresh(), 4)', [14]],
    ['for (const ms of [-1, NaN, 2 ** 31, "2.9"]) setTimeout(() => log(now()), ms)', [1, 1, 1, 2]],
    ['const poll = () => (now() < 3 ? setImmediate(poll) : log(now())); poll()', [3]],
    ['await require("util").promisify(setTimeout)(8); log(now())', [8]],
    ['await timers.setTimeout(9, 0, { signal: AbortSignal.timeout(5) }).catch((e) => log(e.cause.name + now()))', ['TimeoutError5']],
    ['for await (const _ of timers.setInterval(3)) if (now() > 6) break; else log(now())', [3, 6]],
    [
      'const s = new stream.PassThrough(); s.on("data", (d) => log(String(d))).end("a"); await stream.promises.finished(s); log(1)',
      ['a', 1],
    ],
    ['for await (const n of stream.Readable.from([1, 2]).pipe(new stream.PassThrough({ objectMode: true }))) log(n)', [1, 2]],
    ['class A extends stream.Duplex {}; log(new A() instanceof stream.Readable); log(new stream.Duplex() instanceof A)', [true, false]],
  ])('runs in virtual time: %s', (source, expected) => {
    const { run, fireAll, logged } = openLoop()
    run(`(async (timers, stream) => { ${source} })(require('timers/promises'), require('stream'))`)
    fireAll()
    expect(logged).toEqual(expected)
  })
})
