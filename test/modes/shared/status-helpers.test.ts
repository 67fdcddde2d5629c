import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { highestReachedBy } from '../../../src/modes/raft/membership/quorum.ts'
import { formatLane } from '../../../src/modes/shared/replication/hash-chain.ts'
import { termRuns } from '../../../src/modes/shared/replication/term-runs.ts'

it('termRuns counts the entries of each term, oldest first', async () => {
  const property = fc.property(fc.array(fc.integer({ min: 1, max: 20 })), fc.integer({ min: 1, max: 99 }), (counts, first) => {
    const runs = counts.map((count, term) => [2 * term, count] as const)
    const terms = runs.flatMap(([term, count]) => Array<number>(count).fill(term))
    expect(termRuns(first, first + terms.length - 1, (index) => terms[index - first] ?? null)).toEqual(runs)
  })
  await fc.assert(property)
})

it('formatLane writes a signed or unsigned 32-bit number as eight hex digits', async () => {
  const property = fc.property(fc.integer({ min: -(2 ** 31), max: 2 ** 32 - 1 }), (lane) => {
    expect(formatLane(lane)).toBe((lane >>> 0).toString(16).padStart(8, '0'))
  })
  await fc.assert(property)
})

it('highestReachedBy returns the nth largest value, or 0 if there are too few values', async () => {
  const values = fc.array(fc.oneof(fc.nat(9), fc.constant(Number.NEGATIVE_INFINITY)))
  const property = fc.property(values, fc.integer({ min: 1, max: 6 }), (given, needed) => {
    expect(highestReachedBy(Object.freeze(given), needed)).toBe(given.toSorted((a, b) => b - a)[needed - 1] ?? 0)
  })
  await fc.assert(property)
})
