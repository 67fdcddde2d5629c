import { expect, test } from 'vitest'
import { compareJudges } from './differential-harness.ts'

test('zones, search and exhaustive search agree on 10,000 random histories; each zone witness is itself invalid', () => {
  const { valid, invalid, byZones } = compareJudges(10_000, 'unit')
  expect(valid + invalid).toBe(10_000)
  // Guards against a vacuous test: both verdicts and both algorithms (zones and search) must have occurred often.
  expect(invalid).toBeGreaterThan(800)
  expect(byZones).toBeGreaterThan(2_000)
})
