import { describe, expect, test } from 'vitest'
import { checkKafka } from '../../../src/checkers/maelstrom/kafka/check-kafka.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import type { Json } from '../../../src/util/exact-json.ts'

type Operation = readonly [process: number, f: string, invoked: Json, completed: Json]

const send = (process: number, offset: Json, message: number): Operation => [
  process,
  'send',
  [['send', 'k', message]],
  [['send', 'k', [offset, message]]],
]
const poll = (process: number, ...pairs: Json[]): Operation => [process, 'poll', [['poll']], [['poll', { k: pairs }]]]
const assign = (process: number, ...keys: string[]): Operation => [process, 'assign', keys, keys]

/** Checks operations that ran one after another, a second apart. */
function check(...operations: Operation[]): ReturnType<typeof checkKafka> {
  const history = operations.flatMap(([process, f, invoked, completed], index): HistoryEvent[] => [
    { process, type: 'invoke', f, key: null, value: invoked, time: index * 1e9 },
    { process, type: 'ok', f, key: null, value: completed, time: index * 1e9 },
  ])
  return checkKafka(history, { consistencyModels: [], limits: { timeMs: Number.POSITIVE_INFINITY, configurations: 1 } })
}

describe('the kafka checker', () => {
  const three = [send(0, 0, 1), send(0, 10, 2), send(0, 2 ** 50, 3), poll(9, [0, 1], [10, 2], [2 ** 50, 3])]

  test('ignores holes between offsets, however large', () => {
    expect(check(...three)).toMatchObject({ verdict: { verdict: 'valid' }, gaps: [] })
  })

  test('lets a client stop short of the end of a log before the final phase', () => {
    expect(check(...three, assign(1, 'k'), poll(1, [0, 1])).gaps).toEqual([])
  })

  test('tells apart offsets that differ only beyond 2^53', () => {
    const [a, b] = [{ $number: '9007199254740992' }, { $number: '9007199254740993' }]
    expect(check(send(0, a, 1), send(0, b, 2), poll(1, [a, 1], [b, 2])).verdict.verdict).toBe('valid')
  })

  test('explains a skip with both polls and the skipped send', () => {
    const { verdict } = check(...three, poll(1, [0, 1]), poll(1, [2 ** 50, 3]))
    expect(verdict.why).toMatch(
      /^poll-skip: .* polled offset 0 of key k and in its next poll offset \d+, which skips message 2 at offset 10$/,
    )
    expect(verdict.witness.filter(({ type }) => type === 'ok').map(({ f }) => f)).toEqual(['send', 'poll', 'poll'])
  })

  test('only warns about a skip after an empty list', () => {
    const { verdict, gaps } = check(...three, poll(1, [0, 1]), poll(1), poll(1, [2 ** 50, 3]))
    expect(verdict.verdict).toBe('valid')
    expect(gaps).toMatchObject([{ why: expect.stringContaining('after an empty list') }])
  })

  test('forgets a position only when an assign leaves its key out', () => {
    expect(check(...three, assign(9, 'other'), assign(9, 'k'), poll(9, [0, 1])).verdict.verdict).toBe('valid')
    expect(check(...three, assign(9, 'k'), poll(9, [0, 1])).verdict.why).toMatch(/^nonmonotonic-poll/)
  })

  test("only warns about a send that lands before another client's earlier send", () => {
    const { verdict, gaps } = check(send(0, 5, 1), send(1, 4, 2), poll(2, [4, 2], [5, 1]))
    expect(verdict.verdict).toBe('valid')
    expect(gaps).toMatchObject([{ why: expect.stringMatching(/got offset 4, although .* had got offset 5 before it began/) }])
  })

  test('accepts a message at two offsets if it was sent twice', () => {
    expect(check(send(0, 0, 7), send(0, 1, 7), poll(1, [0, 7], [1, 7])).verdict.verdict).toBe('valid')
  })

  test('is undecided about an unpolled message before any final phase', () => {
    expect(check(send(0, 0, 7)).verdict).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('has not been polled yet') })
  })

  test('reports the longest time for which a poller lacked a known message', () => {
    expect(check(...three, poll(1, [0, 1])).results['worst-realtime-lag']).toEqual({ time: 4, lag: 3, process: 1, key: 'k' })
  })
})
