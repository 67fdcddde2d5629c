/** Tests the guarantees of the modes that use the public protocol API, after `--resume` and after a lost disk, on real processes. */

import { expect, test } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import { type LabRequest, openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must } from '../../../lab/real-lab.ts'

/** Runs commands, separated by semicolons, in a new lab, and then calls `inspect` before the lab closes. */
async function session(request: LabRequest, commands: string, inspect?: (lab: Lab) => Promise<void>): Promise<void> {
  const lab = await openLabFor(request)
  try {
    await lab.ready()
    await must(lab, 'expect healthy within 20s', ...commands.split('; '))
    await inspect?.(lab)
  } finally {
    await lab.close()
  }
}

test.concurrent.each([
  ['nfs', 'create a; write a 0 hi; close a', 'open a; read a; write a 0 ho; close a; open a; read a; expect close-to-open'],
  ['gfs', 'append log a timeout=20s', 'read log timeout=20s; append log c timeout=20s; read log raw; expect records'],
  ['bayou', 'book a 1', 'book z 2; expect calendar'],
  ['borg', 'submit web tasks=2', 'submit db tasks=1; expect running(db) = 1 within 10s; expect cell'],
  ['memcache', 'put a 1', 'get a; get b; put a 2; get a; expect fresh; expect cache-settles'],
  ['pbft', 'put a 1', 'put a 2 timeout=20s; get a; expect agreement; expect linearizable'],
  ['bitcoin', 'mine n1; expect valid-chain', 'expect valid-chain; expect spent-once'],
  ['chord', 'lookup city', 'lookup city timeout=20s; expect owners; expect one-ring'],
])('the guarantees of %s hold in a resumed run', async (mode, before, after) => {
  const baseDir = freshFolder()
  await session({ baseDir, mode, ...(mode === 'gfs' && { nodes: 3 }) }, before)
  await session({ baseDir, resume: 'latest' }, after, async (lab) => {
    const note = lab.run.events.recent().find(({ text }) => text?.startsWith('resumed from'))
    expect(note?.text).toMatch(['memcache', 'pbft'].includes(mode) ? /1 key$/ : new RegExp(`${mode}$`))
  })
})

test.concurrent.each([
  [
    'nfs',
    'create f7; write f7 0 hi; close f7; wipe n1; restart n1; create b; write b 0 x; close b',
    'close-to-open',
    'invalid',
    ['f7', 'n1'],
  ],
  ['borg', 'submit web tasks=3; wipe v0; restart v0; submit web tasks=2', 'cell', 'invalid', ['submit web', 'v0']],
  ['memcache', 'put a 1; put a 2; wipe d0; restart d0; put a 3; get a', 'fresh', 'valid', []],
])('the verdict of %s is true after a lost disk', async (mode, commands, guarantee, verdict, named) => {
  await session({ baseDir: freshFolder(), mode }, commands, async (lab) => {
    const checked = await lab.check(guarantee)
    expect(checked).toMatchObject({ verdict })
    for (const name of named) expect(checked.why).toContain(name)
  })
})
