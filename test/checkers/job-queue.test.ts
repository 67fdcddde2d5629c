import { describe, expect, test, vi } from 'vitest'
import { REPLAY_MISMATCH } from '../../src/checkers/execution/replay.ts'
import { historyFileModels } from '../../src/checkers/history-files/checkers-by-model.ts'
import { queueModel } from '../../src/checkers/queues/jobs/queue-model.ts'
import { QueueMoves } from '../../src/checkers/queues/jobs/queue-moves.ts'
import { queueChecker } from '../../src/checkers/queues/queue.ts'
import type { HistoryEvent } from '../../src/history/event-types.ts'
import { pairOperations } from '../../src/history/operation-pairing.ts'
import type { ResultFacts } from '../../src/protocol/machine.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }

interface Told {
  readonly client: string
  readonly f: 'push' | 'take' | 'done' | 'queue'
  readonly key?: string
  readonly value: string | null
  /** Invocation time in milliseconds; the operation completes 1 ms later, or at `end`. The queue's clock shows the same time in these tests. */
  readonly at: number
  readonly end?: number
  readonly type?: 'ok' | 'fail' | 'info'
  readonly facts?: ResultFacts
}

const push = (at: number, job: number): Told => ({ client: 'c0', f: 'push', value: `work ${job}`, at, facts: { atMs: at, job } })
const take = (at: number, client: string, receipt: string, untilMs: number): Told => {
  const job = Number(receipt.split('.')[0])
  return { client, f: 'take', value: '1s', at, facts: { atMs: at, job, receipt, text: `work ${job}`, untilMs } }
}
const none = (at: number): Told => ({ client: 'c9', f: 'take', value: '1s', at, facts: { atMs: at } })
const done = (at: number, receipt: string, type: 'ok' | 'info' = 'ok'): Told => {
  return { client: 'c1', f: 'done', value: receipt, at, type, facts: { atMs: at, job: Number(receipt.split('.')[0]) } }
}

const length = (at: number, jobs: number): Told => ({ client: 'c0', f: 'queue', value: null, at, facts: { atMs: at, jobs } })
const lost = (told: Told): Told => ({ ...told, type: 'info' })

function eventsOf(told: readonly Told[]): HistoryEvent[] {
  const events = told.flatMap(({ at, end = at + 1, type = 'ok', facts, ...asked }, process): HistoryEvent[] => {
    const base = { process, key: 'jobs', ...asked }
    const more = facts === undefined || type === 'info' ? {} : { facts }
    return [
      { ...base, type: 'invoke', time: at * 1e6 },
      { ...base, ...more, type, time: end * 1e6 },
    ]
  })
  return events.sort((a, b) => a.time - b.time)
}

function verdict(...told: readonly Told[]) {
  const events = eventsOf(told)
  const inLab = queueChecker.check(events, LIMITS)
  expect(historyFileModels.get('queue')?.check(events, LIMITS), 'the verdict on the file of the run').toEqual(inLab)
  return inLab
}

test('a job may be redelivered after its timeout, but not after it is done', () => {
  const told = [push(1, 1), push(3, 2), take(5, 'c1', '1.1', 1_005), take(7, 'c2', '2.1', 1_007), done(9, '1.1'), none(11)]
  expect(verdict(...told, take(1_007, 'c1', '2.2', 2_007))).toMatchObject({
    verdict: 'valid',
    why: 'jobs: 2 jobs enqueued, 1 done, none lost; 1 redelivered after a timeout',
  })
})

