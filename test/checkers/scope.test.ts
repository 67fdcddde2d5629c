/** Tests that a checker says `valid` only of what it judged. Each case goes through a lab's checker, or through a history file. */
import { Readable } from 'node:stream'
import { describe, expect, test } from 'vitest'
import { plainCheckers } from '../../src/checkers/catalog.ts'
import type { Verdict } from '../../src/checkers/checker.ts'
import { checkHistoryBytes } from '../../src/checkers/history-files/check-file.ts'
import { checkers } from '../../src/checkers/registry.ts'
import { nothingJudged, withLeftOut } from '../../src/checkers/scope.ts'
import type { HistoryEvent } from '../../src/history/event-types.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }

/** An operation that ends before the next one begins. By default it succeeds, and answers its own value. */
type Step = readonly [f: string, key: string | null, value: unknown, completion?: Partial<HistoryEvent>]

function historyOf(steps: readonly Step[]): HistoryEvent[] {
  return steps.flatMap(([f, key, value, completion = {}], at): HistoryEvent[] => {
    const common = { process: at, f, key, client: completion.client ?? 'c1' }
    return [
      { ...common, type: 'invoke', value: f === 'get' || f === 'read' ? null : value, time: 2 * at },
      { ...common, type: 'ok', value, time: 2 * at + 1, ...completion },
    ]
  })
}

function inLab(check: string, ...steps: Step[]): Verdict | undefined {
  return checkers.get(check)?.check(historyOf(steps), LIMITS)
}

function inFile(model: string, ...steps: Step[]): Promise<Verdict> {
  return checkHistoryBytes(Readable.from(historyOf(steps).map((event) => `${JSON.stringify(event)}\n`)), 'standard input', model)
}

const unknown = (text: string) => ({ verdict: 'unknown', why: expect.stringContaining(text), leftOut: [expect.stringContaining(text)] })
const failedRead = (key: string, client = 'c1'): Step => ['get', key, null, { type: 'fail', client }]

test('what was left out turns valid into unknown, is named in an unknown, and leaves a violation standing', () => {
  const valid: Verdict = { verdict: 'valid', why: 'fine', witness: [], operations: 1, open: 0 }
  expect(withLeftOut(valid, [])).toBe(valid)
  expect(withLeftOut(valid, ['a'])).toMatchObject({ verdict: 'unknown', why: 'a. The rest of the check passed: fine', leftOut: ['a'] })
  expect(withLeftOut(nothingJudged('a'), ['b'])).toMatchObject({ verdict: 'unknown', why: 'a; b', leftOut: ['a', 'b'] })
  expect(withLeftOut<Verdict>({ ...valid, verdict: 'invalid' }, ['a'])).toMatchObject({ verdict: 'invalid', why: 'fine' })
})

describe('linearizability needs an answer that depends on a stored value', () => {
  test.each<[string, Step[]]>([
    ['only writes', [['put', 'a', '1']]],
    ['a failed read', [['put', 'a', '1'], failedRead('a')]],
    [
      'a read of unknown outcome',
      [
        ['put', 'a', '1'],
        ['get', 'a', null, { type: 'info' }],
      ],
    ],
    [
      'a cas of unknown outcome',
      [
        ['put', 'a', '1'],
        ['cas', 'a', ['1', '2'], { type: 'info' }],
      ],
    ],
    ['nothing but a failed read', [failedRead('a')]],
  ])('%s', async (_, steps) => {
    expect(inLab('linearizable', ...steps)).toMatchObject(unknown('no read was answered'))
    for (const model of ['kv', 'kv-strings', 'register', 'cas-register'])
      expect(await inFile(model, ...steps)).toMatchObject(unknown('no read was answered'))
  })

  test.each<Step>([
    ['cas', 'a', ['1', '2']],
    ['cas', 'a', ['7', '2'], { type: 'fail', was: '1' }],
    ['add', 'a', '1', { value: '2' }],
  ])('%s is such an answer', (...step) => {
    expect(inLab('linearizable', ['put', 'a', '1'], step)?.verdict).toBe('valid')
  })

  test('an unanswered read is not counted', async () => {
    const steps: Step[] = [['put', 'a', '1'], failedRead('a'), ['get', 'a', '1']]
    const expected = { verdict: 'valid', operations: 2, why: '2 operations on 1 key behaved as if there were only one server' }
    expect(inLab('linearizable', ...steps)).toMatchObject(expected)
    expect(await inFile('kv', ...steps)).toMatchObject(expected)
  })
})

