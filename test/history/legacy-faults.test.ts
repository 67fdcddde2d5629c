import { expect, test } from 'vitest'
import { parseFaultEvent } from '../../src/history/event-parser.ts'

test.each([
  ['partition n1 c1 | n2', 'partition', ['n1', 'c1', 'n2']],
  ['heal', 'heal', []],
  ['n4 came', 'added', ['n4']],
  ['n4 is gone', 'retired', ['n4']],
  ['n4 halted', 'exit', ['n4']],
])('a fault stored as the text "%s" gets its kind and nodes', (text, kind, nodes) => {
  expect(parseFaultEvent({ text }, 1)).toEqual({ type: 'fault', time: 1, text, kind, nodes })
})

test('stored fields take precedence over the text', () => {
  expect(parseFaultEvent({ text: 'paused n1', kind: 'sleep', nodes: ['n2'] }, 1)).toMatchObject({ kind: 'sleep', nodes: ['n2'] })
})
