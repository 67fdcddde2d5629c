import { expect, it } from 'vitest'
import type { Answer } from '../../../src/language/answer-types.ts'
import { formatAnswer } from '../../../src/language/answers/answer-format.ts'
import { commandNameOfLine } from '../../../src/language/command-classification.ts'
import { formatRecordedAnswer } from '../../../src/report/recording/command-answer-format.ts'

it.each([
  ['put city Oslo', { status: 'ok' }],
  ['get city', { status: 'ok', value: 'Oslo' }],
  ['get city', { status: 'ok', value: null }],
  ['get city', { status: 'ok', value: 'none' }],
  ['get city', { status: 'ok', value: '' }],
  ['get city', { status: 'ok', value: 'a\nb' }],
  ['get cart', { status: 'ok', value: 'milk', siblings: ['milk', 'eggs'] }],
  ['add visits 1', { status: 'ok', value: '7' }],
  ['at 3s append word b', { status: 'ok', value: 'ab' }],
  ['kill leader', { status: 'ok', text: 'killed n3 (leader, term 4); undo: restart n3' }],
  ['status', { status: 'ok', value: 'healthy\nleader n1' }],
  ['cas city a b', { status: 'fail', code: 'conflict', text: 'the value is Ada' }],
  ['put city Oslo', { status: 'unknown', code: 'timeout', text: 'no answer in 3s; it may still happen' }],
  ['wake n1', { status: 'refused', text: 'n1 is not asleep' }],
] satisfies [string, Omit<Answer, 'ms'>][])('the page formats the answer to %s as the terminal does: %j', (command, answer) => {
  expect(formatRecordedAnswer(command, answer)).toBe(formatAnswer({ ...answer, ms: 1 }, commandNameOfLine(command)).join('\n'))
})
