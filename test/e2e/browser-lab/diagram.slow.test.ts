/** Tests the space-time diagram, and what a lecturer uses with it: links to cards, jumps, and a lesson's modes. */
import { readFileSync } from 'node:fs'
import { beforeAll, expect, it } from 'vitest'
import { describeInChromium } from '../chromium.ts'
import { opened, stateOf, storedProgress, writePage } from './built-page.ts'
import { LAPTOP } from './card-faults.ts'
import { labelFaults } from './label-faults.ts'
import { react, showAllControls } from './lesson-student.ts'
import { answerTo, button, CALM, copyAndReplay, POLL, shows, TEST_MS, type } from './page-actions.ts'

const CLOCKS = 'clocks/a-smaller-number'
const TABLES = 'sharded/table-who-is-asked'
const restsAt = (page, index) =>
  page.waitForFunction((at) => globalThis.splitbrain?.state.lesson?.index === at && splitbrain.state.lesson.motion === 'still', index, POLL)
const clocksOf = (page, id) => page.locator(`.diagram [data-process=${id}] em b`).allInnerTexts()

/** Measures a saved diagram. It runs in the browser, and knows the shapes only by their look. */
function savedShapes() {
  return [...document.querySelector('svg').children].map((shape, order) => {
    const { top, bottom, width, height } = shape.getBoundingClientRect()
    return { order, top, bottom, width, height, tag: shape.tagName, text: shape.textContent }
  })
}

