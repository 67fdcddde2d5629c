import { expect, test } from 'vitest'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { RecoveryWatch } from '../../../src/lab/expect/recovery-watch.ts'
import { columnsOf } from '../../history/event-columns-builder.ts'

const event = (client: string, type: HistoryEvent['type'], id: number, seconds: number, error?: string): HistoryEvent => ({
  process: 0,
  f: 'write',
  key: '',
  client,
  type,
  value: String(id),
  time: seconds * 1e9,
  ...(type !== 'invoke' && { node: 'a1' }),
  ...(error !== undefined && { error }),
})
const write = (client: string, id: number, from: number, to: number, error?: string): HistoryEvent[] => [
  event(client, 'invoke', id, from),
  event(client, error === undefined ? 'ok' : 'info', id, to, error),
]

function watchOf(before: readonly HistoryEvent[], events: readonly HistoryEvent[]): RecoveryWatch {
  const watch = new RecoveryWatch(['l1', 'l2'], { method: 'POST', path: '/orders/{id}' })
  watch.addOpenRequests(columnsOf(before), before.length)
  for (const each of events) watch.add(each)
  return watch
}

test('names a write that has waited since before the watch, and not a later harmless error', () => {
  const before = [...write('l2', 6, 0, 0.5), event('l1', 'invoke', 7, 1)]
  const watch = watchOf(before, [...write('l2', 8, 2, 2.1, 'http-503'), ...write('l2', 9, 3, 3.1)])
  const { reason, request } = watch.explain(['a1'], 22e9)
  expect(request).toEqual({ state: 'waiting', client: 'l1', request: 'POST /orders/7', id: '7', beginNs: 1e9, endNs: 22e9 })
  expect(reason).toContain('/orders/7')
  expect(reason).not.toContain('503')
})

test('names the error while slow requests keep failing', () => {
  const failed = [...write('l1', 1, 0, 10, 'http-503'), ...write('l2', 2, 0, 10, 'http-503')]
  const watch = watchOf([], [...failed, event('l1', 'invoke', 3, 10), event('l2', 'invoke', 4, 10)])
  expect(watch.explain(['a1'], 19e9).request).toMatchObject({ state: 'failed', id: '2', error: 'http-503' })
  expect(watch.explain(['a1'], 22e9).request).toMatchObject({ state: 'waiting', id: '3' })
})

test('knows since when a write that timed out had waited', () => {
  const watch = watchOf([event('l1', 'invoke', 7, 1)], [event('l1', 'info', 7, 26, 'timeout')])
  expect(watch.explain(['a1'], 26e9).request).toMatchObject({ state: 'failed', error: 'timeout', id: '7', beginNs: 1e9 })
})