test.each([
  [
    'a free job that nobody gets is lost',
    [push(1, 1), none(5)],
    'job 1, "work 1", was enqueued and never finished, but c9 found no job in the queue',
  ],
  ['and so is one whose worker died', [push(1, 1), take(5, 'c1', '1.1', 105), none(105)], 'c9 found no job in the queue'],
  [
    'two workers at once',
    [push(1, 1), take(5, 'c1', '1.1', 105), take(55, 'c2', '1.2', 155)],
    'c2 got job 1 50 ms too early, while it was still reserved for c1',
  ],
  [
    'one receipt for two',
    [push(1, 1), take(5, 'c1', '1.1', 10), take(55, 'c2', '1.1', 155)],
    'c2 got job 1, but its receipt (the id of one delivery) had already been given to c1',
  ],
  [
    'a job that was done',
    [push(1, 1), take(5, 'c1', '1.1', 10), done(7, '1.1'), take(20, 'c2', '1.2', 99)],
    'again after c1 had finished it',
  ],
  ['a job from nowhere', [push(1, 1), take(5, 'c1', '2.1', 10)], 'c1 got job 2, "work 2", which was never enqueued'],
  [
    'fewer than there must be',
    [
      push(1, 1),
      push(3, 2),
      take(5, 'c1', '1.1', 1005),
      done(7, '1.1'),
      { client: 'c0', f: 'queue', value: null, at: 9, facts: { atMs: 9, jobs: 0, free: 0 } },
    ],
    'c0 saw only 0 left in the queue. Lost: job 2',
  ],
] as const)('%s', (_, told, why) => {
  const broken = verdict(...told)
  expect(broken.verdict).toBe('invalid')
  expect(broken.why).toContain(why)
  expect(broken.witness.length).toBeGreaterThan(0)
})

test('a listing shows a lost job that a push of unknown outcome hides in the length', () => {
  const judged = (listing) =>
    verdict(push(1, 1), { ...push(3, 2), type: 'info' }, { client: 'c0', f: 'queue', value: null, at: 9, facts: { jobs: 1, ...listing } })
  expect(judged({})).toMatchObject({ verdict: 'unknown' })
  expect(judged({ ids: '2' }).verdict).toBe('invalid')
  expect(judged({ ids: '1' }).verdict).toBe('valid')
  expect(judged({ ids: '1' })).not.toHaveProperty('notRuledOut')
})

test('an indeterminate done or take does not prove a lost job', () => {
  expect(verdict(push(1, 1), take(3, 'c1', '1.1', 10), done(5, '1.1', 'info'), none(20))).toMatchObject({ verdict: 'valid' })
  const unheard: Told = { client: 'c1', f: 'take', value: '1s', at: 3, type: 'info' }
  expect(verdict(push(1, 1), unheard, none(20))).toMatchObject({ verdict: 'unknown' })
})

test('a job that is currently taken or concurrently pushed is not reported missing', () => {
  expect(verdict(push(1, 1), take(5, 'c1', '1.1', 105), none(50))).toMatchObject({ verdict: 'valid' })
  expect(verdict(push(5, 1), { ...none(5), at: 4 })).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('no later read') })
})

test('an answer without its facts is unknown, and the verdict names the fields', () => {
  const bare: Told = { ...take(5, 'c1', '1.1', 105), facts: { atMs: 5, job: 1 } }
  expect(verdict(push(1, 1), bare)).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('facts.receipt, facts.untilMs') })
  const { text: _, ...facts } = take(5, 'c1', '1.1', 105).facts
  expect(verdict(push(1, 1), { ...bare, facts })).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('facts.text') })
})

test('a queue that was only inspected does not mask the verdict of the other queues', () => {
  const look: Told = { client: 'c1', f: 'queue', key: 'another', value: null, at: 0, facts: { atMs: 0, jobs: 0 } }
  expect(verdict(look)).toMatchObject({ verdict: 'unknown', why: 'another: no job was enqueued, so none could be lost' })
  const taken = take(5, 'c1', '1.1', 105)
  expect(verdict(look, push(2, 1), taken)).toMatchObject({
    verdict: 'valid',
    why: 'jobs: 1 job enqueued, 0 done, none lost',
    operations: 3,
  })
  expect(verdict({ ...take(0, 'c1', '1.1', 1_000), key: 'another' }, push(2, 1))).toMatchObject({ verdict: 'invalid' })
})

test('jobs pushed in an earlier run are checked by their deliveries', () => {
  const earlier: Told = { ...push(0, 1), type: 'info' }
  expect(verdict(earlier, take(5, 'c1', '1.1', 1_005), done(7, '1.1'))).toMatchObject({ verdict: 'valid' })
  expect(verdict(earlier, take(5, 'c1', '1.1', 1_005), take(7, 'c2', '1.2', 1_007))).toMatchObject({ verdict: 'invalid' })
})

