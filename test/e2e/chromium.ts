/** Starts Chromium, and opens pages in it that must stay silent. */
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core'
import { afterAll, beforeAll, expect } from 'vitest'
import { findChromium } from '../../src/bench/page/chromium.ts'
import { describeWith } from '../needs.ts'

/** Opens a URL and runs `look` on it. Fails on any request for another resource, page error, console message or dialog. */
export type Visit = <T>(url: string, look: (page: Page) => Promise<T>, options?: BrowserContextOptions) => Promise<T>

export function describeInChromium(name: string, define: (visit: Visit) => void): void {
  describeWith('chromium', name, () => {
    let browser: Browser
    beforeAll(async () => {
      // Without a GPU, Chromium would emulate one on the processor for every frame.
      browser = await chromium.launch({ executablePath: findChromium(), args: ['--disable-gpu'] })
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
    // A blob or a data URL is part of the page itself.
    if (request.url().split('#')[0] !== url.split('#')[0] && !/^(?:blob|data):/.test(request.url())) wrong.push(request.url())
  })
  return wrong
}
