/** Compares what Chromium draws in the middle of a lesson with the picture that the mode describes. */
import { beforeAll, expect, it } from 'vitest'
import { seriousFindings } from '../../accessibility.ts'
import { describeInChromium } from '../../chromium.ts'
import { stateOf, writePage } from '../built-page.ts'
import { takeLesson } from '../lesson-student.ts'
import { button, CALM, copyAndReplay, TEST_MS } from '../page-actions.ts'
import { textOf } from './drawn-lab.ts'

/** Together these use each layout and each kind of panel. The number is that of the steps to take. */
const MOMENTS = { 'chord/hops': 1, 'bitcoin/fork': 3, 'pbft/one-liar': 2, 'gfs/re-replication': 3, 'transactions/coordinator-dies': 4 }
const IN_CI = ['chord/hops', 'bitcoin/fork']

describeInChromium("a mode's picture", (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage(Object.keys(MOMENTS))
  })

  for (const [lesson, steps] of Object.entries(MOMENTS))
    it(`is drawn whole in ${lesson}`, { timeout: TEST_MS, tags: IN_CI.includes(lesson) ? [] : ['deep'] }, () =>
      visit(
        `${url}#lesson=${lesson}`,
        async (page) => {
          let taken = 0
          await takeLesson(page, { onCard: (main) => ['run', 'task', 'finish'].includes(main) && taken++ === steps })
          const { nodes, panels, arrows = [], caption } = (await stateOf(page)).scene.picture
          const drawn = async (selector) =>
            (await page.locator(`${selector} .item:not(.gap)`).allTextContents()).map((text) => text.replace(/^.\u00a0/, '')).sort()
          const described = (items = []) => items.filter(Boolean).map(textOf).sort()
          const inPanels = panels.flatMap(({ rows = [], tree = [] }) => [...rows, ...tree].flatMap((part) => part.items ?? part.item))
          expect(inPanels).not.toEqual([])
          expect(await drawn('.panel')).toEqual(described(inPanels))
          for (const [id, { holds }] of Object.entries(nodes)) expect(await drawn(`[data-caption=${id}]`)).toEqual(described(holds))
          const ends = await page.locator('[data-arrow]').evaluateAll((all) => all.map(({ dataset }) => dataset.arrow))
          expect(ends).toEqual(arrows.map(({ from, to }) => `${from} ${to}`))
          const showAll = button(page, 'Show all controls')
          if (await showAll.isVisible()) await showAll.click()
          // Node replays the run without drawing between events, so an equal hash shows that drawing changed nothing.
          expect((await copyAndReplay(page)).scene.picture.caption).toBe(caption)
          for (const colorScheme of ['light', 'dark']) {
            await page.emulateMedia({ colorScheme })
            await page.locator(`html[data-scheme=${colorScheme}]`).waitFor()
            expect(await seriousFindings(page)).toEqual([])
          }
        },
        CALM,
      ),
    )
})
