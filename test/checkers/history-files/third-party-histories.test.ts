/** Tests that histories written by people or other tools get the right verdict, or a one-sentence error that says what to do. */
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import type { Verdict } from '../../../src/checkers/checker.ts'
import { checkHistoryBytes } from '../../../src/checkers/history-files/check-file.ts'
import { type Entry, ednEntry } from '../../history/formats/format-writers.ts'

const check = (text: string | Buffer, model: string): Promise<Verdict> =>
  checkHistoryBytes(Readable.from([Buffer.from(text)]), 'standard input', model)

type Step = readonly [process: number | string, type: string, f: string, value?: unknown, more?: Partial<Entry>]
const lines = (...steps: readonly Step[]): string =>
  steps.map(([process, type, f, value = null, more = {}]) => `${JSON.stringify({ process, type, f, value, ...more })}\n`).join('')
/** An invocation followed at once by its `ok`. For a read, `value` is the result. */
const done = (process: number | string, f: string, value: unknown, more: Partial<Entry> = {}): Step[] => [
  [process, 'invoke', f, ['read', 'get'].includes(f) ? null : value, more],
  [process, 'ok', f, value, more],
]

const BIG = '9007199254740993'
const NEAR = '9007199254740992'
const numbers = (text: string): string => text.replaceAll(`"${BIG}"`, BIG).replaceAll(`"${NEAR}"`, NEAR)

test.each<[string, string, string, string]>([
  ['the same number, with and without an exponent', '1e21', '1000000000000000000000', 'valid'],
  ['two numbers beyond what JavaScript can hold', '1e309', '1e310', 'invalid'],
  ['a number too small for JavaScript, and 0', '1e-400', '0', 'invalid'],
])('%s', async (_, written, read, verdict) => {
  const text = lines(...done(0, 'write', 'W'), ...done(0, 'read', 'R'))
    .replaceAll('"W"', written)
    .replaceAll('"R"', read)
  expect(await check(text, 'register')).toMatchObject({ verdict })
})

test.each<[string, string]>([
  ['connection refused', 'unknown'],
  ['lookup n1: no such host', 'unknown'],
  ['empty reply from server', 'unknown'],
  [':empty', 'invalid'],
  ['exhausted', 'invalid'],
  ['nothing to dequeue', 'unknown'],
  ['java.util.NoSuchElementException', 'invalid'],
])('a dequeue that failed with %s: the queue is %s', async (error, verdict) => {
  const asked = lines(...done(0, 'enqueue', 1), ...done(0, 'enqueue', 2), ...done(0, 'dequeue', 2), [1, 'invoke', 'dequeue'])
  const failed = { process: 1, type: 'fail', f: 'dequeue', value: null }
  expect(await check(`${asked}${JSON.stringify({ ...failed, error })}`, 'queue')).toMatchObject({ verdict })
  expect(await check(`${asked}${JSON.stringify({ ...failed, error: [error, 'n1'] })}`, 'queue')).toMatchObject({ verdict })
  const printed = '0\t:invoke\t:enqueue\t1\n0\t:ok\t:enqueue\t1\n0\t:invoke\t:enqueue\t2\n0\t:ok\t:enqueue\t2\n'
  const rest = `0\t:invoke\t:dequeue\tnil\n0\t:ok\t:dequeue\t2\n1\t:invoke\t:dequeue\tnil\n1\t:fail\t:dequeue\tnil\t${error}\n`
  expect(await check(printed + rest, 'queue')).toMatchObject({ verdict })
})

test('a dequeue that failed with an empty error string means that the queue was empty', async () => {
  const asked = lines(...done(0, 'enqueue', 1), ...done(0, 'enqueue', 2), ...done(0, 'dequeue', 2), [1, 'invoke', 'dequeue'])
  const failed = { process: 1, type: 'fail', f: 'dequeue', value: null, error: '' }
  expect(await check(`${asked}${JSON.stringify(failed)}`, 'queue')).toMatchObject({ verdict: 'invalid' })
})

test('list-append histories are rejected because lists are indistinguishable from siblings', async () => {
  const appends = [...done(0, 'append', 1), ...done(0, 'append', 2)]
  await expect(check(lines(...appends, ...done(0, 'read', [1, 2])), 'kv')).rejects.toThrow(
    'standard input:6: this read returns a list of the appended elements',
  )
  expect(await check(lines(...appends, ...done(0, 'read', [1, 3])), 'kv')).toMatchObject({ verdict: 'invalid' })
})

