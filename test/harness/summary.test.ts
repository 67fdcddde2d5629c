/** Tests what the end of a round says about failures, stalls, skips and slow files. */
import { readFileSync } from 'node:fs'
import { expect, test, vi } from 'vitest'
import { SIGNIFICANT_STALL_MS } from '../../src/report/stalls.ts'
import { needs } from '../needs.ts'
import { INSTALL } from './programs.mjs'
import { readLabs, readTests } from './reports.mjs'
import { summaryLines } from './summary.mjs'
import { QUICK_BUDGET_MS, testFiles, tierOf } from './tiers.mjs'

const QUICK = { SPLITBRAIN_QUICK: '1' }
const one = (state, more = {}) => ({ state, name: 'a test', tags: [], meta: {}, ms: 1, errors: [], ...more })
const file = (path, tests, ms = 1, errors = []) => ({ file: path, tests, ms, importMs: 0, errors })
const summaryOf = (result) => summaryLines([{ name: 'part', durationMs: 0, ...result }], [])
const summaryOfTests = (...files) => summaryOf(readTests({ files, unhandled: [] }, QUICK))

const block = (status, more = {}) => ({ status, line: 9, heading: 'A block', why: 'the reason', commands: [], ...more })
const lab = (status, more) => ({
  file: 'a.md',
  mode: 'etcd',
  seed: '77',
  reproduce: 'splitbrain run a.md --seed 77',
  status,
  cases: [block('passed')],
  checks: [],
  incidents: [],
  stalls: [],
  cut: 'none',
  ...more,
})

test.each([
  ['test/a.test.ts', 'quick'],
  ['test/e2e/slow-motion.test.ts', 'quick'],
  ['test/a.slow.mocked.test.ts', 'slow'],
  ['test/soak/load/a.test.ts', 'soak'],
])('%s is %s', (path, tier) => expect(tierOf(path)).toBe(tier))

test('no file is loaded only to be skipped for its tag', () => {
  expect(testFiles('.', ['quick', 'slow']).filter((path) => /^\/\/ @module-tag/m.test(readFileSync(path, 'utf8')))).toEqual([])
})

