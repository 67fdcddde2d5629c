import { expect, it } from 'vitest'
import { localeCsvSeparator } from '../../src/cli/output/marks-csv-writer.ts'
import { type MarkRow, sanitiseLine } from '../../src/marking/mark-row.ts'
import { packageVersion } from '../../src/package.ts'
import { toCsv } from './to-csv.ts'

const row = (changes: Partial<MarkRow>): MarkRow => ({
  student: 'ada',
  block: 'crash',
  points: 2,
  of: 3,
  failed: null,
  prediction: '',
  seed: '7',
  result: 'same',
  runs: '7: 2',
  work: 'w1',
  ...changes,
})

/** Formats one row and returns its CSV line, without the header. */
const line = (changes: Partial<MarkRow>): string => toCsv([row(changes)]).split('\r\n')[1] ?? ''

it('writes a header and one row per student and block, with RFC 4180 line endings', () => {
  expect(toCsv([row({}), row({ points: 0, failed: 'no', seed: null })])).toBe(
    `student,block,points,of,failed,prediction,seed,result,runs,work,handin,splitbrain_version\r\nada,crash,2,3,,,7,same,7: 2,w1,1,${packageVersion()}\r\nada,crash,0,3,no,,,same,7: 2,w1,1,${packageVersion()}\r\n`,
  )
})

it('cells with commas, semicolons, quotes, newlines or surrounding spaces are quoted', () => {
  expect(line({ failed: 'a,b' })).toBe(`ada,crash,2,3,"a,b",,7,same,7: 2,w1,1,${packageVersion()}`)
  expect(line({ failed: 'a;b' })).toBe(`ada,crash,2,3,"a;b",,7,same,7: 2,w1,1,${packageVersion()}`)
  expect(line({ failed: 'say "x"' })).toBe(`ada,crash,2,3,"say ""x""",,7,same,7: 2,w1,1,${packageVersion()}`)
  expect(line({ failed: ' x' })).toBe(`ada,crash,2,3," x",,7,same,7: 2,w1,1,${packageVersion()}`)
  expect(toCsv([row({ student: 'a\nb' })])).toContain('\r\n"a\nb",crash')
})

it.each(['=1+1', '+1', '-1', '@SUM(A1)', '\t=1', ' =1', '"=1', "'=1", '＝1', '=cmd|x!A1,"y"'])(
  '%j is escaped so that a spreadsheet treats it as text',
  (text) => {
    const cells = line({ student: text })
    expect(cells).toMatch(/^(?:'|"')/)
  },
)

it('Excel output has a byte-order mark and protects names from conversion to numbers, dates or keywords', () => {
  const excel = (student: string): string =>
    toCsv([row({ student })], { separator: ';', excel: true })
      .split('\r\n')[1]
      ?.split(';')[0] ?? ''
  expect(toCsv([row({ student: 'Zoë' })], { separator: ';', excel: true })).toBe(
    `\ufeffstudent;block;points;of;failed;prediction;seed;result;runs;work;handin;splitbrain_version\r\nZoë;crash;2;3;;;"=""7""";same;"=""7: 2""";w1;1;"=""${packageVersion()}"""\r\n`,
  )
  expect(['007', '3-4', '1e5', 'mar1', '123456789012'].map(excel)).toEqual(
    ['007', '3-4', '1e5', 'mar1', '123456789012'].map((name) => `"=""${name}"""`),
  )
  expect(['ada', 'Marc', '=1+1'].map(excel)).toEqual(['ada', 'Marc', "'=1+1"])
  expect(excel('1",HYPERLINK("x")')).toBe('"=""1"""",HYPERLINK(""""x"""")"""')
  expect(line({ student: '007' }), 'programs read what is there').toBe(`007,crash,2,3,,,7,same,7: 2,w1,1,${packageVersion()}`)
})

it('the separator is a semicolon in locales with a decimal comma', () => {
  const of = (LANG: string, more = {}): string => localeCsvSeparator({ LANG, ...more })
  expect(['de_DE.UTF-8', 'fr_FR', 'en_US.UTF-8', 'C', 'C.UTF-8', 'POSIX', ''].map((name) => of(name))).toEqual([
    ';',
    ';',
    ',',
    ',',
    ',',
    ',',
    ',',
  ])
  expect(of('en_US.UTF-8', { LC_ALL: 'sv_SE.UTF-8' })).toBe(';')
})

it('student text is sanitised to one line of bounded length without control characters', () => {
  expect(sanitiseLine(' a\r\nb\u001b[31mc\u0000\u2028d ')).toBe('a b [31mc d')
  expect(sanitiseLine('x'.repeat(1000))).toHaveLength(300)
})