const lostTake = (at: number): Told => ({ client: 'c2', f: 'take', value: '1s', at, type: 'info' })

test('a receipt that no answer showed needs a take that began before its done', () => {
  const length: Told = { client: 'c9', f: 'queue', value: null, at: 30, facts: { atMs: 30, jobs: 1 } }
  const start = [push(0, 1), lostTake(2), push(4, 2)]
  expect(verdict(...start, done(10, '1.1'), none(12), lostTake(14), length).verdict).toBe('invalid')
  // The empty take proves that the slow `done` took effect before the second take of unknown outcome began.
  expect(verdict(...start, { ...done(10, '1.1'), end: 20 }, none(12), lostTake(14), length).verdict).toBe('invalid')
  expect(verdict(...start, lostTake(6), done(10, '1.1'), none(12), length).verdict).toBe('valid')
})

test('without a delivery, the times may be bounds, so a job may come back a little late', () => {
  expect(verdict(push(0, 1), lostTake(2), none(4), none(1_500)).verdict).toBe('unknown')
  expect(verdict(push(0, 1), lostTake(2), none(4), none(2_500)).verdict).toBe('invalid')
})

test('a length accounts for a job that a take has missed only if it began after that take', () => {
  const length = (at: number): Told => ({ client: 'c8', f: 'queue', value: null, at, facts: { atMs: at, jobs: 2 } })
  const start = [push(0, 1), lostTake(2), { ...push(4, 2), type: 'info' }, none(10)]
  expect(verdict(...start, length(12)).verdict).toBe('valid')
  expect(verdict(...start, length(9.5)).verdict).toBe('unknown')
})

test('a length accounts for a missed job only if it began after the push was acknowledged', () => {
  const length = (at: number): Told => ({ client: 'c8', f: 'queue', value: null, at, end: 20, facts: { atMs: at, jobs: 1 } })
  const start = [{ ...push(0, 1), end: 10 }, lostTake(2), none(4), { ...length(6), end: 7 }, none(7.5), none(12)]
  expect(verdict(...start, length(14)).verdict).toBe('valid')
  expect(verdict(...start, length(9)).verdict).toBe('unknown')
})

test('a take of unknown outcome may hide a job from two empty takes that overlap its first delivery', () => {
  const first = [push(0, 1), { ...lostTake(2), value: '3ms' }, { ...take(4, 'c1', '1.1', 7), end: 6 }]
  const empty = [5, 7].map((at) => ({ ...none(8), at, end: at + 4 }))
  expect(verdict(...first, ...empty, take(12, 'c1', '1.3', 20)).verdict).toBe('valid')
})

describe('jobs that only a length shows', () => {
  const taken = [push(1, 1), push(3, 2), take(5, 'c1', '1.1', 1_005)]
  test.each([
    ['a push of unknown outcome may stand in for one', [push(1, 1), lost(push(3, 2)), length(9, 1)], 'unknown'],
    ['a done of unknown outcome may have left its job in place of one', [...taken, done(7, '1.1', 'info'), length(9, 1)], 'unknown'],
    ['the length counts every possible job', [push(1, 1), lost(push(3, 2)), length(9, 2)], 'valid'],
    ['every request was answered', [...taken, done(7, '1.1'), length(9, 1)], 'valid'],
    ['a drain finds the job', [push(1, 1), lost(push(3, 2)), take(5, 'c1', '1.1', 1_005), done(7, '1.1'), length(9, 0)], 'valid'],
    ['a drain finds the other', [push(1, 1), lost(push(3, 2)), take(5, 'c1', '2.1', 1_005), done(7, '2.1'), length(9, 0)], 'invalid'],
  ])('%s', (_, told, expected) => {
    expect(verdict(...told).verdict).toBe(expected)
  })
})

