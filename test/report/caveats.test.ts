/** Tests that every reporter shows what a pass leaves open. */
import { describe, expect, test } from 'vitest'
import { hunt } from '../../src/chaos/rounds/hunt.ts'
import { exitOfSuite } from '../../src/report/exit-codes.ts'
import { githubStepSummary } from '../../src/report/formats/github-actions.ts'
import { toJunit } from '../../src/report/formats/junit.ts'
import { formatVerdictTable, progressLines } from '../../src/report/formats/terminal.ts'
import type { SuiteResult } from '../../src/report/result.ts'
import { check, run, suite } from './result-fixtures.ts'

const notRuledOut = 'the order of two writes is hidden'
const interim = { name: 'serializable', verdict: 'valid', notRuledOut } as const
const withCaveat = suite({ checks: [check(), check(interim)] })

describe.each<[string, (result: SuiteResult) => string]>([
  ['the terminal', (result) => progressLines({ type: 'suite-end', result }, 1).join('\n')],
  ['JUnit', (result) => toJunit(run(result))],
  ['the job summary', (result) => githubStepSummary(run(result))],
])('%s', (_, format) => {
  test.each([
    ['a final check', withCaveat],
    ['a check that only a command ran', suite({ verdicts: [interim] })],
    ['a lab without final checks', suite({ checks: [], verdicts: [interim] })],
    ['a check of the whole history', suite({ historyVerdicts: [interim] })],
  ])('shows the caveat of %s', (_, result) => {
    expect(format(result)).toMatch(new RegExp(`serializable.*\\s+.*${notRuledOut}`))
  })

  test.each([
    ['that the final check has settled', suite({ verdicts: [interim], checks: [check({ name: interim.name })] })],
    ['of a verdict that is no pass', suite({ checks: [check({ ...interim, verdict: 'unknown', passed: false })] })],
  ])('leaves out a caveat %s', (_, result) => {
    expect(format(result)).not.toContain(notRuledOut)
  })
})

test('a caveat changes no exit code, even of a strict lab', () => {
  expect(exitOfSuite({ ...withCaveat, strict: true })).toBe(0)
})

test('the caveat of a round outlasts the round in a long hunt', async () => {
  const batches = [run(...Array.from({ length: 500 }, () => suite()))]
  const result = await hunt(run(withCaveat), { isOver: () => false, playNext: async () => batches.pop() ?? null, stopsAtViolation: true })
  expect(result.suites).not.toContain(withCaveat)
  expect(formatVerdictTable(result).join('\n')).toContain(notRuledOut)
  expect(githubStepSummary(result)).toContain(notRuledOut)
})
