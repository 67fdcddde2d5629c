import { describe, expect, it } from 'vitest'
import { updateAnswers } from '../../src/language/answers/answer-update.ts'

describe('run --update', () => {
  const text = [
    '# A',
    '```lab',
    '> get a',
    'Oslo',
    '> put a 1',
    '> get b',
    '> get c',
    '*',
    '> status',
    'old',
    'older',
    '```',
    '> get a',
    '```text',
    '> get a',
    'Oslo',
    '```',
    '',
  ].join('\n')

  it('rewrites the answer lines that do not match, and nothing else', () => {
    const updated = updateAnswers(text, [
      { line: 3, isExpected: false, patterns: ['Bergen'] },
      { line: 5, isExpected: true, patterns: ['ok'] },
      { line: 6, isExpected: false, patterns: ['fail no-leader'] },
      { line: 7, isExpected: true, patterns: ['anything'] },
      { line: 9, isExpected: false, patterns: ['new', 'newer', 'newest'] },
      { line: 15, isExpected: false, patterns: ['never'] },
    ])
    expect(updated.split('\n')).toEqual([
      '# A',
      '```lab',
      '> get a',
      'Bergen',
      '> put a 1',
      '> get b',
      'fail no-leader',
      '> get c',
      '*',
      '> status',
      'new',
      'newer',
      'newest',
      '```',
      '> get a',
      '```text',
      '> get a',
      'Oslo',
      '```',
      '',
    ])
  })

  it("keeps each mode's answer as an alternative", () => {
    const given = [['Oslo'], ['Bergen'], ['Oslo']].map((patterns) => ({ line: 3, isExpected: patterns[0] === 'Oslo', patterns }))
    const updated = updateAnswers(text, [
      ...given,
      { line: 9, isExpected: false, patterns: ['one'] },
      { line: 9, isExpected: false, patterns: ['one', 'two'] },
    ])
    expect(updated).toBe(text.replace('Oslo', 'Oslo OR Bergen').replace('old\nolder', '*'))
  })

  it('changes nothing if all answers match, and preserves line endings', () => {
    expect(updateAnswers(text, [{ line: 3, isExpected: true, patterns: ['Oslo'] }])).toBe(text)
    const windows = text.replaceAll('\n', '\r\n')
    expect(updateAnswers(windows, [{ line: 3, isExpected: false, patterns: ['Bergen'] }])).toBe(
      windows.replace('> get a\r\nOslo', '> get a\r\nBergen'),
    )
  })
})
