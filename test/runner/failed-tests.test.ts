import { expect, test } from 'vitest'
import { earlierFailureOf, failuresOf, readFailedTests } from '../../src/runner/failed-tests.ts'
import { papers } from '../marking/submission-fixtures.ts'
import { failedBlock, suite } from '../report/result-fixtures.ts'

const lab = { file: 'a.md', mode: 'raft' }
const passed = (seed: string) => suite({ ...lab, seed })
const failed = (seed: string) => suite({ ...lab, seed, cases: [failedBlock] })
const readRecord = (record: object) =>
  readFailedTests(papers({ 'a.md': '', '.splitbrain/failed.json': JSON.stringify({ failed: [record] }) }))

test('each seed that failed or did not run is kept', () => {
  expect(failuresOf([lab], [passed('1'), failed('2'), failed('3'), failed('2')])).toEqual([{ ...lab, seeds: ['2', '3'] }])
  expect(failuresOf([{ ...lab, seeds: ['2', '3'] }], [passed('2')])).toEqual([{ ...lab, seeds: ['3'] }])
  expect(failuresOf([{ ...lab, seeds: ['007'] }], [passed('7')])).toEqual([])
})

test('a seed that is written into the lab replaces those that failed', () => {
  const failures = [{ ...lab, seeds: ['2'] }]
  expect([lab, { ...lab, labSeed: '5' }].map((test) => earlierFailureOf(test, failures)?.seeds ?? [])).toEqual([['2'], []])
})

test('a record without seeds opens, and one with a wrong seed is refused', () => {
  expect(readRecord(lab)).toMatchObject([{ mode: 'raft' }])
  expect(() => readRecord({ ...lab, seeds: ['x'] })).toThrow(expect.objectContaining({ code: 'usage' }))
})
