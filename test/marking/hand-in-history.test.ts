/** A teacher's correction stands until the student's solution or its result changes. */
import { csvParse } from 'd3-dsv'
import { expect, it } from 'vitest'
import { MarksTable } from '../../src/marking/csv/marks-table.ts'
import type { MarkRow } from '../../src/marking/mark-row.ts'

/** Marks one solution with an answer key, and returns the new table. A changed key makes it a new hand-in. */
function mark(text: string, key: string, points: Readonly<Record<string, number>>): string {
  const handIn = { student: 'ada', lab: 'raft', work: `w-${key}` }
  const rows = Object.entries(points).map(
    ([block, given]): MarkRow => ({
      ...{ ...handIn, title: 'raft', solutionHash: 'abc123', block, points: given, of: 5 },
      ...{ failed: null, prediction: '', seed: '7', runs: '', result: 'same' },
    }),
  )
  const table = new MarksTable('m.csv', text, { separator: ',', excel: false })
  table.continueWith([{ ...handIn, earlierName: handIn.student, earlierWork: handIn.work }], [])
  table.addColumnsFor(rows)
  table.add(rows)
  return table.text()
}

it('keeps the correction of a block whose result is the same, and drops that of a block whose result has changed', () => {
  const corrected = mark('', 'first', { elect: 1, commit: 1 })
    .replace('ada,elect,1,', 'ada,elect,3,')
    .replace('ada,commit,1,', 'ada,commit,2,')
  const rows = csvParse(mark(corrected, 'second', { elect: 1, commit: 5 }))
  expect(rows.map(({ handin, block, points }) => [handin, block, points])).toEqual([
    ['1', 'elect', '3'],
    ['1', 'commit', '2'],
    ['2', 'elect', '3'],
    ['2', 'commit', '5'],
  ])
})
