/** A student who plays a challenge in the page by clicks alone. */
import type { Page } from 'playwright-core'
import { lineOf, repairNameOf } from '../../../src/language/challenge/challenge-rules.ts'
import { type MovePattern, matchesMove } from '../../../src/language/challenge/move-pattern.ts'
import type { Challenge } from '../../../src/language/lab-file/lab-file-types.ts'
import { stateOf } from './built-page.ts'
import { react } from './lesson-student.ts'
import { shows } from './page-actions.ts'

export const roundIn = (page: Page) => page.locator('.lesson-panel').getAttribute('data-round')
export const repair = (page: Page, name: string) => react(page, () => page.locator(`[data-repair="${name}"]`).click())

/** Returns the words that the line has for each part of the pattern. */
function wordsByPart({ parts }: MovePattern, line: string): string[][] {
  const words = line.split(/[\s,]+/).slice(1)
  const unread = words.filter((word) => !word.includes('='))
  return parts.map(({ option, takes }) => {
    if (option !== null) return words.flatMap((word) => (word.startsWith(`${option}=`) ? word.slice(option.length + 1) : []))
    const fits = (word: string) => (typeof takes === 'string' ? /^(?:n\d+|all|rest)$/.test(word) : takes.includes(word))
    const count = [...unread, ''].findIndex((word) => !fits(word))
    return unread.splice(0, takes === 'NODES' ? count : Math.min(1, count))
  })
}

export async function makeMove(page: Page, line: string, skips = true): Promise<void> {
  await shows(page, '[data-pattern]')
  const { scene, lesson } = await stateOf(page)
  const { patterns, leader } = scene.allowedMoves
  const pattern = patterns.find((open) => matchesMove(open, line, leader))
  await page.locator(`[data-pattern="${lesson.challenge.patterns.findIndex(({ text }) => text === pattern.text)}"]`).click()
  const parts = wordsByPart(pattern, pattern.text.includes(leader) ? line : line.replaceAll(leader, scene.leader))
  for (const [at, words] of parts.entries()) {
    for (const select of await page.locator(`[data-part="${at}"] select`).all()) await select.selectOption(words[0] ?? '')
    for (const chip of await page.locator(`[data-part="${at}"] button`).all()) {
      const id = await chip.innerText()
      const isWanted = words.includes(id) || words.includes('all') || (words.includes('rest') && !parts.flat().includes(id))
      if ((await chip.getAttribute('aria-pressed')) !== String(isWanted)) await chip.click()
    }
  }
  await react(page, () => page.locator('[data-move]').click(), skips)
}

/** Makes the known attack, and then the known repair. */
export async function solveChallenge(page: Page, challenge: Challenge): Promise<void> {
  for (const { command } of challenge.attack.steps) await makeMove(page, lineOf(command))
  if (challenge.repair !== null) await repair(page, repairNameOf(challenge.repair.known))
}