describe('regressions: histories once wrongly judged valid', () => {
  test.each<[string, string, string, string]>([
    ['a process in quotes', 'kv', lines(...done(0, 'put', 1), ...done('1', 'get', 2)), 'process 1 read the value 2'],
    ['a process with a name', 'register', lines(...done(0, 'write', 1), ...done('reader', 'read', 7)), 'process reader read the value 7'],
    [
      'logs one after the other',
      'register',
      lines(...done(0, 'write', 1, { time: 3 }), ...done(1, 'read', 1, { time: 1 })),
      "but process 0's write of the value 1 only began",
    ],
    [
      'long numbers in a register',
      'register',
      numbers(lines(...done(0, 'write', BIG), ...done(0, 'write', NEAR), ...done(0, 'read', BIG))),
      BIG,
    ],
    [
      'long numbers in a set',
      'set',
      numbers(lines(...done(0, 'add', BIG), ...done(0, 'add', NEAR), ...done(0, 'read', [NEAR]))),
      `misses ${BIG}`,
    ],
    [
      'long sums',
      'counter',
      numbers(lines(...done(0, 'add', BIG), ...done(0, 'read', NEAR))),
      `answered ${NEAR}, but the add operations allow only values from ${BIG}`,
    ],
    [
      'long balances',
      'bank',
      numbers(lines(...done(0, 'read', { a: BIG, b: 0 }), ...done(0, 'read', { a: NEAR, b: 0 }))),
      `add up to ${NEAR}, but in the first read to ${BIG}`,
    ],
    [
      'a queue that was drained and had lost one',
      'queue',
      lines(...done(0, 'enqueue', 1), [0, 'invoke', 'drain'], [0, 'ok', 'drain', []]),
      'never dequeued',
    ],
    [
      'a refused cas that met a number',
      'kv',
      `${lines(...done(0, 'put', 1), [0, 'invoke', 'cas', [5, 6]])}{"process":0,"type":"fail","f":"cas","value":[5,6],"was":7}\n`,
      "process 0's cas found the value 7",
    ],
    ['numbers in a stored set', 'set', lines(...done(0, 'put', 1, { key: 'x' }), ...done(0, 'get', null, { key: 'x' })), 'misses 1'],
  ])('%s: invalid as %s', async (_, model, text, why) => {
    expect(await check(text, model)).toMatchObject({ verdict: 'invalid', why: expect.stringContaining(why) })
  })
})

describe('regressions: histories once wrongly judged invalid or rejected', () => {
  test.each<[string, string, string, string]>([
    [
      'logs one after the other',
      'register',
      lines(...done(1, 'read', 1, { time: 3 }), ...done(0, 'write', 1, { time: 1 })),
      'behaved as if there were only one server',
    ],
    [
      'a set for each key',
      'set',
      lines(
        ...done(0, 'add', 1, { key: 'a' }),
        ...done(0, 'add', 2, { key: 'b' }),
        ...done(0, 'read', [1], { key: 'a' }),
        ...done(0, 'read', [2], { key: 'b' }),
      ),
      '2 keys, each judged alone; a: ',
    ],
    [
      'keys in values',
      'set',
      lines([0, 'invoke', 'add', [0, 1]], [0, 'ok', 'add', [0, 1]], [0, 'invoke', 'read', [0, null]], [0, 'ok', 'read', [0, [1]]]),
      '0: the last read',
    ],
    [
      'objects as elements',
      'set',
      lines(...done(0, 'add', { a: 1, b: 2 }), ...done(0, 'read', [{ b: 2, a: 1 }])),
      'every acknowledged element',
    ],
    [
      'a queue that was drained',
      'queue',
      lines(...done(0, 'enqueue', 1), ...done(0, 'enqueue', 2), [0, 'invoke', 'drain'], [0, 'ok', 'drain', [2, 1]]),
      '2 elements dequeued',
    ],
    ['one element', 'queue', lines(...done(0, 'enqueue', 1), [0, 'invoke', 'drain'], [0, 'ok', 'drain', [1]]), '1 element dequeued'],
    ...['set', 'set-full'].map((model): [string, string, string, string] => [
      'answers that do not repeat the key',
      model,
      lines([0, 'invoke', 'add', 1, { key: 'a' }], [0, 'ok', 'add', 1], [0, 'invoke', 'read', null, { key: 'a' }], [0, 'ok', 'read', [1]]),
      'a: ',
    ]),
    ...['kv', 'kv-strings'].map((model): [string, string, string, string] => [
      'a cas from nothing, where nothing reads as ""',
      model,
      lines(...done(0, 'get', ''), ...done(0, 'cas', [null, 'a']), ...done(0, 'get', 'a')),
      'behaved as if there were only one server',
    ]),
    ['one read', 'bank', lines(...done(0, 'read', { a: 3, b: 4 })), '1 read totals 7'],
    [
      'a value that only the answer tells',
      'register',
      lines([0, 'invoke', 'write'], [0, 'ok', 'write', 5], ...done(1, 'read', 5)),
      'behaved as if there were only one server',
    ],
    [
      'EDN',
      'cas-register',
      done(0, 'write', 4)
        .concat(done(1, 'read', 4))
        .map(([process, type, f, value]) => ednEntry({ process, type, f, value }))
        .join('\n'),
      'behaved as if there were only one server',
    ],
  ])('%s: valid as %s', async (_, model, text, why) => {
    expect(await check(text, model)).toMatchObject({ verdict: 'valid', why: expect.stringContaining(why) })
  })

  test('per-key sets: reports the key that lost an element, and the line of a bad value', async () => {
    const good = [...done(0, 'add', 1, { key: 'a' }), ...done(0, 'read', [1], { key: 'a' }), ...done(0, 'add', 2, { key: 'b' })]
    expect(await check(lines(...good, ...done(0, 'read', [], { key: 'b' })), 'set')).toMatchObject({
      verdict: 'invalid',
      key: 'b',
      operations: 4,
    })
    await expect(check(lines(...good, ...done(0, 'read', 2, { key: 'b' })), 'set')).rejects.toThrow(
      'standard input:8: a read of a set must return a list',
    )
  })
})

