import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseAnswer } from '../../../../src/drivers/servers/service/client-answer.ts'

const STEPS = [
  ['r', 1, null],
  ['append', 2, 7],
]
const parse = (f: string, answer: object) =>
  parseAnswer(JSON.stringify({ type: 'ok', ...answer }), { id: 1, f, data: STEPS, needsNewValue: true })

test.each<[string, object]>([
  ['lock', {}],
  ['unlock', { token: '3' }],
  ['holder', { value: 'c1' }],
  ['take', { value: 'mail' }],
  ['queue', { value: -1 }],
  ['txn', { value: [STEPS[0]] }],
  ['txn', { value: [['r', 1, ['7']], STEPS[1]] }],
  ['txn', { value: [STEPS[0], ['append', 2, 8]] }],
])('%s with %j breaks the protocol', (f, answer) => {
  expect(parse(f, answer)).toContain(`answered "${f}" without`)
})

test('a read of null is an empty list', () => {
  expect(parse('txn', { value: STEPS })).toEqual({ outcome: 'ok', data: [['r', 1, []], STEPS[1]] })
})

test('any JSON in an answer gives an outcome or a message', async () => {
  const answers = fc.record({ value: fc.jsonValue({ maxDepth: 2 }), token: fc.jsonValue({ maxDepth: 0 }) })
  const operations = fc.constantFrom('lock', 'holder', 'take', 'queue', 'txn')
  await fc.assert(
    fc.property(operations, answers, (f, answer) => {
      const parsed = parse(f, answer)
      return typeof parsed === 'string' ? parsed.startsWith(`answered "${f}" without`) : parsed.outcome === 'ok'
    }),
    { numRuns: 50 },
  )
})

test.each([
  ['txn', 'fail', 'conflict', 'conflict'],
  ['txn', 'fail', 'Deadlock found when trying to get lock', 'client'],
  ['txn', 'fail', 'conflict', 'conflict'],
  ['txn', 'fail', 'the disk quota is used up', 'client'],
  ['txn', 'info', 'conflict', 'client'],
  ['put', 'fail', 'conflict', 'conflict'],
  ['get', 'fail', 'conflict', 'client'],
])('a %s that is answered %s with "%s" has the code %s', (f, type, error, code) => {
  expect(parse(f, { type, error })).toMatchObject({ outcome: type, code })
})
