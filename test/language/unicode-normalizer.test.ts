import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { matchAnswer } from '../../src/language/answers/answer-matching.ts'
import { quoteIfNeeded } from '../../src/language/parser/tokenizer.ts'
import { normalizeLine } from '../../src/language/parser/unicode-normalizer.ts'
import { compareValues } from '../../src/language/value-comparison.ts'
import { normaliseInputLine } from '../../src/tui/prompt/input-conventions.ts'
import { quote } from '../../src/util/quoted-text.ts'
import { codePoint } from '../code-point.ts'
import { quickOr, SLOW } from '../quick-tier.ts'
import { five, inDynamo, parsed, refused } from './mode-syntax-fixtures.ts'
import { stored } from './printed-answers.ts'

/** Parses a command and drops its source text and columns, so that different spellings compare equal. */
function meaning(line: string, context = five): unknown {
  return JSON.parse(JSON.stringify(parsed(line, context), (name, value) => (name === 'text' || name === 'column' ? undefined : value)))
}

const RUNS = { numRuns: quickOr(30, 200) }
const BLANKS = [...'\u00a0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a\u202f\u205f\u3000\t']
const UNSEEN = [...'\ufeff\u200b\u200c\u200d\u200e\u200f\u202a\u202c\u2060\u2066\u2069\u00ad']

describe('typographic and invisible Unicode characters', () => {
  it.each(BLANKS)('%j separates words', (blank) => {
    expect(meaning(`put${blank}city${blank}Oslo${blank}timeout=15s`)).toEqual(meaning('put city Oslo timeout=15s'))
    expect(meaning(`partition n1 n2 |${blank}n3 n4 n5${blank}`)).toEqual(meaning('partition n1 n2 | n3 n4 n5'))
    expect(parsed(`put city "a${blank}b"`)).toMatchObject({ value: `a${blank}b` })
  })

  it.each(UNSEEN)('%j is ignored outside quotes', (sign) => {
    expect(meaning(`${sign}pu${sign}t city${sign} ${sign}Oslo`)).toEqual(meaning('put city Oslo'))
    expect(parsed(`put city "a${sign}b"`)).toMatchObject({ value: `a${sign}b` })
  })

  it('zero-width joiners and non-joiners are kept between letters or emoji', () => {
    const texts = ['👨\u200d👩\u200d👧', 'می\u200cخواهم']
    for (const text of texts) expect(parsed(`put k ${text}`)).toMatchObject({ value: text })
  })

  it.each([
    ['put city “New York”', 'New York'],
    ['put city „Bad Aibling“', 'Bad Aibling'],
    ['put city „Bad Aibling”', 'Bad Aibling'],
    ['put city ”Västra Frölunda”', 'Västra Frölunda'],
    ['put city «Le Mans»', 'Le Mans'],
    ['put city «\u202fLe Mans\u202f»', 'Le Mans'],
    ['put city »Aabenraa by«', 'Aabenraa by'],
    ['put city »Nokian kaupunki»', 'Nokian kaupunki'],
    ['put city ＂New York＂', 'New York'],
    ['put city “New York"', 'New York'],
    ['put city "New York”', 'New York'],
    ['put city “say “hi” twice” as=c1', 'say “hi” twice'],
    ['put city “5" wide”', '5" wide'],
    ['put city "he said “hi there”"', 'he said “hi there”'],
    ['put city “a\\nb”', 'a\nb'],
    ['put city O’Brien', 'O’Brien'],
    ['put city ‘t', '‘t'],
    ['put city 5”', '5”'],
    ['put city »', '»'],
    ['put city → # “ not closed', '→'],
    ['put city ｘ…', 'ｘ…'],
    ['put city –5', '–5'],
  ])('%s', (line, value) => {
    expect(parsed(line)).toMatchObject({ value })
  })

  it.each([
    ['clock n1 –250ms', 'clock n1 -250ms'],
    ['clock n1 drift=−1%', 'clock n1 drift=-1%'],
    ['cut n1 → n2', 'cut n1 -> n2'],
    ['cut n1–>n2', 'cut n1->n2'],
    ['partition n1 ｜ rest', 'partition n1 | rest'],
    ['ｋｉｌｌ　ｎ１', 'kill n1'],
    ['set election=200–400', 'set election=200-400'],
    ['put city ｘ timeout＝５s', 'put city ｘ timeout=5s'],
    ['at ３s put city ｘ', 'at 3s put city ｘ'],
    ['add n –5', 'add n -5'],
    ['expect acked ≥ 3 within 5s', 'expect acked >= 3 within 5s'],
    ['expect role（n1） = leader', 'expect role(n1) = leader'],
    ['expect local(“my key”, n1) = x', 'expect local("my key", n1) = x'],
    ['sleep n1 for=“2s”', 'sleep n1 for="2s"'],
    ['❯ put city Oslo', 'put city Oslo'],
    ['> put city Oslo', 'put city Oslo'],
    ['$ put city Oslo', 'put city Oslo'],
    ['\u00a0❯\u00a0kill $old', 'kill $old'],
  ])('%s is equivalent to %s', (line, plain) => {
    expect(meaning(line)).toEqual(meaning(plain))
  })

  it.each([
    ['put city “Turku', 'column 10: this quote is never closed'],
    ['❯ kil n1', 'column 3: unknown command kil. Did you mean kill n1?'],
    ['\u200bkill\u200b n9', 'column 8: unknown node n9; the nodes are n1 … n5'],
    ['cut n1 → n9', 'column 10: unknown node n9; the nodes are n1 … n5'],
  ])('%s is rejected at its original column', (line, message) => {
    expect(refused(line)).toBe(message)
  })

  it('an ASCII line is unchanged, and normalisation is idempotent', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'grapheme-ascii' }), (text) => normalizeLine(`put ${text}`).text === `put ${text}`),
      RUNS,
    )
    await fc.assert(
      fc.property(fc.string({ unit: codePoint }), (text) => {
        const once = normalizeLine(text).text
        expect(normalizeLine(`put ${once}`).text).toBe(`put ${once}`)
      }),
      RUNS,
    )
  })

  it('any well-formed text can be a value, quoted or as the lab prints it', async () => {
    const hard = fc.string({
      unit: fc.oneof(
        fc.constantFrom(...BLANKS, ...UNSEEN, ...'“”„«»＂❯>$"\\#＝=–→ab '),
        fc.string({ minLength: 1, maxLength: 1, unit: codePoint }),
      ),
    })
    await fc.assert(
      fc.property(hard, (text) => {
        if (!text.isWellFormed()) return
        expect(parsed(`put k ${quote(text)}`)).toMatchObject({ value: text })
        expect(parsed(`put k ${quoteIfNeeded(text)}`)).toMatchObject({ value: text })
        expect(parsed(normaliseInputLine(`❯ put k ${quote(text)}`))).toMatchObject({ value: text })
      }),
      RUNS,
    )
  })

  it('a pathological line of maximum length is normalised in linear time', SLOW, () => {
    for (const nasty of ['“', '„" ', '“" ', '„\\”', '»', ' “', '"”', '\u200b', '＂ ', '❯ ', '> '])
      expect(normalizeLine(nasty.repeat(Math.floor(60_000 / nasty.length))).text.length).toBeLessThanOrEqual(120_001)
  })
})

