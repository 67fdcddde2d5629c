/** Tests what the brute-force references do not generate: other spellings of one history, resumed runs, and the limit on time. */
import { expect, test } from 'vitest'
import { historyFileModels } from '../../src/checkers/history-files/checkers-by-model.ts'
import { SearchBudget } from '../../src/checkers/linearizability/search-budget.ts'
import { checkers } from '../../src/checkers/registry.ts'
import { comparableValue } from '../../src/checkers/transactions/recorded/key-accesses.ts'
import { EARLIER_RUN_CLIENT } from '../../src/history/earlier-run-writes.ts'
import type { HistoryEvent } from '../../src/history/event-types.ts'
import { script } from './history-dsl.ts'
import { LabHistory } from './transactions/lab-history.ts'
import { lineageScript } from './versions/lineage-history-dsl.ts'

const verdictOf = (name: string, history: readonly HistoryEvent[]) =>
  checkers.get(name)?.check(history, { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }).verdict

test.each([
  ['7', ['007', '+7', '7.0', '07.00']],
  ['-7', ['-007', '-7.0']],
  ['0', ['-0', '00', '+0', '0.0']],
])('transactions compare all spellings of the number %s as equal', (number, spellings) => {
  expect(spellings.map(comparableValue)).toEqual(spellings.map(() => number))
})

test.each([
  [110, 'valid'],
  [100, 'invalid'],
])('a total is judged alone and among the other steps of a transaction (b is %i)', (b, verdict) => {
  const paid = () => new LabHistory().put('c9', 'a', '100', 'v').put('c9', 'b', '100', 'v').pay('c1', 10, [100, 100, 'v'])
  const versions = ['c1', b === 110 ? 'c1' : 'v'] as const
  expect(verdictOf('total', paid().total('c2', 90, b, versions).events)).toBe(verdict)
  expect(verdictOf('total', paid().begin('c2').get('c2', 'other', null).total('c2', 90, b, versions).commit('c2').events)).toBe(verdict)
})

test('a version that nobody wrote is a phantom, unless the key has data of an earlier run', () => {
  const history = lineageScript('c1 put milk = c1.1 @ 0-10\nc2 get -> eggs | milk = c7.1 c1.1 @ 20-30')
  const resumed = history.map((event) => (event.client === 'c1' ? { ...event, client: EARLIER_RUN_CLIENT } : event))
  expect([history, resumed].map((events) => verdictOf('versions', events))).toEqual(['invalid', 'valid'])
})

test('a search ends at its limit of time or of states, and a smaller budget keeps the deadline', () => {
  let nowMs = 5
  const budget = new SearchBudget({ timeMs: 100, configurations: 10 }, () => nowMs)
  nowMs = 104
  const smaller = budget.limitedTo(3)
  expect([budget.exceeded(10), smaller.exceeded(3)]).toEqual([null, null])
  expect([budget.exceeded(11), smaller.exceeded(4)]).not.toContain(null)
  nowMs = 105
  expect([budget.exceeded(), smaller.exceeded()]).not.toContain(null)
})

test.each([
  ['fail', 'valid'],
  ['ok', 'unknown'],
])('beside a counter that was read, an unread one whose add ends with %s makes the file %s', (outcome, verdict) => {
  const operations = [
    ['add', 'x', 1, 'ok'],
    ['read', 'x', 1, 'ok'],
    ['add', 'y', 1, outcome],
  ]
  const history = operations.flatMap(([f, key, value, end], at) =>
    ['invoke', end].map((type, half) => ({ process: 0, type, f, key, value, time: 2 * at + half })),
  )
  expect(historyFileModels.get('counter').check(history, { timeMs: Number.POSITIVE_INFINITY, configurations: 1 }).verdict).toBe(verdict)
})

test.each([
  [['2', '21'], 'valid'],
  [['21', '22'], 'valid'],
  [['11', 'a1'], 'unknown'],
  [['2', '2'], 'unknown'],
  [['2', '21', '3'], 'invalid'],
])('an add and an append of 1, both of unknown outcome, and the events %j make a watch %s', (values, verdict) => {
  const events = values.map((value, at) => ({ revision: at + 1, key: 'x', value }))
  const history = script('c1 add 1 @ 0-\nc2 append 1 @ 1-\nc3 watch @ 5-6')
  const answered = history.map((event) => (event.type === 'ok' ? { ...event, value: [{ start: 1 }, { events }] } : event))
  expect(verdictOf('watches', answered)).toBe(verdict)
})

test('a cas that keeps the value does not conflict with another, so the witness needs the del', () => {
  const history = script('c1 put 1 @ 1-2\nc2 del @ 3-5\nc1 cas 1 2 @ 4-7\nc2 cas 1 1 @ 6-8')
  const { witness } = checkers.get('linearizable').check(history, { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 })
  expect(verdictOf('linearizable', witness)).toBe('invalid')
})
