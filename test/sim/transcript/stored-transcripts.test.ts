/** Tests that each stored transcript matches the actual output. REWRITE=1 regenerates the files; review the diff before committing. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { playTranscript } from './player.ts'

const FOLDER = 'test/fixtures/transcripts'

test.each(readdirSync(FOLDER).filter((name) => name.endsWith('.txt')))('%s', async (name) => {
  const file = join(FOLDER, name)
  const text = readFileSync(file, 'utf8')
  const played = await playTranscript(text)
  if (process.env.REWRITE === '1') writeFileSync(file, played)
  else expect(played).toBe(text)
})
