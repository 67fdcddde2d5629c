/** A table with several labs: its hand-ins, its totals, and the rows of versions that recorded no lab. */
import { csvParse } from 'd3-dsv'
import { expect, it } from 'vitest'
import { MarksTable } from '../../src/marking/csv/marks-table.ts'
import { joinMarks } from '../../src/marking/csv/table-merge.ts'
import { formatTotalsCsv, totalsOf } from '../../src/marking/csv/totals.ts'
import type { MarkRow } from '../../src/marking/mark-row.ts'

const COMMAS = { separator: ',', excel: false } as const
const tableOf = (text: string): MarksTable => new MarksTable('m.csv', text, COMMAS)
const row = (lab: string, points: number | null, changes: Partial<MarkRow> = {}): MarkRow => ({
  ...{ student: 'ada', lab, title: lab, block: 'attack', points, of: 5, failed: null, prediction: '', seed: '7', runs: '' },
  ...{ result: points === null ? 'not marked' : 'same', work: `w-${lab}-${points}` },
  ...changes,
})
const identityOf = ({ student, lab = '', work }: MarkRow, earlierName = student, earlierWork = work) => ({
  student,
  lab,
  work,
  earlierName,
  earlierWork,
})

/** Marks each row as a hand-in, and returns the new table. */
function add(table: MarksTable, ...rows: readonly MarkRow[]): MarksTable {
  for (const one of rows) {
    table.addColumnsFor([one])
    table.add([one])
  }
  return tableOf(table.text())
}

const columnOf = (table: MarksTable, name: string) => csvParse(table.text()).map((cells) => cells[name])
const totalsIn = (table: MarksTable) => Object.fromEntries(totalsOf(table.marks, []).students.map(({ student, total }) => [student, total]))

it('counts the hand-ins of each lab, and adds up the latest', () => {
  const table = add(add(tableOf(''), row('a', 3), row('b', 2)), row('a', 1), row('b', 4, { student: '=bob', work: 'w' }))
  expect(columnOf(table, 'handin')).toEqual(['1', '1', '2', '1'])
  expect(formatTotalsCsv(totalsOf(table.marks, ['c']), COMMAS).split('\r\n')).toEqual([
    'student,total,c,a,b,note',
    'ada,3,missing,1,2,',
    "'=bob,4,missing,missing,4,",
    '',
  ])
})

it("has no total while points are undecided, and counts the teacher's points", () => {
  const table = add(add(tableOf(''), row('a', null)), row('b', 2))
  expect(totalsIn(table)).toEqual({ ada: null })
  const decided = table.text().replace('ada,attack,,', 'ada,attack,"1,5",')
  expect(tableOf(decided).marked).toContain('w-a-null')
  expect(totalsIn(tableOf(`${decided}ada,bonus,1,,,,,,,,,,a\r\nada,late,-2,,,,,,,,,,b\r\nada,sum,99\r\n`))).toEqual({ ada: 2.5 })
})

it('warns if two labs may have one name, or one lab two', () => {
  const warningsAfter = (second: MarkRow): number => add(tableOf(''), row('a', 1), second).warnings.length
  expect([row('b', 2, { simulated: true }), row('a', 2, { title: 'b' }), row('b', 2, { title: 'a' })].map(warningsAfter)).toEqual([0, 1, 1])
})

const EARLIER = `student,block,points,of,failed,prediction,seed,result,runs,work,handin,splitbrain_version,remark
ada/session,attack,2,5,,,7,same,,w1,1,0.5.0,good
ada/session (1),attack,5,5,,,7,same,,w2,1,0.5.0,
ada/session (2),attack,,5,,,7,not marked,,w3,1,0.5.0,ask her
`
const HAND_INS = [identityOf(row('a', 2), 'ada/session', 'w1'), identityOf(row('b', 5), 'ada/session (1)', 'w2')]

it('recognises the rows of an earlier version, and keeps each of their cells', () => {
  const table = tableOf(EARLIER)
  expect([...table.continueWith([...HAND_INS, identityOf(row('c', 1), 'ada/session (2)', 'w3')], [])]).toEqual(['w-a-2', 'w-b-5'])
  const continued = add(table, row('c', 1))
  expect(csvParse(continued.text()).slice(0, 2)).toMatchObject([...csvParse(EARLIER).slice(0, 2)])
  expect(columnOf(continued, 'remark')).toEqual(['good', '', 'ask her'])
  expect(totalsIn(continued)).toEqual({ ada: 8 })
  continued.continueWith([identityOf(row('a', 4), 'ada/session', 'w4')], [])
  const changed = add(continued, row('a', 4))
  expect(csvParse(changed.text()).at(-1)).toMatchObject({ student: 'ada/session', splitbrain_student: 'ada', handin: '2' })
  expect(totalsIn(changed)).toEqual({ ada: 10 })
})

it('adds earlier rows without a lab to the total only if they cannot be an earlier hand-in', () => {
  const totalWith = (text: string) => {
    const table = tableOf(text)
    table.continueWith(HAND_INS.slice(0, 1), HAND_INS)
    expect(csvParse(table.text())).toHaveLength(2)
    return totalsIn(table)
  }
  const two = EARLIER.split('\n').slice(0, 3).join('\n')
  expect(totalWith(two)).toEqual({ ada: null })
  expect(totalWith(two.replace('attack,5', 'crash,5'))).toEqual({ ada: 7 })
})

it("does not take another student's equal file for marked work", () => {
  const table = tableOf(EARLIER)
  table.continueWith(HAND_INS, [])
  const bob = identityOf(row('a', 2, { student: 'bob', work: 'w-bob' }), 'ada/session', 'w1')
  expect(tableOf(table.text()).continueWith([bob], []).size).toBe(0)
})

it('joins the tables of two labs, and an earlier table with its continuation', () => {
  const joined = (...texts: readonly string[]): MarksTable => tableOf(joinMarks(texts.map((text) => ({ file: 'm.csv', text }))).text)
  const labs = joined(add(tableOf(''), row('a', 3)).text(), add(tableOf(''), row('b', 2)).text())
  expect([columnOf(labs, 'handin'), totalsIn(labs)]).toEqual([['1', '1'], { ada: 5 }])
  const continued = tableOf(EARLIER)
  continued.continueWith(HAND_INS, [])
  expect(columnOf(joined(EARLIER, continued.text()), 'work').sort()).toEqual(['w1', 'w2', 'w3'])
})
