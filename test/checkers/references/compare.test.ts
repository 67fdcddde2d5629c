/** The comparison must report the faults that the checkers of today do not have. */
import { expect, test } from 'vitest'
import { REPLAY_MISMATCH } from '../../../src/checkers/execution/replay.ts'
import { checkers } from '../../../src/checkers/registry.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { type Check, compare } from './compare.ts'
import { MESSAGES } from './coordination/messages.ts'

function mistakesIfOutOfMoves(answer: Partial<ReturnType<Check>>): string[] {
  const check: Check = (history, limits) => {
    const verdict = checkers.get('at-least-once').check(history, limits)
    return limits.moves === 0 ? { ...verdict, witness: [], ...answer } : verdict
  }
  return [...compare(MESSAGES, check, 40, seededRandom('moves')).mistakes.keys()]
}

test('a checker that runs out of moves may only say unknown', () => {
  expect(mistakesIfOutOfMoves({ verdict: 'unknown' })).toEqual([])
  expect(mistakesIfOutOfMoves({ verdict: 'valid' })).toContain('false pass')
  expect(mistakesIfOutOfMoves({ verdict: 'invalid' })).toContain('false accusation')
})

test('with ample limits, unknown is a mistake where the history has the evidence', () => {
  const check: Check = (history, limits) => ({ ...checkers.get('at-least-once').check(history, limits), verdict: 'unknown', witness: [] })
  expect([...compare(MESSAGES, check, 40, seededRandom('moves')).mistakes.keys()]).toEqual(['needless unknown'])
})

test('a mismatch of the replay is a mistake, although its verdict is unknown', () => {
  expect(mistakesIfOutOfMoves({ verdict: 'unknown', kind: REPLAY_MISMATCH })).toEqual(['the replay rejects what the search found'])
})
