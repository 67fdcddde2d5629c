/** Asks `why` in the page's terminal, in Chromium. */
import { expect, it } from 'vitest'
import { describeInChromium } from '../chromium.ts'
import { opened, screenText, writePage } from './built-page.ts'
import { answerTo, CALM, copyAndReplay, POLL, TEST_MS, type } from './page-actions.ts'

describeInChromium('why in the page', (visit) => {
  it('is offered after a failed request, explains it, and replays', { timeout: TEST_MS }, async () =>
    visit(
      await writePage(),
      async (page) => {
        await opened(page)
        for (const line of ['speed 1', 'kill all', 'put a 1']) {
          await type(page, line)
          await answerTo(page, line)
        }
        await expect.poll(() => screenText(page), POLL).toContain('"why"')
        await type(page, 'why')
        expect(await answerTo(page, 'why')).toMatchObject({ facts: { reason: 'not-delivered', fates: 'down' } })
        await expect.poll(() => screenText(page), POLL).toContain('(kill)')
        expect((await copyAndReplay(page)).lines).toContain('why')
      },
      CALM,
    ),
  )
})
