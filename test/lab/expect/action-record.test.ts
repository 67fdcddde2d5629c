/** Tests when the failures of an action may be chance. */
import { expect, test } from 'vitest'
import { longestRefusalMs, mayBeChance, recordOf } from '../../../src/lab/checks/action-record.ts'
import { actionWarnings } from '../../../src/lab/exercised/chaos-coverage.ts'

const PLAIN = { takesOther: false, takesKey: false, withinMs: 30_000 }
const MOVING = { ...PLAIN, takesOther: true }
const STATUSES = { '+': 'ok', '-': 'fail', f: 'fail', t: 'timeout' }

/** One run a second: `+` succeeds, `-` fails, `f` fails during a fault, and `t` times out. */
const runsOf = (marks, ms = 10) =>
  [...marks].map((mark, at) => ({ node: 'n1', status: STATUSES[mark], isCalm: mark !== 'f', beginMs: at * 1000, endMs: at * 1000 + ms }))

test.each([
  ['an action that succeeded in its only run', PLAIN, '+', '-'.repeat(100), false],
  ['too few tries', PLAIN, '+', '---', true],
  ['an action that has been stuck for long', PLAIN, `+f+${'-'.repeat(300)}`, '-'.repeat(100), false],
  ['an action that rarely succeeds', PLAIN, `${'-'.repeat(80)}+`.repeat(3), '-'.repeat(1000), true],
  ['a move that succeeded only at first', MOVING, `+++${'-'.repeat(245)}`, '-'.repeat(1000), true],
  ['a move that often succeeded', MOVING, '+--'.repeat(50), '-'.repeat(100), false],
  ['a quick action that now hangs', MOVING, '+', 'ttt', false],
])('%s', (_, traits, before, tries, isChance) => {
  expect(mayBeChance(recordOf(runsOf(before), traits), runsOf(tries), traits)).toBe(isChance)
})

test('an action that was always near its time limit may time out by chance', () => {
  expect(mayBeChance(recordOf(runsOf('+', 25_000), PLAIN), runsOf('ttt'), PLAIN)).toBe(true)
})

test('a refusal lasts from a failure without a fault to the next success', () => {
  expect(longestRefusalMs(recordOf(runsOf('+ffff-f-+-+------'), MOVING))).toBe(3000)
})

test.each([
  [0, ['action-never-succeeded']],
  [3, []],
])('%i successes in 248 runs under chaos', (successes, codes) => {
  expect(actionWarnings({ actions: { move: { runs: 248, successes } } }).map(({ code }) => code)).toEqual(codes)
})
