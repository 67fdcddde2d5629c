/** Takes lessons in Chromium: each must draw its subject from the run, and its "Hand in" link must earn the point. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, writePage } from './built-page.ts'
import { react, takeLesson } from './lesson-student.ts'
import { button, CALM, POLL, shows, TEST_MS } from './page-actions.ts'

/** The lesson, the card, and what its panels must show. */
const SUBJECTS = [
  ['dynamo/merkle-trees', 6, /root (\w{4}) ≠ (?!\1)([^=]*=){30}.*leaf.*city.*n1/s],
  ['dynamo/merkle-trees', 8, /n1\s+((?:✓\s\w{4}\s+){4})n2\s+\1n3/],
  ['dynamo/map-on-every-node', 7, /(n1\s*n2\s*n3\s*n4\s*n5\s*n6.*){6}/s],
  ['dynamo/sloppy-and-hints', 2, /(n\d)\s*dead\s*1\. replica.*4\. fallback.*hint for \1/s],
  ['primary/back-in-time', 11, /monday\s+✓\s+✓\s+✓.*tuesday\s+✓\s+✓\s+–.*wednesday\s+✓\s+✓\s+–/s],
  ['primary/nap-longer-than-the-lease', 6, /n1: ran out\s*$/],
  ['clients/retries-once', 6, /(c1\s+#2\s+101.*){3}/s],
  ['spark/lost-partition', 3, /(input \d\s*cached at n\d.*){4}/s],
] as const

describeInChromium('the subject of a lesson', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage([...SUBJECTS.map(([lesson]) => lesson), 'sharded/table-dead-server'])
  })
  const at = (fragment, look) => visit(`${url}#${fragment}`, look, CALM)

  it.each(SUBJECTS)('is drawn in %s', { timeout: TEST_MS, tags: 'deep' }, (lesson, card, shown) =>
    at(`lesson=${lesson}&card=${card}`, async (page) => {
      await expect.poll(async () => (await page.locator('.panel').allInnerTexts()).join(), POLL).toMatch(shown)
    }),
  )

  it('lies on the servers in sharded/table-dead-server', { tags: 'deep', timeout: TEST_MS }, () =>
    at('lesson=sharded/table-dead-server&card=2', async (page) => {
      await shows(page, '.arrow.bad[data-arrow="c0 n2"]')
      await expect.poll(() => page.locator('[data-caption=n2] .item.tentative').allTextContents(), POLL).toContain('Tala')
      await expect.poll(() => page.locator('[data-caption=n1] .item.coloured').allTextContents(), POLL).toContain('Remi')
      expect(await page.locator('.cluster :is(.crown, .term, [data-node=v0])').count()).toBe(0)
    }),
  )

  it('is handed in from the list, after going back and a new visit', { tags: 'deep', timeout: TEST_MS }, () =>
    at('lesson=clients/retries-once', async (page) => {
      await takeLesson(page)
      await shows(page, '.lesson-panel .hand-in')
      await react(page, () => button(page, 'Back').click())
      await page.goto('about:blank')
      await page.goto(`${url}#lesson=primary/back-in-time`)
      await opened(page)
      await button(page, 'Lessons').click()
      await page.locator('dialog .hand-in').first().click()
      await shows(page, '.link-copied b')
      const cwd = freshFolder()
      writeFileSync(join(cwd, 'ada.txt'), await page.evaluate(() => navigator.clipboard.readText()))
      const { out } = await runBuilt(['mark', 'ada.txt', '--key', 'clients/retries-once', '--csv', '-'], '', cwd)
      expect(out).toMatch(/^ada,lesson,1,1,/m)
    }),
  )
})
