/** What a student does in the page, for the tests in Chromium. */
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { freshFolder } from '../built-cli-runner.ts'
import { stateOf } from './built-page.ts'
import { replayInNode } from './node-runs.ts'

export const TEST_MS = 300_000
export const POLL = { timeout: 120_000, interval: 100 }
/** Without gliding messages, the browser leaves the processor to the real clusters of other tests. */
export const CALM = { reducedMotion: 'reduce', permissions: ['clipboard-read', 'clipboard-write'] } as const

export const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true })
export const shows = (page: Page, selector: string) => page.locator(selector).first().waitFor({ state: 'attached', timeout: POLL.timeout })

export async function command(page: Page, target: string, line: string): Promise<void> {
  await page.locator(target).click()
  await page.locator(`[data-command="${line}"]`).click()
}

export async function type(page: Page, line: string): Promise<void> {
  await page.locator('.xterm').click()
  await page.keyboard.type(line)
  await page.keyboard.press('Enter')
}

export async function answerTo(page: Page, line: string) {
  const answer = async () => (await stateOf(page)).scene?.commands.findLast(({ text }) => text === line)?.answer ?? undefined
  await expect.poll(answer, POLL).toBeDefined()
  return answer()
}

export async function copyLink(page: Page, label = 'Copy link'): Promise<string> {
  await page.evaluate(() => navigator.clipboard.writeText(''))
  await button(page, label).last().click()
  const read = () => page.evaluate(() => navigator.clipboard.readText())
  await expect.poll(read, POLL).toContain('#')
  return read()
}

/** Returns the copied link, and what Node makes of it. Fails unless that is the same run. */
export async function copyAndReplay(page: Page) {
  const link = await copyLink(page)
  const inNode = await replayInNode(new URL(link).hash.slice(1))
  expect(inNode.hash).toBe(inNode.recording.origin?.hash)
  return { link, ...inNode, lines: inNode.recording.inputs.flatMap((input) => input.line ?? []) }
}

export async function download(page: Page): Promise<string> {
  const coming = page.waitForEvent('download')
  await button(page, 'Download as lab').last().click()
  const saved = await coming
  const file = join(freshFolder(), saved.suggestedFilename())
  await saved.saveAs(file)
  await page.getByRole('dialog').press('Escape')
  return file
}
