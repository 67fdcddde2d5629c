/** Tests that keys and values in a history file can be any JSON or EDN value, and are compared structurally. */
import { Readable } from 'node:stream'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Verdict } from '../../../src/checkers/checker.ts'
import { checkHistoryBytes } from '../../../src/checkers/history-files/check-file.ts'
import { quickOr } from '../../quick-tier.ts'

type Notation = 'json' | 'edn'
/** An operation that completes immediately. Its value and key are written in the file's notation (JSON or EDN). */
type Done = readonly [f: string, value: string, key?: string]

function history(notation: Notation, operations: readonly Done[]): string {
  const entry = (type: string, f: string, value: string | null, key?: string): string =>
    notation === 'json'
      ? `{"process":0,"type":"${type}","f":"${f}","key":${key ?? null},"value":${value}}\n`
      : `{:process 0, :type :${type}, :f :${f}, :key ${key ?? 'nil'}, :value ${value ?? 'nil'}}\n`
  return operations
    .map(([f, value, key]) => entry('invoke', f, ['read', 'get', 'dequeue'].includes(f) ? null : value, key) + entry('ok', f, value, key))
    .join('')
}

const checkText = (text: string, model: string): Promise<Verdict> => checkHistoryBytes(Readable.from([text]), 'standard input', model)
const check = (notation: Notation, model: string, ...operations: Done[]): Promise<Verdict> =>
  checkText(history(notation, operations), model)

/** Returns histories, for each model, that are valid if and only if `a` equals `b`. */
function validIfEqual(a: string, b: string): readonly (readonly [model: string, ...Done[]])[] {
  return [
    ['register', ['write', a], ['write', b], ['read', a]],
    ['register', ['write', a], ['read', b]],
    ['cas-register', ['write', a], ['cas', `[${b}, 77]`]],
    ['kv', ['put', a], ['put', b], ['get', a]],
    ['kv', ['put', '7', a], ['get', '7', b]],
    ['kv-strings', ['put', a], ['get', b]],
    ['nothing-lost', ['put', a], ['put', b], ['get', a]],
    ['set', ['add', a], ['add', b], ['read', `[${a}]`]],
    ['set-full', ['add', a], ['read', `[${b}]`]],
    ['queue', ['enqueue', a], ['dequeue', b]],
    ['counter', ['add', '1', a], ['read', '1', b]],
  ]
}

async function expectAll(notation: Notation, a: string, b: string, verdict: Verdict['verdict']): Promise<void> {
  for (const [model, ...operations] of [...validIfEqual(a, b), ...validIfEqual(b, a)]) {
    const found = await check(notation, model, ...operations)
    // A key that was only read is not checked as a counter, so the verdict need not be `invalid`.
    if (model === 'counter' && verdict === 'invalid') expect(found.verdict).not.toBe('valid')
    else expect(found.verdict, `${model} ${operations.join(' ')}: ${found.why}`).toBe(verdict)
    expect(JSON.stringify(found)).not.toContain('\ufdd0')
  }
}

test.each<[Notation, string, string]>([
  ['json', '1', '"1"'],
  ['json', 'true', '"true"'],
  ['json', '1', '[1]'],
  ['json', '[1,2]', '[2,1]'],
  ['json', '[1]', '"[1]"'],
  ['json', '[]', '{}'],
  ['json', '{"a":1}', '{"a":"1"}'],
  ['json', '{":a":9007199254740993}', '{"a":9007199254740993}'],
  ['json', '9007199254740993', '"9007199254740993"'],
  ['json', '[9007199254740993]', '[9007199254740992]'],
  ['edn', ':a', '":a"'],
  ['edn', 'a', '"a"'],
  ['edn', '#{1 2}', '[1 2]'],
  ['edn', '{:a 1}', '{"a" 1}'],
  ['edn', '{1 :a}', '{"1" :a}'],
  ['edn', '#uuid "x"', '"x"'],
  ['edn', '#point [1 2]', '[1 2]'],
])('%s: %s and %s differ', (notation, a, b) => expectAll(notation, a, b, 'invalid'))

test.each<[Notation, string, string]>([
  ['json', '{"a":1,"b":{"c":[1],"d":null}}', '{"b":{"d":null,"c":[1]},"a":1}'],
  ['json', '[1,2]', '[1.0, 2e0]'],
  ['json', '{"n":1e21}', '{"n":1000000000000000000000}'],
  ['edn', '#{:a #{1 "1"} {:x 1 :y 2}}', '#{{:y 2 :x 1} #{"1" 1} :a}'],
  ['edn', '[1 2]', '(1N 2)'],
  ['edn', '{[1 2] :a, nil :b}', '{nil :b, (1 2) :a}'],
  ['edn', '123456789012345678901234567890N', '123456789012345678901234567890'],
])('%s: %s and %s are equal', (notation, a, b) => expectAll(notation, a, b, 'valid'))

