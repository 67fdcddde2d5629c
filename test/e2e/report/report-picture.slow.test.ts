import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { STATE_WORDS } from '../../../src/browser-lab/ui/picture/node-look.ts'
import type { KnownEvent } from '../../../src/events/event-types.ts'
import { renderPageWithinLimit } from '../../../src/report/page/render-within-size-limit.ts'
import { seriousFindings } from '../accessibility.ts'
import { freshFolder, ROOT, runBuilt } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'

const MARKUP = '<img/src/onerror=alert(1)>'
const LAB = `---
mode: raft
nodes: 3
---
# A stale read
~~~lab
> put x "${MARKUP}" via=n1
> wait 500ms
> partition n1 c1 | rest
> put x new via=n2
> kill n3
> wait 1s
> get x via=n1 as=c1
*
> restart n3
> wait 1s
> expect linearizable
~~~
`
const STILL = { reducedMotion: 'reduce' } as const

function runFoldersIn(root: string): string[] {
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' })
  return files.filter((file) => file.endsWith('events.jsonl')).map((file) => join(root, dirname(file)))
}

function linesOf<Line = KnownEvent>(folder: string, name = 'events.jsonl'): Line[] {
  return readFileSync(join(folder, name), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
}

async function reportUrl(folder: string): Promise<string> {
  const file = join(freshFolder(), 'report.html')
  writeFileSync(file, await renderPageWithinLimit(folder))
  return pathToFileURL(file).href
}

const shownNs = async (page: Page): Promise<number> => Number(await page.locator('.viewer').getAttribute('data-at-ns'))
const press = (page: Page, label: string): Promise<void> => page.locator(`#player [aria-label="${label}"]`).press('Enter')

async function expectRecordedNodes(page: Page, folder: string, comparesRoles = true): Promise<void> {
  const atNs = await shownNs(page)
  const rows = linesOf(folder).flatMap((event) => (event.type === 'faces' && event.time <= atNs ? event.faces : []))
  const recorded = rows.map(({ id, state, role }) => [id, { state: STATE_WORDS[state], ...(comparesRoles && { role: role ?? '' }) }])
  const drawn = await page
    .locator('#player .cluster [data-node]')
    .evaluateAll((nodes) => nodes.map(({ dataset }) => [dataset.node, { ...dataset }]))
  expect(rows, folder).not.toEqual([])
  expect(Object.fromEntries(drawn), folder).toMatchObject(Object.fromEntries(recorded))
}

describeInChromium("the report's picture", (visit) => {
  let folder = ''
  let url = ''
  let staleReadNs = 0
  beforeAll(async () => {
    const dir = freshFolder()
    writeFileSync(join(dir, 'lab.md'), LAB)
    const { code, out, err } = await runBuilt(['run', 'lab.md', '--simulated', '--seed', '1', '--set', 'bug=no-agreement'], '', dir)
    expect(code, out + err).toBe(1)
    folder = runFoldersIn(dir)[0] ?? ''
    url = await reportUrl(folder)
    staleReadNs = linesOf<{ client: string; time: number }>(folder, 'history.jsonl').findLast(({ client }) => client === 'c1')?.time ?? 0
  })

  it('follows a violation, steps and plays, and draws the recorded nodes', async () => {
    const look = async (page: Page): Promise<void> => {
      await page.locator('.block-failed .watch').click()
      expect(await shownNs(page)).toBeGreaterThan(staleReadNs)
      await expectRecordedNodes(page, folder)
      await page.locator('#violation-linearizable .watch').click()
      expect(await shownNs(page)).toBe(staleReadNs)
      expect(await page.locator('#player .cluster [data-node=n3]').getAttribute('data-state')).toBe('dead')
      expect(await page.locator('.viewer-event').textContent()).toContain(MARKUP)
      expect(await page.locator('#player [data-message]').count()).toBeGreaterThan(0)
      expect(await page.locator('#player .arrow.bad').getAttribute('data-arrow')).toBe('c1 n1')
      expect(await page.locator('#player [data-caption=n1] .item.bad').textContent()).toMatch(/\d: \w+ = /)
      expect(await page.locator('#player [data-node][data-named=false]').getAttribute('data-node')).toBe('n3')
      const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Save the picture')])
      const svg = readFileSync(await download.path(), 'utf8')
      expect([svg.includes('>n3<'), svg.includes('<img'), svg.includes('&lt;img')]).toEqual([true, false, true])
      await press(page, 'Next event')
      expect(await shownNs(page)).toBeGreaterThan(staleReadNs)
      expect(await page.locator('#player [data-proof=true]').count()).toBe(0)
      await press(page, 'Previous event')
      expect(await shownNs(page)).toBe(staleReadNs)
      while ((await shownNs(page)) > staleReadNs - 1.2e9) {
        await press(page, 'Previous event')
        await expectRecordedNodes(page, folder)
      }
      await press(page, 'Play')
      await page.locator(`.viewer[data-at-ns="${staleReadNs}"] [aria-label=Play]`).waitFor()
    }
    await visit(url, look, STILL)
  })

  it('shares its cursor with the timeline and the first diagram', { tags: 'deep' }, async () => {
    const look = async (page: Page): Promise<void> => {
      const slider = page.locator('#player [type=range]')
      const { left, width } = JSON.parse((await page.locator('[data-axis]').getAttribute('data-axis')) ?? '')
      const chartShare = async (): Promise<number> => (Number(await page.locator('#timeline .cursor').getAttribute('x1')) - left) / width
      await slider.fill('100')
      expect(await chartShare()).toBeCloseTo(0.1)
      expect(await page.locator('#cause .now.is-violation').count()).toBe(0)
      await page.locator('#timeline .picture').click({ position: { x: 1100, y: 30 } })
      expect(await chartShare()).toBeGreaterThan(0.8)
      expect(Number(await slider.inputValue()) / 1000).toBeCloseTo(await chartShare())
      await page.locator('#cause button', { hasText: 'to the violation' }).click()
      expect(await shownNs(page)).toBe(staleReadNs)
    }
    await visit(url, look, STILL)
  })

  it.each([
    ['light', 1280],
    ['dark', 360],
  ] as const)('is read-only and accessible in %s at %i px', { tags: 'deep' }, async (colorScheme, width) => {
    const look = async (page: Page): Promise<void> => {
      await page.locator('#player [data-node=n1] [role=button]').press('Enter')
      expect(await page.locator('#player .bubble').textContent()).toContain(MARKUP.slice(0, 8))
      expect(await page.locator('#player').locator('img, [data-command], [data-tool], [role=menu], .invitation').count()).toBe(0)
      const style = await page.locator('.viewer').evaluate((box) => [getComputedStyle(box).colorScheme, box.scrollWidth - box.clientWidth])
      expect(style).toEqual([colorScheme, 0])
      expect(await page.locator('#load .plot').count()).toBe(2)
      expect(await seriousFindings(page)).toEqual([])
    }
    await visit(url, look, { ...STILL, colorScheme, viewport: { width, height: 720 } })
  })

  it.for(runFoldersIn(join(ROOT, 'test/fixtures')))('draws the stored run %s', { tags: ['deep'] }, async (stored) => {
    const look = async (page: Page): Promise<void> => {
      if (linesOf(stored).some(({ type }) => type === 'faces')) await expectRecordedNodes(page, stored, !stored.endsWith('seed'))
      else expect(await page.locator('#watch').count()).toBe(0)
    }
    await visit(await reportUrl(stored), look, STILL)
  })
})
