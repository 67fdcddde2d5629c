/** Opens handwritten and shared links in Chromium, and returns to runs by reload, by Back and on a later visit. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { parseLink } from '../../../src/browser-lab/run/link.ts'
import { freshFolder } from '../built-cli-runner.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, stateOf, storedProgress, writePage } from './built-page.ts'
import { takeLesson } from './lesson-student.ts'
import { answerTo, CALM, copyAndReplay, copyLink, POLL, TEST_MS } from './page-actions.ts'

const LAB = '---\nmode: raft\nnodes: 3\n---\n# Mine\n\nWrite.\n\n```lab\n> put a 1\n```\n\nRead.\n\n```lab\n> get a\n1\n```\n'

function pageOf(lab: string, folder: string): Promise<string> {
  writeFileSync(join(folder, 'mine.md'), lab)
  return writePage(['mine.md'], folder)
}

async function submit(page: Page, line: string): Promise<void> {
  await opened(page)
  await page.evaluate((text) => splitbrain.submit(text), line)
  await answerTo(page, line)
}

async function submitInPast(page: Page, line: string): Promise<void> {
  await page.evaluate(() => splitbrain.send({ type: 'seek', atMs: 0 }))
  await submit(page, line)
}

async function reload(page: Page) {
  await page.reload()
  return opened(page)
}

/** Runs `action` in the page, and waits for the session that it opens. */
async function sessionAfter(page: Page, action: string) {
  const { session } = await opened(page)
  await page.evaluate(action)
  await page.waitForFunction((before) => splitbrain.state.session > before, session)
  return opened(page)
}

/** Returns the keys of the run's commands `put KEY mine`. */
async function keysOf(page: Page): Promise<string[]> {
  return (await opened(page)).scene.commands.flatMap(({ text }) => /^put (\w+) mine/.exec(text)?.[1] ?? [])
}