describeInChromium('the space-time diagram', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage([CLOCKS, 'dynamo/cap', TABLES])
  })
  const at = (fragment, look) => visit(`${url}#${fragment}`, look, { ...CALM, viewport: LAPTOP })

  it('opens at the card of a link, and shows clocks, causes and the moment of a click', { timeout: TEST_MS }, () =>
    at(`lesson=${CLOCKS}&card=4`, async (page) => {
      await restsAt(page, 3)
      expect([await clocksOf(page, 'c1'), await clocksOf(page, 'c2')]).toEqual([
        ['1', '4'],
        ['1', '4', '5', '8'],
      ])
      await button(page, 'Vectors').click()
      expect((await clocksOf(page, 'c2'))[2]).toBe('[0,0,2,3]')

      await page.locator('.card-number').click()
      await page.locator('[data-jump="7"]').click()
      await restsAt(page, 7)
      expect(await page.locator('.diagram [data-process=c1].marked').count()).toBe(1)
      expect(await storedProgress(page, CLOCKS)).toMatchObject({ right: 0, asked: 1, finishedAt: null })

      await showAllControls(page)
      await copyAndReplay(page)
      const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save the picture').click()])
      const svg = readFileSync(await download.path(), 'utf8')
      expect(new Set(svg.match(/(?<=<)\w+/g))).toEqual(new Set(['svg', 'rect', 'path', 'text']))
      expect(svg.match(/rotate\(/g)).toHaveLength(await page.locator('.diagram .arrow').count())
      expect(svg).toContain('>[1,0,0,0]<')
      expect(svg).not.toMatch(/var\(|color\(|NaN|%/)

      await page.locator('.diagram [data-process=n1] i').first().click()
      await shows(page, 'main[data-time=past]')
      const { moment, log } = await stateOf(page)
      expect(log.find(({ atMs }) => atMs === moment.atMs)).toMatchObject({ kind: 'receive', process: 'n1' })
      await expect.poll(() => clocksOf(page, 'c1'), POLL).toEqual(['1', '4'])
      expect(await page.locator('.diagram .row:not(.faint) em b').allInnerTexts()).toEqual(['1', '2'])
    }),
  )

  it('shows the same card of a lesson in its other mode', { timeout: TEST_MS, tags: 'deep' }, () =>
    at('lesson=dynamo/cap&card=8', async (page) => {
      const lastAnswer = async () => (await stateOf(page)).scene.commands.at(-1).answer
      await restsAt(page, 7)
      expect((await lastAnswer()).status).not.toBe('ok')
      await page.locator('[data-in-mode=dynamo]').click()
      await shows(page, '[data-in-mode=dynamo][aria-pressed=true]')
      await restsAt(page, 7)
      expect(await lastAnswer()).toMatchObject({ status: 'ok', value: 'Bergen' })
      await showAllControls(page)
      expect((await copyAndReplay(page)).scene.mode).toBe('dynamo')
      await react(page, () => button(page, 'Back').click())
      await page.reload()
      expect((await opened(page)).scene.mode).toBe('dynamo')
    }),
  )

  it('shows the tables of a card in a small frame', { tags: 'deep', timeout: TEST_MS }, () =>
    visit(
      `${url}#lesson=${TABLES}&card=5&view=picture`,
      async (page) => {
        await restsAt(page, 4)
        const cellsOf = (id) => page.locator(`[data-caption=${id}] .item text`).allTextContents()
        await expect.poll(() => cellsOf('n1'), POLL).toEqual(expect.arrayContaining(['user_id', '101', '104']))
        expect(await cellsOf('n2')).toEqual(expect.arrayContaining(['user_id', '102', '103']))
        expect((await page.evaluate(labelFaults)).faults).toEqual([])
      },
      { ...CALM, viewport: { width: 800, height: 450 } },
    ),
  )

  it("shows the lab's time in slow motion, and saves a diagram whose texts nothing covers", { tags: 'deep', timeout: TEST_MS }, () =>
    at('mode=raft&nodes=3&seed=1', async (page) => {
      await opened(page)
      await button(page, 'Diagram').click()
      for (const line of ['speed 1', 'put a 1', 'kill follower', 'speed 1/20', 'get a', 'speed 0']) {
        await type(page, line)
        await answerTo(page, line)
      }
      // Each message of the read takes half a second on the screen, and 25 ms in the lab.
      await expect.poll(() => page.locator('.diagram .complete-step').count(), POLL).toBe(2)
      const pauses = await page.locator('.diagram .invoke-step:not(:has(~ .invoke-step)) ~ .row .when').allInnerTexts()
      expect(new Set(pauses)).toEqual(new Set(['']))
      const shownSeconds = Number.parseFloat(await page.locator('.time-shown').innerText())
      expect(shownSeconds).toBe(Math.floor((await stateOf(page)).moment.labNs / 1e8) / 10)

      const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Save the picture').click()])
      const saved = await page.context().newPage()
      await saved.setContent(readFileSync(await download.path(), 'utf8'))
      const shapes = await saved.evaluate(savedShapes)
      const notes = await page.locator('.diagram-notes').innerText()
      const caption = shapes.find(({ text }) => text.startsWith(notes.slice(0, 20)))
      // The first shape is the background, and the one that is 10 px wide is the crashed node's bar.
      const [, ...drawn] = shapes.filter(({ tag }) => tag !== 'text')
      expect(drawn.filter(({ width }) => width === 10)).toHaveLength(1)
      expect(drawn.filter(({ bottom }) => bottom > caption.top)).toEqual([])
      const arrows = drawn.filter(({ tag, width, height }) => tag === 'path' && width > 20 && height > 1)
      const labels = shapes.filter(({ text }) => /^(?:append|put|get)/.test(text))
      expect(Math.min(arrows.length, labels.length)).toBeGreaterThan(5)
      expect(Math.max(...arrows.map(({ order }) => order))).toBeLessThan(Math.min(...labels.map(({ order }) => order)))
    }),
  )

  it('draws the faults, the losses and the quorum of a free lab', { tags: 'deep', timeout: TEST_MS }, () =>
    at('mode=dynamo&nodes=3&w=2&seed=1', async (page) => {
      await opened(page)
      await button(page, 'Diagram').click()
      await button(page, 'Quorum').click()
      // Without the delay, both replies may arrive before n1 answers.
      const write = ['link n1 | n3 delay=200ms', 'put a 1 via=n1']
      for (const line of ['speed 1', ...write, 'kill n3', 'restart n3', 'partition n1 n2 c0 | n3', 'get a via=n3 timeout=1s']) {
        await type(page, line)
        await answerTo(page, line)
      }
      for (const mark of ['.crash-step', '.down', '.restart-step', '.arrow.lost']) await shows(page, `.diagram ${mark}`)
      await expect.poll(() => page.locator('.diagram .fault-step').count(), POLL).toBe(2)
      await expect.poll(() => page.locator('.diagram .complete-step').allInnerTexts(), POLL).toHaveLength(2)
      expect(await page.locator('.diagram .arrow.marked').count()).toBe(1)
      await button(page, 'Cluster').click()
      await shows(page, '.picture .node')
    }),
  )
})
