import { expect, test } from 'vitest'
import { trialRows } from '../../../src/chaos/minimise/report/trial-phrases.ts'

function realRow(isSimulated, failed) {
  const failing = { replays: [{ conditions: { isSimulated } }], script: { settings: {} } }
  return new Map(trialRows({ failing, simulated: { failed: 3, of: 3 }, real: { failed, of: 3 }, exitCodeWithoutBug: null })).get('real')
}

test.each([
  ['a real failure that no trial repeated', false, 0, true],
  ['a real failure that a trial repeated', false, 1, false],
  ['a simulated failure', true, 0, false],
])('only an unrepeated real failure is credited to the shrinking: %s', (_, isSimulated, failed, isCredited) => {
  expect(realRow(isSimulated, failed)).toContain(`${failed} of 3`)
  expect(realRow(isSimulated, failed).includes('shrinking')).toBe(isCredited)
})