describe('Unicode-equivalent text', () => {
  const composed = 'Malmö'
  const decomposed = 'Malmo\u0308'

  it('is tolerated in an expected line, but not in the stored value', () => {
    expect(matchAnswer([decomposed], stored(composed)).ok).toBe(true)
    expect(matchAnswer([`x OR ${composed}`], stored(decomposed)).ok).toBe(false)
    expect(matchAnswer(['Ma*o\u0308'], stored(composed)).ok).toBe(true)
    expect(matchAnswer(['New York'], stored('New\u00a0York')).ok).toBe(false)
    expect(matchAnswer(['New\u00a0York'], stored('New York')).ok).toBe(true)
    expect(matchAnswer([composed], stored(decomposed))).toMatchObject({ expected: 'Malm\\u00f6', actual: 'Malmo\\u0308' })
    expect(matchAnswer(['Malmo'], stored(composed)).ok).toBe(false)
  })

  it('differs in a comparison, as it does in the store', () => {
    expect(compareValues(composed, '=', decomposed)).toBe(false)
    expect(compareValues(composed, '!=', decomposed, { isLiteral: true })).toBe(true)
    expect(compareValues(composed, '=', 'Malmo')).toBe(false)
  })

  it('is normalised in a key, while a value stays as typed', () => {
    expect(parsed(`put ${decomposed} ${decomposed}`)).toMatchObject({ key: composed, value: decomposed })
    expect(parsed(`expect local(${decomposed}, n1) = x`)).toMatchObject({ expectation: { claim: { fact: { key: composed } } } })
    expect(parsed(`kill home(${decomposed}, 1)`, inDynamo)).toMatchObject({ nodes: { items: [{ key: composed }] } })
  })
})
