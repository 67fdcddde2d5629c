/** Reads the page's story in Chromium. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { CURE_COMMANDS, STEPS, STORY_COMMANDS } from '../../../src/browser-lab/ui/guide/story.ts'
import { ROOT, runBuilt } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, stateOf, writePage } from './built-page.ts'
import { answerTo, button, CALM, copyAndReplay, download, POLL, shows, TEST_MS } from './page-actions.ts'

const CHECK = STORY_COMMANDS.length - 1

async function showsCaption(page: Page, index: number): Promise<void> {
  const caption = `${index + 1}/${STEPS.length} ${STEPS[index].after}`
  await expect.poll(() => page.locator('.guide-bar p').textContent(), POLL).toBe(caption)
}

/** Reads by keyboard, so Next must keep the focus. The run must wait at each caption. */
async function readOn(page: Page, from: number, to: number): Promise<void> {
  await button(page, 'Next').focus()
  for (let index = from; index < to; index++) {
    await page.waitForFunction(() => splitbrain.state.moment?.isHeld)
    await page.keyboard.press('Enter')
    await showsCaption(page, index + 1)
  }
}

describeInChromium('the story', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage()
  })

  it("plays the README's story, opens the proof, and cures it", { tags: 'deep', timeout: TEST_MS }, () =>
    visit(
      url,
      async (page) => {
        const blocks = [...readFileSync(join(ROOT, 'README.md'), 'utf8').matchAll(/^reset [^`]*(?=\n```)/gm)]
        expect(blocks.map(([text]) => text.split('\n'))).toEqual([STORY_COMMANDS, CURE_COMMANDS])
        await opened(page)
        await button(page, 'Watch a story').click()
        await readOn(page, 0, 2)
        await page.reload()
        await showsCaption(page, 2)
        await readOn(page, 2, CHECK)
        await shows(page, 'main[data-verdict=invalid]')
        const proof = page.getByRole('region', { name: 'Proof' })
        expect(await proof.innerText()).toContain('put seat Ada')
        const { out } = await runBuilt(['run', await download(page), '--simulated', '--json', '-'])
        expect(JSON.parse(out).suites[0].cases.map(({ status }) => status)).toEqual(['passed'])

        await readOn(page, CHECK, CHECK + 1)
        await shows(page, 'main[data-verdict=unknown]')
        const { session } = await stateOf(page)
        for (const [name, index] of [
          ['Back', CHECK],
          ['Back', CHECK - 1],
          ['Next', CHECK],
          ['Next', CHECK + 1],
        ] as const) {
          await button(page, name).click()
          await showsCaption(page, index)
          expect(await proof.count()).toBe(index === CHECK ? 1 : 0)
        }
        await readOn(page, CHECK + 1, STEPS.length - 1)
        expect((await stateOf(page)).session).toBe(session)
        expect(await answerTo(page, 'get seat via=n2')).toMatchObject({ value: 'Ada' })
        expect(await answerTo(page, 'check linearizable')).toMatchObject({ status: 'ok' })
        await shows(page, 'main[data-verdict=valid]')
        const { answers } = await copyAndReplay(page)
        const reads = answers.filter(({ line }) => /^(?:get|check)/.test(line)).map(({ status, value }) => [status, value === 'free'])
        expect(reads).toEqual([
          ['ok', true],
          ['fail', false],
          ['fail', false],
          ['ok', false],
          ['ok', false],
        ])
      },
      CALM,
    ),
  )

  it('continues after a reload, also within a step, until it is left', { timeout: TEST_MS, tags: 'deep' }, () =>
    visit(
      url,
      async (page) => {
        await opened(page)
        await button(page, 'Watch a story').click()
        await page.reload()
        await showsCaption(page, 0)
        await readOn(page, 0, 2)
        await page.reload()
        await showsCaption(page, 2)
        await page.waitForFunction(() => splitbrain.state.moment?.isHeld)
        await button(page, 'Next').click()
        await page.reload()
        await showsCaption(page, 3)
        await button(page, 'Back').click()
        await showsCaption(page, 2)
        await button(page, 'Next').click()
        await readOn(page, 3, CHECK)
        expect((await copyAndReplay(page)).lines.filter((line) => !line.startsWith('speed'))).toEqual(STORY_COMMANDS)
        await button(page, 'Leave the story').click()
        await page.reload()
        await opened(page)
        expect(await page.locator('.guide-bar').getAttribute('data-kind')).not.toBe('story')
      },
      CALM,
    ),
  )

  for (const [width, height, maxPx, tags] of [
    [390, 664, 84, []],
    [800, 450, 45, ['deep']],
  ])
    it(`fits its longest caption at ${width}x${height}, and lets the run go on when it is left`, { timeout: TEST_MS, tags }, () =>
      visit(
        url,
        async (page) => {
          await opened(page)
          await button(page, 'Watch a story').tap()
          await page.setViewportSize({ width, height })
          await showsCaption(page, 0)
          await page.waitForFunction(() => splitbrain.state.moment.isHeld)
          expect((await page.locator('.guide-bar').boundingBox()).height).toBeLessThanOrEqual(maxPx)
          expect(await page.locator('.guide-bar p').evaluate((text) => text.scrollHeight - text.clientHeight)).toBe(0)
          await button(page, 'Leave the story').tap()
          await page.waitForFunction(() => !splitbrain.state.moment.isHeld)
        },
        { ...CALM, hasTouch: true },
      ),
    )
})
