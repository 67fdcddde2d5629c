import { expect, it } from 'vitest'
import { explainCausalOrder } from '../../src/events/causality/happened-before.ts'
import { StampedEventIndex } from '../../src/events/causality/stamped-events.ts'
import type { MessageRecord } from '../../src/events/event-types.ts'

const sent = (atMs: number, from: string, to: string, stamp: string, fate = 'passed'): MessageRecord => [
  atMs * 1e3,
  from,
  to,
  'append',
  fate,
  500,
  stamp,
]

function told(records: readonly MessageRecord[], first: string, second: string): string {
  const book = new StampedEventIndex()
  book.add({ time: 0, type: 'messages', records, left: 0 })
  const [a, b] = [book.find(first), book.find(second)]
  return a === null || b === null ? 'not recorded' : explainCausalOrder(a, b, book.all()).text
}

const records = [
  sent(1, 'n1', 'n2', '1 n1:1'),
  sent(1, 'n1', 'n3', '2 n1:2', 'cut'),
  sent(3, 'n2', 'n3', '4 n2:2 n1:1'),
  sent(4, 'n4', 'n5', '1 n4:1'),
  sent(5, 'n3', 'n4', '7 n3:4 n1:1 n2:2'),
]

it('explains happened-before by the shortest chain of messages', () => {
  expect(told(records, 'n1:1', 'n3:4')).toBe('n1:1 happened before n3:4: n1 told n2 (append n1:1), then n2 told n3 (append n2:2)')
  expect(told(records, 'n3:4', 'n1:1')).toBe(told(records, 'n1:1', 'n3:4'))
  expect(told(records, 'n1:1', 'n1:2')).toBe('n1:1 happened before n1:2: both are events of n1, one after the other')
})

it('a dropped message creates no causal order, and neither does a later Lamport time', () => {
  expect(told(records, 'n1:2', 'n3:4')).toMatch(
    /^n1:2 and n3:4 are concurrent: .* Their Lamport times, 2 and 7, do not say which was first\.$/,
  )
  expect(told(records, 'n4:1', 'n3:4')).toMatch(/ are concurrent/)
})

it('a partly recorded message chain is reported as incomplete', () => {
  expect(told([records[0] ?? sent(0, '', '', ''), ...records.slice(3)], 'n1:1', 'n3:4')).toBe(
    'n1:1 happened before n3:4: n3 had learned of the earlier event, but not all messages between them were recorded',
  )
})
