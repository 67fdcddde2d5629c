import { expect, test } from 'vitest'
import { freshReadsChecker } from '../../../src/checkers/versions/fresh-reads.ts'
import { script } from '../history-dsl.ts'
import { lineageScript } from './lineage-history-dsl.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }
const A = 'c1 put A = c1.1 @ 0-10'
const READ_A = 'c3 get -> A = c1.1 @ 40-50'
const READ_NOTHING = 'c3 get -> none = @ 40-50'

test.each([
  ['a missed sibling', 'invalid', [A, 'c2 put B = c2.1 @ 20-30', READ_A]],
  ['a miss that a later read makes up for', 'invalid', [A, READ_NOTHING, 'c3 get -> A = c1.1 @ 60-70']],
  ['a deleted value', 'invalid', [A, 'c2 del = c2.1 over c1.1 @ 20-30', READ_A]],
  ['a write that overlaps the read', 'valid', [A, 'c2 put B = c2.1 @ 20-45', READ_A]],
  ['a missed write of unknown outcome', 'valid', [A, 'c2 put B = c2.1 over c1.1 @ 20-', READ_A]],
  ['a replacement of unknown outcome', 'valid', [A, 'c2 put B = c2.1 over c1.1 @ 20-', 'c3 get -> B = c2.1 @ 40-50']],
  ['a purged tombstone', 'valid', [A, 'c2 del = c2.1 over c1.1 @ 20-30', READ_NOTHING]],
  ['a purged delete of unknown outcome', 'valid', [A, 'c2 del = c2.1 over c1.1 @ 20-', READ_NOTHING]],
  ['a write whose context is not recorded', 'unknown', [A, 'c2 put B @ 20-', 'c3 get -> B = c2.1 @ 40-50']],
  ['no read after a write', 'unknown', [READ_NOTHING, 'c1 put A = c1.1 @ 60-70']],
])('%s is %s', (_, verdict, lines) => {
  expect(freshReadsChecker.check(lineageScript(lines.join('\n')), LIMITS).verdict).toBe(verdict)
})

test('the evidence is the reads that had a write to reflect', () => {
  const history = lineageScript(['c3 get -> none = @ 1-2', A, READ_A, 'c1 put C = c1.2 @ 60-70'].join('\n'))
  expect(freshReadsChecker.check(history, LIMITS).evidence).toEqual({ observations: 1, lastNs: 50e6 })
})

test('a history without versions has no verdict', () => {
  expect(freshReadsChecker.check(script('c1 put A @ 0-10\nc2 get -> none @ 20-30'), LIMITS).verdict).toBe('unknown')
})
