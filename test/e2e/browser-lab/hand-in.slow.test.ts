/** Chooses a lesson in Chromium, hands it in twice, and marks the links. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { parseLink } from '../../../src/browser-lab/run/link.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, writePage } from './built-page.ts'
import { takeLesson } from './lesson-student.ts'
import { answerTo, button, CALM, copyLink, TEST_MS } from './page-actions.ts'

const lab = (title: string): string => `---\nmode: raft\nnodes: 3\n---\n# ${title}\n\nWrite.\n\n\`\`\`lab\n> put a 1\n\`\`\`\n`

describeInChromium('a lesson that is assigned', (visit) => {
  let url: string
  const cwd = freshFolder()
  beforeAll(async () => {
    for (const name of ['mine', 'other']) writeFileSync(join(cwd, `${name}.md`), lab(name))
    url = await writePage(['mine.md', 'other.md'], cwd)
  })

  it('starts with Enter after it was chosen in the menu', { tags: 'deep', timeout: TEST_MS }, () =>
    visit(
      `${url}#lesson=other`,
      async (page) => {
        await opened(page)
        await button(page, 'Lessons').press('Enter')
        await page.locator('[data-name=mine]').press('Enter')
        await page.locator('[data-lesson=mine] .main-action[data-action=run]:focus').waitFor()
        await page.keyboard.press('Enter')
        expect(await answerTo(page, 'put a 1')).toMatchObject({ status: 'ok' })
      },
      CALM,
    ),
  )

  it('gives equal runs different links, and names those who hand in a copy', { timeout: TEST_MS }, async () => {
    const look = async (page: Page) => {
      await takeLesson(page)
      const ada = await copyLink(page, 'Hand in')
      await button(page, 'Start again').click()
      await page.locator('.main-action[data-action=run]').waitFor()
      await takeLesson(page)
      const bob = await copyLink(page, 'Hand in')
      await page.goto(ada)
      await page.locator('.shared-note').waitFor()
      await opened(page)
      return { ada, bob, cyd: await copyLink(page) }
    }
    const links = await visit(`${url}#lesson=mine`, look, CALM)
    const inputsOf = (link: string) => parseLink(new URL(link).hash.slice(1)).inputs
    expect(inputsOf(links.bob)).toEqual(inputsOf(links.ada))
    mkdirSync(join(cwd, 'class'))
    for (const [student, link] of Object.entries(links)) writeFileSync(join(cwd, 'class', `${student}.txt`), link)
    const { code, out, err } = await runBuilt(['mark', 'class', '--key', 'mine.md', '--csv', '-'], '', cwd)
    expect([code, out.match(/^\w+(?=,lesson,1,1,)/gm)]).toEqual([0, ['ada', 'bob', 'cyd']])
    expect(err).toMatch(/: ada, cyd$/m)
  })
})
