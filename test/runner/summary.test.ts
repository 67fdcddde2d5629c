/** Tests what the end of a round says about failures, skips and slow files. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, test, vi } from 'vitest'
import { needs } from '../needs.ts'
import { INSTALL } from './programs.mjs'
import { readLabs, readTests } from './reports.mjs'
import { summaryLines } from './summary.mjs'
import { QUICK_BUDGET_MS, testFiles, tierOf } from './tiers.mjs'

const one = (status, more = {}) => ({ status, fullName: 'a test', tags: [], meta: {}, duration: 1, ...more })
const file = (path, tests, ms = 1, status = 'passed') => ({
  name: resolve(path),
  status,
  assertionResults: tests,
  startTime: 0,
  endTime: ms,
})
const summaryOf = (...testResults) => summaryLines([{ name: 'unit', durationMs: 0, ...readTests({ testResults }, false) }], [])

test.each([
  ['test/a.test.ts', 'quick'],
  ['test/e2e/slow-motion.test.ts', 'quick'],
  ['test/a.slow.mocked.test.ts', 'slow'],
  ['test/soak/load/a.test.ts', 'soak'],
])('%s is %s', (path, tier) => expect(tierOf(path)).toBe(tier))

test('no file is loaded only to be skipped for its tag', () => {
  expect(testFiles('.', ['quick', 'slow']).filter((path) => /^\/\/ @module-tag/m.test(readFileSync(path, 'utf8')))).toEqual([])
})

test('a failed test and a file that does not load both count', () => {
  const lines = summaryOf(file('test/a.test.ts', [one('passed'), one('failed')], 1, 'failed'), file('test/b.test.ts', [], 1, 'failed'))
  expect(lines.at(-1)).toBe('1 passed, 2 failed')
})

test('only a quick file over its budget is named', () => {
  const over = (path) => file(path, [one('passed')], QUICK_BUDGET_MS + 1)
  const lines = summaryOf(over('test/a.test.ts'), over('test/b.slow.test.ts'), over('test/e2e/smoke/c.test.ts'), file('test/d.test.ts', []))
  expect(lines.join('\n').match(/test\/\S+/g)).toEqual(['test/a.test.ts'])
})

test('skips are counted for each program, with the command that installs it', () => {
  const skipped = one('skipped', { meta: { missing: 'etcd' } })
  const lines = summaryOf(file('test/a.test.ts', [skipped, skipped, one('skipped')]))
  expect(lines.filter((line) => line.includes(INSTALL.etcd))).toEqual([expect.stringMatching(/^2 /)])
})

test.each([
  ['', 0],
  ['1', 1],
])('with SPLITBRAIN_REQUIRE_SERVERS=%j, a missing program gives a test and a lab %i failures', (value, failures) => {
  vi.stubEnv('SPLITBRAIN_REQUIRE_SERVERS', value)
  const lab = readLabs({ suites: [{ file: 'a.md', mode: 'redis-cluster', status: 'skipped' }] }, false)
  expect([lab.failures.length, lab.missing.length]).toEqual([failures, 1 - failures])
  const context = { task: { meta: {} }, skip: vi.fn() }
  if (failures === 1) expect(() => needs('no-such-program', context)).toThrow('no-such-program')
  else needs('no-such-program', context)
  expect(context.skip).toHaveBeenCalledTimes(1 - failures)
})
