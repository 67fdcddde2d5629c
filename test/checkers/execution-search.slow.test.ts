/** The search of `nothing-lost` must end soon on writes that have very many orders, and decide them where a rule can. */
import { expect, test } from 'vitest'
import { nothingLostChecker } from '../../src/checkers/durability/nothing-lost.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }

/** All writes overlap, and a read follows them. */
function verdictOf(writes, value) {
  const events = (type) => writes.map(([f, operand], process) => ({ process, type, f, key: 'k', value: operand }))
  const read = { process: 0, f: 'get', key: 'k' }
  const history = [...events('invoke'), ...events('ok'), { ...read, type: 'invoke', value: null }, { ...read, type: 'ok', value }]
  return nothingLostChecker.check(
    history.map((event, time) => ({ ...event, time })),
    LIMITS,
  ).verdict
}

const writesOf = (f, count, end = '') => Array.from({ length: count }, (_, i) => [f, `${i + 1}${end}`])

test('adds and appends of digits have too many orders', { tags: 'deep', timeout: 120_000 }, () => {
  expect(verdictOf([...writesOf('add', 15), ...writesOf('append', 15)], '7')).toBe('unknown')
})

test('they cannot leave a key absent, in whatever order', () => {
  expect(verdictOf([...writesOf('add', 15), ...writesOf('append', 15)], null)).toBe('invalid')
})

test('text that is no number shows the order of its appends', () => {
  const appends = writesOf('append', 30, ';')
  const texts = appends.map(([, text]) => text).toReversed()
  expect(verdictOf([['add', '1'], ...appends], `1${texts.join('')}`)).toBe('valid')
  expect(verdictOf([['add', '1'], ...appends], `1${texts.slice(1).join('')}`)).toBe('invalid')
})
