import { expect, test } from 'vitest'
import { doubtsAbout } from '../../../src/course/marking/csv/doubtful-marks.ts'

const MARKED = { student: 'ada', lab: 'kv', block: 'one', points: '2', of: 2, solution: 's1', handIn: { number: 2, work: 'w2' } }

test.each([
  ['more points than the task has', { block: 'two', points: '22' }, 1],
  ["the teacher's row for a task that is marked too", { handIn: null }, 1],
  ['the same solution under an earlier name of the lab', { lab: 'old' }, 1],
  ['a correction in a row that has lost its fingerprint', { points: '1', handIn: { number: 1, work: '' } }, 1],
  ['a bonus', { block: 'bonus', handIn: null }, 0],
  ['an earlier hand-in', { points: '1', handIn: { number: 1, work: 'w1' } }, 0],
  ["last week's lab", { lab: 'old', solution: 's0' }, 0],
])('%s', (_, other, count) => expect(doubtsAbout([MARKED, { ...MARKED, ...other }], ['kv'])).toHaveLength(count))