describeInChromium('coming back to the page', (visit) => {
  let url: string
  const folder = freshFolder()
  beforeAll(async () => {
    url = await pageOf(LAB, folder)
  })
  const tagged = (tags: string[]) => (name: string, fragment: string, look: (page: Page) => Promise<void>) =>
    it(name, { timeout: TEST_MS, tags }, () => visit(`${url}#${fragment}`, look, CALM))
  const [test, deepTest] = [tagged([]), tagged(['deep'])]

  test("keeps a link's settings and view, and continues a free lab", 'nodes=3&view=picture&mode=dynamo&seed=random', async (page) => {
    const setup = { mode: 'dynamo', settings: { nodes: '3', seed: 'random' } }
    await submit(page, 'kill n1')
    const { scene, moment, ...state } = await reload(page)
    expect(state).toMatchObject({ setup, isPictureAlone: true, isShared: false, link: null, hasLostRun: false })
    expect(scene.nodes.map((node) => node.state)).toEqual(['dead', 'live', 'live'])
    await page.waitForFunction((ms) => splitbrain.state.moment.atMs > ms, moment.atMs)
    expect(await copyAndReplay(page)).toMatchObject({ recording: { setup }, link: expect.stringContaining('view=picture') })
    const again = await sessionAfter(page, 'splitbrain.startAgain()')
    expect(again.scene.nodes.map((node) => node.state)).toEqual(['live', 'live', 'live'])

    const wrong = await sessionAfter(page, "location.hash = 'mode=raft&nodse=3'")
    expect(wrong.phase).toEqual({ name: 'closed', why: expect.stringContaining('nodse') })
    expect((await sessionAfter(page, 'splitbrain.startAgain()')).phase.name).toBe('running')
  })

  deepTest("counts one's own run after a command in the past, Back and a reload", 'lesson=mine', async (page) => {
    await submit(page, 'put first mine')
    await submitInPast(page, 'put second mine')
    expect(await keysOf(page)).toEqual(['second'])
    const tab = await page.context().newPage()
    await tab.goto(page.url())
    expect(await keysOf(tab)).toEqual(['second'])
    await tab.close()
    await sessionAfter(page, 'history.back()')
    await reload(page)
    expect(await keysOf(page)).toEqual(['first'])
    await takeLesson(page)
    expect((await storedProgress(page, 'mine'))?.finishedAt).toEqual(expect.any(String))
    await sessionAfter(page, "splitbrain.openLesson('mine')")
    expect(await keysOf(page)).toEqual(['first'])
    await sessionAfter(page, 'splitbrain.startAgain()')
    expect(await keysOf(page)).toEqual([])
  })

  deepTest("stores nothing of another person's link", 'lesson=mine', async (page) => {
    await submit(page, 'put theirs mine')
    const link = `#${(await stateOf(page)).saved.fragment}`
    await sessionAfter(page, "splitbrain.start({ lesson: 'mine' })")
    await submit(page, 'put own mine')
    await sessionAfter(page, `location.assign(${JSON.stringify(link)})`)
    const storage = () => page.evaluate(() => ({ ...localStorage }))
    const before = await storage()
    await submit(page, 'put more mine')
    expect(await reload(page)).toMatchObject({ isShared: true })
    expect(await keysOf(page)).toEqual(['theirs', 'more'])
    await submitInPast(page, 'put past mine')
    expect(await takeLesson(page)).toMatchObject({ passed: true })
    expect(await storage()).toEqual(before)
    expect(await sessionAfter(page, "splitbrain.openLesson('mine')")).toMatchObject({ isShared: false })
    expect(await keysOf(page)).toEqual(['own'])
  })

  deepTest('continues although the browser refuses storage', 'lesson=mine', async (page) => {
    await page.addInitScript("Object.defineProperty(window, 'localStorage', { get() { throw new Error('refused') } })")
    await reload(page)
    await submit(page, 'put first mine')
    await reload(page)
    await submit(page, 'put second mine')
    await sessionAfter(page, "splitbrain.openLesson('mine')")
    expect(await keysOf(page)).toEqual(['first', 'second'])
  })

  deepTest('returns to a run that stopped at a limit, also if its replay differs', 'mode=raft', async (page) => {
    const phase = async () => (await stateOf(page)).phase.name
    await submit(page, 'speed 1')
    await page.evaluate(() => splitbrain.submit('reset mode=jobs nodes=16 balancers=8'))
    await expect.poll(phase, POLL).toBe('stopped')
    expect(await reload(page)).toMatchObject({ hasLostRun: false })
    await expect.poll(phase, POLL).toBe('stopped')
    const { saved } = await stateOf(page)
    const fragment = saved.fragment.replace(parseLink(saved.fragment).origin.hash, '0123456789abcdef')
    await page.addInitScript((state) => history.replaceState(state, ''), { ...saved, fragment })
    expect(await reload(page)).toMatchObject({ hasLostRun: false, hasCaughtUp: true })
    await expect.poll(phase, POLL).toBe('stopped')
  })

  deepTest('keeps the runs of two frames apart', 'mode=raft', async (page) => {
    writeFileSync(join(folder, 'course.html'), '<iframe src="splitbrain.html#lesson=mine" width=800 height=300></iframe>'.repeat(2))
    const course = await page.context().newPage()
    await course.goto(new URL('course.html', url).href)
    const frames = course.mainFrame().childFrames()
    await Promise.all(frames.map(opened))
    for (const [at, frame] of frames.entries()) await submit(frame, `put k${at} mine`)
    for (const frame of frames)
      await Promise.all([
        frame.waitForFunction(() => performance.getEntriesByType('navigation')[0]?.type === 'reload'),
        frame.evaluate('location.reload()'),
      ])
    expect(await Promise.all(frames.map(keysOf))).toEqual([['k0'], ['k1']])
  })

  deepTest('starts again if the saved run cannot be replayed, and says so once', 'lesson=mine', async (page) => {
    await submit(page, 'put first mine')
    const { saved } = await stateOf(page)
    const run = { ...saved, fragment: saved.fragment.replaceAll('put+first+mine', 'save+x.md') }
    await page.addInitScript((state) => history.replaceState(state, ''), run)
    await page.addInitScript(() => localStorage.clear())
    expect(await reload(page)).toMatchObject({ hasLostRun: true })
    await page.locator('.notice').waitFor()
    expect(await keysOf(page)).toEqual([])
    expect(await sessionAfter(page, "splitbrain.openLesson('mine')")).toMatchObject({ hasLostRun: false })
  })

  const STEPS = ['put a mine', 'put b mine', 'put c mine'].map((line) => `Write.\n\n\`\`\`lab\n> ${line}\n\`\`\`\n\n`)
  const QUESTION = '```predict\nDoes it work?\n- [x] yes\n- [ ] no\nbecause: it does\n```\n\n'
  const ASKING = `---\nmode: raft\nnodes: 3\n---\n# Mine\n\n${STEPS[0]}${QUESTION}${STEPS[1]}${STEPS[2]}`
  for (const [what, before, after, keys, answers = 1] of [
    ['its prose', 'Write.', 'First a word.\n\nThen write.', ['a', 'b']],
    ['a setting that delays the start', 'nodes: 3', 'nodes: 3\nelection: 3000-4000ms', ['a', 'b']],
    ['its steps, with a new one', STEPS[0], STEPS[0].replace('put a', 'put new') + STEPS[0], ['new', 'a', 'b']],
    ['its steps, without a removed one', STEPS[1], '', ['a']],
    ['a question, which stays unanswered', '- [x] yes\n- [ ] no', '- [ ] no\n- [x] yes', ['a', 'b'], 0],
  ])
    it(`continues a lesson after an edit of ${what}`, { timeout: TEST_MS, tags: 'deep' }, async () => {
      const own = freshFolder()
      const look = async (page: Page) => {
        await takeLesson(page, { onCard: async (main) => main === 'run' && (await keysOf(page)).length === 2 })
        await pageOf(ASKING.replace(before, after), own)
        expect(await reload(page)).toMatchObject({ hasLostRun: false, hasCaughtUp: true })
        await page.locator('.notice').waitFor()
        expect(await keysOf(page)).toEqual(keys)
        const { inputs } = parseLink(new URL(await copyLink(page)).hash.slice(1))
        expect(inputs.filter(({ type }) => type === 'choose')).toHaveLength(answers)
        expect(await takeLesson(page)).toMatchObject({ passed: true })
        expect(await storedProgress(page, 'mine')).toMatchObject({ asked: 1, finishedAt: expect.any(String) })
        expect(await reload(page)).toMatchObject({ hasLostRun: false, hasCaughtUp: false })
      }
      await visit(`${await pageOf(ASKING, own)}#lesson=mine`, look, CALM)
    })

  it('plays an edited lesson up to the place of a link', { timeout: TEST_MS, tags: 'deep' }, async () => {
    const own = freshFolder()
    const look = async (page: Page) => {
      await takeLesson(page, { onCard: async (main) => main === 'run' && (await keysOf(page)).length === 2 })
      const link = await copyLink(page)
      await pageOf(ASKING.replace(STEPS[0], STEPS[0].replace('put a', 'put new') + STEPS[0]), own)
      await page.evaluate(() => localStorage.clear())
      await page.goto('about:blank')
      await page.goto(link)
      expect(await opened(page)).toMatchObject({ isShared: true, hasCaughtUp: true })
      expect(await keysOf(page)).toEqual(['new', 'a', 'b'])
      expect(await storedProgress(page, 'mine')).toBeNull()
    }
    await visit(`${await pageOf(ASKING, own)}#lesson=mine`, look, CALM)
  })
})
