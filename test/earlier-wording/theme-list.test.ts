import { expect, test } from 'vitest'
import { accepts } from '../language/printed-answers.ts'

test('the list of themes matches its earlier form without commas', async () => {
  const start = 'Type "learn 2" for week 2, "learn all" or "learn THEME". Themes:'
  const today = [`${start} log,`, '  network']
  expect(await accepts([`${start} log network`], today)).toBe(true)
  expect(await accepts([`${start} log clocks`], today)).toBe(false)
})