describe.each<[check: string, model: string, write: Step, value: string, why: string]>([
  ['linearizable', 'kv', ['put', 'a', '2'], '2', 'the last read of a was not answered'],
  ['counter', 'counter', ['add', 'a', '1', { value: '2' }], '2', 'no read of a followed'],
  ['set-full', 'set-full', ['append', 'a', ',2', { value: '1,2' }], '1,2', 'no read followed the add of 2'],
])('%s after a final read without an answer', (check, model, write, value, why) => {
  const steps: Step[] = [['put', 'a', '1'], ['get', 'a', '1'], write, failedRead('a', 'c90')]

  test('is unknown, although an earlier read was answered', async () => {
    expect(inLab(check, ...steps)).toMatchObject(unknown(why))
    expect(await inFile(model, ...steps)).toMatchObject(unknown(why))
  })

  test('is valid once any client has read the key', () => {
    expect(inLab(check, ...steps, ['get', 'a', value])?.verdict).toBe('valid')
  })
})

describe('an operation that a checker does not know', () => {
  const known: Step[] = [
    ['put', 'a', '1'],
    ['get', 'a', '1'],
  ]

  test.each(plainCheckers.filter(({ of }) => of === 'keys').map(({ name }) => name))('makes %s unknown, and is named', (check) => {
    for (const key of ['b', null])
      expect(inLab(check, ...known, ['swap', key, '2'])).toMatchObject({
        verdict: 'unknown',
        why: expect.stringContaining(`the check "${check}" does not support, and so skipped, 1 operation (swap)`),
      })
  })

  test('may explain a read of its own key, but not of another', () => {
    expect(inLab('linearizable', ...known, ['swap', 'a', '2'], ['get', 'a', '2'])?.verdict).toBe('unknown')
    expect(inLab('linearizable', ...known, ['swap', 'b', '2'], ['get', 'a', '2'])?.verdict).toBe('invalid')
  })

  test('gets a note if it belongs to another store than the model of a file', async () => {
    const notes = [expect.stringContaining('1 operation (lock)')]
    expect(await inFile('kv', ...known, ['lock', 'door', '5s'])).toMatchObject({ verdict: 'valid', notes })
  })
})

describe('an object that was judged does not cover one that was not', () => {
  const counter: Step[] = [
    ['add', 'n', '1'],
    ['get', 'n', '1'],
  ]
  const set: Step[] = [
    ['append', 's', ',x'],
    ['get', 's', ',x'],
  ]
  const lock: Step = ['lock', 'door', '5s', { facts: { token: 1, atMs: 0, untilMs: 5_000 } }]
  const versioned: Step[] = [
    ['put', 'a', '1', { lineage: { made: 'v1', over: [] } }],
    ['get', 'a', '1', { lineage: { seen: ['v1'] } }],
  ]

  test.each<[check: string, judged: Step[], more: Step[], why: string]>([
    ['counter', counter, [['add', 'm', '1']], 'no read of m'],
    [
      'counter',
      counter,
      [
        ['add', 'm', '1'],
        ['get', 'm', 'garbage'],
      ],
      'the adds to m were not checked',
    ],
    ['set', set, [['append', 's', ',y']], 'no read followed the add of y'],
    ['set-full', set, [['append', 't', ',y']], 't: the set was never read'],
    [
      'set-full',
      set,
      [
        ['append', 't', 'y'],
        ['get', 't', null],
      ],
      'has no comma',
    ],
    ['locks', [lock], [['lock', 'gate', '5s']], 'without a token'],
    ['nothing-lost', versioned, [['put', 'b', '1']], 'no version was recorded for 1 operation (put)'],
  ])('%s: %#', (check, judged, more, why) => {
    expect(inLab(check, ...judged)?.verdict).toBe('valid')
    expect(inLab(check, ...judged, ...more)).toMatchObject(unknown(why))
  })

  test('a key that holds no counter gets a note', () => {
    const notes = [expect.stringContaining('city')]
    expect(inLab('counter', ...counter, ['put', 'city', 'Oslo'])).toMatchObject({ verdict: 'valid', notes })
  })
})

test('a job counts as kept only after a look into its queue', () => {
  const push: Step = ['push', 'jobs', 'x', { facts: { job: 1, atMs: 0 } }]
  expect(inLab('queue', push, ['queue', 'jobs', null, { type: 'fail' }])).toMatchObject(unknown('1 job never reached a worker'))
  expect(inLab('queue', push, ['queue', 'jobs', null, { facts: { jobs: 1 } }])?.verdict).toBe('valid')
})

test('one read of a bank does not show that a transfer kept the total', async () => {
  const [transfer, read]: [Step, Step] = [
    ['transfer', null, { from: 'a', to: 'b', amount: 1 }],
    ['read', null, { a: 4, b: 6 }],
  ]
  expect(await inFile('bank', transfer, read)).toMatchObject(unknown('read only once'))
  expect((await inFile('bank', read, transfer, read)).verdict).toBe('valid')
})
