/** Tests the `add` command for a shard group that has no servers yet, on real processes. */

import { expect, onTestFinished, test } from 'vitest'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must, openSmall, say } from '../../../lab/real-lab.ts'

const KEYS = Array.from({ length: 24 }, (_, i) => `key${i}`)

test('a new group starts, serves existing clients, and is still known after a lost shard map and a resume', async () => {
  const baseDir = freshFolder()
  const lab = await openSmall({ mode: 'sharded', nodes: 6, baseDir })
  onTestFinished(() => lab.close())
  await must(lab, 'expect healthy within 20s', ...KEYS.map((key) => `put ${key} of-${key} timeout=10s`))
  expect(await say(lab, 'add g4')).toBe('fail refused: there is no group g4; the groups are g1 g2; to start the next one, type: add g3')
  expect(await say(lab, 'add g3')).toBe('ok g3 has its share; started n7 n8 n9')
  expect(await say(lab, 'add g3 timeout=30s')).toBe('ok g3 has its share')
  await must(lab, 'expect healthy within 20s', 'wipe v0', 'restart v0', 'expect map(v0) >= 1000000 within 30s')
  expect(await say(lab, 'shards')).toMatch(/64 shards in 3 groups\n.*\n.*\ng3 +21 /)
  for (const key of KEYS) expect(await say(lab, `get ${key} timeout=10s`)).toBe(`of-${key}`)
  await lab.close()

  const resumed = await openLabFor({ baseDir, resume: 'latest' })
  onTestFinished(() => resumed.close())
  await must(resumed, 'expect healthy within 20s')
  expect(await say(resumed, 'add g4')).toBe('ok g4 has its share; started n10 n11 n12')
  for (const key of KEYS) expect(await say(resumed, `get ${key} timeout=10s`)).toBe(`of-${key}`)
}, 180_000)
