/** Tests that `recover` undoes every fault, even one that takes effect while `recover` runs. */

import { expect, onTestFinished, test } from 'vitest'
import { must, openSmall, say } from '../../../lab/real-lab.ts'

test.each(['fail', 'full'])('restarts a node that is just halting because its disk is set to %s', async (fault) => {
  const lab = await openSmall({ nodes: 3 })
  onTestFinished(() => lab.close())
  for (let round = 0; round < 5; round++) {
    await must(lab, 'expect healthy within 20s', 'let one = follower', `disk $one ${fault}`, `put city ${round} timeout=10s`)
    expect(await say(lab, 'recover')).toMatch(/^ok /)
    await must(lab, 'put city Oslo timeout=10s', 'expect failed = 0', 'expect healthy within 20s')
  }
})

test('reports a shard group that has permanently lost its majority', async () => {
  const lab = await openSmall({ mode: 'sharded', nodes: 6 })
  onTestFinished(() => lab.close())
  await must(lab, 'put city Oslo timeout=20s', 'wipe n1 n2')
  expect(await say(lab, 'recover')).toMatch(
    /^fail lost: restarted n1 n2; n1 n2 .* no majority is left in g1: .* Type "reset" to start a new cluster$/,
  )
})

test('in primary mode, suggests the promote command; a primary power cut under sync=never loses nothing', async () => {
  const lab = await openSmall({ mode: 'primary', nodes: 3 })
  onTestFinished(() => lab.close())
  await must(
    lab,
    'reset sync=never',
    'expect healthy within 20s',
    'put city Oslo timeout=20s',
    'put city Turku timeout=20s',
    'powercut n1',
    'restart n1',
  )
  expect(await say(lab, 'get city timeout=20s')).toBe('Turku')
  await must(lab, 'expect healthy within 20s', 'set failover=manual', 'wipe primary')
  const [, command = ''] = /^fail no-primary: .*: (promote n\d)$/.exec(await say(lab, 'recover')) ?? []
  await must(lab, `${command} timeout=20s`, 'recover')
  expect(await say(lab, 'get city timeout=20s')).toBe('Turku')
})
