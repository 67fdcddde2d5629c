/** A check that failed a step of the lab is explained in the terminal, and marked on the page. */

import { expect, test } from 'vitest'
import { formatCompletion, formatWitnessEvents } from '../../src/checkers/explain/verdict-format.ts'
import { failedCheck, failureLines } from '../../src/report/formats/reporter-phrases.ts'
import { collectVerdicts } from '../../src/report/recording/check-verdicts.ts'
import type { EventSummary, SavedResult } from '../../src/report/recording/model.ts'
import { migrateSuite } from '../../src/report/recording/result-migration.ts'
import type { CaseResult, NamedVerdict } from '../../src/report/result.ts'
import { LabHistory } from '../checkers/transactions/lab-history.ts'
import { checkEvents } from '../checkers/transactions/simulated-session.ts'
import { emptyStory } from './recording/empty-summary-fixture.ts'
import { suite } from './result-fixtures.ts'

/** Each transaction reads the key that the next one writes. */
function writeSkewOf(count: number) {
  const history = new LabHistory()
  const clients = Array.from({ length: count }, (_, i) => `c${i}`)
  for (const [i, client] of clients.entries())
    history
      .begin(client)
      .get(client, `k${(i + 1) % count}`, null)
      .put(client, `k${i}`, '1')
  for (const client of clients) history.commit(client)
  return checkEvents('serializable', history.events)
}

const verdict = writeSkewOf(2)

function stepThatAnswered(actual: string): CaseResult {
  const commands = [{ line: 2, command: 'expect', passed: false, expected: null, actual, lateMs: 0, ms: 1 }]
  const events = [{ time: 0, type: 'check' as const, name: 'serializable', verdict }]
  return { file: 'a.md', line: 1, heading: 'A', status: 'failed', why: null, commands, events, stalls: [], ms: 1 }
}

test.each([
  [`fail expected: serializable, but serializable is invalid: ${verdict.why}`, true],
  ['fail expected: healthy, but it is degraded', false],
])('the stored step without verdicts that answered "%s" was failed by the check: %s', (actual, isBlamed) => {
  const [step] = migrateSuite(suite({ cases: [stepThatAnswered(actual)] })).cases
  expect(failureLines(step, { reproduce: '' }).some((line) => line.includes('c0#1 before c1#1 (rw)'))).toBe(isBlamed)
  const summary: EventSummary = { ...emptyStory, checks: [{ name: 'serializable', atNs: 0, ...verdict }] }
  const [row] = collectVerdicts(summary, { cases: [step], checks: [] } as unknown as SavedResult, 100)
  expect(row?.failedStep === true).toBe(isBlamed)
})

test("a command's verdicts decide whether the check failed it, whatever its answer says", () => {
  const blamed = (actual: string, verdicts: readonly NamedVerdict[]) => {
    const step = stepThatAnswered(actual)
    return failedCheck({ ...step, commands: step.commands.map((command) => ({ ...command, verdicts })) })?.name
  }
  expect(blamed('other words', [{ name: 'serializable', verdict: 'invalid' }])).toBe('serializable')
  expect(blamed('serializable is invalid', [])).toBeUndefined()
})

test('a witness says that its transactions committed', () => {
  const controls = verdict.witness.filter(({ type, key }) => type === 'ok' && key === null)
  expect(controls.map(formatCompletion)).toEqual(['ok', 'ok', 'committed', 'committed'])
})

test('the events of a long cycle are cut, and those of a short one are not', () => {
  expect(formatWitnessEvents(verdict)).toHaveLength(16)
  expect(formatWitnessEvents(writeSkewOf(30)).slice(40)).toEqual([expect.stringMatching(/^and 200 more events; --report/)])
})
