/** A student who takes a lesson in the page through its HTML controls. */
import type { Frame, Locator, Page } from 'playwright-core'
import { readLesson } from '../../../src/course/lessons/catalogue.ts'
import { button } from './page-actions.ts'

/** The longest step of a lesson has five minutes of chaos under load, which a browser computes hardly faster than real time. */
const STEP_MS = 600_000

export type Hand = (page: Page, control: Locator) => Promise<void>

export const mouse: Hand = (_, control) => control.click()
export const touch: Hand = (_, control) => control.tap()
/** Never moves the focus, so the page must keep it where the next key is needed. */
export const keyboard: Hand = async (page, control) => {
  const digit = await control.evaluate((one) => [...document.querySelectorAll('[data-choice]')].indexOf(one) + 1)
  await page.keyboard.press(digit > 0 ? String(digit) : 'Enter')
}

export const action = (page: Page, id: string) => page.locator(`.lesson-buttons [data-action=${id}]`)

/** Does something, and waits until the lesson has reacted and stands still again. With `skips`, the step is not watched. */
export async function react(page: Page, act: () => Promise<unknown>, skips = true) {
  await page.evaluate(() => void Object.assign(globalThis, { before: JSON.stringify(splitbrain.state.lesson) }))
  await act()
  const isStill = (skips: boolean) => {
    // Skip goes away by itself, so it is found and clicked in one task.
    const skip = document.querySelector<HTMLElement>('[data-action=skip]')
    if (skips) skip?.click()
    if (JSON.stringify(splitbrain.state.lesson) !== globalThis.before) globalThis.before = null
    return skip === null && globalThis.before === null && splitbrain.state.lesson?.motion === 'still'
  }
  await page.waitForFunction(isStill, skips, { timeout: STEP_MS, polling: 20 })
}

/** Reveals the parts that the lesson has not introduced yet. A reload hides them again. */
export async function showAllControls(page: Page | Frame): Promise<void> {
  await page.locator('.show-all').waitFor({ state: 'attached' })
  // A narrow header keeps its buttons in a menu.
  if (!(await page.locator('.show-all').isVisible())) await button(page, 'More').click()
  await button(page, 'Show all controls').click()
  await page.locator('main[data-hidden=""]').waitFor()
}

export async function typeCommand(page: Page, line: string): Promise<void> {
  const field = page.getByRole('textbox', { name: 'Command' })
  await field.fill(line)
  await react(page, () => field.press('Enter'))
}

export interface StudentOptions {
  readonly hand?: Hand
  readonly skips?: boolean
  /** Sees each card before the student acts on it. Returns true to stop there. */
  onCard?(main: string | undefined): Promise<boolean | undefined> | boolean
}

/** Guesses the answers in turn, and solves an exercise as its file does. Stops at the verdict, or at a step that has failed. */
export async function takeLesson(page: Page, { hand = mouse, skips = true, onCard }: StudentOptions = {}) {
  await page.locator('.lesson-panel :is([data-action], [data-choice])').first().waitFor()
  for (let guesses = 0, exercises = 0; ;) {
    const { main, choices, end, name } = await page.evaluate(() => ({
      main: document.querySelector<HTMLElement>('.main-action')?.dataset.action,
      choices: document.querySelectorAll('[data-choice]:enabled').length,
      end: splitbrain.state.moment.lessonEnd,
      name: splitbrain.state.setup.lesson,
    }))
    if ((await onCard?.(main)) === true || end !== undefined) return end
    if (main === 'retry' || (main === undefined && choices === 0)) return { failure: await page.locator('.lesson-panel').innerText() }
    if (main === 'check') {
      const todos = (await readLesson(name)).lab.runs[0].parts.filter((part) => part.role?.kind === 'todo')
      for (const { command } of todos[exercises++].steps) await typeCommand(page, command.text)
    }
    const control = choices > 0 ? page.locator(`[data-choice="${guesses++ % choices}"]`) : action(page, main)
    await react(page, () => hand(page, control), skips)
  }
}
