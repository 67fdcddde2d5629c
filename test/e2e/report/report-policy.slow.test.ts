/** Tests the content security policy of each kind of report in Chromium. `report-picture.slow.test.ts` uses the player under it. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'

const LAB = '---\nmode: raft\nnodes: 3\n---\n# A write\n~~~lab\n> put x 1\n> wait 500ms\n~~~\n'

describeInChromium("a report's security policy", (visit) => {
  const requests = []
  const server = createServer((request, response) => {
    requests.push(request.url)
    response.end()
  })
  const files = {}

  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const dir = freshFolder()
    writeFileSync(join(dir, 'lab.md'), LAB)
    const { code, out, err } = await runBuilt(['run', 'lab.md', '--simulated', '--repeat', '2', '--report', 'pages'], '', dir)
    expect(code, out + err).toBe(0)
    files.index = join(dir, 'pages/index.html')
    const link = await visit(pathToFileURL(files.index).href, (page) => page.locator('tbody a').first().getAttribute('href'))
    files.run = join(dir, 'pages', link)
    files.history = join(dir, 'history.html')
    await runBuilt(['check', join(ROOT, 'examples/history.jsonl'), '--model', 'register', '--report', files.history], '', dir)
  })
  afterAll(() => server.close())

  /** Opens the page with added markup, as if its escaping had failed. Returns what the markup achieved. */
  function openInjected(source) {
    const origin = `http://127.0.0.1:${server.address().port}`
    const markup = `<script>document.body.dataset.ran = 'script'</script><script src="${origin}/script"></script>
      <link rel="stylesheet" href="${origin}/style"><img src="${origin}/image" onerror="document.body.dataset.handled = 'handler'">`
    const file = join(freshFolder(), 'injected.html')
    writeFileSync(file, source.replace('<main>', `<main>${markup}`))
    return visit('about:blank', async (blank) => {
      // `visit` would fail on the refusals in its own page's console.
      const page = await blank.context().newPage()
      requests.length = 0
      await page.goto(pathToFileURL(file).href)
      await page.evaluate((url) => fetch(url, { mode: 'no-cors' }).catch(() => null), `${origin}/fetch`)
      const scripts = await page.evaluate(() => Object.values(document.body.dataset))
      return [...scripts, ...requests].sort()
    })
  }

  it('lets the picture start and play', async () => {
    await visit(pathToFileURL(files.run).href, async (page) => {
      await page.locator('#player .cluster [data-node=n1]').waitFor()
      await page.locator('#player [type=range]').fill('0')
      const startNs = await page.locator('.viewer').getAttribute('data-at-ns')
      await page.locator('#player [aria-label=Play]').click()
      await page.locator(`.viewer:not([data-at-ns="${startNs}"])`).waitFor()
    })
  })

  it.each(['run', 'index', 'history'])('allows the %s page itself, and blocks injected scripts and requests', async (kind) => {
    const margin = await visit(pathToFileURL(files[kind]).href, (page) => page.evaluate(() => getComputedStyle(document.body).margin))
    expect(margin, "the browser's default style").not.toBe('8px')
    expect(await openInjected(readFileSync(files[kind], 'utf8'))).toEqual([])
  })

  it('is what blocks them', async () => {
    const unprotected = readFileSync(files.run, 'utf8').replace('Content-Security-Policy', 'none')
    expect(await openInjected(unprotected)).toEqual(['/fetch', '/image', '/script', '/style', 'handler', 'script'])
  })
})
