/** Runs the example of docs/guides/protocol-screen.md on real processes. */

import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, test } from 'vitest'
import { openLabFor } from '../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../lab/real-lab.ts'

test('the documented session prints the documented answers, and a lie is an active fault', async () => {
  const session = /```text\n> ([^`]*)\n```/.exec(readFileSync('docs/guides/protocol-screen.md', 'utf8'))?.[1]?.split('\n> ') ?? []
  expect(session.length).toBeGreaterThan(5)
  const lab = await openLabFor({ mode: resolve('examples/tally.ts'), seed: 7, baseDir: freshFolder() })
  try {
    await must(lab, 'expect healthy within 20s')
    for (const [line = '', answer] of session.map((step) => step.split('\n'))) expect(await say(lab, line), line).toBe(answer)
    expect([...lab.run.history.settle()].find(({ type }) => type === 'ok')?.facts).toEqual({ note: 'counted by n1' })

    await must(lab, 'lie n2 n3 inflate', 'expect degraded within 20s', 'honest n3')
    expect(lab.run.faults()).toEqual(['n2 lies: inflate'])
    expect(await say(lab, 'nodes')).toMatch(/n2 +live +inflate/)
    await must(lab, 'kill n2')
    expect(await say(lab, 'clear n2')).toBe('refused: n2 is dead, so it cannot run clear')
  } finally {
    await lab.close()
  }
})
