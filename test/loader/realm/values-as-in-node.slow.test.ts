import { describe, expect, it } from 'vitest'
import { itMatchesNode, resultInRole } from './same-as-node.ts'

/** `same` gives the verdicts of Node's comparisons, and those of a library that compares constructors and prototypes. */
const SAME = `const assert = require('assert'), util = require('util')
  const passes = (check) => { try { check(); return true } catch (error) { return error.code ?? error.name } }
  const equal = (a, b) => [util.isDeepStrictEqual(a, b), util.isDeepStrictEqual(b, a), passes(() => assert.deepStrictEqual(a, b)),
    passes(() => require('assert/strict').deepEqual(b, a)), passes(() => assert.strict.notDeepEqual(a, b))]
  const same = (a, b) => [...equal(a, b), a.constructor === b.constructor, Object.getPrototypeOf(a) === Object.getPrototypeOf(b)];`
const STORED = `${SAME} me.disk.a = { b: [1, { c: [] }], bytes: Buffer.from('a') }; await sleep(1)
  const { a } = me.disk, literal = { b: [1, { c: [] }], bytes: Buffer.from('a') };`

describe('values in an object role', () => {
  itMatchesNode([
    [
      'stored values',
      `${STORED} return [same(a, literal), same(a.b, literal.b), same(me.disk, { a: literal }), same(a.b, [1, { c: {} }])]`,
    ],
    [
      'copies of stored values',
      `${STORED} return [same({ ...a }, literal), same(a.b.map((x) => x), literal.b), same(a.b.slice(1), [{ c: [] }]),
        same(structuredClone(a.b), literal.b), same(Object.getOwnPropertyDescriptor(a, 'b').value, literal.b), same(a.b.splice(0, 1), [1])]`,
    ],
    ['methods that a library adds to arrays', `${STORED} Array.prototype.first = function () { return this[0] }; return a.b.first()`],
    [
      'the base class of typed arrays',
      'return [Float32Array, BigInt64Array].map((kind) => new kind(1) instanceof Object.getPrototypeOf(Uint8Array))',
    ],
    ['the members of me', `${SAME} return [same(me.nodes, ['n1']), same(me.peers, []), same(me.settings, { ...me.settings })]`],
    ['JSON', `${SAME} return same(JSON.parse('{"a":[1]}'), { a: [1] })`],
    [
      "results of Node's modules",
      `${SAME} const path = require('path'), v8 = require('v8'), data = [new Map([[{}, new Set([new Date(1)])]]), /a/]
      return [same(path.parse('/a/b.c'), { ...path.parse('/a/b.c') }), same(path.win32.parse('b'), { ...path.win32.parse('b') }),
        same(require('querystring').parse('a=1&a=2').a, ['1', '2']), same(v8.deserialize(v8.serialize(data)), data),
        same(util.parseArgs({ args: ['x'], allowPositionals: true }).positionals, ['x']), path.join === path.join,
        require('crypto').getHashes().constructor === Array, typeof util.inspect.custom]`,
    ],
    [
      "results of Node's classes",
      `${SAME} const names = new (require('events'))().on('a', () => {}).eventNames(), before = Object.getPrototypeOf(names)
      class Box { constructor(held) { this.held = held } }
      return [equal(names, ['a']), equal(names, ['b']), equal(new Box(new Map([[1, names]])), new Box(new Map([[1, ['a']]]))),
        equal(new Box(names), { held: ['a'] }), Object.getPrototypeOf(names) === before, equal([...new URLSearchParams('a=1')], [['a', '1']]),
        equal(Buffer.from('a').toJSON(), { type: 'Buffer', data: [97] }), equal(new Uint8Array(1).buffer, new ArrayBuffer(1)),
        equal({ list: Object.freeze(new URLSearchParams('a=1').getAll('a')) }, { list: ['1'] }), equal(Object.create(null), {})]`,
    ],
    [
      'structuredClone',
      `${SAME} const values = [new Date(1), /a/g, new Float64Array(1), new ArrayBuffer(2), Object(1), new RangeError('a', { cause: [1] })]
      const buffer = new ArrayBuffer(1), moved = structuredClone({ buffer }, { transfer: [buffer] })
      return [...values.map((value) => same(structuredClone(value), value)), same(structuredClone(Buffer.from('a')), Uint8Array.of(97)),
        buffer.byteLength, same(moved, { buffer: new ArrayBuffer(1) }), ...[Symbol(), () => {}].map((a) => passes(() => structuredClone({ a })))]`,
    ],
    [
      'assert.rejects',
      `const assert = require('assert'), fail = async () => { await sleep(1); throw new RangeError('a') }
      const checks = [assert.rejects(fail, RangeError), assert.rejects(fail(), /b/), assert.rejects(async () => {}),
        assert.doesNotReject(fail), assert.strict.doesNotReject(sleep(1)), assert.rejects(() => 1)]
      return (await Promise.allSettled(checks)).map(({ status, reason }) => reason?.code ?? status)`,
    ],
    [
      'the symbols of disposal',
      `let fired = 0
      for (const handle of [setTimeout(() => fired++, 1), setImmediate(() => fired++)]) handle[Symbol.dispose]()
      await sleep(5)
      return [fired, String(Symbol.dispose), String(Symbol.asyncDispose), typeof require('stream').Readable.prototype[Symbol.asyncDispose]]`,
    ],
  ])

  it('shuffles into an array of the realm', async () => {
    expect(await resultInRole('return me.random.shuffle([1]).constructor === Array')).toBe(true)
  })
})
