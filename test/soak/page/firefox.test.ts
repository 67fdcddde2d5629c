/** Takes a lesson and a challenge in Firefox through the page's controls, and replays the links of "Hand in" in Node. */
import type { Page } from 'puppeteer-core'
import { beforeAll, beforeEach, expect, it } from 'vitest'
import { roundOf } from '../../../src/course/challenges/game-state.ts'
import { readLesson } from '../../../src/course/lessons/catalogue.ts'
import { lineOf, repairNameOf } from '../../../src/language/challenge/challenge-rules.ts'
import { writePage } from '../../e2e/browser-lab/built-page.ts'
import { replayInNode } from '../../e2e/browser-lab/node-runs.ts'
import { POLL } from '../../e2e/browser-lab/page-actions.ts'
import { describeInFirefox } from '../../e2e/firefox.ts'

const LESSON = 'election/kill-the-leader'
const CHALLENGE = 'challenges/stale-seat'
/** Firefox reports each `TaskEnded`, although the worker has handled it. Any other rejection ends the session, and so fails the test. */
const TASK_ENDED = 'Error: Error: '

/** The saved run belongs to it, because a second wrong answer in the review may leave the card as it was. */
const viewOf = (page: Page) => page.evaluate(() => JSON.stringify([splitbrain.state.lesson, splitbrain.state.saved.fragment]))

/** Does something, and waits until the lesson has reacted and stands still again. Each step is played in full. */
async function react(page: Page, act: () => Promise<unknown>): Promise<void> {
  const before = await viewOf(page)
  await act()
  await expect.poll(() => viewOf(page), POLL).not.toBe(before)
  await standsStill(page)
}

async function standsStill(page: Page): Promise<void> {
  const isStill = () => globalThis.splitbrain?.state.lesson?.motion === 'still' && document.querySelector('[data-action=skip]') === null
  await page.waitForFunction(isStill, { polling: 50 })
}

/** Guesses the answers in turn. */
async function goOnUntil(page: Page, isThere: () => boolean): Promise<void> {
  for (let guesses = 0; !(await page.evaluate(isThere));) {
    const choices = await page.$$eval('[data-choice]:enabled', (all) => all.length)
    const control = choices > 0 ? `[data-choice="${guesses++ % choices}"]` : '.main-action'
    await react(page, () => page.locator(control).click())
  }
}

/** Returns the lesson's state after Node has replayed the link. Fails unless that is the same run. */
async function handIn(page: Page) {
  await page.evaluate(() => navigator.clipboard.writeText(''))
  await page.locator('.lesson-buttons .hand-in').click()
  const read = () => page.evaluate(() => navigator.clipboard.readText())
  await expect.poll(read, POLL).toContain('#')
  const { hash, recording, lesson } = await replayInNode(new URL(await read()).hash.slice(1))
  expect(hash).toBe(recording.origin.hash)
  return lesson
}

describeInFirefox('the page in Firefox', (browserOf) => {
  let url: string
  let errors: string[]
  beforeAll(async () => {
    url = await writePage()
  })
  beforeEach(() => {
    errors = []
    return () => expect(errors.filter((text) => text !== TASK_ENDED)).toEqual([])
  })

  async function openTab(lesson: string): Promise<Page> {
    const page = await browserOf().newPage()
    page.setDefaultTimeout(POLL.timeout)
    page.on('pageerror', (error) => errors.push(String(error)))
    await page.goto(`${url}#lesson=${lesson}`)
    await standsStill(page)
    return page
  }

  it('continues a lesson whose tab was closed, and hands it in', async () => {
    const first = await openTab(LESSON)
    await goOnUntil(first, () => splitbrain.state.saved.fragment.includes('&choose='))
    const word = await first.evaluate(() => splitbrain.state.saved.word)
    await first.close()
    const page = await openTab(LESSON)
    const saved = { word, fragment: expect.stringContaining('&choose=') }
    const state = await page.evaluate(() => JSON.stringify(splitbrain.state))
    expect(JSON.parse(state)).toMatchObject({ saved, hasLostRun: false, hasCaughtUp: false })
    await goOnUntil(page, () => splitbrain.state.moment.lessonEnd !== undefined)
    expect(await page.evaluate(() => splitbrain.state.moment.lessonEnd.passed)).toBe(true)
    expect((await handIn(page)).phase.kind).toBe('done')
    await page.close()
  })

  it('wins and repairs a challenge, and hands it in', async () => {
    const { attack, repair } = (await readLesson(CHALLENGE)).lab.runs[0].challenge
    const page = await openTab(CHALLENGE)
    for (const { command } of attack.steps) {
      await page.type('.command-line input', lineOf(command))
      await react(page, () => page.keyboard.press('Enter'))
    }
    await react(page, () => page.locator(`[data-repair="${repairNameOf(repair.known)}"]`).click())
    expect(roundOf((await handIn(page)).game)).toBe('done')
    await page.close()
  })
})
