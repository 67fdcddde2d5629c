import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { tryParse } from '../../src/language/parser/parse-errors.ts'
import { quoteIfNeeded, type Token, tokenize } from '../../src/language/parser/tokenizer.ts'
import { quote } from '../../src/util/quoted-text.ts'
import { codePoint } from '../code-point.ts'
import { repetitions } from '../depth.ts'
import { five, inDynamo } from './mode-syntax-fixtures.ts'

function brief(token: Token): string {
  if (token.kind === 'option') return `option ${token.name}=${token.value}`
  return token.kind === 'word' ? token.text : `${token.kind} ${token.text}`
}

describe('tokenizing a line', () => {
  it.each([
    ['put city Oslo', ['put', 'city', 'Oslo']],
    ['  put\tcity  Oslo  ', ['put', 'city', 'Oslo']],
    ['put x "a b"', ['put', 'x', 'quoted a b']],
    ['put x "say \\"hi\\" \\\\ \\n\\u0041"', ['put', 'x', 'quoted say "hi" \\ \nA']],
    ['put x "a=b"', ['put', 'x', 'quoted a=b']],
    ['put x 1 timeout=3s', ['put', 'x', '1', 'option timeout=3s']],
    ['put x 1 as="c 2"', ['put', 'x', '1', 'option as=c 2']],
    ['put x -5', ['put', 'x', '-5']],
    ['put x 3=4', ['put', 'x', '3=4']],
    ['put x # y', ['put', 'x']],
    ['put x "#" a#b', ['put', 'x', 'quoted #', 'a#b']],
    ['partition 1 2|3', ['partition', '1', '2', 'operator |', '3']],
    ['cut n1->n2', ['cut', 'n1', 'operator ->', 'n2']],
    ['put x "|"', ['put', 'x', 'quoted |']],
    ['role(home(k, 1)) = x', ['role(home(k, 1))', '=', 'x']],
    ['local("a ) b", n1)', ['local("a ) b", n1)']],
    ['put x smile(', ['put', 'x', 'smile(']],
    ['', []],
  ])('%s', (line, words) => {
    expect(tokenize(line).tokens.map(brief)).toEqual(words)
  })

  it.each([
    ['put x 1 &', true, 'put x 1'],
    ['put x 1 & # later', true, 'put x 1'],
    ['put x 1&', false, 'put x 1&'],
    ['put x "&"', false, 'put x "&"'],
  ])('%s runs in the background: %s', (line, background, text) => {
    const result = tokenize(line)
    expect([result.background, line.slice(0, result.end)]).toEqual([background, text])
  })

  it.each([
    ['put x "abc', 7, 'this quote is never closed'],
    ['put x a"b"', 8, 'a quote is not allowed inside a word; put the whole word in quotes'],
    ['put x "a"b', 10, 'expected a space after the closing quote'],
    ['put x \u0007', 7, 'the line contains a control character; write it as \\n, \\t or \\u001b inside quotes'],
  ])('%j is rejected at column %i', (line, column, message) => {
    expect(tryParse(() => tokenize(line))).toEqual({ ok: false, error: { column, message } })
  })

  it('any quoted text round-trips through the tokenizer', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: codePoint }), (text) => {
        for (const written of [quote(text), quoteIfNeeded(text)]) {
          const { tokens } = tokenize(`put ${written} x`)
          expect(tokens).toHaveLength(3)
          expect(tokens[1]).toMatchObject({ text })
        }
      }),
    )
  })

  it('a pathological word of maximum length is parsed in linear time', () => {
    for (const nasty of [
      '('.repeat(65_000),
      ',f('.repeat(21_000),
      '"'.repeat(65_000),
      'a='.repeat(32_000),
      '->'.repeat(32_000),
      '$('.repeat(32_000),
    ]) {
      expect(parseLine(`put x ${nasty}`, five)).toHaveProperty('ok')
      expect(parseLine(`expect ${nasty}`, five)).toHaveProperty('ok')
    }
  })

  it('the parser never throws on arbitrary text', async () => {
    const words = fc.constantFrom(
      'put',
      'kill',
      'expect',
      'not',
      'leader',
      'at',
      '3s',
      'every',
      '(',
      ')',
      '|',
      '->',
      '=',
      '"',
      ',',
      '$c',
      '&',
      '#',
      'n1',
      'let',
      'x=',
      '\\',
      'link',
      'loss=5%',
      'followers(',
      'set',
      'local(',
    )
    const lines = fc.oneof(
      fc.string({ unit: codePoint, maxLength: 60 }),
      fc.array(words, { maxLength: 12 }).map((all) => all.join(' ')),
      fc.array(words, { maxLength: 12 }).map((all) => all.join('')),
    )
    await fc.assert(
      fc.property(lines, (line) => {
        for (const context of [five, inDynamo]) {
          const result = parseLine(line, context)
          if (result.ok) continue
          expect(result.error.message).not.toMatch(/[\n\r]/)
          expect(result.error.column).toBeGreaterThanOrEqual(1)
          expect(result.error.column).toBeLessThanOrEqual(line.length + 1)
        }
      }),
      { numRuns: repetitions(300, 2000) },
    )
  })
})

it('reads a JSON list or object with strings as one word', () => {
  for (const json of ['[["append",1,5],["r", 1, null]]', '{"a":"] #|"}'])
    expect(tokenize(`txn ${json} via=n1`).tokens).toMatchObject([{ text: 'txn' }, { kind: 'word', text: json }, { kind: 'option' }])
  for (const broken of ['["a"', '["a]', '["a"]b', '[1]"a"'])
    expect(() => tokenize(`txn ${broken}`)).toThrow('a quote is not allowed inside a word')
})
