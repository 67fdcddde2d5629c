import { expect, it } from 'vitest'
import { MarksTable } from '../../src/marking/csv/marks-table.ts'
import { joinMarks } from '../../src/marking/csv/table-merge.ts'
import type { MarkRow } from '../../src/marking/mark-row.ts'
import { toCsv } from './to-csv.ts'

const COMMAS = { separator: ',', excel: false } as const
const row = (student: string, changes: Partial<MarkRow> = {}): MarkRow => ({
  ...{ student, block: 'it', points: 1, of: 2, failed: 'a "b", c', prediction: '', seed: '7', result: 'same', runs: '7: 1' },
  ...{ work: `w-${student}` },
  ...changes,
})
const open = { points: null, result: 'not marked' } as const

it('only fully marked submissions are recognised as already marked', () => {
  const table = new MarksTable('m.csv', toCsv([row('ada'), row('bob', open), row('bob', { block: 'other' })]), COMMAS)
  expect([...table.marked]).toEqual(['w-ada'])
  expect(table.needsRewrite).toBe(false)
})

it('rows are appended, and only a "not marked" row is replaced by a newer one', () => {
  const before = toCsv([row('ada'), row('bob', open), row('cem', open)])
  const table = new MarksTable('m.csv', before, COMMAS)
  expect(table.add([row('dan')])).toBe(
    toCsv([row('dan')])
      .split('\r\n')
      .slice(1)
      .join('\r\n'),
  )
  table.add([row('bob'), row('ada', { work: 'w-new', points: 2 })])
  const bob = toCsv([row('ada'), row('cem', open), row('ada', { work: 'w-new', points: 2, handin: 2 }), row('bob'), row('dan')])
  expect(table.text(['ada', 'bob', 'dan'])).toBe(bob)
})

it("an already marked block keeps its single row when the student's other blocks are re-marked", () => {
  const other = row('bob', { block: 'other', points: 2 })
  const table = new MarksTable('m.csv', toCsv([row('bob', open), other]), COMMAS)
  expect(table.add([row('bob'), { ...other, points: 0 }])).toMatch(/^bob,it,1,[^\n]*\n$/)
  expect(table.text(['bob'])).toBe(toCsv([other, row('bob')]))
})

it("a table from an earlier version, from Excel or with a teacher's column can be continued", () => {
  const older = 'student,block,points,of,failed,prediction,seed\r\nada,it,1,2,,,7\r\n'
  const table = new MarksTable('m.csv', older, COMMAS)
  expect([table.needsRewrite, table.marked.size]).toEqual([true, 0])
  expect(table.text()).toBe(
    'student,block,points,of,failed,prediction,seed,result,runs,work,handin,splitbrain_version\r\nada,it,1,2,,,7,,,,1,\r\n',
  )
  const excel = toCsv([row('007')], { separator: ';', excel: true })
  const same = new MarksTable('m.csv', excel, COMMAS)
  expect([same.text(), same.marked.size]).toEqual([excel, 1])
  const noted = new MarksTable('m.csv', toCsv([row('ada')]).replace(/\r\n/g, ',note\r\n'), COMMAS)
  expect(noted.add([row('bob')])).toMatch(/,w-bob,1,[\d.]+,\r\n$/)
})

it('a file that is not a marks table is rejected', () => {
  expect(() => new MarksTable('list.csv', 'name,room\r\nada,7\r\n', COMMAS)).toThrow('list.csv is not a table of marks')
})

it('tables from several machines are merged and sorted by student', () => {
  const [one, two] = [toCsv([row('ada'), row('cem')]), toCsv([row('bob')])]
  const joined = joinMarks([
    { file: '1.csv', text: one },
    { file: '2.csv', text: two },
  ])
  expect(joined).toEqual({ text: toCsv([row('ada'), row('bob'), row('cem')]), students: 3, missing: [], notes: [] })
})

it('duplicate rows are merged, and a marked row takes precedence over an unmarked one', () => {
  const copied = toCsv([row('ada'), row('cem', open), row('dan', open)])
  const marked = toCsv([row('ada'), row('cem')])
  for (const texts of [
    [copied, marked],
    [marked, copied],
  ])
    expect(joinMarks(texts.map((text, at) => ({ file: `${at}.csv`, text })))).toEqual({
      text: toCsv([row('ada'), row('cem'), row('dan', open)]),
      students: 3,
      missing: [],
      notes: [],
    })
  const older = 'student,block,points,of,failed,prediction,seed\r\nada,it,1,2,,,7\r\n'
  const two = joinMarks([
    { file: '1.csv', text: older },
    { file: '2.csv', text: older.replace('ada', 'bob') },
  ])
  expect(two.students).toBe(2)
})

it('a note in an unnamed column is preserved when a column is added', () => {
  const head = 'student,block,points,of,failed,prediction,seed,result,runs,work'
  const table = new MarksTable('m.csv', `${head}\r\nada,it,1,2,,,7,same,,w,late\r\n`, COMMAS)
  expect(table.text()).toBe(`${head},,handin,splitbrain_version\r\nada,it,1,2,,,7,same,,w,late,1,\r\n`)
})
