import { describe, expect, test } from 'vitest'
import type { Verdict } from '../../src/checkers/checker.ts'
import { nothingLostChecker } from '../../src/checkers/durability/nothing-lost.ts'
import { script } from './history-dsl.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }

function judge(text: string): Verdict {
  return nothingLostChecker.check(script(text), LIMITS)
}

describe('a lost write is reported with the read that misses it', () => {
  test.each<[string, string, string]>([
    ['put', 'c1 put A @ 0-10\nc2 put B @ 20-30\nc3 get -> A @ 40-50', "c2's put of the value B"],
    ['put, and nothing there', 'c1 put A @ 0-10\nc3 get -> none @ 40-50', "c1's put of the value A"],
    ['cas', 'c1 put A @ 0-10\nc2 cas A B @ 20-30\nc3 get -> A @ 40-50', "c2's cas from A to B"],
    ['delete: the value came back', 'c1 put A @ 0-10\nc2 del @ 20-30\nc3 get -> A @ 40-50', "c2's del"],
    [
      'append in the middle',
      'c1 append a -> a @ 0-10\nc2 append b -> ab @ 20-30\nc2 append c -> ac @ 40-45\nc3 get -> ac @ 50-60',
      "c2's append of the value b",
    ],
    ['add', 'c1 add 5 -> 5 @ 0-10\nc2 add 5 -> 5 @ 0-10\nc3 get -> 5 @ 40-50', '2 confirmed adds make 10'],
    ['one add', 'c1 add 5 -> 5 @ 0-10\nc3 get -> 3 @ 40-50', '1 confirmed add makes 5'],
    [
      'add under an unknown one',
      'c1 add 5 -> 5 @ 0-10\nc2 add 5 -> 10 @ 20-30\nc4 add 2 @ 0-\nc3 get -> 7 @ 40-50',
      '2 confirmed adds make 10',
    ],
    [
      'adds after a put, under a later add',
      'c1 put 10 @ 0-5\nc1 add 5 -> 15 @ 10-15\nc2 add 1 -> 11 @ 20-30\nc3 get -> 11 @ 40-50',
      '2 confirmed adds make 16',
    ],
    [
      'adds after a delete',
      'c1 add 9 -> 9 @ 0-2\nc1 del @ 3-5\nc1 add 5 -> 5 @ 10-15\nc2 add 1 -> 1 @ 20-30\nc3 get -> 1 @ 40-50',
      '2 confirmed adds make 6',
    ],
    ['subtraction', 'c1 add -5 -> -5 @ 0-10\nc2 add -5 -> -5 @ 0-10\nc3 get -> -5 @ 40-50', '2 confirmed adds make -10'],
    [
      'seen in between, gone at last',
      'c1 put A @ 0-10\nc2 put B @ 20-30\nc3 get -> B @ 32-33\nc3 get -> A @ 40-50',
      "c2's put of the value B",
    ],
  ])('%s', (_, text, named) => {
    const verdict = judge(text)
    expect(verdict).toMatchObject({ verdict: 'invalid', key: 'x' })
    expect(verdict.why).toContain(named)
    expect(verdict.witness.at(-1)?.f).toBe('get')
  })
})

test('a read of a value that was never written is invalid', () => {
  const verdict = judge('c1 put A @ 0-10\nc3 get -> Z @ 20-30')
  expect(verdict).toMatchObject({
    verdict: 'invalid',
    key: 'x',
    why: 'Wrong value in key x: c3 read the value Z at 0.030 s, but nobody ever wrote it',
  })
})

describe('no write is lost when', () => {
  test.each<[string, string]>([
    ['the write is there', 'c1 put A @ 0-10\nc3 get -> A @ 40-50'],
    ['a later write replaced it', 'c1 put A @ 0-10\nc2 put B @ 20-30\nc3 get -> B @ 40-50'],
    ['a concurrent write may have replaced it', 'c1 put A @ 0-30\nc2 put B @ 20-40\nc3 get -> A @ 50-60'],
    ['an unknown write may have come late', 'c1 put A @ 0-\nc2 put B @ 20-30\nc3 get -> A @ 50-60'],
    ['an unknown delete may have come late', 'c1 del @ 0-\nc2 put B @ 20-30\nc3 get -> none @ 50-60'],
    ['a read in between was stale', 'c1 put A @ 0-10\nc2 put B @ 20-30\nc3 get -> A @ 32-33\nc3 get -> B @ 40-50'],
    ['an add was applied twice', 'c1 add 5 -> 5 @ 0-10\nc3 get -> 10 @ 40-50'],
    ['an append was overwritten', 'c1 append a -> a @ 0-10\nc2 put B @ 20-30\nc3 get -> B @ 40-50'],
    ['a put replaced an add', 'c1 add 5 -> 5 @ 0-10\nc1 put 0 @ 12-15\nc2 add 1 -> 1 @ 20-30\nc3 get -> 1 @ 40-50'],
    ['a concurrent put may have replaced an add', 'c1 add 5 -> 5 @ 5-10\nc4 put 0 @ 0-15\nc2 add 1 -> 1 @ 20-30\nc3 get -> 1 @ 40-50'],
    ['an unknown put may have replaced an add', 'c4 put 0 @ 0-\nc1 add 5 -> 5 @ 5-10\nc2 add 1 -> 1 @ 20-30\nc3 get -> 1 @ 40-50'],
    ['either of two puts may be the last', 'c1 put 0 @ 0-10\nc4 put 9 @ 5-15\nc2 add 1 -> 1 @ 20-30\nc3 get -> 1 @ 40-50'],
    ['adds of both signs leave it open', 'c1 add 5 -> 5 @ 0-10\nc2 add -5 @ 0-\nc3 get -> 0 @ 40-50'],
  ])('%s', (_, text) => {
    expect(judge(text)).toMatchObject({ verdict: 'valid', witness: [] })
  })
})

describe('the verdict is unknown, not valid, for', () => {
  test('a key that was not read after its last acknowledged write', () => {
    const verdict = judge('c1 put A @ 0-10\nc3 get -> A @ 20-30\nc1 put B @ 40-50\nc1:y put C @ 0-10')
    expect(verdict).toMatchObject({ verdict: 'unknown', why: 'x, y were never read after the last acknowledged write' })
  })

  test('a history without acknowledged writes', () => {
    expect(judge('c1 put A @ 0-\nc2 get -> none @ 10-20').verdict).toBe('unknown')
  })
})

test('adds with too many possible sums to try are not passed', () => {
  const amounts = Array.from({ length: 30 }, (_, at) => 5 ** (at % 20) * (at < 20 ? 4 : 12))
  const unanswered = amounts.map((amount) => `c2 add ${amount} @ 0-`)
  const text = ['c1 add 1 -> 1 @ 0-10', ...unanswered, `c3 get -> ${5 ** 19 + 2} @ 40-50`].join('\n')
  expect(judge(text).verdict).toBe('unknown')
})

test.each(['mul 0 -> 0 @ 15-30', 'add 0 @ 15-'])('beside %s, 02 is the number 2 only on a key without an append', (change) => {
  const rest = `c2 ${change}\nc3 put 2 @ 20-35\nc4 get -> 02 @ 40-50`
  expect(judge(rest).verdict).toBe('valid')
  const { verdict, witness } = judge(`c1 append 2 -> 2 @ 0-10\n${rest}`)
  expect([verdict, nothingLostChecker.check(witness, LIMITS).verdict]).toEqual(['invalid', 'invalid'])
})
