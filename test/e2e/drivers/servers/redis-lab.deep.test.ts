/** Tests Redis mode on one cluster of real servers. The tests run in order, and each leaves the cluster healthy. */

import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../../lab/real-lab.ts'
import { describeWith } from '../../../needs.ts'

describeWith('redis', 'Redis mode with real servers', () => {
  let lab: Lab

  beforeAll(async () => {
    lab = await openLabFor({ mode: 'redis', nodes: 3, seed: 1, baseDir: freshFolder(), patience: 2, settings: { preset: 'fast' } })
  })
  afterAll(() => lab?.close())

  it('is linearizable without faults', async () => {
    await must(lab, 'load start clients=3 keys=2 rate=300/s mix=put:20,get:20,cas:15,add:15,append:15,del:15')
    await must(lab, 'expect acked >= 100 within 10s', 'load stop', 'expect linearizable')
    await must(lab, 'expect primary = n1', 'expect follows(n2, n3, s1, s2, s3) = n1', 'expect role(s1) = sentinel')
  })

  it('lets a client skip a dead Sentinel, and a wiped Sentinel find the primary', async () => {
    await must(lab, 'kill s1', 'put city Oslo', 'wipe s1', 'restart s1', 'expect follows(s1) = n1')
  })

  it('lets a sticky client work without any Sentinel', async () => {
    await must(lab, 'put city Oslo as=c1', 'cut c1 | s1 s2 s3')
    expect(await say(lab, 'put city Oslo as=c1 timeout=100ms')).toMatch(/^fail no-leader/)
    await must(lab, 'heal', 'set routing=sticky', 'put city Oslo as=c1', 'cut c1 | s1 s2 s3', 'put city Oslo as=c1')
    await must(lab, 'heal', 'set routing=sentinel')
  })

  it('applies a setting to a server that was dead when it changed, and reports NOREPLICAS as unhealthy', async () => {
    await must(lab, 'expect lag(all) = 0 within 5s', 'kill n2 n3', 'set min-replicas-to-write=2')
    expect(await say(lab, 'put city Bergen')).toMatch(/^fail no-replicas/)
    await must(lab, 'expect unhealthy within 10s', 'restart n2 n3', 'expect healthy within 20s')
    await must(lab, 'kill n1', 'expect epoch > 0 within 30s')
    expect(await say(lab, 'put city Bergen timeout=10s')).toMatch(/^fail no-replicas/)
    await must(lab, 'set min-replicas-to-write=0')
  })

  it('starts a wiped former primary as a replica of the new one', async () => {
    await must(lab, 'wipe n1', 'restart n1')
    expect(await say(lab, 'expect role(n1) = primary within 1ms')).toMatch(/^(fail|unknown)/)
    await must(lab, 'expect healthy within 30s', 'expect primaries = 1', 'expect nothing-lost')
    expect(await say(lab, 'get city via=n1')).toBe('Oslo')
  })

  it('warns of a deposed primary during a partition, and finds its write lost after the heal', async () => {
    await must(lab, 'let old = primary', 'partition $old c1 | rest s1 s2 s3', 'put seat Ada as=c1 via=$old')
    await must(lab, 'expect primary != $old within 30s', 'expect primaries = 2')
    expect((await lab.check('linearizable')).why).toContain('may still lose writes')
    await must(lab, 'heal', 'expect not nothing-lost', 'expect primaries = 1 within 1ms')
  })
})
