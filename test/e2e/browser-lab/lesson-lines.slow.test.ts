/** Tests in Chromium how a card's lines and keys move the picture. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { seriousFindings } from '../accessibility.ts'
import { freshFolder } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, stateOf, writePage } from './built-page.ts'
import { action, react, showAllControls, takeLesson, typeCommand } from './lesson-student.ts'
import { button, CALM, POLL, shows, TEST_MS } from './page-actions.ts'

const LAB = `---
mode: raft
nodes: 3
seed: 1
---
# Mine
Before the question. <!-- show: controls -->
\`\`\`predict
Which?
- [x] this
- [ ] that
because: so.
\`\`\`
\`\`\`lab
> wait 100ms
> kill n1
> kill n2
> put a 1 timeout=1m &
> # rest
> # Two are down.
> expect failed = 2
> restart dead
> await all
\`\`\`
Slowly.
\`\`\`lab
> # you: Slow down.
> speed 1/20
\`\`\`
`

const lineOf = (page: Page, text: string) => page.locator('.lesson-steps li', { hasText: text }).first()
const cardOf = async (page: Page) => (await stateOf(page)).lesson.index
const press = (page: Page, key: string) => react(page, () => page.keyboard.press(key))
const showsDead = (page: Page, ids: string[]) =>
  expect
    .poll(() => page.locator('[data-node][data-state=dead]').evaluateAll((all) => all.map(({ dataset }) => dataset.node).sort()), POLL)
    .toEqual(ids)

async function runFirstBlock(page: Page): Promise<void> {
  await takeLesson(page, { onCard: (main) => main === 'run' })
  await react(page, () => action(page, 'run').click())
}

describeInChromium("a lesson's card", (visit) => {
  let url: string
  beforeAll(async () => {
    const folder = freshFolder()
    writeFileSync(join(folder, 'mine.md'), LAB)
    url = await writePage(['mine.md'], folder)
  })
  const test = (name: string, look: (page: Page) => Promise<void>, tags = []): void =>
    it(name, { timeout: TEST_MS, tags }, () => visit(url, look, CALM))

  test('rests at its claim, and shows the moment of each line', async (page) => {
    await runFirstBlock(page)
    await showsDead(page, ['n1', 'n2'])
    expect(await lineOf(page, 'Two are down.').getAttribute('aria-current')).toBe('true')
    expect(await seriousFindings(page)).toEqual([])
    const { steps } = (await stateOf(page)).lesson

    await lineOf(page, 'kill n1').getByRole('button').click()
    await showsDead(page, ['n1'])
    await page.locator('[data-late=answer] button').press('Enter')
    await showsDead(page, [])
    await shows(page, '[data-late=answer][aria-current=true]')
    expect((await stateOf(page)).lesson.steps).toEqual(steps)

    await react(page, () => action(page, 'again').click())
    await showsDead(page, ['n1', 'n2'])
    await page.getByRole('slider').press('End')
    await showsDead(page, [])

    const shownLines = () => page.locator('.lesson-steps li').count()
    const brief = await shownLines()
    await showAllControls(page)
    await expect.poll(shownLines, POLL).toBe(brief + 2)
  })

  test(
    'rests again after Back, a reload and a link, and takes a command at the end of its step',
    async (page) => {
      await runFirstBlock(page)
      await takeLesson(page, { onCard: (main) => main === 'task' })
      await showsDead(page, [])
      for (let turns = 0; turns < 2; turns++) await react(page, () => button(page, 'Back').click())
      await showsDead(page, ['n1', 'n2'])
      await page.reload()
      const { session } = await opened(page)
      await showsDead(page, ['n1', 'n2'])
      await action(page, 'next').waitFor()

      await button(page, 'Copy link').click()
      const copied = () => page.evaluate(() => navigator.clipboard.readText())
      await expect.poll(copied, POLL).toContain('#')
      const link = await copied()
      await typeCommand(page, 'kill n3')
      await showsDead(page, ['n3'])
      expect(await stateOf(page)).toMatchObject({ session, lesson: { shownLine: null } })

      await page.goto('about:blank')
      await page.goto(link)
      await showsDead(page, ['n1', 'n2'])
    },
    ['deep'],
  )

  test(
    'is turned by keys, unless a control needs them',
    async (page) => {
      await action(page, 'next').waitFor()
      await press(page, 'ArrowRight')
      for (const key of ['PageDown', 'ArrowRight']) await page.keyboard.press(key)
      await press(page, 'PageUp')
      expect(await cardOf(page)).toBe(0)
      await press(page, 'PageDown')
      await press(page, '1')
      await press(page, 'PageDown')
      await press(page, 'PageDown')
      expect((await stateOf(page)).lesson).toMatchObject({ index: 2, shownLine: expect.any(String) })

      // The worker takes messages in their order, so the key after these shows that they turned nothing.
      await page.getByRole('textbox', { name: 'Command' }).press('PageDown')
      await page.getByLabel('Speed').press('PageUp')
      await button(page, 'About').click()
      await page.keyboard.press('PageDown')
      await page.keyboard.press('PageDown')
      await page.keyboard.press('Escape')
      await page.locator('dialog').waitFor({ state: 'detached' })
      await press(page, 'PageDown')
      expect(await cardOf(page)).toBe(3)

      await press(page, 'PageDown')
      await press(page, 'PageDown')
      await expect.poll(() => page.getByLabel('Speed').inputValue(), POLL).toBe('1/20')
      await press(page, 'ArrowLeft')
      expect(await cardOf(page)).toBe(3)
    },
    ['deep'],
  )
})
