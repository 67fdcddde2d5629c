/** Tests that the report pages of very long runs stay within the size limit. */
import { expect, it } from 'vitest'
import { MAX_PAGE_BYTES, renderPageWithinLimit } from '../../../src/report/page/render-within-size-limit.ts'
import { chaosRun, longRun, wideViolation } from '../../report/long-run-fixture.ts'

it.each([5, 30])('%i minutes under load fit in a megabyte, with the whole violation and a note on what is omitted', async (minutes) => {
  const text = await renderPageWithinLimit(longRun(minutes))
  expect(Buffer.byteLength(text)).toBeLessThan(MAX_PAGE_BYTES)
  expect(text).toMatch(/Drawn: \d+ of \d+ messages/)
  expect(text).toMatch(/\d+ more operations were started in this period/)
  expect(text).toMatch(/Not shown: \d+ more moments/)
  expect(text.match(/complete-step is-witness" id="moment-/g)).toHaveLength(2)
})

/** Returns the total time, in seconds, that the page's timeline shows in `state`. */
function drawnAs(state: string, page: string): number {
  const [sceneTracker = ''] = /<section id="timeline"[\s\S]*?<\/svg>/.exec(page) ?? []
  const spans = [...sceneTracker.matchAll(new RegExp(`<title>${state} from \\S+ s for (\\S+) (m?)s`, 'g'))]
  return spans.reduce((sum, [, length, milli]) => sum + Number(length) / (milli === 'm' ? 1_000 : 1), 0)
}

it('an hour of chaos fits, preserves the degraded duration and notes what is omitted', async () => {
  const text = await renderPageWithinLimit(chaosRun())
  expect(Buffer.byteLength(text)).toBeLessThan(MAX_PAGE_BYTES)
  for (const state of ['healthy', 'degraded']) expect(Math.abs(drawnAs(state, text) - 1_800)).toBeLessThan(5)
  expect(text).toMatch(/1800 faults, 1800 undone; the newest \d+ of 3600/)
  expect(text).toMatch(/Not drawn: \d+ more changes of health and of nodes/)
  expect(text).toMatch(/Not shown: \d+ older lines/)
})

it('a violation of 400 operations fits, and says how many of them are not shown', async () => {
  const text = await renderPageWithinLimit(wideViolation(400))
  expect(Buffer.byteLength(text)).toBeLessThan(MAX_PAGE_BYTES)
  expect(text).toMatch(/Not shown: \d+ later operations that belong to it/)
  expect(text).toMatch(/more moments, \d+ of them of a violation/)
})

it('an oversized page drops detail but never part of the violation', async () => {
  const text = await renderPageWithinLimit(longRun(2), 300_000)
  expect(Buffer.byteLength(text)).toBeLessThan(300_000)
  expect(text.match(/complete-step is-witness" id="moment-/g)).toHaveLength(2)
})
