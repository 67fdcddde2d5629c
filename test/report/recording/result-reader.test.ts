/** The reader of results adds the fields that earlier releases did not write, and refuses a newer format. */
import { globSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { expect, test } from 'vitest'
import { RESULT_FORMAT, toJson } from '../../../src/report/formats/json.ts'
import { parseRunResult, parseSavedResult, readSavedResult } from '../../../src/report/recording/result-reader.ts'
import { block, check, run, suite } from '../result-fixtures.ts'

const failed = { passed: false, expected: null, lateMs: 0, ms: 1 }
const stalls = [{ time: 1, ms: 900, where: 'lab' }]
const old = suite({
  cases: [
    block({
      status: 'failed',
      why: 'check: fail: linearizable is invalid',
      commands: [
        { ...failed, line: 13, command: 'put city Bergen &', actual: 'unknown timeout: no answer in 5s' },
        { ...failed, line: 14, command: 'check', actual: 'fail: linearizable is invalid' },
      ],
      events: [{ time: 1, type: 'check', name: 'linearizable' }],
      stalls,
    }),
  ],
  stalls,
  configuration: 'raft',
  verdicts: [{ name: 'linearizable', verdict: 'valid' }],
  checks: [check({ name: 'nothing-lost' })],
  requests: { total: 10, served: 9, p50Ms: 2, p99Ms: 20 },
  shortfall: { p99Ms: 20, dueP99Ms: 1124, isDueP99LowerBound: true, unsent: 790, wantedRate: 100, reachedRate: 21 },
})

test.each([
  ['a run folder', () => parseSavedResult(JSON.stringify({ ...old, status: 'failed' }))],
  ['a whole command', () => parseRunResult(toJson(run(old)))?.suites[0]],
])('the result of %s gets the fields of today', (_, read) => {
  expect(read()).toMatchObject({
    cases: [
      {
        failedIndex: 1,
        commands: [{ line: 13 }, { verdicts: [{ name: 'linearizable', verdict: 'invalid' }] }],
        stalls: [{ labMs: 900 }],
      },
    ],
    stalls: [{ labMs: 900 }],
    historyVerdicts: [
      { name: 'linearizable', verdict: 'unknown' },
      { name: 'nothing-lost', verdict: 'valid' },
    ],
    figures: { whole: { sent: 10, served: 9 } },
    shortfall: old.shortfall,
  })
})

test.each([parseSavedResult, parseRunResult])('a newer format is refused, whatever its fields: %o', (parse) => {
  expect(() => parse(JSON.stringify({ format: RESULT_FORMAT + 1 }))).toThrow(expect.objectContaining({ code: 'usage' }))
})

test('every result that a release has stored is read, with all its fields', () => {
  const files = globSync('test/fixtures/releases/*/stored/*/result.json')
  expect(files.length).toBeGreaterThan(20)
  for (const file of files) expect(readSavedResult(dirname(file)), file).toMatchObject(JSON.parse(readFileSync(file, 'utf8')))
})
