/** Histories whose times are equal, or whose reads show no write. */
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { checkHistoryBytes } from '../../../src/checkers/history-files/check-file.ts'

/** An operation is its process, name, value, start and end. */
const eventsOf = ([process, f, value, from, to]) => [
  { process, type: 'invoke', f, key: 'a', value: f === 'get' ? null : value, time: from * 1e6 },
  { process, type: 'ok', f, key: 'a', value, time: to * 1e6 },
]

const verdictOf = (operations, model = 'kv') => verdictOfEvents(operations.flatMap(eventsOf), model)

async function verdictOfEvents(events, model) {
  const lines = events.map((event) => `${JSON.stringify(event)}\n`)
  return (await checkHistoryBytes(Readable.from(lines), 'history', model)).verdict
}

const LATER_READ = [9, 'get', 1, 50, 51]

test.each([
  ['another process', 1, 'valid'],
  ['the writer', 0, 'invalid'],
])('a read of %s that begins as a write ends may miss it only then, in any order of the lines', async (_, reader, verdict) => {
  const [write, read] = [
    [0, 'put', 1, 1, 2],
    [reader, 'get', null, 2, 3],
  ]
  expect([await verdictOf([write, read, LATER_READ]), await verdictOf([LATER_READ, write, read])]).toEqual([verdict, verdict])
})

test('a client must read its own write, also if another goes on at the same time', async () => {
  const operations = [[0, 'get', null, 1, 2], [0, 'get', null, 2, 3], [1, 'put', 1, 1, 2], [1, 'get', null, 2, 3], LATER_READ]
  const byTime = operations.flatMap(eventsOf).sort((a, b) => a.time - b.time)
  expect(await verdictOfEvents(byTime, 'kv')).toBe('invalid')
})

test('two clients that both go on at the same time are concurrent with each other', async () => {
  const [first, second] = [
    [0, 'put', 1, 1, 2],
    [1, 'get', null, 1, 2],
  ]
  expect(await verdictOf([first, [0, 'get', 1, 2, 3], second, [1, 'get', null, 2, 3], LATER_READ])).toBe('valid')
})

test.each([
  [
    'kv',
    [
      [0, 'get', null, 1, 2],
      [0, 'put', 1, 3, 4],
    ],
    'unknown',
  ],
  [
    'kv',
    [
      [0, 'put', 1, 1, 2],
      [0, 'cas', [1, 2], 3, 4],
    ],
    'valid',
  ],
  [
    'kv',
    [
      [0, 'put', 1, 1, 2],
      [0, 'del', null, 3, 4],
      [0, 'get', null, 5, 6],
    ],
    'valid',
  ],
  [
    'list-append',
    [
      [
        0,
        'txn',
        [
          ['append', 'x', 1],
          ['r', 'x', [1]],
        ],
        1,
        2,
      ],
    ],
    'unknown',
  ],
  [
    'list-append',
    [
      [0, 'txn', [['append', 'x', 1]], 1, 2],
      [0, 'txn', [['r', 'x', [1]]], 3, 4],
    ],
    'valid',
  ],
])('%s needs an answer that shows a write: %j is %s', async (model, operations, verdict) => {
  expect(await verdictOf(operations, model)).toBe(verdict)
})

test.each([
  [1, 'valid'],
  [0, 'invalid'],
])('a transaction of process %i that misses the append of process 0 which ends as it begins is %s', async (reader, verdict) => {
  const txn = (process, step, from, to) => [
    { process, type: 'invoke', f: 'txn', value: [step[0] === 'r' ? ['r', 'x', null] : step], time: from },
    { process, type: 'ok', f: 'txn', value: [step], time: to },
  ]
  const [write, read, later] = [txn(0, ['append', 'x', 1], 1, 2), txn(reader, ['r', 'x', []], 2, 3), txn(2, ['r', 'x', [1]], 4, 5)]
  for (const events of [
    [write, read, later],
    [later, write, read],
  ])
    expect(await verdictOfEvents(events.flat(), 'list-append')).toBe(verdict)
})
