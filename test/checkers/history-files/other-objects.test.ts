/** Tests that a model skips the operations of other objects, and still rejects those that may be its own. */
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { checkHistoryBytes } from '../../../src/checkers/history-files/check-file.ts'

/** An operation that succeeds. Only its invocation names the key. */
const done = (f: string, key: string | null, value: unknown, result: unknown = value, more = {}): object[] => [
  { process: 0, type: 'invoke', f, key, value, ...more },
  { process: 0, type: 'ok', f, value: result, ...more },
]
const check = (model: string, ...operations: readonly object[][]) => {
  const lines = operations.flat().map((event) => `${JSON.stringify(event)}\n`)
  return checkHistoryBytes(Readable.from(lines), 'history', model)
}

const PUT = done('put', 'k', 'x')
const LOCK = done('lock', 'L', '5s', 'token 1')
const DRAIN = done('dequeue', 'q', null)

test.each<[string, object[], (result: number) => object[]]>([
  ['queue', done('enqueue', 'q', 1), (result) => [...done('dequeue', 'q', null, result), ...DRAIN]],
  ['at-least-once', done('enqueue', 'q', 1), (result) => [...done('dequeue', 'q', null, result), ...DRAIN]],
  ['set', done('add', 's', 1), (result) => done('read', 's', null, [result])],
  ['counter', done('add', 'n', 1), (result) => done('read', 'n', null, result)],
  ['bank', done('read', 'b', null, { a: 1 }), (result) => done('read', 'b', null, { a: result })],
  ['mutex', done('acquire', 'm', null), (result) => done(result === 1 ? 'release' : 'acquire', 'm', null)],
])('%s judges its own operations among keys and locks', async (model, first, second) => {
  const notes = [expect.stringContaining('2 operations (put, lock)')]
  expect(await check(model, PUT, first, LOCK, second(1))).toMatchObject({ verdict: 'valid', notes })
  expect(await check(model, PUT, first, LOCK, second(2))).toMatchObject({ verdict: 'invalid', notes })
})

test('register skips locks, and has no verdict on locks alone', async () => {
  const notes = [expect.stringContaining('1 operation (lock)')]
  expect(await check('register', PUT, LOCK, done('get', 'k', null, 'x'))).toMatchObject({ verdict: 'valid', notes })
  expect(await check('register', LOCK)).toMatchObject({ verdict: 'unknown', notes })
})

test('in a lab, a key may have the name of a queue', async () => {
  const inLab = (f: string, value: unknown, result = value) => done(f, 'q', value, result, { client: 'c1' })
  const verdict = await check('at-least-once', inLab('put', 'x'), inLab('push', 'a'), inLab('take', null, 'a'))
  expect(verdict).toMatchObject({ verdict: 'valid', operations: 2 })
})

test.each<[string, object[][], number]>([
  ['no operation of the model', [LOCK, PUT], 3],
  ['a mistyped operation', [PUT, done('enqueue', 'q', 1), done('deqeue', 'r', null, 1)], 5],
  ['another name for enqueue', [PUT, done('put', 'q', 1), done('dequeue', 'q', null, 1)], 3],
  ['another name for push', [PUT, done('put', 'q', 1), done('take', 'q', null, 1)], 3],
  ['a write without a key', [done('enqueue', 'q', 1), done('add', null, 1)], 3],
])('queue rejects a history with %s, at its line', async (_, operations, line) => {
  await expect(check('queue', ...operations)).rejects.toMatchObject({ line })
})
