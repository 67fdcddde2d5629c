/** Checks that a client which predates some nodes discovers them once all the nodes it knew are dead. */
import { expect } from 'vitest'
import { openLabFor } from '../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../real-lab.ts'

export async function findsNewcomers(mode: string, founders: readonly string[], joins: readonly string[]): Promise<void> {
  const lab = await openLabFor({ mode, nodes: founders.length, seed: 5, baseDir: freshFolder() })
  try {
    await must(lab, 'put city Oslo as=c1 timeout=10s', 'get city as=c2')
    await must(lab, ...joins.map((node) => `join ${node}`), 'expect healthy within 20s')
    await must(lab, `kill ${founders.join(' ')}`)
    expect(await say(lab, 'put city Malmö as=c1 timeout=10s')).toBe('ok')
    expect(await say(lab, 'get city as=c2 timeout=10s')).toBe('Malmö')
  } finally {
    await lab.close()
  }
}
