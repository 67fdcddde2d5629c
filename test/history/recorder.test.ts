import { describe, expect, test } from 'vitest'
import type { HistoryEvent, OperationRequest } from '../../src/history/event-types.ts'
import { pairOperations } from '../../src/history/operation-pairing.ts'
import { HistoryRecorder, type RecorderOptions } from '../../src/history/recorder.ts'
import type { OperationResult } from '../../src/protocol/machine.ts'

const MS = 1_000_000
const PUT: OperationRequest = { f: 'put', key: 'city', value: 'Oslo', timeoutMs: 1_000 }
const CAS: OperationRequest = { f: 'cas', key: 'city', value: ['Oslo', 'Bergen'], timeoutMs: 1_000 }
const OK: OperationResult = { id: 1, outcome: 'ok', attempts: 1, node: 'n1' }
const INFO: OperationResult = { id: 1, outcome: 'info', code: 'timeout', attempts: 3 }

function setUp(options: Partial<RecorderOptions> = {}) {
  const lines: { type: string; time: number; process?: number; client?: string }[] = []
  const clock = { ms: 0 }
  const recorder = new HistoryRecorder({ nowNs: () => clock.ms * MS, sink: { write: (line) => lines.push(JSON.parse(line)) }, ...options })
  return { recorder, clock, lines }
}

function event(type: HistoryEvent['type'], client: string, ms: number): HistoryEvent {
  return { process: 0, type, f: 'put', key: 'k', value: 'v', time: ms * MS, client }
}

describe('order', () => {
  test('events of several sources are written in time order, invokes first at ties, faults among them', () => {
    const { recorder, clock, lines } = setUp()
    const load = recorder.source('load')
    const first = recorder.begin('c1', PUT)
    clock.ms = 20
    first.end(OK)
    recorder.fault({ kind: 'kill', nodes: ['n3'], text: 'killed n3' }, 15 * MS)
    clock.ms = 200
    load.push([event('invoke', 'l1', 5), event('ok', 'l1', 10), event('invoke', 'l1', 20), event('ok', 'l1', 30)], 100 * MS)
    expect(lines.map(({ type, time, client }) => `${time / MS} ${type} ${client ?? ''}`)).toEqual([
      '0 invoke c1',
      '5 invoke l1',
      '10 ok l1',
      '15 fault ',
      '20 invoke l1',
      '20 ok c1',
      '30 ok l1',
    ])
  })

  test("events are final only up to the slowest source's watermark, and a check sees only final events", () => {
    const { recorder, clock, lines } = setUp()
    const load = recorder.source('load')
    clock.ms = 500
    const put = recorder.begin('c1', PUT)
    clock.ms = 510
    put.end(OK)
    clock.ms = 900
    recorder.flush()
    expect(lines).toEqual([])
    expect([...recorder.events()]).toEqual([])
    load.push([], 505 * MS)
    expect([...recorder.events()].map(({ type }) => type)).toEqual(['invoke'])
    load.close()
    expect([...recorder.events()].map(({ type }) => type)).toEqual(['invoke', 'ok'])
  })

  test('without other sources a check sees the latest operations immediately', () => {
    const { recorder, clock } = setUp()
    const put = recorder.begin('c1', PUT)
    clock.ms = 1
    put.end(OK)
    clock.ms = 2
    expect(pairOperations(recorder.events())).toMatchObject([{ f: 'put', key: 'city', outcome: 'ok' }])
  })

  test('a completion reported behind the watermark is moved later, so that its interval only grows', () => {
    const { recorder, clock } = setUp()
    const put = recorder.begin('c1', PUT)
    clock.ms = 10
    recorder.events()
    put.end(OK, 5 * MS)
    clock.ms = 11
    expect([...recorder.events()].map(({ time }) => time)).toEqual([0, 10 * MS])
  })

  test('an invoke reported behind the watermark throws', () => {
    const { recorder } = setUp()
    const load = recorder.source('load')
    load.push([], 100 * MS)
    recorder.close()
    expect(() => load.push([event('invoke', 'l1', 50)], 200 * MS)).toThrow('was already final')
  })
})

