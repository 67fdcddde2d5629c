/** Measures the labels of the card that a lesson shows, on a phone and on a laptop. */
import { labelFaults } from './label-faults.ts'

export const LAPTOP = { width: 1366, height: 768 }
export const PHONE = { width: 390, height: 664 }

async function faultsAt(page, viewport) {
  await page.setViewportSize(viewport)
  await page.waitForFunction(
    () => document.querySelector('.picture .footer, .diagram-footer').getBoundingClientRect().bottom <= innerHeight,
  )
  await page.evaluate(() => new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn))))
  const { faults, count } = await page.evaluate(labelFaults)
  const card = await page.locator('.lesson-panel').getAttribute('data-card')
  return [...faults, ...(count === 0 ? ['no labels'] : [])].map((fault) => `card ${Number(card) + 1} at ${viewport.width} px, ${fault}`)
}

/** Leaves the page at the laptop's size. */
export async function cardFaults(page) {
  return [...(await faultsAt(page, PHONE)), ...(await faultsAt(page, LAPTOP))]
}
