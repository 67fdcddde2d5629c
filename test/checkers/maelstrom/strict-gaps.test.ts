/** Tests the faults that cost marks although Maelstrom lets them pass, and which faults a delay can explain. */
import { expect, test } from 'vitest'
import { workloadCheckers } from '../../../src/checkers/maelstrom/index.ts'
import type { WorkloadResult } from '../../../src/checkers/maelstrom/types.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { decisiveCheck, isSafetyViolation } from '../../../src/maelstrom/results/analysis.ts'

type Operation = Pick<HistoryEvent, 'f' | 'value'> & Partial<HistoryEvent> & { readonly reply?: unknown; readonly seconds?: number }

/** Checks operations that start a second apart. */
function check(workload: string, operations: readonly Operation[], nodes = ['n0']): WorkloadResult {
  const history = operations.flatMap(({ reply, seconds = 0, ...given }, process) => {
    const event = { process, key: null, node: 'n0', type: 'ok', ...given }
    return [
      { ...event, type: 'invoke', time: process * 1e9 },
      { ...event, value: reply ?? event.value, time: (process + seconds) * 1e9 },
    ] as HistoryEvent[]
  })
  history.sort((a, b) => a.time - b.time)
  const limits = { timeMs: Number.POSITIVE_INFINITY, configurations: 1 }
  return workloadCheckers.get(workload)?.(history, { consistencyModels: ['read-uncommitted'], limits, nodes }) as WorkloadResult
}

const write = (value: number): Operation => ({ f: 'txn', value: [['w', 0, value]] })
const read = (value: number | null): Operation => ({ f: 'txn', value: [['r', 0, null]], reply: [['r', 0, value]] })
const ownWrite = ['w', 0, 1]

test.each<[string, Operation[], number]>([
  ['nothing after a write', [write(1), read(null)], 1],
  ['a replaced value', [write(1), write(2), read(1)], 1],
  ['nothing after its own write', [{ f: 'txn', value: [ownWrite, ['r', 0, null]] }], 1],
  ['nothing during a write', [{ ...write(1), seconds: 1.5 }, read(null)], 0],
  ['the first of two overlapping writes', [{ ...write(1), seconds: 1.5 }, write(2), read(1)], 0],
  ['the second of two overlapping writes', [{ ...write(1), seconds: 1.5 }, write(2), read(2)], 0],
  ['a write of unknown outcome', [{ ...write(1), type: 'info' }, write(2), read(1)], 0],
])('a transaction reads %s', (_, operations, count) => {
  expect(check('txn-rw-register', operations).gaps).toHaveLength(count)
  expect(check('txn-rw-register', operations, ['n0', 'n1']).gaps).toEqual([])
})

test('a single node must return what was appended, whatever the model', () => {
  const append: Operation = { f: 'txn', value: [['append', 0, 1]] }
  const readList = (list: number[]): Operation => ({ f: 'txn', value: [['r', 0, null]], reply: [['r', 0, list]] })
  expect(check('txn-list-append', [append, readList([])]).gaps).toHaveLength(1)
  expect(check('txn-list-append', [append, readList([1])]).gaps).toEqual([])
})

const send = (message: number): Operation => ({ f: 'send', value: [['send', 'k', message]], reply: [['send', 'k', [5, message]]] })
const commit: Operation = { f: 'poll', value: [['poll']], reply: [['poll', { k: [[5, 1]] }]] }
const list = (node: string, k?: number): Operation => ({ f: 'assign', value: ['k'], node, facts: { committed: JSON.stringify({ k }) } })

test.each<[string, Operation[], string[]]>([
  ['its own node does not list', [list('n0')], ['has no committed offset']],
  ['another node never lists', [list('n1'), list('n1', 0), list('n1')], ['n1 does not seem to learn']],
  ['another node lists late', [list('n1'), list('n1'), list('n1'), list('n1', 5)], []],
])('a commit that %s', (_, listings, reasons) => {
  const { gaps } = check('kafka', [send(1), commit, ...listings])
  expect(gaps.map(({ why }) => why)).toEqual(reasons.map((reason) => expect.stringContaining(reason)))
})

test('a commit cannot be listed before its message is sent', () => {
  const slowPoll = { ...commit, seconds: 3 }
  expect(check('kafka', [slowPoll, list('n0', 5), send(1)]).gaps).toHaveLength(1)
  expect(check('kafka', [slowPoll, send(1), list('n0', 5)]).gaps).toEqual([])
})

test('commits are not judged if every listing fails', () => {
  const refused: Operation = { ...list('n0'), type: 'fail' }
  expect(check('kafka', [refused, { f: 'assign', value: ['k'], final: true }]).leftOut).toHaveLength(1)
  expect(check('kafka', [refused, list('n0')]).leftOut).toEqual([])
})

const add: Operation = { f: 'add', value: 2 }
const finalRead = (reply: number): Operation => ({ f: 'read', value: null, reply, final: true })

test.each<[string, string, boolean, Operation[]]>([
  ['kafka', 'two messages at one offset', true, [send(1), send(2)]],
  ['kafka', 'a message that no poll returned', false, [send(1), { f: 'assign', value: ['k'], final: true }]],
  ['g-counter', 'a sum that is too high', true, [add, finalRead(0), finalRead(4)]],
  ['g-counter', 'a sum that is too low', false, [add, finalRead(0)]],
  ['echo', 'a changed text', true, [{ f: 'echo', value: 'a', reply: { echo: 'b' } }]],
  ['echo', 'a timeout', false, [{ f: 'echo', value: 'a', type: 'info', error: 'net-timeout' }]],
])('in %s, %s is a safety violation: %s', (workload, _, isSafety, operations) => {
  const answers = { name: 'workload', ...check(workload, operations) }
  const timeouts = { ...answers, name: 'availability' }
  expect(answers.verdict.verdict).toBe('invalid')
  expect(isSafetyViolation(answers)).toBe(isSafety)
  expect(decisiveCheck({ validity: 'invalid', checks: [timeouts, answers] })).toBe(isSafety ? answers : timeouts)
})

test('an early read of a counter with too many possible sums is not judged', () => {
  const adds = Array.from({ length: 12 }, (_, at): Operation => ({ f: 'add', value: 3 ** at * 2 }))
  const early: Operation = { f: 'read', value: null, reply: 3 }
  expect(check('g-counter', [...adds.slice(0, 4), early])).toMatchObject({ gaps: [expect.anything()], leftOut: [] })
  expect(check('g-counter', [...adds, early])).toMatchObject({ gaps: [], leftOut: [expect.anything()] })
})
