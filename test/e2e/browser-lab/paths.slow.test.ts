/** Looks at each card of the directed lessons, on a laptop and on a phone. */
import { readFileSync } from 'node:fs'
import { beforeAll, expect, it } from 'vitest'
import { FIRST_PATH, SECOND_PATH } from '../../../src/course/lessons/paths.ts'
import { describeInChromium } from '../chromium.ts'
import { watchBrokenTexts } from './broken-texts.ts'
import { opened, writePage } from './built-page.ts'
import { cardFaults, LAPTOP, PHONE } from './card-faults.ts'
import { DIRECTED_LESSONS } from './directed-lessons.ts'
import { labelFaults } from './label-faults.ts'
import { takeLesson } from './lesson-student.ts'
import { button, CALM, POLL, shows, TEST_MS } from './page-actions.ts'

const untilCard = (page, index) =>
  takeLesson(page, { onCard: (main) => main === 'next' && page.evaluate((at) => splitbrain.state.lesson.index >= at, index) })
const leftOf = async (page, selector) => (await page.locator(selector).boundingBox()).x

const LESSONS = [...new Set([...FIRST_PATH.lessons, ...SECOND_PATH.lessons, ...DIRECTED_LESSONS])]

describeInChromium('the directed lessons', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage(LESSONS)
  })
  const inLesson = (name, look) => visit(`${url}#lesson=${name}`, look, { ...CALM, viewport: LAPTOP })

  for (const name of LESSONS)
    it(`${name} has no label that is cut, too small or overlapping`, { timeout: TEST_MS, tags: name === LESSONS[0] ? [] : ['deep'] }, () =>
      inLesson(name, async (page) => {
        await shows(page, '.picture-box svg')
        await page.evaluate(watchBrokenTexts)
        const faults = []
        const onCard = async (main) => {
          if (main === 'next') faults.push(...(await cardFaults(page)))
        }
        expect(await takeLesson(page, { onCard })).toMatchObject({ passed: true })
        expect([...faults, ...(await page.evaluate(() => brokenTexts()))]).toEqual([])
      }),
    )

  it('is measured by a check that finds each kind of fault', { timeout: TEST_MS }, () =>
    inLesson(FIRST_PATH.lessons[0], async (page) => {
      await untilCard(page, 0)
      await page.evaluate(watchBrokenTexts)
      await page.evaluate(() => {
        document.querySelector('.wire').setAttribute('data-x', 'NaN')
        const [first, second, third, fourth] = document.querySelectorAll('.caption text')
        first.textContent = 'a very lo…'
        second.setAttribute('font-size', '8')
        for (const name of ['x', 'y']) third.setAttribute(name, fourth.getAttribute(name))
      })
      const { faults } = await page.evaluate(labelFaults)
      expect(faults.map((fault) => fault.split(':')[0])).toEqual(['cut', '8.0 px', 'overlap'])
      expect(await page.evaluate(() => brokenTexts())).toEqual(['card 1: NaN'])
    }),
  )

  it('counts text behind an ellipsis as cut, and the same text without one as an overlap', { tags: 'deep', timeout: TEST_MS }, () =>
    inLesson(FIRST_PATH.lessons[0], async (page) => {
      await untilCard(page, 0)
      const faultsWith = async (overflow) => {
        await page.evaluate((style) => {
          const div = (cssText, ...children) => {
            const element = document.createElement('div')
            element.style.cssText = cssText
            element.append(...children)
            return element
          }
          const cell = div(`flex: none; display: block; width: 40px; white-space: nowrap; ${style}`, 'a long value')
          cell.className = 'entry'
          document.querySelector('.picture').replaceChildren(div('display: flex; padding: 50px; font-size: 14px', cell, div('', 'next')))
        }, overflow)
        return (await page.evaluate(labelFaults)).faults
      }
      expect(await faultsWith('overflow: hidden; text-overflow: ellipsis')).toEqual(['cut: a long value'])
      expect(await faultsWith('overflow: visible; text-overflow: clip')).toEqual(['cut: a long value', 'overlap: a long value and next'])
    }),
  )

  it('begins with few controls, highlights what a card names, and shows all on request', { tags: 'deep', timeout: TEST_MS }, () =>
    inLesson('election/first-leader', async (page) => {
      await opened(page)
      await untilCard(page, 3)
      expect(await page.locator('[data-named=true]').evaluateAll((all) => all.map(({ dataset }) => dataset.role))).toEqual(['leader'])
      expect(await page.locator(':is(.time-bar, .data-box, .status-badge, .command-line):visible').count()).toBe(0)
      await button(page, 'Show all controls').click()
      await page.locator('.time-bar').waitFor()
      await page.locator('[data-log=n1]').waitFor()
    }),
  )

  it(
    'leaves out the processes that a card does not name, and keeps the others above a panel on a phone',
    { tags: 'deep', timeout: TEST_MS },
    () =>
      inLesson('mapreduce/count', async (page) => {
        const idsIn = (selector) => page.locator(`${selector} [data-node]`).evaluateAll((all) => all.map(({ dataset }) => dataset.node))
        await untilCard(page, 2)
        expect(await idsIn('.cluster')).toEqual(['n1', 'n2', 'n3', 'n4', 'n5', 'q0'])
        await button(page, 'Show all controls').click()
        await expect.poll(() => idsIn('.cluster'), POLL).toContain('b0')
        await page.reload()
        await page.setViewportSize(PHONE)
        await shows(page, '.strip')
        expect(await idsIn('.strip')).toEqual(['n1', 'n2', 'n3', 'n4', 'n5', 'q0'])
        await page.locator('.panel').first().waitFor()
      }),
  )

  it('has the controls on its last card, and they fit the header', { timeout: TEST_MS, tags: 'deep' }, () =>
    inLesson('dynamo/one-answer-is-not-enough', async (page) => {
      await takeLesson(page, { onCard: (main) => main === 'finish' })
      await page.locator('.time-bar').waitFor()
      const { x, width } = await button(page, 'About').boundingBox()
      expect(x + width).toBeLessThanOrEqual(LAPTOP.width)
    }),
  )

  it('pulls the sides of a partition apart with their clients, and saves that as plain SVG', { tags: 'deep', timeout: TEST_MS }, () =>
    inLesson('election/two-leaders', async (page) => {
      await untilCard(page, 4)
      const gap = await leftOf(page, '[data-gap]')
      const isLeft = async (selector) => (await leftOf(page, selector)) < gap
      const sides = await Promise.all(['.node.stale', '[data-client=c1]', '.node.lead:not(.stale)', '[data-client=c2]'].map(isLeft))
      expect(sides).toEqual([sides[0], sides[0], !sides[0], !sides[0]])
      expect(await page.locator('[data-link][data-state=cut]').count()).toBe(0)

      expect(await page.locator('.step-lines').count()).toBe(0)

      await button(page, 'Show all controls').click()
      const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save the picture').click()])
      const svg = readFileSync(await download.path(), 'utf8')
      expect(new Set(svg.match(/(?<=<)\w+/g))).toEqual(new Set(['svg', 'rect', 'circle', 'path', 'text']))
      for (const text of ['>n1<', '+Dan<', '+Eve<', '★<']) expect(svg).toContain(text)
      expect(svg).not.toMatch(/var\(|color\(|NaN/)
    }),
  )
})
