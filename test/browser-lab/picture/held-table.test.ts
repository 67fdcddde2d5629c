/** Tests the layout of the items of a process as a table. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { isTable } from '../../../src/browser-lab/ui/picture/item-sizes.ts'
import { tableRows } from '../../../src/browser-lab/ui/picture/labels/held-table.ts'

const itemsOf = (rows: string[][]) => rows.flatMap((row) => row.map((text) => ({ text, size: 1 / row.length })))
const PEOPLE = itemsOf(['id name country', '1 Maribel USA', '2 Bo Israel'].map((line) => line.split(' ')))
const textsAt = (width: number, maxRows: number) => tableRows(PEOPLE, width, maxRows, 11).rows.map((row) => row.map(({ text }) => text))

it('is a table only if every item has a size', () => {
  expect([PEOPLE, [], ['a'], [...PEOPLE, { text: 'a' }]].map(isTable)).toEqual([true, false, false, false])
})

it('counts the columns and the rows that do not fit', () => {
  expect(textsAt(300, 3).at(-1)).toEqual(['2', 'Bo', 'Israel'])
  expect(textsAt(100, 3)[0]).toEqual(['id', 'name', '+1'])
  expect(textsAt(300, 2)).toEqual([['id', 'name', 'country'], ['+2 rows']])
})

const HEADINGS = itemsOf([['id', 'name']]).map((item) => ({ ...item, style: 'strong' }))
function shownOf(dataCount: number, notes: string[], maxRows: number) {
  const data = Array.from({ length: dataCount }, (_, at) => [`#${at}`, 'Bo'])
  const items = [...HEADINGS, ...itemsOf([...data, ...notes.map((note) => [note])])]
  return tableRows(items, 300, maxRows, 11).rows.map(([{ text }]) => text)
}

it('gives up its headings before its data, and keeps a note', () => {
  expect(shownOf(2, [], 2)).toEqual(['#0', '#1'])
  expect(shownOf(5, [], 2)).toEqual(['#0', '+4 rows'])
  expect(shownOf(5, [], 3)).toEqual(['id', '#0', '+4 rows'])
  expect(shownOf(5, ['lacks row 3'], 4)).toEqual(['id', '#0', 'lacks row 3', '+4 rows'])
  expect(shownOf(0, ['no rows'], 1)).toEqual(['no rows'])
})

it('shows or counts each row of data, and counts neither headings nor notes', () => {
  for (const notes of [[], ['a note']])
    for (let dataCount = 0; dataCount <= 6; dataCount++)
      for (let maxRows = 1; maxRows <= 8; maxRows++) {
        const shown = shownOf(dataCount, notes, maxRows)
        const counted = Number.parseInt(shown.find((text) => text.startsWith('+')) ?? '0', 10)
        expect(shown.filter((text) => text.startsWith('#')).length + counted).toBe(dataCount)
        expect(shown.length).toBeLessThanOrEqual(maxRows)
      }
})

it('lines up the columns within the place', async () => {
  const rowOf = (length: number) => fc.array(fc.string({ minLength: 1, maxLength: 14 }), { minLength: length, maxLength: length })
  const tables = fc.integer({ min: 2, max: 12 }).chain((length) => fc.array(rowOf(length), { minLength: 1, maxLength: 9 }))
  await fc.assert(
    fc.property(tables, fc.integer({ min: 60, max: 500 }), fc.integer({ min: 0, max: 9 }), (table, width, maxRows) => {
      const { rows } = tableRows(itemsOf(table), width, maxRows, 11)
      const widths = rows.map((row) => row.map((cell) => cell.width))
      expect(rows.length).toBe(Math.min(maxRows, table.length))
      expect(widths.filter((row) => row.reduce((sum, one) => sum + one) > width + 0.01)).toEqual([])
      expect(new Set(widths.filter(({ length }) => length > 1).map(String)).size).toBeLessThanOrEqual(1)
    }),
  )
})
