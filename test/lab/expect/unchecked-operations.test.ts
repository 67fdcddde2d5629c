import { expect, test } from 'vitest'
import type { Verdict } from '../../../src/checkers/checker.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { sessionChecks, verdictCoverageOf } from '../../../src/lab/run/checking/unchecked-operations.ts'
import { columnsOf } from '../../history/event-columns-builder.ts'

const fine: Verdict = { verdict: 'valid', why: '1 operation fits', witness: [], operations: 1, open: 0 }
const wrong: Verdict = { ...fine, verdict: 'invalid', why: 'x was lost' }

function event(time: number, process: number, type: HistoryEvent['type'], more: Partial<HistoryEvent> = {}): HistoryEvent {
  return { process, type, f: 'put', key: 'a', value: '1', time: time * 1e9, client: 'c0', ...more }
}

const before = [event(1, 0, 'invoke'), event(2, 0, 'ok')]
const read = { f: 'get', client: 'c90' }
const mode = { checks: [] }
const checked = new Map([
  ['linearizable', { verdict: fine, atNs: 42e9 }],
  ['nothing-lost', { verdict: wrong, atNs: 42e9 }],
])
const since = (...history: readonly HistoryEvent[]) => verdictCoverageOf(checked, columnsOf(history), mode).map((one) => one.since)

test('operations invoked or completed after a check are unchecked, except check reads and late unknown outcomes', () => {
  expect(since(...before)).toEqual([0, 0])
  expect(since(...before, event(43, 0, 'invoke'), event(44, 1, 'invoke'), event(45, 0, 'info'))).toEqual([2, 2])
  expect(since(event(41, 0, 'invoke'), event(43, 0, 'ok'))).toEqual([1, 1])
  expect(since(event(41, 0, 'invoke'), event(43, 0, 'info'))).toEqual([0, 0])
  expect(since(...before, event(43, 9, 'invoke', read), event(44, 9, 'ok', read))).toEqual([0, 0])
})

test('a check does not pass for a session with later operations; a violation stands regardless', () => {
  expect(sessionChecks(checked, columnsOf(before), mode)).toEqual([
    { ...fine, name: 'linearizable', passed: true },
    { ...wrong, name: 'nothing-lost', passed: false },
  ])
  const [late, lost] = sessionChecks(checked, columnsOf([...before, event(43, 0, 'invoke')]), mode)
  expect(late).toMatchObject({
    verdict: 'unknown',
    passed: false,
    why: 'the check last ran at 42 s, and 1 operation since then was not checked. The rest of the check passed: 1 operation fits',
  })
  expect(lost).toMatchObject({ verdict: 'invalid', why: 'x was lost' })
})

test("a protocol's guarantee with the name of a built-in check also covers the protocol's own operations", () => {
  const history = columnsOf([...before, event(43, 0, 'invoke', { f: 'send', about: 'own' })])
  const verdicts = new Map([['at-least-once', { verdict: fine, atNs: 42e9 }]])
  const sinceIn = (checks) => verdictCoverageOf(verdicts, history, { checks })[0].since
  expect([sinceIn([]), sinceIn([{ name: 'at-least-once' }])]).toEqual([0, 1])
})
