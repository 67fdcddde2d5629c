/** Tests that whatever a user's map or reduce returns leads to the right result or to a failure that explains the problem. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeResult, encodeValue, formatResultLine } from '../../../../src/modes/jobs/mapreduce/value-encoding.ts'
import type { UserFunctions } from '../../../../src/modes/jobs/task-runner/user-function-loader.ts'
import { folderWith, runJob } from './run-job.ts'

const pairs = (line: string): [string, number][] => line.split(' ').map((word) => [word, 1])
const sum = (_key: string, values: unknown[]): number => (values as number[]).reduce((a, b) => a + b, 0)
const run = (own: Partial<UserFunctions>, combine = false): Promise<string> =>
  runJob(folderWith({ 'text.txt': 'oak elm\noak\n' }), { own: { map: pairs, reduce: sum, ...own }, combine })
const circular: Record<string, unknown> = {}
circular.self = [circular]

test.each<[string, Partial<UserFunctions>]>([
  ['an async map', { map: async (line) => pairs(line) }],
  ['a Map of pairs', { map: (line) => new Map(pairs(line)) }],
  ['an async reduce', { reduce: async (key, values) => sum(key, values) }],
  ['values read twice', { reduce: (key, values) => Math.min(sum(key, values), sum(key, values)) }],
  [
    'async generators',
    {
      async *map(line) {
        yield* pairs(line)
      },
      async *reduce(key, values) {
        yield sum(key, values)
      },
    },
  ],
  [
    'a reused pair',
    {
      *map(line) {
        const pair = ['', 1]
        for (pair[0] of line.split(' ')) yield pair
      },
    },
  ],
])('map and reduce give the right result with and without a combiner: %s', async (_, own) => {
  for (const combine of [false, true]) expect(await run(own, combine)).toBe('elm\t1\noak\t2\n')
})

test('a value is captured when map yields it, so later mutations have no effect', async () => {
  function* map(line: string): Generator<unknown> {
    const one = { at: 0 }
    for (const word of line.split(' ')) yield [word, Object.assign(one, { at: line.indexOf(word) })]
  }
  expect(await run({ map, reduce: (_, values) => values })).toBe('elm\t[{"at":4}]\noak\t[{"at":0},{"at":0}]\n')
})

test('map may return nothing for a line, and a number as a key', async () => {
  expect(await run({ map: (line) => (line === 'oak' ? undefined : [[line.length, 1]]) })).toBe('7\t1\n')
  expect(await run({ map: (line) => line === 'oak' && pairs(line) })).toBe('oak\t1\n')
})

test('reduce may use values.length, except with combine=on, where it would count map tasks', async () => {
  const reduce: UserFunctions['reduce'] = (_, values) => values.length
  expect(await run({ reduce })).toBe('elm\t1\noak\t2\n')
  await expect(run({ reduce }, true)).rejects.toThrow(/Remove combine=on .*key "oak"/)
})

test.each<[unknown, string]>([
  [['oak', 'elm'], 'the text "oak" in place of a pair'],
  [['ab', 1], 'the text "ab" in place of a pair'],
  [[['oak']], 'a list of 1 in place of a pair'],
  ['oak', 'the text "oak". It must return a list of pairs'],
  [{ oak: 1 }, 'an object. It must return a list of pairs'],
  [[[{}, 1]], 'an object as a key'],
  [[[undefined, 1]], 'undefined as a key'],
  [[[Number.NaN, 1]], 'NaN as a key'],
  [[['a', Number.NaN]], 'NaN as a value'],
  [[['a', undefined]], 'undefined as a value'],
  [[['a', { n: [1 / 0] }]], 'Infinity inside a value'],
  [[['a', 1n]], 'a BigInt as a value'],
  [[['a', new Set()]], 'a Set as a value'],
  [[['a', new Map()]], 'a Map as a value'],
  [[['a', Promise.resolve(1)]], 'a Promise as a value'],
  [[['a', new Date('never')]], 'an invalid Date'],
  [[['a', circular]], 'a circular value'],
])('invalid map result %# is reported with its input line', async (returned, message) => {
  const failed = expect(run({ map: (line) => (line === 'oak' ? returned : []) })).rejects
  await failed.toThrow(`map returned ${message}`)
  await failed.toThrow(/input \S*text\.txt:2\)$/)
})

test('a map function without a return is an error, not an empty result', async () => {
  const map = (line: string): void => {
    pairs(line)
  }
  await expect(run({ map })).rejects.toThrow('map returned nothing, because it has no return')
})

test.each<[UserFunctions['reduce'], string]>([
  [() => undefined, 'reduce returned nothing'],
  [() => ({ mean: Number.NaN }), 'reduce returned NaN inside a value'],
  [() => circular, 'reduce returned a circular value'],
  [() => sum, 'reduce returned a function'],
  [() => Promise.reject(null), 'null was thrown'],
  [() => Promise.reject(new Error('x'.repeat(100_000))), 'xxx… ('],
  [
    function* () {
      yield* [1, 2]
    },
    'reduce returned several values',
  ],
])('reduce error %# is reported with its key', async (reduce, message) => {
  const failed = expect(run({ reduce })).rejects
  await failed.toThrow(message)
  await failed.toThrow(/key "(elm|oak)"\)$/)
})

test('a result may hold a BigInt, a Set, a Map and a Date', () => {
  expect(encodeResult([2n ** 64n, new Set(['a']), new Map([[1, 2]]), new Date(0)])).toBe(
    '[18446744073709551616,["a"],{"1":2},"1970-01-01T00:00:00.000Z"]',
  )
})

test('any JSON value is written as JSON.stringify writes it', async () => {
  await fc.assert(fc.property(fc.jsonValue(), (value) => encodeValue(value) === JSON.stringify(value)))
})

test('strings are quoted only if they would break their line or column', async () => {
  expect(await run({ map: (line) => [[line.replace(' ', '\t'), 1]], reduce: () => 'a\nb' })).toBe('oak\t"a\\nb"\n"oak\\telm"\t"a\\nb"\n')
  expect(formatResultLine('"C:\\Users"', encodeResult('1\t2'))).toBe('"C:\\Users"\t1\t2\n')
})

test('each key is formatted as one line, distinct from that of any other key', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'n', '\\', '"', '\n', '\r', '\t', '\ud800'), maxLength: 4 })
  await fc.assert(
    fc.property(text, text, (key, value) => {
      const lines = [key, JSON.stringify(key), JSON.stringify(JSON.stringify(key))].map((one) => formatResultLine(one, encodeResult(value)))
      for (const line of lines) expect(line.isWellFormed() && /^[^\n\r\t]*\t[^\n\r]*\n$/.test(line)).toBe(true)
      expect(new Set(lines).size).toBe(3)
    }),
    { numRuns: 300 },
  )
})
