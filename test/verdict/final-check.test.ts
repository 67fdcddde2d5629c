import { expect, test } from 'vitest'
import { judgeCheck } from '../../src/verdict/final-check.ts'

test.each([
  ['valid', {}, 'passed'],
  ['valid', { expectsViolation: true }, 'failed'],
  ['valid', { expectsViolation: true, hasShownViolation: true }, 'passed'],
  ['invalid', {}, 'failed'],
  ['invalid', { isIdle: true }, 'failed'],
  ['invalid', { hasShownViolation: true }, 'passed'],
  ['invalid', { judgesBug: true }, 'excused'],
  ['unknown', {}, 'failed'],
  ['unknown', { expectsViolation: true }, 'failed'],
  ['unknown', { isIdle: true }, 'omitted'],
  ['unknown', { isUnreadable: true }, 'omitted'],
])('%s with %j is %s', (verdict, circumstances, judgement) => {
  expect(judgeCheck(verdict, { expectsViolation: false, hasShownViolation: false, judgesBug: false, ...circumstances })).toBe(judgement)
})
