/** Regression tests for the checkers: indeterminate operations, results that precede their request, and re-added elements. */
import { expect, test } from 'vitest'
import type { Verdict } from '../../src/checkers/checker.ts'
import { historyFileModels } from '../../src/checkers/history-files/checkers-by-model.ts'
import type { HistoryEvent } from '../../src/history/event-types.ts'
import { script } from './history-dsl.ts'
import { lineageScript } from './versions/lineage-history-dsl.ts'

function check(model: string, history: readonly HistoryEvent[]): Verdict | undefined {
  return historyFileModels.get(model)?.check(history, { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000 })
}

/** Parses comma-separated events. `1 enqueue a` is an invocation by process 1; `1 ok a` or `1 info` completes it. */
function plain(text: string): HistoryEvent[] {
  const open = new Map<number, string>()
  return text.split(', ').map((line, at): HistoryEvent => {
    const [process = '', word = '', value] = line.split(' ')
    const type = (['ok', 'fail', 'info'] as const).find((one) => one === word) ?? 'invoke'
    const f = type === 'invoke' ? word : (open.get(Number(process)) ?? '')
    open.set(Number(process), f)
    const list = f === 'read' && type === 'ok'
    return { process: Number(process), type, f, key: null, value: list ? (value?.split('+') ?? []) : (value ?? null), time: at * 1e6 }
  })
}

const TWO_IN = '0 enqueue a, 0 ok a, 0 enqueue b, 0 ok b'
const EMPTIED = '2 dequeue, 2 ok b, 2 dequeue, 2 ok'
test.each<[string, string, Verdict['verdict'], string, string]>([
  ['queue', 'out before in', 'invalid', '1 dequeue, 1 ok a, 0 enqueue a, 0 ok a', 'a was dequeued before its enqueue began'],
  ['queue', 'out while it was put in', 'valid', '1 dequeue, 0 enqueue a, 1 ok a, 0 ok a', 'dequeued'],
  ['queue', 'an unknown dequeue may have taken it', 'unknown', `${TWO_IN}, 1 dequeue, 1 info, ${EMPTIED}`, 'may have taken it'],
  ['queue', 'but not two of them', 'invalid', `${TWO_IN}, 0 enqueue c, 0 ok c, 1 dequeue, 1 info, ${EMPTIED}`, 'never dequeued'],
  ['queue', 'lost', 'invalid', `${TWO_IN}, ${EMPTIED}`, 'a was acknowledged, but never dequeued'],
  ['queue', 'nobody emptied it', 'unknown', `${TWO_IN}, 2 dequeue, 2 ok b`, 'a may still be in the queue'],
  ['queue', 'an unknown enqueue that happened', 'valid', '0 enqueue a, 0 info, 2 dequeue, 2 ok a', 'dequeued'],
  [
    'queue',
    'put in when nobody asked any more',
    'unknown',
    '0 enqueue a, 0 ok a, 2 dequeue, 2 ok a, 0 enqueue b, 0 ok b',
    'no later dequeue found the queue empty',
  ],
  ['queue', 'a dequeue that found nothing', 'valid', '0 enqueue a, 0 ok a, 2 dequeue, 2 ok a, 2 dequeue, 2 ok', 'dequeued'],
  ['set', 'there before it was added', 'invalid', '0 add 1, 0 ok 1, 1 read, 1 ok 1+2, 0 add 2, 0 ok 2', '2 before its add began'],
  ['set-full', 'there before it was added', 'invalid', '0 add 1, 0 ok 1, 1 read, 1 ok 1+2, 0 add 2, 0 ok 2', '2 before its add began'],
  ['set-full', 'three times, added twice', 'invalid', '0 add 1, 0 ok 1, 0 add 1, 0 ok 1, 1 read, 1 ok 1+1+1', '3 times'],
])('%s, %s: %s', (model, _, verdict, text, why) => {
  const found = check(model, plain(text))
  expect(found).toMatchObject({ verdict, why: expect.stringContaining(why) })
  if (verdict === 'invalid') expect(check(model, found?.witness ?? [])?.verdict).toBe('invalid')
})

test('set-full: an element that is explicitly deleted and put again is not lost', () => {
  const history = script('c1 put ,a @ 0-\nc2 get -> ,a @ 10-11\nc2 del @ 12-13\nc2 get -> none @ 14-15\nc2 put ,a @ 16-17')
  expect(check('set-full', history)?.verdict).toBe('unknown')
  const kept = script('c1 put ,a @ 0-\nc2 get -> ,a @ 10-11\nc2 get -> none @ 14-15\nc2 put ,a @ 16-17')
  expect(check('set-full', kept)?.verdict, 'the same without the delete').toBe('invalid')
})

const SIBLINGS = 'c1 put A = c1.1 @ 0-1\nc2 put B = c2.1 @ 2-3\nc3 get -> B = c2.1 @ 4-5'
test.each([
  ['a sibling that is still there was missed', `${SIBLINGS}\nc3 get -> A | B = c1.1 c2.1 @ 6-7`, '1 of 2 reads were stale'],
  ['nobody sees it again: the store chose the newer one', `${SIBLINGS}\nc3 get -> B = c2.1 @ 6-7`, '0 of 2 reads were stale'],
])('staleness: %s', (_, text, why) => {
  expect(check('staleness', lineageScript(text))?.why).toContain(why)
})