test('a read is stale if and only if the two values differ', async () => {
  const scalar = fc.constantFrom(1, '1', '"1"', '\ufdd0"1"', '\ufdd01', true, 'true', '[1]')
  const value = fc.oneof(scalar, fc.array(scalar, { maxLength: 2 }), fc.record({ a: scalar })).map((one) => JSON.stringify(one))
  const property = fc.property(value, value, value, async (a, b, read) => {
    expect((await check('json', 'register', ['write', a], ['write', b], ['read', read])).verdict).toBe(read === b ? 'valid' : 'invalid')
    expect((await check('json', 'kv', ['put', '1', a], ['put', '2', b], ['get', '1', a])).verdict).toBe(a === b ? 'invalid' : 'valid')
  })
  await fc.assert(property, { numRuns: quickOr(40, 300) })
})

describe('explanations', () => {
  test("distinguish a string from a number, and the witness keeps the file's original values", async () => {
    const { why, witness, notes } = await check('json', 'kv', ['put', '"1"'], ['put', '1'], ['get', '"1"'])
    expect(why).toMatch(/read the value "1" at .* replaced it with the value 1 at/)
    expect(witness.filter(({ type }) => type === 'ok').map(({ value }) => value)).toEqual(['1', 1, '1'])
    expect(notes).toEqual(['the text "1" and the value 1 both occur, and count as different values'])
  })

  test("show structured values in the file's notation", async () => {
    expect((await check('json', 'register', ['write', '{"b":[1],"a":2}'], ['read', '{}'])).why).toContain('read the value {} at')
    const { why, witness } = await check(
      'edn',
      'register',
      ['write', '{:b #{2 1} :a "x y"}'],
      ['write', ':c'],
      ['read', '{:a "x y" :b #{1 2}}'],
    )
    expect(why).toMatch(/read the value \{:a "x y", :b #\{1, 2\}\} at .* replaced it with the value :c at/)
    expect(witness.at(-1)?.value).toEqual({ a: 'x y', b: [1, 2] })
  })

  test.each<[string, RegExp]>([
    ['acquire release acquire acquire', /^Two holders: process 0's acquire succeeded at .* with no release between them$/],
    ['acquire release release', /^Release without a holder: .* with no acquire between them$/],
    ['release', /^Release without a holder: process 0's release succeeded at .* but the lock was free/],
  ])('use acquire and release for a mutex: %s', async (steps, why) => {
    const verdict = await check('edn', 'mutex', ...steps.split(' ').map((f): Done => [f, 'nil']))
    expect(verdict.why).toMatch(why)
    expect(JSON.stringify(verdict)).not.toContain('cas')
  })
})

test('the value observed by a failed cas keeps its type', async () => {
  const refused = (was: string): string =>
    history('json', [['put', '{"a":1}']]) + history('json', [['cas', '[1,2]']]).replace('"type":"ok"', `"type":"fail","was":${was}`)
  expect((await checkText(refused('{"a":1}'), 'kv')).verdict).toBe('valid')
  expect((await checkText(refused('{"a":"1"}'), 'kv')).verdict).toBe('invalid')
})

test('independent keys keep their types', async () => {
  const text = `0 :invoke :write [1 :a]\n0 :ok :write [1 :a]\n0 :invoke :read ["1" nil]\n0 :ok :read ["1" nil]\n`
  expect(await checkText(text, 'register')).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('2 keys') })
})

test('a list that was read but never written is treated as siblings', async () => {
  expect((await check('json', 'kv', ['put', '1'], ['put', '2'], ['get', '[1,2]'])).why).toContain('2 values at once')
})

test('on a key with add operations, a number may be read as a numeric string', async () => {
  expect((await check('json', 'kv', ['add', '5'], ['get', '"5"'])).verdict).toBe('valid')
  const { notes } = await check('json', 'kv', ['add', '5'], ['put', '1'], ['put', '"1"'])
  expect(notes).toEqual([expect.stringContaining('count as the same value on keys with add')])
})

test('bank accepts keywords as accounts and compares big integers exactly', async () => {
  const read = (a: string): Done => ['read', `{:a ${a}, :b 0}`]
  expect((await check('edn', 'bank', read('9007199254740993N'), read('9007199254740993'))).verdict).toBe('valid')
  expect((await check('edn', 'bank', read('9007199254740993N'), read('9007199254740992'))).verdict).toBe('invalid')
})

test('structured values are rejected by models that operate on strings', async () => {
  await expect(check('json', 'kv', ['put', '{"a":1}'], ['append', '"x"'])).rejects.toThrow(':1: a value of put must be text')
  await expect(check('json', 'set', ['put', '{"a":1}'], ['get', '{}'])).rejects.toThrow(
    ':1: a set that is written with put must be a string',
  )
})

test.each(['value', 'key', 'error', 'other'])('JSON nested too deeply in %s is rejected with its line number', async (field) => {
  const deep = `{"process":0,"type":"invoke","f":"put","${field}":${'['.repeat(50_000)}${']'.repeat(50_000)}}\n`
  await expect(checkText(history('json', [['put', '1']]) + deep, 'kv')).rejects.toThrow(':3: values are nested more than 200 levels deep')
})

test('a list of written values is read as siblings, even if the values are lists', async () => {
  const readAfterPuts = (value: string): Promise<Verdict> => check('json', 'nothing-lost', ['put', '[1]'], ['put', '[2]'], ['get', value])
  expect((await readAfterPuts('[[1], [2]]')).verdict).toBe('valid')
  expect((await readAfterPuts('[[1], [3]]')).verdict).toBe('invalid')
})
