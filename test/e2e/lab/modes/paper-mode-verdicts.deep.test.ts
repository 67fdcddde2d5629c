/** Tests on real processes that the modes from papers neither pass what they did not see, nor fail what their papers allow. */

import { expect, test } from 'vitest'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../../lab/real-lab.ts'

/** Runs commands, separated by semicolons, in a new lab, and returns the answer to the last one. */
async function lastAnswer(mode: string, commands: string): Promise<string> {
  const lab = await openLabFor({ baseDir: freshFolder(), mode })
  try {
    await lab.ready()
    const lines = commands.split('; ')
    await must(lab, 'expect healthy within 30s', ...lines.slice(0, -1))
    return await say(lab, lines.at(-1) ?? '')
  } finally {
    await lab.close()
  }
}

test.each([
  ['nfs', 'create f; check close-to-open', /unknown.*no read was answered/s],
  [
    'nfs',
    'create f7; unlink f7; create f7; write f7 0 a; close f7; wipe n1; restart n1; check close-to-open',
    /: invalid.*\bf7\b.*\bn1\b/s,
  ],
  ['memcache', 'put a 1; check fresh', /unknown.*no read followed/s],
  ['bayou', 'check calendar', /unknown.*no write was acknowledged/s],
  ['gfs', 'check records', /unknown.*no append was acknowledged/s],
  ['gfs', 'append log a timeout=30s; expect primary(log) = none within 30s; kill primary(log)', /lease has expired\. Type "append log b"/],
  ['gfs', 'append log a timeout=30s; expect primary(log) = none within 30s; kill secondary(log); read log raw timeout=30s', /^a/],
  ['chord', 'check owners', /unknown.*no lookup was answered/s],
  [
    'pbft',
    'put a 1 timeout=30s; cut n4 | n1 n2 n3; link all -> c1 delay=400ms; put a 2 as=c1 timeout=30s; expect role(n4) = changing within 20s; recover',
    /; healthy/,
  ],
])('%s: %s', async (mode, commands, answer) => {
  expect(await lastAnswer(mode, commands)).toMatch(answer)
})
