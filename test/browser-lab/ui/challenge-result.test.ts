import { expect, it } from 'vitest'
import { isWorse } from '../../../src/browser-lab/lesson/challenge-result.ts'

it('ranks a repair above fewer moves, and any win above none', () => {
  const ascending = [
    null,
    { isSolved: false, moves: 5, repair: null },
    { isSolved: false, moves: 3, repair: 'w=1' },
    { isSolved: true, moves: 5, repair: 'r=2' },
    { isSolved: true, moves: 3, repair: 'r=2' },
  ]
  for (const [at, result] of ascending.entries()) {
    expect(ascending.slice(1).map((other) => isWorse(result, other))).toEqual([1, 2, 3, 4].map((other) => at < other))
    expect(isWorse(result, undefined)).toBe(result === null)
  }
})
