/** Finds lessons and reads the help in Chromium. */
import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { FIRST_PATH, SECOND_PATH } from '../../../src/course/lessons/paths.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, screenText, storedProgress, writePage } from './built-page.ts'

const TEST = { timeout: 300_000 }
const POLL = { timeout: 120_000, interval: 100 }
const CALM = { reducedMotion: 'reduce' } as const
const PHONE = { ...CALM, viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true } as const

const lessonsButton = (page: Page) => page.getByRole('button', { name: 'Lessons', exact: true })
const namesIn = (page: Page, selector: string) =>
  page.locator(selector).evaluateAll((all) => all.map((one) => one.getAttribute('data-name')))
const plays = (page: Page, lesson: string) => page.locator(`main[data-phase=running][data-lesson="${lesson}"]`).waitFor()
const sendKeys = (page: Page, text: string) => page.evaluate((text) => globalThis.splitbrain.send({ type: 'keys', text }), text)

/** The mode's name and the list of lessons arrive after the lab has opened. They move the header's buttons, so a tap could miss. */
async function headerIsComplete(page: Page): Promise<void> {
  await page.locator('.mode-button b:not(:empty)').waitFor({ state: 'attached' })
  await page.locator('.challenges-button').waitFor({ state: 'attached' })
}

describeInChromium('the lessons and the help of the page', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage()
  }, TEST.timeout)

  it('opens with the first path on a phone, and continues the lesson that was played last', { ...TEST, tags: 'deep' }, () =>
    visit(
      url,
      async (page) => {
        const lesson = 'failures/kill-everyone'
        const old = { version: 1, mode: 'raft', steps: 1, of: 3, right: 0, asked: 1, at: '2030-01-01T00:20:00.000Z', finishedAt: null }
        await page.evaluate((text) => localStorage.setItem('splitbrain/progress/chord--hops.json', text), JSON.stringify(old))
        await page.reload()
        await opened(page)
        await headerIsComplete(page)
        await lessonsButton(page).tap()
        expect(await page.locator('[data-continue]').getAttribute('data-continue')).toBe('chord/hops')
        expect(await namesIn(page, 'dialog [data-name]:visible')).toEqual([...FIRST_PATH.lessons, ...SECOND_PATH.lessons])
        const { lessons } = await opened(page)
        expect((await namesIn(page, 'dialog [data-name]')).sort()).toEqual(lessons.map(({ name }) => name).sort())
        await page.locator('dialog summary').first().tap()
        await page.locator(`[data-name="${lesson}"]`).tap()
        await plays(page, lesson)
        const advance = async () => {
          await sendKeys(page, '1\r')
          return storedProgress(page, lesson)
        }
        await expect.poll(advance, POLL).not.toBeNull()
        await lessonsButton(page).tap()
        await page.locator(`[data-continue="${lesson}"]`).waitFor()
      },
      PHONE,
    ),
  )

  it('opens the best match by keyboard', TEST, () =>
    visit(
      url,
      async (page) => {
        await opened(page)
        await lessonsButton(page).press('Enter')
        await page.locator(`[data-continue="${FIRST_PATH.lessons[0]}"]`).waitFor()
        await page.keyboard.press('Tab')
        await page.keyboard.type('split brain')
        await expect.poll(async () => (await namesIn(page, 'dialog [data-name]'))[0], POLL).toBe('primary/two-primaries')
        await page.keyboard.press('Tab')
        await page.keyboard.press('Enter')
        await plays(page, 'primary/two-primaries')
      },
      CALM,
    ),
  )

  it('offers no way to save or quit', { ...TEST, tags: 'deep' }, () =>
    visit(
      `${url}#mode=raft`,
      async (page) => {
        await opened(page)
        for (const [keys, shown] of [
          ['help lab\r', 'play LESSON'],
          ['?', 'load start'],
          ['\x1b[C', 'ctrl-c'],
        ] as const) {
          await sendKeys(page, keys)
          await expect.poll(() => screenText(page), POLL).toContain(shown)
          expect(await screenText(page)).not.toMatch(/FILE|quit|dashboard|ctrl-[dlrz]/)
        }
      },
      CALM,
    ),
  )
})
