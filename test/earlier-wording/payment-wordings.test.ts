import { expect, it } from 'vitest'
import { accepts } from '../language/printed-answers.ts'

it.each([
  ['fail no-account: there is no account bob; put bob 0 opens one', 'fail no-account: there is no account bob'],
  ['fail too-large: bob would have too much', 'fail too-large: the balance of bob would be too large'],
  ['fail not-a-number: bob does not hold a whole number', 'fail not-a-number: bob does not hold a whole number of at most 15 digits'],
])('a lab that expects "%s" still passes', async (expected, actual) => {
  expect(await accepts([expected], [actual])).toBe(true)
  expect(await accepts([expected], [actual.replace('bob', 'ann')])).toBe(false)
})
