/** Makes Chromium resemble older browsers, by deleting built-ins. `build/browser-features.slow.test.ts` finds the ones that matter. */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { beforeAll, expect, it } from 'vitest'
import { ROOT, runBuilt } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, writePage } from './built-page.ts'
import { answerTo, CALM, copyAndReplay, TEST_MS, type } from './page-actions.ts'

/** `Symbol.dispose` cannot be deleted. The deep round runs a real Firefox, which `FIREFOX` can name. */
const WITHOUT_NEWER_BUILT_INS = `
for (const { prototype } of [Map, WeakMap]) for (const name of ['getOrInsert', 'getOrInsertComputed']) delete prototype[name]
for (const name of ['AsyncDisposableStack', 'DisposableStack', 'SuppressedError']) delete globalThis[name];
`

/** An init script does not reach a worker, so this one also puts itself before the worker's code. */
const IN_PAGE_AND_WORKER = `${WITHOUT_NEWER_BUILT_INS}
globalThis.Blob = class extends Blob {
  constructor(parts, options) {
    super(options?.type === 'text/javascript' ? [${JSON.stringify(WITHOUT_NEWER_BUILT_INS)}, ...parts] : parts, options)
  }
}`

async function openWith(page, script) {
  const url = page.url()
  await page.addInitScript(script)
  // A reload would restore the scroll position.
  await page.goto('about:blank')
  await page.goto(url)
}

describeInChromium('an older browser', (visit) => {
  const urls = {}
  beforeAll(async () => {
    urls.page = await writePage(['election/kill-the-leader'])
    const { dir } = await runBuilt(['report', join(ROOT, 'test/fixtures/releases/c5b3ae56/stored/zones'), '--out', 'report.html'])
    urls.report = pathToFileURL(join(dir, 'report.html')).href
  })

  it.each(['page', 'report'])('is told by the %s that it is too old', (name) =>
    visit(urls[name], async (page) => {
      const notice = page.locator('#old-browser')
      expect(await notice.isVisible()).toBe(false)
      await openWith(page, 'delete Promise.try')
      expect(await notice.innerText()).toContain('Safari 18.4')
      expect((await notice.boundingBox()).y).toBeCloseTo(0, -2)
    }),
  )

  it('that is supported makes the same run as Node', { timeout: TEST_MS }, () => {
    const look = async (page) => {
      await openWith(page, IN_PAGE_AND_WORKER)
      await opened(page)
      expect(await page.workers()[0].evaluate(() => Object.hasOwn(globalThis, 'DisposableStack'))).toBe(false)
      await type(page, 'put city Oslo')
      expect(await answerTo(page, 'put city Oslo')).toMatchObject({ status: 'ok' })
      expect((await copyAndReplay(page)).lines).toContain('put city Oslo')
    }
    return visit(`${urls.page}#mode=dynamo`, look, CALM)
  })
})
