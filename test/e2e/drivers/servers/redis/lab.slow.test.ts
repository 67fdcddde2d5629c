/** Tests Redis mode on real servers. The failovers are in test/e2e/drivers/servers/redis-lab.deep.test.ts and in labs/redis/. */
import { expect, it, onTestFinished } from 'vitest'
import { openLabFor } from '../../../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../../../lab/real-lab.ts'
import { describeWith } from '../../../../needs.ts'

describeWith('redis', 'Redis mode', () => {
  it('replicates a write, and a partition keeps the next one from a replica', async () => {
    const settings = { 'sentinel-periods': 'fast', 'down-after': '60s' }
    const lab = await openLabFor({ mode: 'redis', nodes: 2, seed: 1, baseDir: freshFolder(), patience: 4, settings })
    onTestFinished(() => lab.close())
    await must(lab, 'set wait-replicas=1', 'set wait-timeout=5s', 'put city Oslo')
    expect(await say(lab, 'get city via=n2')).toBe('Oslo')
    await must(lab, 'partition n1 | n2', 'set wait-timeout=50ms')
    expect(await say(lab, 'put city Bergen')).toMatch(/^unknown unconfirmed/)
    await must(lab, 'heal', 'expect nothing-lost', 'expect linearizable')
  })
})