test("no test waits with Vitest's own short deadlines", () => {
  const hasOwnDeadline = (path) => /\bvi\.wait(For|Until)\(/.test(readFileSync(path, 'utf8'))
  expect(testFiles('.', ['quick', 'slow', 'deep', 'soak']).filter(hasOwnDeadline)).toEqual([])
})

test('a failed test, a file that does not load and an unhandled error all count', () => {
  const files = [file('test/a.test.ts', [one('passed'), one('failed')]), file('test/b.test.ts', [], 1, [{ message: 'no module' }])]
  expect(summaryOf(readTests({ files, unhandled: [{ message: 'late' }] }, {})).at(-1)).toBe('1 passed, 3 failed')
})

test('a failed test has its assertion, its place and the command that repeats it', () => {
  const error = { message: 'expected 1 to be 2', diff: '- Expected\n+ Received\n\n  same\n- 2\n+ 1', at: 'test/a.test.ts:5' }
  const lines = summaryOfTests(file('test/a.test.ts', [one('failed', { name: "it's 1 + 1", errors: [error] })]))
  expect(lines.slice(1, -2).map((line) => line.trim())).toEqual([
    ...['expected 1 to be 2', '- Expected', '+ Received', '- 2', '+ 1', 'at test/a.test.ts:5'],
    String.raw`again: SPLITBRAIN_QUICK=1 npm run test:one -- test/a.test.ts -t '^it'\''s 1 \+ 1$'`,
  ])
})

test('a long cause keeps its two ends', () => {
  const message = ['first', ...Array(500).fill('x'.repeat(5000)), 'last'].join('\n')
  const text = summaryOfTests(file('test/a.test.ts', [one('failed', { errors: [{ message }] })])).join('\n')
  expect(text).toMatch(/first.*last/s)
  expect(text.length).toBeLessThan(10_000)
})

test.each([
  ['a block', { cases: [block('failed')] }],
  ['a final check', { checks: [{ name: 'linearizable', verdict: 'invalid', passed: false, why: 'the reason' }] }],
  ['a crash', { incidents: [{ text: 'the reason', explained: null }] }],
])('a lab that fails by %s has its reason, its seed and its command', (_, more) => {
  const [failed, reason, again] = summaryOf(readLabs({ suites: [lab('failed', more)] }, false))
  expect([failed, reason]).toEqual([expect.stringMatching(/^FAILED .*a\.md.*77/), expect.stringContaining('the reason')])
  expect(again).toContain('npm start -- run a.md --seed 77')
})

const STALLS = [{ labMs: SIGNIFICANT_STALL_MS }]
const UNDECIDED = [{ name: 'available', verdict: 'unknown', passed: false }]

test.each([
  ['a block that a stall explains', 0, lab('unknown', { cases: [block('unknown', { stalled: true })], stalls: STALLS })],
  ['an undecided check after a stall', 0, lab('unknown', { checks: UNDECIDED, stalls: STALLS })],
  ['a late command after a stall', 0, lab('unknown', { warnings: [{ code: 'late-command' }], stalls: STALLS })],
  ['a block that the stall does not explain', 1, lab('unknown', { cases: [block('unknown')], stalls: STALLS })],
  ['an undecided check without a stall', 1, lab('unknown', { checks: UNDECIDED })],
  ['another warning after a stall', 1, lab('unknown', { warnings: [{ code: 'stale-evidence' }], stalls: STALLS })],
  ['a failed block after a stall', 1, lab('failed', { cases: [block('failed')], stalls: STALLS })],
])('%s counts as %i failures, and is reported', (_, count, suite) => {
  const result = readLabs({ suites: [suite] }, false)
  expect([result.failures.length, result.stalled.length]).toEqual([count, 1 - count])
  expect(summaryOf(result)[0]).toContain('a.md')
})

test('a test that was skipped for a stall is reported, and neither passes nor fails', () => {
  const lines = summaryOfTests(file('test/a.test.ts', [one('skipped', { meta: { stalled: 'the reason' } })]))
  expect([lines[1].trim(), lines.at(-1)]).toEqual(['the reason', '0 passed, 0 failed'])
})

test('only a quick file over its budget is named', () => {
  const over = (path) => file(path, [one('passed')], QUICK_BUDGET_MS + 1)
  const lines = summaryOfTests(
    over('test/a.test.ts'),
    over('test/b.slow.test.ts'),
    over('test/e2e/smoke/c.test.ts'),
    file('test/d.test.ts', []),
  )
  expect(lines.join('\n').match(/test\/\S+/g)).toEqual(['test/a.test.ts'])
})

test('skips are counted for each program, with the command that installs it', () => {
  const skipped = one('skipped', { meta: { missing: 'etcd' } })
  const lines = summaryOfTests(file('test/a.test.ts', [skipped, skipped, one('skipped')]))
  expect(lines.filter((line) => line.includes(INSTALL.etcd))).toEqual([expect.stringMatching(/^2 /)])
})

test.each([
  ['', 0],
  ['1', 1],
])('with SPLITBRAIN_REQUIRE_SERVERS=%j, a missing program gives a test and a lab %i failures', (value, failures) => {
  vi.stubEnv('SPLITBRAIN_REQUIRE_SERVERS', value)
  const skipped = readLabs({ suites: [{ file: 'a.md', mode: 'redis-cluster', lacksProgram: true, cases: [{ why: 'no redis' }] }] }, false)
  expect([skipped.failures.length, skipped.missing.length]).toEqual([failures, 1 - failures])
  const context = { task: { meta: {} }, skip: vi.fn() }
  if (failures === 1) expect(() => needs('no-such-program', context)).toThrow('no-such-program')
  else needs('no-such-program', context)
  expect(context.skip).toHaveBeenCalledTimes(1 - failures)
})
