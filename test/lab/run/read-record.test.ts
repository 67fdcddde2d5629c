import { expect, it } from 'vitest'
import { ReadRecord } from '../../../src/lab/run/application/read-record.ts'

const DEAD = ['n1 dead']

function afterOutage(faults: readonly string[], hasAnsweredBefore = false): ReadRecord {
  const record = new ReadRecord()
  record.noteOutage({ copy: 'a1', error: null, fromNs: 0, toNs: 20e9, faults }, hasAnsweredBefore)
  return record
}

it('counts an outage of a copy that had answered before', () => {
  expect(afterOutage([], true).unrecovered?.copy).toBe('a1')
})

it('does not count an outage under a fault by an earlier answer, since the read may need the dead server', () => {
  expect(afterOutage(DEAD, true)).toMatchObject({ unrecovered: undefined, suspects: ['a1'] })
})

it.each([
  ['the copy answers later', [], 'a1', [], 'a1'],
  ['the copy answers later under the same fault', DEAD, 'a1', DEAD, 'a1'],
  ['the copy answers only after the fault has ended', DEAD, 'a1', [], undefined],
  ['only another copy answers', [], 'a2', [], undefined],
])('judges an outage if %s', (_, faults, copy, laterFaults, blamed) => {
  const record = afterOutage(faults)
  record.noteAnswer(copy, laterFaults)
  expect(record.unrecovered?.copy).toBe(blamed)
})
