/** Starts Chromium, and opens pages in it that must stay silent. */
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect } from 'vitest'
import { findChromium } from '../../src/bench/page/chromium.ts'

const program = findChromium()
const isRequired = process.env.CI !== undefined || process.env.SPLITBRAIN_REQUIRE_SERVERS === '1'

/** Opens a URL and runs `look` on it. Fails on any request for another resource, page error, console message or dialog. */
export type Visit = <T>(url: string, look: (page: Page) => Promise<T>, options?: BrowserContextOptions) => Promise<T>

/** Without Chromium the tests are skipped locally, but they fail in CI and in `.ci/run`. */
export function describeInChromium(name: string, define: (visit: Visit) => void): void {
  if (program === undefined && !isRequired) {
    describe.skip(`${name} (skipped where there is no Chromium; CHROMIUM names one)`, () => define(() => Promise.reject()))
    return
  }
  describe(name, () => {
    let browser: Browser
    beforeAll(async () => {
      if (program === undefined) throw new Error('no Chromium here; apt-get install chromium, or name one in CHROMIUM')
      browser = await chromium.launch({ executablePath: program })
    })
    afterAll(() => browser?.close())
    define(async (url, look, options) => {
      const context = await browser.newContext({ viewport: { width: 1280, height: 720 }, ...options })
      try {
        const page = await context.newPage()
        page.setDefaultTimeout(120_000)
        const wrong = watch(page, url)
        await page.goto(url)
        const result = await look(page)
        expect(wrong).toEqual([])
        return result
      } finally {
        await context.close()
      }
    })
  })
}

function watch(page: Page, url: string): string[] {
  const wrong: string[] = []
  page.on('pageerror', (error) => wrong.push(error.message))
  page.on('console', (message) => wrong.push(message.text()))
  page.on('dialog', (dialog) => {
    wrong.push(dialog.message())
    void dialog.dismiss()
  })
  page.on('request', (request) => {
    // A blob is data of the page itself.
    if (request.url().split('#')[0] !== url.split('#')[0] && !request.url().startsWith('blob:')) wrong.push(request.url())
  })
  return wrong
}
