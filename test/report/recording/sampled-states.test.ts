/** Tests that the first screen of a real run shows no sample that a step before it has outdated. */
import { expect, it } from 'vitest'
import type { KnownEvent, MessageRecord } from '../../../src/events/event-types.ts'
import type { ShownOperation } from '../../../src/report/recording/model.ts'
import type { Focus } from '../../../src/report/recording/real-run/focus.ts'
import { FocusEvents } from '../../../src/report/recording/real-run/focus-events.ts'
import { selectMessages } from '../../../src/report/recording/real-run/message-selection.ts'
import { layOutTrace } from '../../../src/report/recording/real-run/trace-steps.ts'

const MS = 1e6
const NODES = ['n1', 'n2', 'n3']

const operation = (atMs: number, fields: Partial<ShownOperation>): ShownOperation => ({
  ...{ client: 'c0', process: 0, outcome: 'ok', asked: '', answered: '', key: 'seat', node: null },
  ...{ beginNs: atMs * MS, endNs: (atMs + 10) * MS, ...fields },
})
const rows = (atMs: number) => ({
  type: 'faces',
  time: atMs * MS,
  faces: NODES.map((id) => ({ id, state: 'live', role: 'follower', facts: [{ name: 'keys', value: '1' }] })),
})
const copies = (atMs: number, ...values: string[]) => ({
  type: 'copies',
  time: atMs * MS,
  copies: { key: 'seat', held: values.map((value, at) => [NODES[at], value]) },
})
const message = (atMs: number, from: string, to: string, type: string, body: object = {}) => {
  const record: MessageRecord = [atMs * 1e3, from, to, type, 'passed', 100, '', JSON.stringify({ type, ...body })]
  return { type: 'messages', time: atMs * MS, left: 0, records: [record] }
}

/** Ada is written at 1000 ms, and a stale read begins at `readMs`. */
function staleRead(readMs: number, ...recorded: object[]) {
  const operations = [operation(1000, { written: 'Ada' }), operation(readMs, { isRead: true })]
  const focus: Focus = { cause: { rule: 'linearizable', sentence: '' }, operations, witnessSize: 2, failedNs: null }
  const events = new FocusEvents(focus)
  for (const event of [rows(0), ...recorded]) events.onEvent(event as KnownEvent)
  const trace = layOutTrace(focus, events, selectMessages(focus, events, 200), new Set())
  const untilViolation = trace.steps.slice(0, trace.steps.findIndex(({ mark }) => mark === 'violation') + 1)
  const stateOf = (id: string) => untilViolation.findLast(({ process, state }) => process === id && state)?.state ?? trace.initialStates[id]
  return { ...trace, states: NODES.map(stateOf), copies: NODES.map((id) => stateOf(id)?.['copy of seat']) }
}

const BEFORE = copies(985, 'free', 'free', 'free')

it('shows no data that were sampled before the write, but keeps the roles', () => {
  expect(staleRead(1020, BEFORE).states).toEqual(NODES.map(() => ({ process: 'live', role: 'follower', data: 'unknown' })))
})

it('takes only the new value from a sample just after the write', () => {
  expect(staleRead(1200, BEFORE, copies(1100, 'Ada', 'free', 'free')).copies).toEqual(['Ada', undefined, undefined])
})

it('gives an old value no row of its own after the write', () => {
  const { steps } = staleRead(1200, copies(985, 'sold', 'sold', 'sold'), copies(1100, 'Ada', 'free', 'free'))
  expect(steps.filter(({ state, isRoutine }) => state && !isRoutine).map(({ process }) => process)).toEqual(['n1'])
})

it('shows every copy once the samples have caught up', () => {
  expect(staleRead(2000, BEFORE, copies(1200, 'Ada', 'Ada', 'free')).copies).toEqual(['Ada', 'Ada', 'free'])
})

it('does not know the data of a node that has just received the write late', () => {
  const late = message(1900, 'n1', 'n3', 'replicate', { key: 'seat', value: 'Ada' })
  const request = message(1001, 'c0', 'n1', 'put', { key: 'seat', value: 'Ada' })
  expect(staleRead(2000, BEFORE, request, copies(1200, 'Ada', 'Ada', 'free'), late).copies).toEqual(['Ada', 'Ada', undefined])
})

it('does not show the old role of a node that has just become the leader', () => {
  const elected = { type: 'node', time: 1900 * MS, node: 'n2', text: 'n2 leads', event: { type: 'became-leader' } }
  expect(staleRead(2000, BEFORE, elected).states.map((state) => state?.role)).toEqual(['follower', undefined, 'follower'])
})

it.each([
  ['other-life', {}],
  ['refusal', { code: 'other-life' }],
])("hides the ids of calls, and the exchange in which a client learns a node's incarnation: %s", (type, body) => {
  const put = { key: 'seat', value: 'Ada' }
  const { messages } = staleRead(
    1020,
    message(1001, 'c0', 'n1', 'put', { ...put, life: 0, id: 'c0.1.4' }),
    message(1002, 'n1', 'c0', type, { ...body, re: 'c0.1.4' }),
    message(1003, 'c0', 'n1', 'put', { ...put, id: 'c0.1.5', op: 'c0.2', request: '2.6ngr2.2' }),
    message(1004, 'n1', 'c0', 'done', { id: 'order-7', re: 'c0.1.5' }),
  )
  expect(messages.filter(({ isRoutine }) => !isRoutine).map(({ body }) => body)).toEqual([put, { id: 'order-7' }])
  expect(messages.filter(({ isRoutine }) => isRoutine)).toHaveLength(2)
})
