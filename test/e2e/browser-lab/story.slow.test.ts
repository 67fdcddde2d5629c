/** Reads the page's story in Chromium. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'
import { CURE_COMMANDS, STORY_COMMANDS } from '../../../src/browser-lab/ui/guide/story.ts'
import { ROOT, runBuilt } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, writePage } from './built-page.ts'
import { answerTo, button, CALM, copyAndReplay, download, POLL, shows, TEST_MS } from './page-actions.ts'

describeInChromium('the story', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage()
  })

  it("plays the README's story, opens the proof, and cures it", { timeout: TEST_MS }, () =>
    visit(
      url,
      async (page) => {
        const blocks = [...readFileSync(join(ROOT, 'README.md'), 'utf8').matchAll(/^reset [^`]*(?=\n```)/gm)]
        expect(blocks.map(([text]) => text.split('\n'))).toEqual([STORY_COMMANDS, CURE_COMMANDS])
        await opened(page)
        await button(page, 'Watch a story').click()
        await button(page, 'Show the cure').waitFor(POLL)
        await shows(page, 'main[data-verdict=invalid]')
        expect(await page.getByRole('region', { name: 'Proof' }).innerText()).toContain('put seat Ada')
        const { out } = await runBuilt(['run', await download(page), '--simulated', '--json', '-'])
        expect(JSON.parse(out).suites[0].cases.map(({ status }) => status)).toEqual(['passed'])

        await button(page, 'Show the cure').click()
        await shows(page, 'main[data-verdict=unknown]')
        expect(await answerTo(page, 'get seat via=n2')).toMatchObject({ value: 'Ada' })
        expect(await answerTo(page, 'check linearizable')).toMatchObject({ status: 'ok' })
        await shows(page, 'main[data-verdict=valid]')
        const { answers } = await copyAndReplay(page)
        const reads = answers.filter(({ line }) => /^(?:get|check)/.test(line)).map(({ status, value }) => [status, value === 'free'])
        expect(reads).toEqual([
          ...[
            ['ok', true],
            ['fail', false],
          ],
          ...[
            ['fail', false],
            ['ok', false],
            ['ok', false],
          ],
        ])
      },
      CALM,
    ),
  )
})
