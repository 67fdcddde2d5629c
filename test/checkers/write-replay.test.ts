/** A pass that the search of `nothing-lost` finds rests on the plain model: neither giving up nor cheating can give it. */
import { afterEach, describe, expect, test, vi } from 'vitest'
import { type Copies, countsOf, lastWritesOf } from '../../src/checkers/durability/last-writes.ts'
import { nothingLostChecker } from '../../src/checkers/durability/nothing-lost.ts'
import { writeModel } from '../../src/checkers/durability/write-model.ts'
import { WriteMoves } from '../../src/checkers/durability/write-moves.ts'
import { judgeExecution, REPLAY_MISMATCH } from '../../src/checkers/execution/replay.ts'
import { BUILT_IN_KV, stepsByKey } from '../../src/checkers/linearizability/register-model.ts'
import { pairOperations } from '../../src/history/operation-pairing.ts'
import { script } from './history-dsl.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }

/** Each request ends before the next begins. */
const historyOf = (requests: string) =>
  script(
    requests
      .split(', ')
      .map((request, at) => `c1 ${request} @ ${10 * at}-${10 * at + 5}`)
      .join('\n'),
  )

const check = (requests: string, moves?: number) => nothingLostChecker.check(historyOf(requests), { ...LIMITS, moves })

describe('the replay', () => {
  /** `order` has the places of the writes in `requests`. The read comes last. */
  function allows(requests: string, order: readonly number[], copies: Copies = 'once'): boolean {
    const steps = stepsByKey(pairOperations(historyOf(requests)), BUILT_IN_KV).get('x')
    const read = steps.at(-1)
    const last = lastWritesOf(steps.slice(0, -1), read, read.step.value)
    const execution = [...order.map((at) => steps[at]), read].map((operation) => ({ operation }))
    return judgeExecution(writeModel(last), countsOf(last, copies), execution).verdict === 'valid'
  }

  test.each([
    ['append a, append b', 'ab', 'ba'],
    ['put 2, mul 3', '6', '2'],
    ['del, add 1', '1', 'none'],
    ['cas a b, append c', 'bc', 'ac'],
    ['put 1, add 1', '02', '1'],
    ['append 1, add 1', '2', '02'],
  ])('%s gives %s, and not %s', (writes, right, wrong) => {
    expect([right, wrong].map((value) => allows(`${writes}, get -> ${value}`, [0, 1]))).toEqual([true, false])
  })

  test('an add to a text explains no read', () => {
    expect(['a', '1', 'none'].map((value) => allows(`put a, add 1, get -> ${value}`, [0, 1]))).toEqual([false, false, false])
  })

  test('rejects a missing write, and an order against real time', () => {
    expect(allows('append a, append b, get -> b', [1])).toBe(false)
    expect(allows('append a, append b, get -> ba', [1, 0])).toBe(false)
  })

  test('allows a second copy only if asked, and only before the answer', () => {
    expect(allows('append a, append b, get -> aab', [0, 0, 1], 'twice')).toBe(true)
    expect(allows('append a, append b, get -> aab', [0, 0, 1])).toBe(false)
    expect(allows('append a, append b, get -> aaab', [0, 0, 0, 1], 'twice')).toBe(false)
    expect(allows('append a, append b, get -> aba', [0, 1, 0], 'twice')).toBe(false)
  })
})

// The read has the text of each append, so only the search finds these violations.
const VIOLATIONS = ['append a, append b, append c, get -> acb', 'put 2, add 1, mul 3, get -> 7']

test.each(VIOLATIONS)('a search that gives up does not pass %s', (requests) => {
  expect([undefined, 0, 1].map((moves) => check(requests, moves).verdict)).toEqual(['invalid', 'unknown', 'unknown'])
})

describe('a chooser that allows every step gives a mismatch', () => {
  afterEach(() => vi.restoreAllMocks())

  test.each(VIOLATIONS)('for %s', (requests) => {
    vi.spyOn(WriteMoves.prototype, 'moves').mockImplementation((state, { pending }) => [{ step: pending[0], state }])
    expect(check(requests)).toMatchObject({ verdict: 'unknown', kind: REPLAY_MISMATCH, key: 'x' })
  })

  test('for one sibling, although another is the result', () => {
    vi.spyOn(WriteMoves.prototype, 'moves').mockImplementation((state, { pending }) => [{ step: pending[0], state }])
    const history = historyOf('append a, append b, get -> ab')
    history.push({ ...history.pop(), value: ['ab', 'ba'] })
    expect(nothingLostChecker.check(history, LIMITS)).toMatchObject({ verdict: 'unknown', kind: REPLAY_MISMATCH })
  })
})