test('a queue is not accused on a guess about which of two equal pushes made a job', () => {
  const equal = (told: Told): Told => (told.f === 'push' ? { ...told, value: 'work' } : { ...told, facts: { ...told.facts, text: 'work' } })
  // Job 1 came from the first push, but its delivery is answered after that of job 2.
  const slowTake = { ...take(2, 'c1', '1.1', 1_002), end: 20 }
  const told = [
    equal(lost(push(1, 1))),
    equal(slowTake),
    length(4, 1),
    none(6),
    equal(lost(push(8, 2))),
    equal(take(10, 'c2', '2.1', 1_010)),
  ]
  expect(verdict(...told, length(22, 2)).verdict).toBe('unknown')
})

describe('a length that only the search refutes', () => {
  const events = eventsOf([push(1, 1), lost(push(3, 2)), length(5, 2), length(7, 1), take(9, 'c1', '1.1', 1_009), done(11, '1.1')])

  test('is invalid, and unknown if the search gives up', () => {
    const verdicts = [undefined, 0, 1].map((moves) => queueChecker.check(events, { ...LIMITS, moves }).verdict)
    expect(verdicts).toEqual(['invalid', 'unknown', 'unknown'])
  })

  test('does not pass if the search takes a wrong shortcut', () => {
    const anyMove = vi.spyOn(QueueMoves.prototype, 'moves').mockImplementation((state, { pending: [step] }) => [{ step, state }])
    const { verdict, kind } = queueChecker.check(events, LIMITS)
    anyMove.mockRestore()
    expect({ verdict, kind }).toEqual({ verdict: 'unknown', kind: REPLAY_MISMATCH })
  })
})

describe('the model of a queue', () => {
  /** Applies the operations in their order. One of unknown outcome concerns job 1. */
  function allows(told: readonly Told[], hasBounds: boolean): boolean {
    const model = queueModel({ hasBounds, mayHaveBounds: hasBounds })
    let states = [model.initial()]
    for (const operation of pairOperations(eventsOf(told)))
      states = states.flatMap((state) => model.step(state, { operation, assumedJob: 1 }))
    return states.some((state) => model.mayEnd(state))
  }
  const first = take(5, 'c1', '1.1', 105)
  const second = take(200, 'c2', '1.2', 300)

  test.each([
    ['a redelivery after the lease', [first, none(50), second, done(210, '1.2'), length(220, 0)], true, true],
    ['a second job with one id', [push(3, 1)], false, false],
    ['a job that nobody pushed', [take(5, 'c1', '2.1', 105)], false, false],
    ['a delivery within a lease', [first, take(50, 'c2', '1.2', 150)], false, false],
    ['a receipt given twice', [first, take(200, 'c2', '1.1', 300)], false, false],
    ['a delivery after the done', [first, done(9, '1.1'), second], false, false],
    ['a wrong length', [length(5, 0)], false, false],
    ['an empty take beside a free job', [first, none(150)], false, false],
    ['the same, if the job comes later', [first, none(150), second], false, true],
    ['an old receipt', [first, second, done(210, '1.1')], false, true],
    ['a second done', [first, done(9, '1.1'), done(12, '1.1')], false, true],
    ['a receipt that nobody got', [first, done(9, '1.2')], false, false],
    ['the receipt of a take of unknown outcome', [lost(first), done(9, '1.1')], true, true],
    ['two such receipts of one take', [lost(first), done(9, '1.1'), done(12, '1.2')], false, false],
    ['a receipt that such a take has voided', [first, lost(second), done(210, '1.1')], false, true],
    ['a job that such a take hides for its second', [lost(first), none(50), none(1_000)], true, true],
    ['a job that it hides for half a second more', [lost(first), none(50), none(1_550)], false, true],
    ['a job that it hides for longer', [lost(first), none(50), none(2_500)], false, false],
  ])('%s', (_, told, withTimes, withBounds) => {
    expect([false, true].map((hasBounds) => allows([push(1, 1), ...told], hasBounds))).toEqual([withTimes, withBounds])
  })
})

test('a drained queue passes although hundreds of its done operations have an unknown outcome', () => {
  const told = Array.from({ length: 300 }, (_, at) => {
    const [ms, job] = [10 * at, at + 1]
    return [push(ms, job), take(ms + 2, 'c1', `${job}.1`, 9_000), done(ms + 4, `${job}.1`, 'info')]
  })
  expect(verdict(...told.flat(), length(4_000, 0)).verdict).toBe('valid')
})
