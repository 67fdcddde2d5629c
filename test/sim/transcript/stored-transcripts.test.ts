/** Tests that each stored transcript matches the actual output. REWRITE=1 regenerates the files; review the diff before committing. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { playTranscript } from '../../../src/sim/transcript/player.ts'

const FOLDER = 'test/fixtures/transcripts'

test.each(readdirSync(FOLDER).filter((name) => name.endsWith('.txt')))('%s', async (name) => {
  const file = join(FOLDER, name)
  const text = readFileSync(file, 'utf8')
  const played = (await playTranscript(text, loadSimulatedMode)).text
  if (process.env.REWRITE === '1') writeFileSync(file, played)
  else expect(played).toBe(text)
})

test.each([
  ['n1 sent its candidacy in term 1 before its disk had it', true],
  ['n1 let out its candidacy in term 1 before its disk had it', true],
  ['n1 sent its candidacy in term 2 before its disk had it', false],
])('the earlier wording "%s" matches: %s', async (saved, matches) => {
  const text = readFileSync(join(FOLDER, 'power-cut.txt'), 'utf8').replace(/n1 sent a vote request.*/, saved)
  const { difference } = await playTranscript(text, loadSimulatedMode)
  expect(difference === null).toBe(matches)
})
