import { expect, test } from 'vitest'
import { conclude } from '../../src/verdict/conclusion.ts'

test.each([
  [{ codes: [] }, 0],
  [{ codes: [0, 4, 1, 124] }, 1],
  [{ codes: [1, 130, 3] }, 130],
  [{ codes: [0, 77] }, 77],
  [{ codes: [0], warnings: ['a'], strict: true }, 4],
  [{ codes: [0], warnings: ['a'], strict: false }, 0],
  [{ codes: [0], warnings: [], strict: true }, 0],
  [{ codes: [124], warnings: ['a'], strict: true }, 124],
])('%j ends with %i', (findings, code) => {
  expect(conclude(findings)).toBe(code)
})
