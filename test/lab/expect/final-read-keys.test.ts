import { expect, test } from 'vitest'
import type { EventColumns } from '../../../src/history/event-columns.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { unreadKeys } from '../../../src/lab/checks/final-read-keys.ts'
import { columnsOf } from '../../history/event-columns-builder.ts'

function history(...lines: readonly (readonly [process: number, type: HistoryEvent['type'], f: string, key: string])[]): EventColumns {
  return columnsOf(lines.map(([process, type, f, key], time) => ({ process, type, f, key, value: null, time })))
}

test('a write that was never read and a write with an unknown outcome both leave their keys unread', () => {
  expect(unreadKeys(history([0, 'invoke', 'put', 'x'], [0, 'ok', 'put', 'x'], [1, 'invoke', 'add', 'y'], [1, 'info', 'add', 'y']))).toEqual(
    ['x', 'y'],
  )
})

test('a read counts only if it was invoked after the write ended, and succeeded', () => {
  const written = [
    [0, 'invoke', 'put', 'x'],
    [0, 'ok', 'put', 'x'],
  ] as const
  const read = [
    [1, 'invoke', 'get', 'x'],
    [1, 'ok', 'get', 'x'],
  ] as const
  expect(unreadKeys(history(...written, ...read))).toEqual([])
  expect(unreadKeys(history(...read, ...written))).toEqual(['x'])
  expect(unreadKeys(history(read[0], ...written, read[1]))).toEqual(['x'])
  expect(unreadKeys(history(...written, read[0], [1, 'info', 'get', 'x']))).toEqual(['x'])
})

test('with a filter, a read counts only at its node, and only if it began late enough', () => {
  const events = (['put', 'get'] as const).flatMap((f) => (['invoke', 'ok'] as const).map((type) => ({ type, f })))
  const read = columnsOf(events.map((event, time) => ({ ...event, process: 0, key: 'x', value: null, time, node: 'n1' })))
  expect(unreadKeys(read, { node: 'n1', sinceNs: 2 })).toEqual([])
  expect(unreadKeys(read, { node: 'n2', sinceNs: 2 })).toEqual(['x'])
  expect(unreadKeys(read, { node: 'n1', sinceNs: 3 })).toEqual(['x'])
})
