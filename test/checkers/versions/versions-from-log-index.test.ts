/** Tests deriving versions from log positions: acknowledged writes report their log entry, while reads return only a value. */
import { expect, test } from 'vitest'
import { stalenessChecker } from '../../../src/checkers/staleness/staleness-report.ts'
import { sessionsChecker } from '../../../src/checkers/versions/session-guarantees.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }

type Line = readonly [
  client: string,
  f: string,
  asked: string | null,
  answer: string | null | 'unknown',
  place?: readonly [epoch: number, entry: number],
]

/** Builds a sequential history on one key. */
function historyOf(lines: readonly Line[]): HistoryEvent[] {
  return lines.flatMap(([client, f, asked, answer, place], at) => {
    const base = { process: at, f, key: 'k', client }
    const facts = place === undefined ? {} : { facts: { epoch: place[0], entry: place[1] } }
    const ended = answer === 'unknown' ? { type: 'info' as const, value: asked } : { type: 'ok' as const, value: answer, ...facts }
    return [
      { ...base, type: 'invoke', value: asked, time: at * 2e6 },
      { ...base, ...ended, time: at * 2e6 + 1e6 },
    ]
  })
}

const A: Line = ['c1', 'put', 'A', 'A', [1, 2]]
const B: Line = ['c1', 'put', 'B', 'B', [1, 3]]
const get = (client: string, value: string | null): Line => [client, 'get', null, value]

test.each<[string, readonly Line[], string, string]>([
  ['its own write is missing', [A, B, get('c1', 'A')], 'invalid', 'read-your-writes broken 1 of 1'],
  ['nothing is there, and nobody deleted it', [A, get('c1', null)], 'invalid', 'read-your-writes broken 1 of 1'],
  ['time goes back', [A, B, get('c2', 'B'), get('c2', 'A')], 'invalid', 'monotonic reads broken 1 of 1'],
  [
    'a write of a later epoch replaces one with a higher number',
    [['c1', 'put', 'A', 'A', [1, 9]], ['c2', 'put', 'B', 'B', [2, 4]], get('c1', 'B'), get('c3', 'A')],
    'valid',
    '',
  ],
  [
    'it is lost in a failover',
    [A, ['c1', 'put', 'B', 'B', [1, 9]], get('c1', 'A'), ['c2', 'put', 'C', 'C', [2, 3]]],
    'invalid',
    'read-your-writes broken',
  ],
  [
    'an old value that was written again',
    [A, B, ['c2', 'put', 'A', 'A', [1, 4]], get('c1', 'B'), get('c1', 'A'), get('c3', 'B')],
    'valid',
    '',
  ],
  [
    'an old value that may have been written again',
    [A, B, ['c2', 'put', 'A', 'unknown'], get('c1', 'A'), get('c3', 'B'), get('c3', 'A')],
    'valid',
    '',
  ],
])('%s', (_, lines, verdict, why) => {
  const said = sessionsChecker.check(historyOf(lines), LIMITS)
  expect([said.verdict, said.why]).toEqual([
    expect.stringMatching(verdict === 'valid' ? /valid|unknown/ : /^invalid$/),
    expect.stringContaining(why),
  ])
})

test('staleness counts the versions that a read missed', () => {
  const { why } = stalenessChecker.check(historyOf([A, B, get('c2', 'A'), get('c2', 'B'), get('c2', 'A')]), LIMITS)
  expect(why).toContain('2 of 3 reads were stale')
  expect(why).toContain('at most 1 version behind')
})
