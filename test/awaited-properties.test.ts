/** `fc.assert` returns a promise. A test that does not await it passes whatever its property finds. */
import { globSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const NOT_AWAITED = /(?<!await )\bfc\.assert\(/

test('every property is awaited', () => {
  const files = globSync('test/**/*.{ts,tsx}', { exclude: ['test/fixtures/**'] })
  expect(files.length).toBeGreaterThan(100)
  expect(files.filter((file) => NOT_AWAITED.test(readFileSync(file, 'utf8')))).toEqual([])
})
