import { expect, test } from 'vitest'
import type { OperationResult } from '../../src/protocol/machine.ts'
import { RunClock } from '../../src/util/io/run-clock.ts'
import { OperationGenerator } from '../../src/workload/load/operation-generator.ts'
import { LoadScheduler } from '../../src/workload/load/scheduler.ts'
import type { LoadPlan } from '../../src/workload/types.ts'

const PLAN: LoadPlan = { clients: ['l1', 'l2'], keys: 3, rate: 0, mix: { put: 1, get: 1 }, deadlineMs: 1_000, timeoutMs: 1_000, seed: '7' }
const MS = 1_000_000

interface Desk {
  readonly crew: LoadScheduler
  readonly asked: { readonly client: string; readonly id: number; readonly f: string }[]
  /** The current time on the run's clock. */
  nowNs: number
  answer(at: number, result?: Partial<OperationResult>): void
}

function desk(plan: Partial<LoadPlan> = {}): Desk {
  const asked = []
  const clock = new RunClock(0n, () => BigInt(made.nowNs))
  const crew = new LoadScheduler({
    plan: { ...PLAN, ...plan },
    epoch: 1,
    clock,
    sourceOf: (at) => new OperationGenerator({ ...PLAN, ...plan, endpoint: `l${at + 1}`, epoch: 1 }),
    send: (client, id, request) => void asked.push({ client, id, ...request }),
  })
  const made: Desk = {
    crew,
    asked,
    nowNs: 0,
    answer: (at, result = {}) => {
      const operation = asked[at]
      if (operation === undefined) throw new Error(`nothing was asked ${at} times`)
      crew.finish(operation.client, { id: operation.id, outcome: 'ok', attempts: 1, ...result })
    },
  }
  return made
}

test('a closed-loop client sends its next request as soon as it is answered, one at a time', () => {
  const { crew, asked, answer } = desk()
  crew.start()
  crew.issueDue()
  expect(asked.map(({ client }) => client)).toEqual(['l1', 'l2'])
  answer(1)
  expect(asked.map(({ client }) => client)).toEqual(['l1', 'l2', 'l2'])
})

test('every operation is one invoke and one completion, with the times they happened', () => {
  const made = desk({ clients: ['l1'] })
  made.crew.start()
  made.nowNs = 5 * MS
  made.answer(0, { node: 'n2' })
  const { events, upToNs, ok } = made.crew.report()
  expect(events.map(({ type, client, time }) => `${type} ${client} ${time}`)).toEqual([
    'invoke l1 0',
    `ok l1 ${5 * MS}`,
    `invoke l1 ${5 * MS}`,
  ])
  expect(upToNs).toBe(5 * MS)
  expect(ok).toBe(1)
  expect(made.crew.report().events).toEqual([])
})

test('holds the target rate across the idle clients', () => {
  const made = desk({ rate: 100 })
  made.crew.start()
  let answered = 0
  for (let ms = 1; ms <= 1_000; ms++) {
    made.nowNs = ms * MS
    made.crew.issueDue()
    while (answered < made.asked.length) made.answer(answered++)
  }
  expect(made.asked.length).toBe(100)
  expect(new Set(made.asked.map(({ client }) => client)).size).toBe(2)
})

test('holds a rate below one operation a second', () => {
  const made = desk({ rate: 0.5 })
  made.crew.start()
  for (let second = 1; second <= 60; second++) {
    made.nowNs = second * 1_000 * MS
    made.crew.issueDue()
    while (made.crew.isBusy) made.answer(made.asked.length - 1)
  }
  expect(made.asked.length).toBe(30)
})

test('after a minute without answers, catches up at most one second of operations', () => {
  const made = desk({ rate: 100 })
  made.crew.start()
  made.nowNs = 60_000 * MS
  made.crew.issueDue()
  expect(made.asked.length).toBe(2)
  for (let i = 0; i < made.asked.length && i < 500; i++) {
    made.answer(i)
    made.crew.issueDue()
  }
  expect(made.asked.length).toBeLessThanOrEqual(101)
})

/** Lets time pass, answers each operation after a millisecond, and returns how many began. */
function serveFor(made: Desk, ms: number): number {
  const before = made.asked.length
  for (let i = 0; i < ms; i++) {
    made.nowNs += MS
    for (const { client, id } of made.asked.slice(-2)) made.crew.finish(client, { id, outcome: 'ok', attempts: 1 })
    made.crew.issueDue()
  }
  return made.asked.length - before
}

test.each([
  [10, 100, 100],
  [100, 10, 10],
  [0, 10, 10],
  [10, 0, 2_000],
])('after the rate changes from %d to %d, the next second has %d operations', (rate, next, count) => {
  const made = desk({ rate })
  made.crew.start()
  serveFor(made, 2_000)
  made.crew.change({ rate: next })
  expect(serveFor(made, 1_000)).toBe(count)
})

test('a change of rate keeps only one of the overdue operations', () => {
  const made = desk({ rate: 1_000 })
  made.crew.start()
  made.nowNs = 5_000 * MS
  made.crew.change({ rate: 10 })
  expect(serveFor(made, 1_000)).toBe(11)
})

test('a load whose rate is set more often than it sends keeps that rate', () => {
  const made = desk({ rate: 1 })
  made.crew.start()
  for (let i = 0; i < 12; i++) {
    made.crew.change({ rate: 1 })
    serveFor(made, 250)
  }
  expect(made.asked.length).toBe(3)
})