describe('Jepsen-style appends whose reply echoes the argument', () => {
  const appends = [...done(0, 'append', 'a', { key: 'tea' }), ...done(0, 'append', 'b', { key: 'tea' })]
  const read = (value: string): Step[] => done(0, 'get', value, { key: 'tea' })

  test('valid when reads show every append, with notes on how the history was interpreted', async () => {
    const verdict = await check(lines(...read(''), ...appends, ...read('ab')), 'kv')
    expect(verdict).toMatchObject({
      verdict: 'valid',
      notes: [expect.stringContaining('returns ""'), expect.stringContaining('return their own argument')],
    })
  })

  test('invalid when a read misses an append', async () => {
    expect(await check(lines(...appends, ...read('b')), 'kv')).toMatchObject({ verdict: 'invalid' })
  })

  test('unknown without a read, because the first append may have been lost', async () => {
    expect(await check(lines(...appends), 'kv')).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('no read shows') })
  })

  test('with named clients, as in lab histories, the reply is taken as the new value', async () => {
    const told = lines(...appends, ...read('ab')).replaceAll('"type":"ok"', '"type":"ok","client":"c1"')
    expect(await check(told, 'kv')).toMatchObject({ verdict: 'invalid' })
  })
})

describe('histories that no model can check', () => {
  test.each<[string, string, string, string]>([
    [
      'an operation nobody knows',
      'set',
      lines(...done(0, 'broadcast', 1), ...done(0, 'read', [1])),
      '1: the model set does not support the operation "broadcast"; supported: add, read',
    ],
    ['a queue as a store', 'kv', lines(...done(0, 'enqueue', 1)), '1: the model kv does not support the operation "enqueue"'],
    [
      'transactions without a word',
      'kv',
      '{:process 1 :type :invoke :value [[:append 253 1] [:r 253 nil]]}',
      '1: the model kv does not check transactions (txn). Choose the model list-append or rw-register',
    ],
    [
      'transactions',
      'kv',
      lines(...done(0, 'txn', [['append', 'x', 1]])),
      '1: the model kv does not check transactions (txn). Choose the model list-append or rw-register',
    ],
    [
      'an answer for another key',
      'kv',
      lines([0, 'invoke', 'get', null, { key: 'x' }], [0, 'ok', 'get', 1, { key: 'X' }]),
      '2: process 0 asked for the key x, but its answer is for the key X',
    ],
    [
      'an answer for a key that only looks the same',
      'kv',
      lines([0, 'invoke', 'get', null, { key: '\u00e9' }], [0, 'ok', 'get', 1, { key: 'e\u0301' }]),
      '2: process 0 asked for the key \u00e9, but its answer is for the key e\u0301. They look the same, but their accents are stored in two ways',
    ],
  ])('%s: rejected with %s', async (_, model, text, why) => {
    await expect(check(text, model)).rejects.toThrow(`standard input:${why}`)
  })

  test('an unread keyless set next to a keyed set is identified in the unknown verdict', async () => {
    const told = lines(...done(0, 'add', 1), ...done(0, 'add', 2, { key: 'a' }), ...done(0, 'read', [2], { key: 'a' }))
    expect(await check(told, 'set')).toMatchObject({ verdict: 'unknown', why: 'without a key: the set was never read' })
  })

  test('join, leave and remove operations do not affect key values', async () => {
    const members = ['join', 'leave', 'remove'].flatMap((f) => done(0, f, null, { key: 'n3' }))
    const told = lines(...done(0, 'put', 1, { key: 'x' }), ...members, ...done(1, 'get', 1, { key: 'x' }))
    for (const model of ['kv', 'nothing-lost']) expect(await check(told, model)).toMatchObject({ verdict: 'valid' })
  })

  test('a counter that was never read is unknown', async () => {
    expect(await check(lines(...done(0, 'add', 1), ...done(1, 'add', 2)), 'counter')).toMatchObject({
      verdict: 'unknown',
      why: 'the counter was never read',
    })
  })

  test('the availability model accepts an arbitrary operation type', async () => {
    expect(await check(lines(...done(0, 'broadcast', 1)), 'availability')).toMatchObject({ verdict: 'valid' })
  })
})
