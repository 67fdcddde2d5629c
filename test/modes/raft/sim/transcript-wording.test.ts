import { expect, it } from 'vitest'
import { rowsMatch } from '../../../../src/modes/raft/sim/transcript-comparison.ts'

it.each([
  ['n1 let out its vote before its disk had it', 'n1 sent its vote before its disk had it'],
  ['n1 lost its disk, and was not taken in anew', 'n1 lost its disk, and was not readmitted'],
  ['n1 leads on: n2 did not take over in time', 'n1 stays leader: n2 did not take over in time'],
])('a saved transcript may say "%s"', (saved, today) => {
  expect(rowsMatch([saved], [today])).toBe(true)
  expect(rowsMatch([saved], [today.replace('n1', 'n3')])).toBe(false)
})
