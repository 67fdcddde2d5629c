/** A student closes the page's tab, and finds her work in a new one. A reload would also have the run of its history entry. */
import { copyFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { Page } from 'playwright-core'
import { beforeAll, expect, it } from 'vitest'
import { parseLink } from '../../../src/browser-lab/run/link.ts'
import { describeInChromium } from '../chromium.ts'
import { opened, stateOf, writePage } from './built-page.ts'
import { makeMove, repair } from './challenge-clicks.ts'
import { action, react, takeLesson, typeCommand } from './lesson-student.ts'
import { button, CALM, copyLink, shows, TEST_MS } from './page-actions.ts'

const FAILURES = 'failures/how-many-failures'
const CAP = 'dynamo/cap'
const SEAT = 'challenges/stale-seat'

async function restsAt(page: Page, card: number): Promise<void> {
  await opened(page)
  await page.waitForFunction((index) => splitbrain.state.lesson?.index === index && splitbrain.state.lesson.motion === 'still', card - 1)
}

const readUpTo = (page: Page, card: number) => takeLesson(page, { onCard: async () => (await stateOf(page)).lesson.index === card - 1 })
const inputsOf = (link: string, type: string) => parseLink(link.split('#').at(-1)).inputs.filter((input) => input.type === type)
const answersIn = async (page: Page) => inputsOf((await stateOf(page)).saved.fragment, 'choose')
const rowOf = (page: Page, lesson: string) => page.locator('.lesson-row', { has: page.locator(`[data-name="${lesson}"]`) })

async function openList(page: Page): Promise<void> {
  await button(page, 'Lessons').click()
  await page.locator('[data-name]').first().waitFor({ state: 'attached' })
  await page.locator('dialog details').evaluateAll((all) => all.forEach((details) => void details.setAttribute('open', '')))
}

describeInChromium('after the tab was closed', (visit) => {
  let url: string
  beforeAll(async () => {
    url = await writePage([FAILURES, CAP, SEAT])
  }, TEST_MS)
  const test = (name: string, fragment: string, tags: string[], look: (page: Page) => Promise<void>) =>
    it(name, { timeout: TEST_MS, tags }, () => visit(`${url}#${fragment}`, look, CALM))

  async function inNewTab(page: Page, fragment: string, address = url): Promise<Page> {
    const context = page.context()
    await page.close()
    const tab = await context.newPage()
    tab.setDefaultTimeout(120_000)
    await tab.goto(`${address}#${fragment}`)
    await opened(tab)
    return tab
  }

  test('a lesson continues at the card that was turned to', `lesson=${FAILURES}`, [], async (first) => {
    await readUpTo(first, 7)
    const answers = await answersIn(first)
    const page = await inNewTab(first, `lesson=${FAILURES}`)
    expect([(await stateOf(page)).lesson.index, await answersIn(page)]).toEqual([6, answers])
    expect(answers).toHaveLength(1)
  })

  test("a teacher's link has replaced no run", `lesson=${CAP}`, ['deep'], async (first) => {
    await readUpTo(first, 8)
    const answers = await answersIn(first)
    expect(answers).not.toEqual([])
    const link = `lesson=${CAP}&mode=dynamo&card=5`
    let page = await inNewTab(first, link)
    await restsAt(page, 5)
    await shows(page, '.other-run')
    page = await inNewTab(page, `lesson=${CAP}`)
    expect([(await stateOf(page)).lesson.index, await answersIn(page)]).toEqual([7, answers])

    page = await inNewTab(page, link)
    await restsAt(page, 5)
    await readUpTo(page, 6)
    page = await inNewTab(page, `lesson=${CAP}`)
    expect((await stateOf(page)).lesson).toMatchObject({ index: 5, mode: 'dynamo' })
    await page.locator('.other-run button').click()
    await restsAt(page, 8)
    expect(await answersIn(page)).toEqual(answers)
    await openList(page)
    await rowOf(page, CAP).locator('[data-run="1"]').click()
    await restsAt(page, 6)
  })

  test('an open question can be answered, and what is learnt can be handed in', `lesson=${FAILURES}&card=7`, ['deep'], async (first) => {
    await restsAt(first, 7)
    await takeLesson(first, { onCard: (main) => main === 'finish' })
    await react(first, () => action(first, 'finish').click())
    while ((await stateOf(first)).moment.lessonEnd === undefined) await react(first, () => action(first, 'continue').click())
    let page = await inNewTab(first, `lesson=${FAILURES}`)
    expect(await button(page, 'Hand in').count()).toBe(0)
    for (let guess = 0; (await stateOf(page)).lesson.question?.isOpen; guess++) {
      const choices = page.locator('[data-choice]:enabled')
      await react(page, async () => choices.nth(guess % (await choices.count())).click())
    }
    const link = await copyLink(page, 'Hand in')
    expect(inputsOf(link, 'choose')).not.toEqual([])

    const second = url.replace('splitbrain.html', 'second.html')
    copyFileSync(fileURLToPath(url), fileURLToPath(second))
    for (const [address, status, handIns] of [
      [second, 'new', 0],
      [url, 'learnt', 1],
    ]) {
      page = await inNewTab(page, `lesson=${CAP}`, address)
      await openList(page)
      const row = rowOf(page, FAILURES)
      expect([await row.locator('[data-status]').getAttribute('data-status'), await row.locator('.hand-in').count()]).toEqual([
        status,
        handIns,
      ])
    }
  })

  test('a win with the solution has not displaced her own', `lesson=${SEAT}`, ['deep'], async (first) => {
    const solution = ['partition n3 | n1 n2', 'put seat Ada via=n1', 'get seat via=n3']
    await opened(first)
    for (const line of ['get seat via=n2', ...solution]) await makeMove(first, line)
    await repair(first, 'r=2')
    const own = await copyLink(first, 'Hand in')
    await first.locator('.page-header').getByRole('button', { name: 'Start again' }).click()
    await shows(first, '[data-round=attack]')
    await typeCommand(first, 'solution')
    for (const line of solution) await makeMove(first, line)
    await repair(first, 'r=2')
    const page = await inNewTab(first, `lesson=${SEAT}`)
    await shows(page, '[data-round=done]')
    expect(await copyLink(page, 'Hand in')).toBe(own)
    expect(inputsOf(own, 'do')).toHaveLength(5)
  })
})
