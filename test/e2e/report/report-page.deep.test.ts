/** Tests the report page in a real browser: with and without scripts, in light and dark themes, in print, and by keyboard. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { renderPageWithinLimit } from '../../../src/report/page/render-within-size-limit.ts'
import { EVIL, wholeRun } from '../../report/complete-run-fixture.ts'
import { simulatedRun } from '../../report/simulated-run-fixture.ts'
import { describeInChromium } from '../chromium.ts'

describeInChromium('the page in a browser', (visitUrl) => {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-browser-'))
  const file = join(folder, 'report.html')
  const simulated = join(folder, 'simulated.html')

  beforeAll(async () => {
    writeFileSync(file, await renderPageWithinLimit(wholeRun()))
    writeFileSync(simulated, await renderPageWithinLimit(simulatedRun()))
  })
  afterAll(() => rmSync(folder, { recursive: true, force: true }))

  const visit = (options: BrowserContextOptions, look: (page: Page) => Promise<void>, path = file): Promise<void> =>
    visitUrl(pathToFileURL(path).href, look, options)

  const height = async (page: Page, selector: string): Promise<number> => (await page.locator(selector).first().boundingBox())?.height ?? 0

  it.each([true, false])('renders every section with scripts enabled: %s', async (javaScriptEnabled) => {
    await visit({ javaScriptEnabled }, async (page) => {
      for (const id of ['cause', 'verdicts', 'violations', 'timeline', 'load', 'moments', 'lab', 'facts'])
        expect(await height(page, `#${id}`)).toBeGreaterThan(20)
      expect(await height(page, '#timeline .picture')).toBeGreaterThan(150)
      expect(await height(page, '#load .plot')).toBeGreaterThan(100)
      expect(await page.locator('#op-A1').count()).toBe(1)
      // Buttons need JavaScript to work, so they must exist only when it is enabled.
      expect((await page.locator('button').count()) > 0).toBe(javaScriptEnabled)
      expect(await page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth')).toBe(0)
    })
  })

  it.each(['light', 'dark'] as const)('has readable contrast in the %s colour scheme', async (colorScheme) => {
    await visit({ colorScheme }, async (page) => {
      const [ground, text] = (await page.evaluate(
        '[getComputedStyle(document.body).backgroundColor, getComputedStyle(document.body).color]',
      )) as [string, string]
      expect(contrast(ground, text)).toBeGreaterThan(7)
      expect(luminance(ground) > 0.5).toBe(colorScheme === 'light')
    })
  })

  it('prints in light colours, with details expanded and navigation hidden', async () => {
    await visit({ colorScheme: 'dark' }, async (page) => {
      expect(await height(page, '#facts details:not([open]) > table')).toBe(0)
      await page.emulateMedia({ media: 'print', colorScheme: 'dark' })
      expect(await height(page, 'nav')).toBe(0)
      expect(await height(page, '#facts details:not([open]) > table')).toBeGreaterThan(5)
      expect(luminance(String(await page.evaluate('getComputedStyle(document.body).backgroundColor')))).toBeGreaterThan(0.9)
      expect((await page.pdf({ format: 'A4', printBackground: true })).length).toBeGreaterThan(20_000)
    })
  })

  it('keyboard: the first tab stop skips to the verdicts, summaries open and figures scroll', async () => {
    await visit({}, async (page) => {
      await page.keyboard.press('Tab')
      expect(await page.evaluate('document.activeElement.className')).toBe('skip')
      await page.keyboard.press('Enter')
      expect(await page.evaluate('location.hash')).toBe('#verdicts')
      await page.locator('#facts summary').first().focus()
      await page.keyboard.press('Enter')
      expect(await page.locator('#facts details[open]').count()).toBe(1)
      await page.locator('#timeline .tools button').first().press('Enter')
      await page.locator('#timeline .scroll').focus()
      await page.keyboard.press('ArrowRight')
      await expect.poll(() => page.evaluate("document.querySelector('#timeline .scroll').scrollLeft")).toBeGreaterThan(0)
    })
  })

  it('with scripts, a figure can be widened', async () => {
    await visit({}, async (page) => {
      const before = (await page.locator('#timeline .picture').boundingBox())?.width ?? 0
      await page.locator('#timeline .tools button', { hasText: 'wider' }).click()
      expect((await page.locator('#timeline .picture').boundingBox())?.width).toBeCloseTo(before * 2, 0)
    })
  })

  const cursorRow = (page: Page): Promise<string | null> => page.locator('#cause .now').getAttribute('id')
  /** Returns the ids of the rows at whose dots each visible arrow starts and ends, as the browser has laid them out. */
  const arrowEnds = (page: Page): Promise<unknown> =>
    page.evaluate(`[...document.querySelectorAll('#cause .arrow:not(.lost)')].filter((arrow) => arrow.checkVisibility()).map((arrow) => {
      const line = arrow.firstChild.getBoundingClientRect()
      const dotAt = (y) => [...document.querySelectorAll('#cause .spot i')].find((dot) => {
        const box = dot.getBoundingClientRect()
        return box.top < y && y < box.bottom && [line.left, line.right].some((x) => Math.abs(box.x + box.width / 2 - x) < 8)
      })
      return [line.top, line.bottom].map((y) => dotAt(y)?.closest('.row').id).join(' ')
    })`)

  it('the first screen has the cause and the violation, also when the steps are many', async () => {
    const look = async (page: Page): Promise<void> => {
      for (const selector of [
        '#cause h2',
        '.sentence',
        '.responsible',
        '#cause .strip',
        '#cause .is-violation',
        '#cause .states .changed',
      ]) {
        const box = await page.locator(selector).first().boundingBox()
        expect(box?.y, selector).toBeGreaterThan(0)
        expect((box?.y ?? 0) + (box?.height ?? 720), selector).toBeLessThanOrEqual(720)
      }
      expect(await page.evaluate("document.querySelector('#cause .diagram').scrollTop")).toBeGreaterThan(0)
      expect(await page.locator('#cause .now').textContent()).toContain('✗ violation')
    }
    await visit({}, look, simulated)
  })

  it('keys, rows, links and the timeline move one cursor, and the states follow', async () => {
    const look = async (page: Page): Promise<void> => {
      const changed = (): Promise<string[]> => page.locator('#cause .states .changed').allTextContents()
      const cursorX = (): Promise<string | null> => page.locator('#cause .strip .cursor').getAttribute('x1')
      expect([await changed(), await cursorX()]).toEqual([['busy true → false'], '100%'])
      await page.keyboard.press('ArrowLeft')
      expect(await cursorRow(page)).toBe('step-35')
      expect(await cursorX()).not.toBe('100%')
      await page.locator('#step-2').click()
      expect(await page.locator('#cause .states').textContent()).toContain('n2 (down)')
      await page.keyboard.press('ArrowUp')
      expect(await changed()).toEqual([`value null → ${JSON.stringify(EVIL)}`])
      expect(await page.locator('#cause .states').textContent()).not.toContain('down')
      await page.keyboard.press('End')
      expect(await cursorRow(page)).toBe('step-36')
      const crash = await page.locator('#cause .strip .crash').boundingBox()
      await page.mouse.click((crash?.x ?? 0) + 3, (crash?.y ?? 0) + 3)
      expect(await cursorRow(page)).toBe('step-2')
      await page.locator('#cause button', { hasText: 'to the violation' }).click()
      expect(await cursorRow(page)).toBe('step-36')
    }
    await visit({}, look, simulated)
    await visit({}, async (page) => {
      const chartX = async (): Promise<number> => Number(await page.locator('#timeline .cursor').getAttribute('x1'))
      const atViolation = await chartX()
      const violationRow = await cursorRow(page)
      await page.locator('#cause .path a').first().click()
      expect(await page.locator('#cause .now').textContent()).toContain('put')
      expect(await chartX()).toBeLessThan(atViolation)
      await page.locator('#timeline .picture').click({ position: { x: 1200, y: 30 } })
      expect(await cursorRow(page)).toBe(violationRow)
      expect(await chartX()).toBeGreaterThan(atViolation)
    })
  })

  it.each([
    { width: 1280, javaScriptEnabled: true },
    { width: 1280, javaScriptEnabled: false },
    { width: 380, javaScriptEnabled: true },
  ])('arrows join their steps, and routine messages appear on request: %o', async ({ width, javaScriptEnabled }) => {
    const look = async (page: Page): Promise<void> => {
      expect(await arrowEnds(page)).toEqual(['step-0 step-1', 'step-34 step-35', 'step-35 step-36'])
      expect(await page.locator('#cause .arrow.lost:visible').count()).toBe(1)
      await page.locator('#cause .show-routine').check()
      expect(await page.locator('#cause .arrow.lost:visible').count()).toBe(31)
      expect(await page.evaluate('document.documentElement.scrollWidth - document.documentElement.clientWidth')).toBe(0)
    }
    await visit({ viewport: { width, height: 720 }, javaScriptEnabled }, look, simulated)
  })

  it('a link to an operation highlights it without scripts', async () => {
    await visit({ javaScriptEnabled: false }, async (page) => {
      const width = (): Promise<unknown> => page.evaluate("getComputedStyle(document.querySelector('#op-A1 .lit-box')).strokeWidth")
      const before = await width()
      await page.locator('#violations a[href="#op-A1"]').click()
      expect(await width()).not.toBe(before)
    })
  })
})

/** Returns the WCAG 2 relative luminance of a colour written as `rgb(1, 2, 3)`. */
function luminance(colour: string): number {
  const [r = 0, g = 0, b = 0] = (colour.match(/[\d.]+/g) ?? []).map((part) => {
    const share = Number(part) / 255
    return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4
  })
  return 0.2126 * r + 0.7152 * g + 0.0722 * b
}

function contrast(one: string, other: string): number {
  const [light, dark] = [luminance(one), luminance(other)].sort((a, b) => b - a)
  return ((light ?? 0) + 0.05) / ((dark ?? 0) + 0.05)
}
