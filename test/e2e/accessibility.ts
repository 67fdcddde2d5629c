import axe from 'axe-core'
import type { Page } from 'playwright-core'

/** Returns the serious and critical findings of axe-core. A page's policy does not apply to a script that the debugger evaluates. */
export async function seriousFindings(page: Page): Promise<string[]> {
  if (await page.evaluate(() => globalThis.axe === undefined)) await page.evaluate(axe.source)
  const { violations } = await page.evaluate(() => globalThis.axe.run({ preload: false, resultTypes: ['violations'] }))
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) => nodes.map(({ target }) => `${id}: ${target}`))
}
