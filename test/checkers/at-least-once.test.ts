import { expect, test } from 'vitest'
import { atLeastOnceChecker } from '../../src/checkers/queues/at-least-once.ts'

/** Each step is `CLIENT F OUTCOME [TEXT]`, and ends before the next begins. c90 is a client of the final drain. */
function check(steps) {
  const history = steps.split('; ').flatMap((step, at) => {
    const [client, f, type, text] = step.split(' ')
    const common = { process: at, client, f, key: 'mail', time: at }
    const facts = f === 'take' && text !== undefined ? { text } : {}
    return [
      { ...common, type: 'invoke', value: f === 'push' ? text : '1s' },
      { ...common, type, value: null, facts },
    ]
  })
  return atLeastOnceChecker.check(history, {})
}

test.each([
  ['valid', 'c1 push ok a; c2 take ok a; c3 take ok a'],
  ['valid', 'c1 push ok a; c1 push info b; c1 push fail c; c90 take ok a; c90 take ok'],
  ['valid', 'c1 push ok a; c1 push info b; c90 take ok b; c90 take ok a'],
  ['invalid', 'c1 push ok a; c90 take ok'],
  ['invalid', 'c1 push ok a; c2 take fail; c90 take ok'],
  ['invalid', 'c1 push ok a; c1 push ok b; c2 take info; c90 take ok'],
  ['invalid', 'c1 push ok a; c1 push ok a; c90 take ok a; c90 take ok'],
  ['invalid', 'c1 push fail a; c2 take ok a'],
  ['invalid', 'c2 take ok a; c1 push ok a'],
  ['unknown', 'c1 push ok a; c2 take info; c90 take ok'],
  ['unknown', 'c1 push ok a; c2 take ok'],
  ['unknown', 'c90 take ok; c1 push ok a'],
  ['unknown', 'c1 push info a; c90 take ok'],
])('is %s for %s', (verdict, steps) => {
  expect(check(steps).verdict).toBe(verdict)
})

test('names the lost messages, and counts the duplicates', () => {
  const lost = check('c1 push ok a; c1 push ok b; c1 push ok c; c90 take ok b; c90 take ok')
  expect(lost.witness.flatMap(({ type, f, value }) => (type === 'invoke' && f === 'push' ? value : []))).toEqual(['a', 'c'])
  expect(check('c1 push ok a; c2 take ok a; c2 take ok a; c2 take ok a').why).toContain('2 duplicates')
})
