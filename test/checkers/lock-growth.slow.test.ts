/** The search of the check `locks` counts its moves, so a bound on them shows how its cost grows. */
import { afterEach, expect, test, vi } from 'vitest'
import { lockHistory } from '../../src/bench/locks/lock-history.ts'
import { locksChecker } from '../../src/checkers/locks/checker.ts'
import { LockMoves } from '../../src/checkers/locks/lock-moves.ts'

const OPERATIONS = 4_000
const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }

afterEach(() => vi.restoreAllMocks())

test.each([0.005, 0.05])('a correct history with a share of %d timeouts needs at most ten moves for each operation', (share) => {
  const history = [...lockHistory(OPERATIONS, share, 'growth')]
  expect(history.some(({ type }) => type === 'info')).toBe(true)
  expect(locksChecker.check(history, { ...LIMITS, moves: 10 * OPERATIONS }).verdict).toBe('valid')
})

test('a violation after many timeouts is proved without the wide searches', () => {
  const history = [...lockHistory(OPERATIONS, 0.05, 'growth')]
  const answer = history.findLast(({ type, f }) => type === 'ok' && f === 'renew')
  const request = history.findLast(({ type, process, time }) => type === 'invoke' && process === answer.process && time < answer.time)
  for (const event of [request, answer]) event.client = 'c77'
  const visits = vi.spyOn(LockMoves.prototype, 'moves')
  expect(locksChecker.check(history, LIMITS).verdict).toBe('invalid')
  // The wide searches alone may make 200 moves for each operation, and 300,000 more.
  expect(visits.mock.calls.length).toBeLessThan(100 * OPERATIONS)
})
