import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { BadHistory } from '../../../src/history/bad-history-error.ts'
import { toPlainJson } from '../../../src/history/formats/syntax/edn-values.ts'
import { EntryStream } from '../../../src/history/formats/syntax/entry-stream.ts'
import { parseExactNumber } from '../../../src/history/formats/syntax/exact-number.ts'
import { BadForm, type HistoryDialect, JsonEdnReader, Unfinished } from '../../../src/history/formats/syntax/json-edn-reader.ts'
import { repetitions } from '../../depth.ts'
import { edn } from './format-writers.ts'

const RUNS = { numRuns: 300 }
const read = (text: string, dialect: HistoryDialect): unknown => new JsonEdnReader(`${text}\n`, dialect).value()

/** Only safe integers are generated. Numbers that JavaScript cannot hold exactly are read as text, which other tests cover. */
const scalar = fc.oneof(fc.string({ unit: 'grapheme' }), fc.maxSafeInteger(), fc.boolean(), fc.constant(null))
const { value } = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    scalar,
    fc.array(tie('value'), { maxLength: 5 }),
    fc.dictionary(fc.stringMatching(/^[a-z][a-z-]{0,8}$/), tie('value'), { maxKeys: 5 }),
  ),
}))

describe('values', () => {
  test('JSON parses to the same value as with JSON.parse', async () => {
    await fc.assert(
      fc.property(value, fc.constantFrom(0, 2), (given, indent) => {
        const text = JSON.stringify(given, null, indent)
        expect(read(text, 'json')).toEqual(JSON.parse(text))
      }),
      RUNS,
    )
  })

  test('printed EDN round-trips', async () => {
    await fc.assert(
      fc.property(value, (given) => {
        expect(read(edn(given), 'edn')).toEqual(given)
      }),
      RUNS,
    )
  })

  test('input truncated at any position throws Unfinished', () => {
    const whole = '{:process 0, :type :ok, :value ["a\\n\\u00e5" #{1 2} \\} nil] #_ (x) ; end\n}'
    for (let at = 0; at < whole.length; at++)
      expect(() => new JsonEdnReader(whole.slice(0, at), 'edn').value(), whole.slice(0, at)).toThrow(Unfinished)
    expect(toPlainJson(read(whole, 'edn'))).toEqual({ process: 0, type: ':ok', value: ['a\nå', [1, 2], '\\}', null] })
  })

  test('arbitrary input yields a value, Unfinished or a format error', async () => {
    const signs = fc.string({ unit: fc.constantFrom(...'[](){}#_"\\:;,^\'/ \n01.eN-x~@`'), maxLength: 30 })
    await fc.assert(
      fc.property(signs, fc.constantFrom<HistoryDialect>('json', 'edn'), (text, dialect) => {
        try {
          new JsonEdnReader(text, dialect).value()
        } catch (error) {
          expect(error instanceof Unfinished || error instanceof BadForm).toBe(true)
        }
      }),
      { numRuns: repetitions(300, 3000) },
    )
  })

  test.each<[string, unknown]>([
    [':ok', ':ok'],
    ['#jepsen.history.Op{:index 0, :process :nemesis}', { index: 0, process: ':nemesis' }],
    ['#inst "2026-01-01"', '2026-01-01'],
    ['#{3 1 2}', [1, 2, 3]],
    ['(1 2)', [1, 2]],
    ['{0 10, 1 20}', { 0: 10, 1: 20 }],
    ['[1/2 5N 2.50M \\a \\newline ##Inf +3 -4]', ['1/2', 5, 2.5, '\\a', '\\newline', '##Inf', 3, -4]],
    ['#_ :gone 7', 7],
    ['#object[java.lang.Object 0x1a2b "x"]', ['java.lang.Object', '0x1a2b', 'x']],
  ])('EDN %s', (text, expected) => expect(read(text, 'edn')).toEqual(expected))

  test.each(['[', '#_ ', '#a ', '{:a '])('deeply nested %s is rejected without a crash', (sign) => {
    expect(() => read(sign.repeat(100_000), 'edn')).toThrow('more than 200 levels deep')
  })
})

describe('numbers', () => {
  test('two different numbers stay different', async () => {
    const digits = fc.tuple(fc.bigInt({ min: -(10n ** 30n), max: 10n ** 30n }), fc.bigInt({ min: -5n, max: 5n }))
    await fc.assert(
      fc.property(digits, ([one, step]) => {
        expect(String(parseExactNumber(String(one))) === String(parseExactNumber(String(one + step)))).toBe(step === 0n)
      }),
      RUNS,
    )
  })

  test('a number that JavaScript represents exactly parses as a number, in any notation', async () => {
    await fc.assert(
      fc.property(fc.double({ noNaN: true, noDefaultInfinity: true, min: -(2 ** 53), max: 2 ** 53 }), (given) => {
        fc.pre(Number.isSafeInteger(given) || !Number.isInteger(given))
        expect(parseExactNumber(JSON.stringify(given))).toBe(given === 0 ? 0 : given)
      }),
      RUNS,
    )
    expect(['1.50', '1e3', '007', '9007199254740993', '1e999999999', 'x'].map(parseExactNumber)).toEqual([
      1.5,
      1000,
      7,
      '9007199254740993',
      '1e999999999',
      undefined,
    ])
  })
})

describe('a stream of entries', () => {
  const entries = (pieces: readonly string[], dialect: HistoryDialect) => {
    const found: [unknown, number][] = []
    const stream = new EntryStream(dialect, 'h', (entry, line) => found.push([entry, line]))
    for (const piece of pieces) stream.push(piece)
    return { found, rest: stream.end() }
  }

  test('entries and line numbers do not depend on chunk boundaries', async () => {
    const text = '; two\n[{:a 1}\n #_ {:b 2}\n\n {:c "}\n"}]\n{:d 4} ; more'
    const whole = entries([text], 'edn')
    expect(whole).toEqual({
      found: [
        [{ a: 1 }, 2],
        [{ c: '}\n' }, 5],
        [{ d: 4 }, 7],
      ],
      rest: { cut: null, open: false },
    })
    await fc.assert(
      fc.property(fc.array(fc.nat(text.length), { maxLength: 6 }), (cuts) => {
        const ends = [0, ...cuts.sort((a, b) => a - b), text.length]
        expect(
          entries(
            ends.slice(1).map((end, at) => text.slice(ends[at], end)),
            'edn',
          ),
        ).toEqual(whole)
      }),
      RUNS,
    )
  })

  test('an unterminated entry and an unclosed list are reported at the end of input', () => {
    expect(entries(['[{"a":1},\n{"a":'], 'json').rest).toEqual({ cut: { text: '{"a":\n', line: 2 }, open: true })
    expect(entries(['[{"a":1}'], 'json').rest).toEqual({ cut: null, open: true })
  })

  test('a parse error includes the line number', () => {
    expect(() => entries(['[{"a":1},\n{"a":x}]'], 'json')).toThrow(new BadHistory(2, 'x is not a JSON value', 'h'))
  })
})

test('lists of integers are read alike whatever their digits, separators and neighbours', async () => {
  const element = fc.oneof(fc.nat(300), fc.maxSafeInteger(), fc.constantFrom(1.5, 999_999_999, 1_000_000_000, 'a'), fc.array(fc.nat(9)))
  const property = fc.property(fc.array(element), fc.constantFrom(' ', ',', ', ', '\n'), (list, separator) => {
    const text = JSON.stringify(list).replaceAll(',', separator)
    expect(new JsonEdnReader(`${text}\n`, 'edn').value()).toEqual(list)
  })
  await fc.assert(property)
})
