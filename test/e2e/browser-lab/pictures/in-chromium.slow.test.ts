/** Compares what Chromium draws in the middle of a lesson with the picture that the mode describes. */
import { beforeAll, expect, it } from 'vitest'
import { seriousFindings } from '../../accessibility.ts'
import { describeInChromium } from '../../chromium.ts'
import { opened, stateOf, writePage } from '../built-page.ts'
import { labelFaults } from '../label-faults.ts'
import { takeLesson } from '../lesson-student.ts'
import { button, CALM, command, copyAndReplay, shows, TEST_MS, type } from '../page-actions.ts'
import { textOf } from './drawn-lab.ts'

/** Together these use each layout and each kind of panel. The number is that of the steps to take. */
const MOMENTS = { 'chord/hops': 1, 'bitcoin/fork': 3, 'pbft/one-liar': 2, 'gfs/re-replication': 3, 'transactions/coordinator-dies': 4 }
const IN_CI = ['chord/hops']

describeInChromium("a mode's picture", (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage(Object.keys(MOMENTS))
  })

  it('has the zones of a link and of a reset, and replays the partition of one', { tags: 'deep', timeout: TEST_MS }, () =>
    visit(
      `${url}#mode=raft&zones=a:n1,n2/b:n3,n4,n5&zone-delay=5ms`,
      async (page) => {
        await opened(page)
        await shows(page, '[data-distance="a b"]')
        await type(page, 'speed 1')
        await type(page, 'reset zones=continents zone-delay=auto')
        await shows(page, '[data-zone=asia]')
        expect((await page.locator('[data-distance] text').allTextContents()).join().match(/\d+ms/g)).toEqual(['80ms', '40ms', '110ms'])
        expect((await page.evaluate(labelFaults)).faults).toEqual([])
        await command(page, '[data-zone=eu] [role=button]', 'partition zone(eu) | rest')
        await shows(page, '[data-gap]')
        expect(await seriousFindings(page)).toEqual([])
        expect((await copyAndReplay(page)).scene.zones).toEqual((await stateOf(page)).scene.zones)
      },
      CALM,
    ),
  )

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
