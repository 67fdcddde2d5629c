/** Tests that what a pass leaves open survives the merging of verdicts. */
import { expect, test } from 'vitest'
import type { Verdict } from '../../src/checkers/checker.ts'
import { perKey } from '../../src/checkers/independent-keys.ts'
import { conclude, EXPLAINED, type Judgement, judgeEach, undecided, valid } from '../../src/checkers/judgement.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1 }
const merged = (...judgements: readonly Judgement[]): Judgement =>
  conclude(
    judgeEach(judgements, (each) => each),
    'fine',
  )

function byKey(judgements: Readonly<Record<string, Judgement>>): Verdict {
  const history = Object.keys(judgements).map((key, time) => ({ process: 0, type: 'invoke', f: 'read', key, value: null, time }) as const)
  const counts = { operations: 1, open: 0, evidence: { observations: 1, lastNs: 0 } }
  return perKey({ name: 'test', help: '', check: ([{ key }]) => ({ ...judgements[key], ...counts }) }).check(history, LIMITS)
}

test('the rules of a check keep each caveat once', () => {
  expect(merged(valid('', 'X'), EXPLAINED, valid('', 'Y'), valid('', 'X'))).toEqual(valid('fine', 'X; Y'))
  expect(merged(EXPLAINED, EXPLAINED)).toEqual(valid('fine'))
  expect(merged(valid('', 'X'), undecided('U'), valid('', 'Y'), undecided('V'))).toEqual(undecided('U'))
})

test('the caveats of all keys are kept, with their keys', () => {
  const { verdict, why, notRuledOut } = byKey({ a: valid('fine'), b: valid('fine', 'X'), c: valid('fine', 'Y'), d: valid('fine', 'X') })
  expect({ verdict, notRuledOut }).toEqual({ verdict: 'valid', notRuledOut: 'X (b, d); Y (c)' })
  expect(why.endsWith(notRuledOut)).toBe(true)
})

test('keys without a caveat get none, and a worse verdict wins', () => {
  expect(byKey({ a: valid('fine'), b: valid('fine') })).not.toHaveProperty('notRuledOut')
  expect(byKey({ a: valid('fine', 'X'), b: undecided('U') })).toMatchObject({ verdict: 'unknown', key: 'b' })
})

test('a thousand different caveats give a short clause that counts the rest', () => {
  const { notRuledOut } = byKey(Object.fromEntries(Array.from({ length: 1000 }, (_, at) => [`k${at}`, valid('fine', `X${at}`)])))
  expect(notRuledOut).toMatch(/^X0 \(k0\); X1 \(k1\); X2 \(k2\); 997 /)
})
