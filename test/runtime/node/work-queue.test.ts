import { expect, test } from 'vitest'
import { WorkQueue } from '../../../src/runtime/node/work-queue.ts'

const SETTINGS = { capacity: '100/s', 'queue-limit': '25ms' }
const inputOf = (message, from = 'c1') => ({ kind: 'message', from, message })
const queueWith = (settings = SETTINGS) => new WorkQueue({ workOf: (_, { work = null }) => work }, settings, () => {})
const request = (id) => inputOf({ id, work: { kind: 'request', operations: 1 } })
const shown = (inputs) => inputs.map(({ message, queue }) => (queue === undefined ? message.id : `${message.id} ${queue}`))

test('requests take their turns, one that would wait too long is refused, and a heartbeat passes', () => {
  const queue = queueWith()
  expect(shown(queue.pass([...[1, 2, 3, 4].map(request), inputOf({ id: 'heartbeat' })], 0))).toEqual(['4 refused', 'heartbeat'])
  expect([queue.deadlineUs, shown(queue.pass([], 9_999)), shown(queue.pass([], 10_000))]).toEqual([10_000, [], [1]])
})

test('a late turn of the host costs no capacity, and idle time saves none', () => {
  const queue = queueWith()
  queue.pass([1, 2, 3].map(request), 0)
  expect([shown(queue.pass([], 25_000)), queue.deadlineUs]).toEqual([[1, 2], 30_000])
  expect([shown(queue.pass([request(4)], 500_000)), queue.deadlineUs]).toEqual([[3], 510_000])
})

test('a batch of background work is handled at once, and then keeps the node busy', () => {
  const queue = queueWith()
  const batch = inputOf({ id: 'batch', work: { kind: 'background', operations: 4 } })
  expect(shown(queue.pass([batch, request(1)], 0))).toEqual(['batch', '1 refused'])
})

test('a node whose capacity is lifted still handles what has waited', () => {
  const queue = queueWith()
  queue.pass([1, 2, 3].map(request), 0)
  queue.set('capacity', 'unlimited')
  expect([shown(queue.pass([], 10_000)), queue.isInUse]).toEqual([[1, 2, 3], false])
})

test("in a machine that does not say, each message is one operation, except the probe's, and none is refused", () => {
  const queue = new WorkQueue({}, SETTINGS, () => {})
  const inputs = [1, 2, 3, 4, 5].map((id) => inputOf({ id }))
  expect(shown(queue.pass([...inputs, inputOf({ id: 'probe' }, 'p0')], 0))).toEqual(['probe'])
  expect(shown(queue.pass([], 50_000))).toEqual([1, 2, 3, 4, 5])
})
