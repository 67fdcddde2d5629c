/** Tests a user-written protocol on real processes: health, status rows, settings, operations, load, checks and its view. */

import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { openLabFor } from '../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../lab/real-lab.ts'
import { eventually } from '../../wait.ts'

const mode = fileURLToPath(new URL('../../user-protocol/view/chain.protocol.ts', import.meta.url))

test('a chain replication protocol whose tail replies works as a full mode', async () => {
  const lab = await openLabFor({ mode, seed: 7, baseDir: freshFolder(), settings: { 'step-size': '2', bug: 'skip-head' } })
  try {
    await must(lab, 'expect healthy within 20s', 'put city Oslo timeout=10s', 'expect leader = n1', 'expect keyCount(n3) = 1')
    expect(await say(lab, 'peek city n3')).toBe('n3 Oslo')
    await eventually(async () => expect((await lab.check('invariants')).verdict).toBe('valid'), 50)

    await must(lab, 'push 1 null timeout=10s', 'set step-size=0.5', 'push 1 [1] timeout=10s')
    expect(await say(lab, 'read timeout=10s')).toBe('2.5')
    expect(await say(lab, 'state n3')).toContain('n3 disk.total = 2.5')
    await eventually(() => expect(lab.run.sceneTracker.scene.drawn).toContain('n3 up at 2.5'))
    await eventually(async () => expect((await lab.check('invariants')).verdict).toBe('invalid'), 50)

    await must(lab, 'kill w0', 'expect degraded within 20s', 'kill n2', 'expect unhealthy within 20s', 'wipe n4', 'recover')
    await must(lab, 'load start rate=50/s mix=put:1,get:1,push:1,read:1', 'expect acked >= 40 within 30s', 'load stop')
    await must(lab, 'expect linearizable', 'expect history', 'push 9000000 null timeout=10s', 'read timeout=10s', 'expect not history')
    expect(lab.run.events.recent().filter(({ type }) => type === 'finding')).toEqual([])
  } finally {
    await lab.close()
  }
})
