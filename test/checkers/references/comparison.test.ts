import { expect, test } from 'vitest'
import { checkersWithoutReference } from './comparison.ts'

test('every checker has a reference', () => {
  expect(checkersWithoutReference()).toEqual([])
})
