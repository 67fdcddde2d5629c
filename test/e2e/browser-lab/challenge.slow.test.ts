/** Plays challenges in Chromium. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { seriousFindings } from '../accessibility.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, stateOf, storedProgress, writePage } from './built-page.ts'
import { makeMove, repair, roundIn } from './challenge-clicks.ts'
import { action, react, typeCommand } from './lesson-student.ts'
import { button, CALM, command, copyAndReplay, copyLink, download, shows, TEST_MS } from './page-actions.ts'

const NAME = 'challenges/stale-seat'
const press = (page: Page, id: string) => react(page, () => action(page, id).click(), false)
const movesIn = (page: Page) => page.locator('.lesson-steps:not(.own) code').allInnerTexts()

async function attack(page: Page): Promise<void> {
  await typeCommand(page, 'kill n1')
  expect((await stateOf(page)).lesson.ownCommand).toMatchObject({ line: 'kill n1', answer: { isOk: false } })
  await press(page, 'hint')
  expect((await stateOf(page)).lesson).toMatchObject({ remarks: [{ tone: 'plain' }], ownCommand: null })
  await makeMove(page, 'partition n3 | n1 n2')
  expect(await seriousFindings(page)).toEqual([])
  await makeMove(page, 'get seat via=n2')
  const faultCounts = await page.evaluateHandle(() => {
    const seen = new Set()
    splitbrain.listen(() => seen.add(splitbrain.state.scene?.faultCount))
    return seen
  })
  await press(page, 'undo')
  // The replay begins without the partition, which the picture must not show.
  expect(await faultCounts.evaluate((seen) => [...seen])).toEqual([1])
  expect(await movesIn(page)).toEqual(['partition n3 | n1 n2'])
  await react(page, () => command(page, '[data-node=n1]', 'put seat Ada via=n1'))
  await makeMove(page, 'get seat via=n3', false)
}

describeInChromium('a challenge in the page', (visit) => {
  it('is won by three moves', { timeout: TEST_MS }, async () =>
    visit(
      await writePage([NAME]),
      async (page) => {
        await opened(page)
        for (const line of ['partition n3 | n1 n2', 'put seat Ada via=n1']) await makeMove(page, line)
        expect(await roundIn(page)).toBe('attack')
        await makeMove(page, 'get seat via=n3')
        expect(await roundIn(page)).toBe('repair')
      },
      CALM,
    ),
  )

  it('is won, repaired and handed in by clicks', { tags: 'deep', timeout: TEST_MS }, async () =>
    visit(
      await writePage([NAME]),
      async (page) => {
        await opened(page)
        await attack(page)
        expect(await roundIn(page)).toBe('repair')
        expect(await page.locator('.status-badge.verdict').getAttribute('data-tone')).toBe('good')
        expect(await page.locator('.challenge-outcome pre').innerText()).toContain('Ada')
        expect(await seriousFindings(page)).toEqual([])
        await repair(page, 'w=3')
        expect(await roundIn(page)).toBe('repair')
        await repair(page, 'r=2')
        expect(await roundIn(page)).toBe('done')
        expect(await page.getByRole('group', { name: 'This run' }).innerText()).toContain('r=2')
        const saved = await download(page)
        expect(saved).toMatch(/\/stale-seat\.md$/)
        // The lab passes only with the settings before the repair.
        expect(await runBuilt(['run', '--simulated', saved], '', freshFolder())).toMatchObject({ code: 0 })
        const { link, lesson } = await copyAndReplay(page)
        expect(lesson.game.repair).toMatchObject({ name: 'r=2', holds: true })

        await page.reload()
        await shows(page, '[data-round=done]')
        expect(await storedProgress(page, NAME)).toMatchObject({ moves: 3, steps: 2 })
        await button(page, 'Challenges').click()
        expect(await page.locator(`[data-name="${NAME}"]`).innerText()).toContain('won in 3')
        await page.keyboard.press('Escape')

        await page.locator('.page-header').getByRole('button', { name: 'Start again' }).click()
        await shows(page, '[data-round=attack]')
        await makeMove(page, 'get seat via=n3', false)
        const cwd = freshFolder()
        writeFileSync(join(cwd, 'ada.txt'), (await copyAndReplay(page)).link)
        writeFileSync(join(cwd, 'bob.txt'), await copyLink(page, 'Hand in'))
        const { out } = await runBuilt(['mark', 'ada.txt', 'bob.txt', '--key', NAME, '--csv', '-'], '', cwd)
        expect(out.match(/^\w+,(?:attack|repair),\d*,\d+/gm)).toEqual([
          'ada,attack,,1',
          'ada,repair,,1',
          'bob,attack,1,1',
          'bob,repair,1,1',
        ])

        await page.evaluate(() => localStorage.clear())
        await page.goto(link)
        await shows(page, '[data-round=done] .shared-note')
        await react(page, () => page.getByRole('slider').press('Home'))
        expect(await movesIn(page)).toEqual([])
        await press(page, 'next')
        await press(page, 'undo')
        await makeMove(page, 'get seat via=n3')
        expect([await roundIn(page), await storedProgress(page, NAME)]).toEqual(['repair', null])
      },
      CALM,
    ),
  )

  it('shows the solution after the hints, and then keeps no score', { timeout: TEST_MS, tags: 'deep' }, async () =>
    visit(
      await writePage([NAME]),
      async (page) => {
        await opened(page)
        for (const id of ['hint', 'hint', 'solution']) await press(page, id)
        const solution = (await page.locator('.lesson-card p[data-tone] code').allInnerTexts()).slice(-3)
        for (const line of solution) await makeMove(page, line)
        await repair(page, 'w=3')
        await press(page, 'solution')
        await page.locator('.lesson-steps.own', { hasText: 'set r=2' }).waitFor()
        await repair(page, 'r=2')
        expect([await roundIn(page), (await stateOf(page)).scene.faultCount]).toEqual(['done', 1])
        const { moves, sawSolution, steps } = await storedProgress(page, NAME)
        expect([moves, sawSolution, steps]).toEqual([undefined, true, 2])
      },
      CALM,
    ),
  )

  it('wraps the answer of why, but not a table', { timeout: TEST_MS, tags: 'deep' }, async () =>
    visit(
      await writePage([NAME]),
      async (page) => {
        await opened(page)
        for (const line of ['partition n1 n2 | n3', 'put seat Ada via=n3', 'why']) await typeCommand(page, line)
        const answer = page.locator('.lesson-steps.own pre')
        expect(await answer.innerText()).toContain('refused for lack of a reply')
        for (const size of [
          { width: 1366, height: 768 },
          { width: 390, height: 664 },
        ]) {
          await page.setViewportSize(size)
          expect(await answer.evaluate((pre) => pre.scrollWidth - pre.clientWidth)).toBe(0)
        }
        await typeCommand(page, 'nodes')
        expect(await answer.evaluate((pre) => getComputedStyle(pre.firstElementChild ?? pre).whiteSpace)).toBe('pre')
      },
      CALM,
    ),
  )

  it('shows why its set-up has failed, and offers no move', { tags: 'deep', timeout: TEST_MS }, async () => {
    const file = join(freshFolder(), 'broken.md')
    // `page` refuses a key that cannot win, but has no solution to play in a handout.
    const handout = await runBuilt(['mark', '--blank', NAME], '', freshFolder())
    writeFileSync(file, handout.out.replace('> put seat free w=3', '> get seat\nnever-written'))
    await visit(
      await writePage([file]),
      async (page) => {
        await opened(page)
        expect(await page.locator('.lesson-card [data-tone=bad]').innerText()).toContain('never-written')
        expect(await page.locator('[data-pattern]').count()).toBe(0)
      },
      CALM,
    )
  })
})
