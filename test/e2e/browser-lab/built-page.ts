/** Writes a page with the built command, and reads its state in a browser. */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import type { LabState } from '../../../src/browser-lab/ui/lab-state.ts'
import type { LessonProgress } from '../../../src/course/lessons/progress.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

/** Long enough for the replay of the longest lesson on a busy machine. */
const WAIT = { timeout: 600_000, polling: 50 }

export async function writePage(labs: readonly string[] = [], dir = freshFolder()): Promise<string> {
  expect(await runBuilt(['page', '--solutions', ...labs], '', dir)).toMatchObject({ code: 0 })
  return pathToFileURL(join(dir, 'splitbrain.html')).href
}

/** The state travels as one string, because Playwright takes far longer to copy a large object. */
export async function stateOf(page: Page): Promise<LabState> {
  return JSON.parse(await page.evaluate(() => JSON.stringify(globalThis.splitbrain.state)))
}

/** Waits until the session takes input, or has been refused. */
export async function opened(page: Page): Promise<LabState> {
  await page.waitForFunction(() => ['running', 'closed', 'stopped'].includes(globalThis.splitbrain?.state.phase.name), null, WAIT)
  return stateOf(page)
}

export function screenText(page: Page): Promise<string> {
  return page.locator('.xterm-rows').innerText()
}

export async function storedProgress(page: Page, lesson: string): Promise<LessonProgress | null> {
  const item = await page.evaluate((name) => localStorage.getItem(`splitbrain/record${location.pathname}#${name}`), lesson)
  return JSON.parse(item ?? '{}').progress ?? null
}