test('backs off when the store refuses immediately', () => {
  const made = desk({ clients: ['l1'] })
  made.crew.start()
  made.answer(0, { outcome: 'fail', code: 'no-leader' })
  made.crew.issueDue()
  expect(made.asked.length).toBe(1)
  made.nowNs = 11 * MS
  made.crew.issueDue()
  expect(made.asked.length).toBe(2)
})

test('operations in flight at the end are recorded as unknown, and late answers are ignored', () => {
  const made = desk({ clients: ['l1'] })
  made.crew.start()
  made.crew.drain()
  expect(made.crew.isBusy).toBe(true)
  made.crew.abandon('the load was stopped')
  made.answer(0)
  const { events, info, ok } = made.crew.report()
  expect(events.map(({ type, error }) => `${type} ${error ?? ''}`.trim())).toEqual(['invoke', 'info stopped'])
  expect([info, ok]).toEqual([1, 0])
})

const OPEN = { rate: 100, isOpen: true, maxClients: 3_000 }
const clientsOf = ({ asked }: Desk) => asked.map(({ client }) => client)

function waitFor(made: Desk, ms: number): void {
  for (const endNs = made.nowNs + ms * MS; made.nowNs < endNs; made.crew.issueDue()) made.nowNs += 2 * MS
}

test('an open load takes a further client of the next endpoint for each request that is due, up to its limit', () => {
  const made = desk({ ...OPEN, maxClients: 5 })
  made.crew.start()
  waitFor(made, 100)
  expect(clientsOf(made)).toEqual(['l1', 'l2', 'l101', 'l102', 'l201'])
  expect(made.crew.report()).toMatchObject({ late: [], queued: [{ count: 4 }] })
})

test('a calm open load keeps to its first clients, and so does one at rate=max', () => {
  const made = desk(OPEN)
  made.crew.start()
  serveFor(made, 1_000)
  made.crew.change({ rate: 0 })
  serveFor(made, 10)
  expect(new Set(clientsOf(made))).toEqual(new Set(PLAN.clients))
})

test.each([1, 2, 7])('a running load can be given %i clients', (clients) => {
  const made = desk({ rate: 100 })
  made.crew.start()
  made.crew.change({ clients })
  waitFor(made, 500)
  expect(made.asked).toHaveLength(clients)
})

test('spare clients open their sessions outside the history, and only while the store answers', () => {
  const made = desk({ ...OPEN, opensSessions: true })
  made.crew.openSessions()
  expect(made.asked).toHaveLength(16)
  for (let at = 0; at < made.asked.length; at++) made.answer(at)
  expect([made.asked.length, made.crew.report().events]).toEqual([100, []])
  const prepared = clientsOf(made)
  made.crew.start()
  waitFor(made, 1_000)
  expect(clientsOf(made).slice(100).sort()).toEqual(prepared.sort())
})

test('a retry is marked, writes a value of its own, and follows only a request without an answer', () => {
  const made = desk({ clients: ['l1'], rate: 1, mix: { put: 1 }, retries: { count: 2, answerCodes: ['sold-out'] } })
  made.crew.start()
  waitFor(made, 1_000)
  for (const at of [0, 1, 2]) made.answer(at, { outcome: at === 0 ? 'info' : 'fail', code: 'timeout' })
  waitFor(made, 1_000)
  made.answer(3, { outcome: 'fail', code: 'sold-out' })
  const invocations = made.crew.report().events.filter(({ type }) => type === 'invoke')
  expect(invocations.map(({ retry }) => retry)).toEqual([undefined, true, true, undefined])
  expect(new Set(invocations.map(({ value }) => value)).size).toBe(4)
  expect(new Set(invocations.slice(0, 3).map(({ key }) => key)).size).toBe(1)
})

test.each([
  [undefined, 3_000],
  [0.1, 10 + 99],
  [0, 10],
])('with a budget of %s, 1,000 failing requests get %i retries', (budget, retries) => {
  const made = desk({ ...OPEN, retries: { count: 3, budget } })
  made.crew.start()
  for (let answered = 0; made.nowNs < 10_000 * MS;) {
    waitFor(made, 2)
    while (answered < made.asked.length) made.answer(answered++, { outcome: 'fail', code: 'overloaded' })
  }
  expect(made.crew.report().retries).toBe(retries)
})

test.each([
  [8, 20],
  [500, 100],
])('in ten seconds at %i puts a second, %i go to keys that are written once', (rate, count) => {
  const made = desk({ ...OPEN, rate, mix: { put: 1 }, hasOnceKeys: true })
  made.crew.start()
  serveFor(made, 10_000)
  expect(Object.values(Object.groupBy(made.asked, ({ key }) => key)).filter(({ length }) => length === 1)).toHaveLength(count)
})

test('a zone whose client is stalled keeps its share of the rate, which no other zone sends', () => {
  const made = desk({ rate: 100, zones: { l1: 'near', l2: 'far' } })
  made.crew.start()
  for (; made.nowNs <= 3000 * MS; made.nowNs += 2 * MS) {
    made.crew.issueDue()
    for (const [at, { client }] of made.asked.entries()) if (client === 'l1') made.answer(at)
  }
  made.crew.drain()
  const { unsent } = made.crew.report()
  expect(made.asked.filter(({ client }) => client === 'l1')).toHaveLength(150)
  expect(new Set(unsent.map(({ zone }) => zone))).toEqual(new Set(['far']))
  expect(Math.round(unsent.reduce((sum, { count }) => sum + count, 0))).toBe(148)
})
