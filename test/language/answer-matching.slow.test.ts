import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { expectedLinesOf, matchAnswer } from '../../src/language/answers/answer-matching.ts'
import { eitherOf } from '../../src/language/answers/expected-line.ts'
import { codePoint } from '../code-point.ts'
import { accepts, printed, prose, stored } from './printed-answers.ts'

describe('an expected answer', () => {
  it.each([
    [['Oslo'], ['Oslo'], true],
    [['Oslo'], ['oslo'], false],
    [['Oslo OR Bergen'], ['Bergen'], true],
    [['Oslo OR Bergen'], ['Oslo OR Bergen'], false],
    [['unknown timeout: *'], ['unknown timeout: no answer in 2s; it may still happen'], true],
    [['ok killed * (leader, term *); undo: *'], ['ok killed n3 (leader, term 4); undo: restart n3'], true],
    [['fail * OR none'], ['none'], true],
    [['*'], ['anything', 'at all'], true],
    [['a', '*', 'c'], ['a', 'b', 'b', 'c'], true],
    [['a', '*', 'c'], ['a', 'c'], false],
    [['a'], ['a', 'b'], false],
    [['a', 'b'], ['a'], false],
    [['2 \\* 3'], ['2 * 3'], true],
    [['2 \\* 3'], ['2 x 3'], false],
    [['*b'], ['aab'], true],
    [[''], [''], true],
    [[], ['whatever'], true],
  ])('%j against %j: %s', (expected, actual, ok) => {
    expect(matchAnswer(expected, prose(actual)).ok).toBe(ok)
  })

  it('reports the first line that differs', () => {
    expect(matchAnswer(['a', 'b'], prose(['a', 'c']))).toEqual({ ok: false, expected: 'b', actual: 'c' })
    expect(matchAnswer(['a', 'b'], prose(['a']))).toEqual({ ok: false, expected: 'b', actual: '(no more lines)' })
    expect(matchAnswer(['a'], prose(['a', 'b']))).toEqual({ ok: false, expected: '(no more lines)', actual: 'b' })
  })

  it('does not backtrack without bound, within a line or over lines', () => {
    expect(matchAnswer([`${'*a'.repeat(2000)}b`], stored('a'.repeat(20_000))).ok).toBe(false)
    const lines = Array.from({ length: 1000 }, (_, at) => `line ${at}`)
    expect(accepts([...Array(200).fill('*'), 'no such line'], lines)).toBe(false)
    expect(accepts([...Array(200).fill('*'), 'line 999'], lines)).toBe(true)
  })

  it('matches lines as a regular expression does', async () => {
    const lines = (...words: string[]) => fc.array(fc.constantFrom(...words), { minLength: 1, maxLength: 7 })
    await fc.assert(
      fc.property(lines('a', 'b', '*'), lines('a', 'b'), (expected, actual) => {
        const reference = new RegExp(`^${expected.join('').replaceAll('*', '.+')}$`)
        expect(matchAnswer(expected, prose(actual)).ok).toBe(reference.test(actual.join('')))
        expect(matchAnswer([expected.join('')], stored(actual.join(''))).ok).toBe(
          new RegExp(reference.source.replaceAll('+', '*')).test(actual.join('')),
        )
      }),
      { numRuns: 2000 },
    )
  })
})

