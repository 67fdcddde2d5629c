/** Each transcript tells what happens. With REWRITE=1 the files are written anew; read the difference before you commit it. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { playTranscript } from '../../../src/sim/transcript/player.ts'

const FOLDER = 'docs/transcripts'

test.each(readdirSync(FOLDER).filter((name) => name.endsWith('.txt')))('%s', async (name) => {
  const file = join(FOLDER, name)
  const text = readFileSync(file, 'utf8')
  const played = (await playTranscript(text)).text
  if (process.env.REWRITE === '1') writeFileSync(file, played)
  else expect(played).toBe(text)
})
