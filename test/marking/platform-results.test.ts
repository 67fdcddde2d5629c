/** Tests what the results for grading platforms show of a student's marks. */
import { expect, test } from 'vitest'
import type { MarkRow } from '../../src/marking/mark-row.ts'
import { classroom50Result, releaseBody } from '../../src/marking/platforms/classroom50.ts'
import { type Feedback, feedbackOf } from '../../src/marking/platforms/feedback.ts'
import { gradescopeResult } from '../../src/marking/platforms/gradescope.ts'

const ROW: MarkRow = {
  student: 'ada',
  block: 'store',
  points: 0,
  of: 2,
  failed: 'no',
  prediction: '',
  seed: '1',
  result: 'same',
  runs: '',
  work: '',
}
const feedback = (...rows: Partial<MarkRow>[]): Feedback =>
  feedbackOf(
    rows.map((row) => ({ ...ROW, ...row })),
    'a.ts',
    (text) => text,
  )

test("a student's text is bounded, has no control characters, and stays inside the code block", () => {
  const text = '\x1b[2J\r\n```\n# <img src=x>\u2028@all\u202e'.repeat(100)
  const marks = feedback({ failed: text, repeat: text, counterexample: Array(1000).fill(text) })
  expect(marks.stages[0]?.text.length).toBeLessThan(32_000)
  expect(marks.stages[0]?.text).not.toMatch(/[^\n -~…]/)
  expect(releaseBody(marks)).toMatch(/^(?: {4}.*\n)+$/)
  expect(gradescopeResult(marks, 1)).toMatchObject({ output_format: 'text', tests: [{ output_format: 'text', name_format: 'text' }] })
})

test('a stage without a mark says so in its name and at the top', () => {
  expect(gradescopeResult(feedback({ points: null, result: 'not marked' }), 1)).toMatchObject({
    output: expect.stringMatching(/^NOT MARKED: store/),
    extra_data: { not_marked: true },
    tests: [{ name: 'store (NOT MARKED)' }],
  })
})

test('a hidden stage is in no total that students see', () => {
  const marks = feedback({}, { block: 'secret', hidden: true, points: 1, failed: 'secret' })
  const result = gradescopeResult(marks, 1)
  expect(result).not.toHaveProperty('score')
  expect(result).toMatchObject({
    tests: [
      { visibility: 'visible' },
      { visibility: 'after_published', name: 'hidden stage 1', score: 1, output: '' },
      { visibility: 'hidden', score: 0, output: 'secret' },
    ],
  })
  expect(classroom50Result(marks, {})).toMatchObject({ score: 0, 'max-score': 2 })
  expect(JSON.stringify([classroom50Result(marks, {}), releaseBody(marks)])).not.toContain('secret')
})
