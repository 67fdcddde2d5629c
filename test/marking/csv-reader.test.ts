import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { MarksTable } from '../../src/marking/csv/marks-table.ts'
import { parseMarksCsv } from '../../src/marking/csv/reader.ts'
import { joinMarks } from '../../src/marking/csv/table-merge.ts'
import { formatCsvLine, MARK_COLUMNS } from '../../src/marking/csv/writer.ts'

const HEAD = MARK_COLUMNS.join(',')
const ROW = ['Jiří', 'crash', '2', '3', '', '', '7', 'same', '7: 2, 8: 2', 'w1', '1', '0.2.0']
const USUAL = `${HEAD}\r\nJiří,crash,2,3,,,7,same,"7: 2, 8: 2",w1,1,0.2.0\r\n`
const quoted = (cells: readonly string[]): string[] => cells.map((cell) => `"${cell}"`)
const joined = (...texts: string[]): string => joinMarks(texts.map((text) => ({ file: 'm.csv', text }))).text

test.each([
  ['quotes around every cell', `${quoted(MARK_COLUMNS)}\n${quoted(ROW)}\n`],
  ['capitals', USUAL.replace(HEAD, HEAD.toUpperCase())],
  ['blanks after commas', USUAL.replace(/,(?! )/g, ', ')],
  ['blanks around quotes', `${quoted(MARK_COLUMNS).join(' , ')}\n${quoted(ROW).join(' , ')}\n`],
  ['another order of columns', `${MARK_COLUMNS.toReversed()}\n${quoted(ROW).toReversed()}\n`],
  ['a sep= line', `sep=,\r\n${USUAL}`],
  ['empty lines before the head', `\n\n${USUAL}`],
  ['a line of blanks', `${USUAL}   \r\n`],
  ['CR line ends', USUAL.replaceAll('\n', '')],
])('a table with %s is joined like any other', (_, text) => {
  expect(joined(text)).toBe(USUAL)
  expect(joined(USUAL, text)).toBe(USUAL)
})

test.each([';', '\t'])('cells may be separated by %j', (separator) => {
  const text = `${quoted(MARK_COLUMNS).join(separator)}\n${ROW.join(separator)}\n`
  expect(joined(`${HEAD}\n`, text)).toBe(USUAL)
  expect(joined(`${HEAD}\n`, `sep=${separator}\n${text}`)).toBe(USUAL)
})

test("a continued table keeps its sep= line, its column order and the teacher's columns", () => {
  const text = `sep=;\r\nPoints;${MARK_COLUMNS.toReversed().join(';')}\r\n9;0.2.0;1;w1;;same;7;;;3;2;crash;ada\r\n`
  const table = new MarksTable('m.csv', text, { separator: ',', excel: false })
  expect(table.text()).toBe(text)
  expect([...table.marked]).toEqual(['w1'])
})

test.each([
  ['a missing column', USUAL.replace('points', 'score'), 'its first line has no column points.'],
  ['an unknown separator', `sep=|\n${MARK_COLUMNS.join('|')}\n`, 'm.csv:1: sep=| cannot be read'],
  ['a quote that is not closed', `${USUAL}"bob,crash\n${USUAL}`, 'm.csv:3: a cell begins with "'],
  ['an open quote in a later cell', `sep=,\n${USUAL}a,"1\r\n2"\r\nØy,"crash\n${USUAL}`, 'm.csv:6: a cell begins with "'],
])('%s is reported', (_, text, why) => {
  expect(() => joined(text)).toThrow(why)
})

test('stray whitespace does not duplicate a row, and a total row is not counted as a student', () => {
  const edited = `${USUAL.replace('crash', ' crash ')}Total,,2,3\r\n`
  const { text, students } = joinMarks([USUAL, edited].map((one) => ({ file: 'm.csv', text: one })))
  expect(text).toBe(`${USUAL}Total,,2,3,,,,,,,1,\r\n`)
  expect(students).toBe(1)
})

test('arbitrary cells survive a write and read round trip', async () => {
  const cell = fc.string({ unit: fc.constantFrom(...'a ,;"\t\n'), maxLength: 6 })
  const property = fc.property(fc.array(fc.array(cell, { minLength: 2, maxLength: 4 }), { minLength: 1, maxLength: 4 }), (rows) => {
    expect(parseMarksCsv('m.csv', `${HEAD}\n${rows.map((cells) => formatCsvLine(cells, ',')).join('')}`).rows).toEqual(rows)
  })
  await fc.assert(property, { numRuns: 300 })
})
