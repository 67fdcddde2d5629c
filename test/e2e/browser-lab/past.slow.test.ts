/** Gives lines at an earlier moment of a run, in Chromium. */
import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { readLesson } from '../../../src/course/lessons/catalogue.ts'
import { lineOf } from '../../../src/language/challenge/challenge-rules.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, screenText, stateOf, writePage } from './built-page.ts'
import { makeMove } from './challenge-clicks.ts'
import { action, react, takeLesson } from './lesson-student.ts'
import { answerTo, button, CALM, copyAndReplay, POLL, shows, TEST_MS, type } from './page-actions.ts'

const submit = (page: Page, ...lines: string[]) => page.evaluate((all) => splitbrain.submit(...all), lines)

async function goBack(page: Page, atMs: number): Promise<void> {
  await page.evaluate((atMs) => splitbrain.send({ type: 'seek', atMs }), atMs)
  await shows(page, 'main[data-time=past]')
}

async function readNotice(page: Page): Promise<string> {
  const text = await page.locator('.notice').innerText()
  await button(page, 'Close the notice').click()
  return text
}

describeInChromium('a line in the past', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage()
  })
  const tagged = (tags: string[]) => (name: string, fragment: string, look: (page: Page) => Promise<void>) =>
    it(name, { timeout: TEST_MS, tags }, () => visit(`${url}#${fragment}`, look, CALM))
  const [test, deepTest] = [tagged([]), tagged(['deep'])]

  test('discards the rest of a free lab only if it acts', 'mode=raft', async (page) => {
    await opened(page)
    await submit(page, 'speed 1')
    await answerTo(page, 'speed 1')
    const { session, moment } = await stateOf(page)
    await submit(page, 'wait 1s', 'put a 1')
    await answerTo(page, 'put a 1')

    await goBack(page, moment.atMs)
    for (const lines of [['x'], ['kill n9'], ['kill $nobody'], ['status', 'kil n1'], ['report']]) {
      await submit(page, ...lines)
      expect(await readNotice(page)).not.toContain('back to now')
      await shows(page, 'main[data-time=past]')
    }
    await type(page, 'help')
    await answerTo(page, 'help')
    await expect.poll(() => screenText(page), POLL).toContain('partition')
    await goBack(page, moment.atMs)
    await submit(page, 'status', 'peek a')
    expect(await readNotice(page)).toContain('back to now')
    await answerTo(page, 'peek a')
    expect((await stateOf(page)).session).toBe(session)
    expect((await copyAndReplay(page)).lines).toEqual(expect.arrayContaining(['put a 1', 'help', 'status']))

    await goBack(page, moment.atMs)
    await submit(page, 'status', 'put b 2')
    await answerTo(page, 'put b 2')
    expect((await copyAndReplay(page)).lines).not.toContain('put a 1')
  })

  deepTest("keeps a lesson's steps", 'lesson=dynamo/siblings', async (page) => {
    await takeLesson(page, { onCard: (main) => main === 'run' })
    const { session, moment } = await stateOf(page)
    await react(page, () => action(page, 'run').click())
    await goBack(page, moment.atMs)
    await submit(page, 'nodes')
    await answerTo(page, 'nodes')
    expect(await takeLesson(page)).toMatchObject({ passed: true })
    expect((await stateOf(page)).session).toBe(session)
  })

  deepTest("keeps a challenge's moves", 'lesson=challenges/stale-seat', async (page) => {
    const { session, moment } = await opened(page)
    const { challenge } = (await readLesson('challenges/stale-seat')).lab.runs[0]
    await makeMove(page, lineOf(challenge.attack.steps[0].command))
    await goBack(page, moment.atMs)
    await submit(page, 'speed 0')
    expect(await readNotice(page)).toContain('no move')
    await react(page, () => submit(page, 'hint'))
    expect((await copyAndReplay(page)).lesson.game).toMatchObject({ hintsShown: 1, moves: [expect.anything()] })
    expect((await stateOf(page)).session).toBe(session)
  })
})
