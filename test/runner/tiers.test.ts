import { expect, test } from 'vitest'
import { filesIn, hasSlowCases, slowFiles } from './tiers.mjs'

test('the slow tier has the slow files, and the quick files with slow cases', () => {
  const files = slowFiles('.')
  expect(files).toContain('test/lab/language/tokenizer.slow.test.ts')
  expect(files).toContain('test/lab/language/command-parser.test.ts')
  expect(files).not.toContain('test/util/crc32.test.ts')
})

test('no helper has slow cases, since the slow tier would miss the files that use it', () => {
  const helpers = filesIn('.', 'test').filter((path) => /(?<!\.test)\.tsx?$/.test(path))
  expect(helpers.filter((path) => hasSlowCases('.', path))).toEqual([])
})