describe('process numbers', () => {
  test('a client keeps its process number until an unknown outcome, then gets a new one', () => {
    const { recorder, clock } = setUp()
    const outcomes = [OK, INFO, OK]
    for (const outcome of outcomes) {
      const put = recorder.begin('c1', PUT)
      clock.ms += 1
      put.end(outcome)
      clock.ms += 1
    }
    expect(pairOperations(recorder.events()).map(({ invoke }) => invoke.process)).toEqual([0, 0, 1])
  })

  test("process numbers from another thread are remapped, so that they never collide with the prompt's", () => {
    const { recorder, clock } = setUp()
    const load = recorder.source('load')
    recorder.begin('c0', PUT)
    clock.ms = 100
    load.push([event('invoke', 'l1', 1), event('info', 'l1', 2), event('invoke', 'l1', 3), event('ok', 'l1', 4)], 90 * MS)
    expect(pairOperations(recorder.events()).map(({ invoke }) => `${invoke.client} ${invoke.process}`)).toEqual(['c0 0', 'l1 1', 'l1 2'])
  })

  test('overlapping operations of one client get separate process numbers', () => {
    const { recorder, clock } = setUp()
    const first = recorder.begin('c1', PUT)
    const second = recorder.begin('c1', PUT)
    clock.ms = 1
    first.end(OK)
    second.end(OK)
    clock.ms = 2
    expect(pairOperations(recorder.events()).map(({ outcome }) => outcome)).toEqual(['ok', 'ok'])
  })

  test('an operation invoked in the nanosecond in which the previous one completed is still paired', () => {
    const { recorder, clock } = setUp()
    recorder.begin('c1', PUT).end(OK)
    recorder.begin('c1', PUT).end(OK)
    clock.ms = 1
    expect(pairOperations(recorder.events())).toHaveLength(2)
  })
})

describe('lines', () => {
  test('a cas that failed on a conflict records the mismatch and the observed value', () => {
    const { recorder, clock } = setUp()
    recorder.begin('c1', CAS).end({ id: 1, outcome: 'fail', code: 'conflict', was: null, attempts: 1 })
    recorder.begin('c2', CAS).end({ id: 1, outcome: 'fail', code: 'no-leader', attempts: 1 })
    clock.ms = 1
    const fails = [...recorder.events()].filter(({ type }) => type === 'fail')
    expect(fails).toMatchObject([
      { value: ['Oslo', 'Bergen'], error: 'differs', was: null },
      { value: ['Oslo', 'Bergen'], error: 'no-leader' },
    ])
    expect(fails[1]).not.toHaveProperty('was')
  })

  test("a put's completion records the requested value, and a get's the returned value, including null", () => {
    const { recorder, clock } = setUp()
    recorder.begin('c1', PUT).end(OK)
    recorder.begin('c2', { ...PUT, f: 'get', value: null }).end({ ...OK, value: null })
    recorder.begin('c3', { ...PUT, f: 'add', value: '1' }).end({ ...OK, value: '8' })
    clock.ms = 1
    const answers = [...recorder.events()].filter(({ type }) => type === 'ok')
    expect(answers.map(({ f, value, node }) => [f, value, node])).toEqual([
      ['put', 'Oslo', 'n1'],
      ['get', null, 'n1'],
      ['add', '8', 'n1'],
    ])
  })
})

test('a full history is reported once, and remains a valid prefix', () => {
  const said: string[] = []
  const { recorder, clock, lines } = setUp({ limit: 3, onFull: (why) => said.push(why) })
  for (let round = 0; round < 4; round++) {
    const put = recorder.begin('c1', PUT)
    clock.ms += 1
    put.end(OK)
    clock.ms += 1
    recorder.events()
  }
  expect(recorder.full).toBe(true)
  expect(said).toEqual(['the history is full at 3 events: later events are neither recorded nor checked'])
  expect(lines).toHaveLength(3)
  expect(pairOperations(recorder.events()).map(({ outcome }) => outcome)).toEqual(['ok', 'info'])
})
