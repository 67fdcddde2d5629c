import { expect, test } from 'vitest'
import { judgeExecution, REPLAY_MISMATCH } from '../../../src/checkers/execution/replay.ts'

/** A counter that must end above 0. An add of unknown outcome may add its amount or twice that. */
const counter = {
  initial: () => 0,
  step: (count, { operation: { add, read, end } }) => {
    if (add === undefined) return read === count ? [count] : []
    return end === Number.POSITIVE_INFINITY ? [count + add, count + 2 * add] : [count + add]
  },
  mayEnd: (count) => count > 0,
}
const add = { begin: 0, end: 2, add: 1 }
const overlappingRead = { begin: 1, end: 3, read: 0 }
const laterRead = { begin: 4, end: 5, read: 0 }
const unanswered = { begin: 1, end: Number.POSITIVE_INFINITY, add: 1 }
const late = { ...unanswered, begin: 9 }
const readOf = (read: number) => ({ ...laterRead, read })

const judge = (execution, operations = {}) =>
  judgeExecution(
    counter,
    { once: execution.filter(({ end }) => Number.isFinite(end)), atMostOnce: [unanswered], ...operations },
    execution.map((operation) => ({ operation })),
  )

test.each([
  ['an order of overlapping operations', [overlappingRead, add]],
  ['either state after an operation of unknown outcome', [add, unanswered, readOf(3)]],
  ['two copies of an operation that is listed twice', [add, unanswered, unanswered, readOf(3)], { atMostOnce: [unanswered, unanswered] }],
  ['any copies of a repeatable one', [add, unanswered, unanswered, unanswered], { anyNumberOfTimes: [unanswered] }],
])('%s passes', (_, execution, operations?) => {
  expect(judge(execution, operations).verdict).toBe('valid')
})

test.each([
  ['an order against real time', [laterRead, add]],
  ['an operation of unknown outcome before its invocation', [late, add], { atMostOnce: [late] }],
  ['an answer that the model does not allow', [add, laterRead]],
  ['a missing operation', [add], { once: [add, laterRead] }],
  ['an acknowledged operation twice', [add, add], { once: [add] }],
  ['an operation of unknown outcome twice', [add, unanswered, unanswered]],
  ['an operation that the history lacks', [add], { once: [] }],
  ['a last state that the model does not allow', [laterRead]],
])('%s is our own error, and no pass', (_, execution, operations?) => {
  expect(judge(execution, operations)).toMatchObject({ verdict: 'unknown', kind: REPLAY_MISMATCH })
})
