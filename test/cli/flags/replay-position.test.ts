import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatReplayPosition, parseReplayPosition } from '../../../src/cli/flags/replay-position.ts'

test('a formatted replay position parses back to the same time or less than a millisecond later', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 40_000_000_000_000 }), (ns) => {
      const at = parseReplayPosition(formatReplayPosition(ns))
      const later = at.type === 'ns' ? at.ns - ns : Number.NaN
      expect(later).toBeGreaterThanOrEqual(0)
      expect(later).toBeLessThan(1_000_000)
    }),
  )
  expect(formatReplayPosition(12_345_678_901)).toBe('12.346s')
})