describe('a status and a code', () => {
  const noLeader = printed('get', { status: 'fail', code: 'no-leader', text: 'any sentence' })
  const program = printed('exec', { status: 'fail', code: 'exit', text: 'code 1\nboom', quotes: ['boom'] })
  const verdicts = [
    { name: 'linearizable', verdict: 'invalid' },
    { name: 'nothing-lost', verdict: 'valid' },
  ] as const
  const check = printed('check', {
    status: 'fail',
    code: 'check',
    text: 'linearizable: invalid\n  why\nnothing-lost: valid\n  why',
    verdicts,
  })

  it.each([
    [noLeader, ['fail no-leader']],
    [printed('put', { status: 'unknown' }), ['unknown timeout']],
    [printed('kill', { status: 'refused', text: 'n1 is dead' }), ['refused: *']],
    [printed('kill', { status: 'ok', text: 'killed n1' }), ['ok *']],
    [printed('put', { status: 'ok' }), ['ok']],
    [program, ['fail exit', 'boom']],
    [check, ['linearizable: invalid', 'nothing-lost: valid']],
  ])('are written and matched: %#', (answer, lines) => {
    expect(expectedLinesOf(answer)).toEqual(lines)
    expect(matchAnswer(lines, answer).ok).toBe(true)
  })

  it.each([
    [['Oslo OR fail no-leader'], noLeader, true],
    [['fail no-primary'], noLeader, false],
    [['unknown no-leader'], noLeader, false],
    [['fail'], noLeader, false],
    [['ok *'], noLeader, false],
    [['ok *'], stored('Oslo'), true],
    [['ok * OR fail *'], stored(null), true],
    [['ok O*'], stored('Oslo'), false],
    [['ok *'], program, false],
    [['ok *'], check, false],
    [['fail exit'], program, true],
    [['fail exit', 'bang'], program, false],
    [['fail check'], check, true],
    [['nothing-lost: valid', 'linearizable: invalid'], check, true],
    [['nothing-lost: valid'], check, false],
    [['nothing-lost: valid', 'linearizable: valid'], check, false],
    [['fail no-leader'], stored('fail no-leader'), false],
    [['fail no-leader: *'], stored('fail no-leader: x'), false],
    [['unknown *'], stored('unknown timeout: x'), false],
    [['exactly "fail no-leader"'], stored('fail no-leader'), true],
    [['exactly "fail no-leader: any sentence"'], noLeader, false],
    [['unknown user'], stored('unknown user'), true],
    [['refused'], stored('refused'), true],
  ])('%j, case %#', (expected, answer, ok) => {
    expect(accepts(expected, answer)).toBe(ok)
  })
})

describe('a value', () => {
  const PIECES = [
    'a',
    'n1',
    'b0',
    '3',
    ' ',
    ' ',
    '"',
    '\\',
    '*',
    'OR',
    ' OR ',
    '|',
    ' | ',
    'none',
    '\n',
    '\t',
    '\\n',
    '>',
    '```',
    'exactly ',
    'ok',
  ]
  const LOOKALIKES = ['\u00a0', '\u200b', '\u00e9', 'e\u0301', 'shards', 'parts', 'fail no-leader', 'unknown timeout', 'refused: ']
  const piece = fc.oneof({ weight: 9, arbitrary: fc.constantFrom(...PIECES, ...LOOKALIKES) }, { weight: 1, arbitrary: codePoint })
  const pieces = fc.array(piece, { maxLength: 5 })
  /** Two values that differ by one edit, or by their quotes, since independent ones would hardly ever be confused. */
  const pair = fc.oneof(
    fc
      .tuple(pieces, fc.nat(5), fc.nat(1), pieces)
      .map(([a, at, cut, put]) => [a.join(''), a.toSpliced(at, cut, ...put.slice(0, 1)).join('')]),
    pieces.map((a) => [a.join(''), JSON.stringify(a.join(''))]),
    pieces.map((a) => [a.join(''), a.toReversed().join('')]),
  )

  it.each([
    ['get', (value: string) => stored(value)],
    ['append', (value: string) => printed('append', { status: 'ok', value })],
  ])('of %s matches its own expected line, and never that of another value', async (_, answerOf) => {
    await fc.assert(
      fc.property(pair, ([a, b]) => {
        for (const [one, other] of [
          [a, b],
          [b, a],
        ]) {
          expect(accepts(expectedLinesOf(answerOf(one)), answerOf(other))).toBe(a === b)
          const either = eitherOf([expectedLinesOf(answerOf(one))[0], 'something else'])
          expect(accepts([either], answerOf(other))).toBe(a === b)
          expect(accepts([either], answerOf(one))).toBe(true)
        }
      }),
      { numRuns: 4000 },
    )
  })

  it('differs from an absent value, and from siblings', () => {
    const inDynamo = (value: string, siblings?: string[]) => printed('get', { status: 'ok', value, context: 'x', siblings })
    expect(accepts(['none'], stored('none'))).toBe(false)
    expect(accepts(['a | b'], inDynamo('a | b', ['b', 'a']))).toBe(true)
    expect(accepts(['a | b'], inDynamo('a | b'))).toBe(false)
    expect(accepts(['a | b'], stored('a | b'))).toBe(true)
  })

  it('with blanks at an end is shown in quotes', () => {
    expect(matchAnswer(['Oslo'], stored('Oslo  '))).toEqual({ ok: false, expected: 'Oslo', actual: '"Oslo  "' })
    expect(accepts(['Oslo*'], stored('Oslo  '))).toBe(true)
    expect(accepts(['Oslo'], printed('mode-data', { status: 'ok', value: 'Oslo ' }))).toBe(false)
  })
})
