/** Tests on real processes what the nodes report for the slow-motion picture. */
import { expect, onTestFinished, test } from 'vitest'
import type { EventOf, MessageInFlight } from '../../../../src/events/event-types.ts'
import type { Lab } from '../../../../src/lab/lab.ts'
import { type LabRequest, openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must } from '../../../lab/real-lab.ts'

async function open(request: LabRequest): Promise<Lab> {
  const lab = await openLabFor({ nodes: 3, seed: 7, baseDir: freshFolder(), ...request })
  onTestFinished(() => lab.close())
  await must(lab, 'expect healthy within 20s')
  return lab
}

test('the timer of a follower runs down while it receives nothing, and is reported only in slow motion', async () => {
  const lab = await open({ settings: { election: '1s-1500ms' } })
  const timers = () => lab.scene.nodes.flatMap(({ electionTimer }) => electionTimer?.leftMs ?? [])
  expect(timers()).toEqual([])
  await must(lab, 'speed 1/20')
  await expect.poll(timers).toHaveLength(2)
  await must(lab, 'kill leader', 'wait 50ms')
  const before = Math.min(...timers())
  await expect.poll(() => Math.min(...timers())).toBeLessThan(before)
  await must(lab, 'speed 1')
  await expect.poll(timers).toEqual([])
})

test("Dynamo hides the probe's forwarded reads, and counts the replies of a write", { tags: 'deep' }, async () => {
  const lab = await open({ mode: 'dynamo', nodes: 4, settings: { 'detector-timeout': '1s' } })
  const messages: MessageInFlight[] = []
  lab.on('event', (event) => {
    if (event.type === 'departures') messages.push(...(event as EventOf<'departures'>).messages)
  })
  const quorums = () => lab.scene.nodes.flatMap((node) => node.quorums ?? [])
  await must(lab, 'speed 1/2')
  await expect.poll(() => messages.some(({ label, isProbe }) => label === 'heard' && isProbe)).toBe(true)
  expect(quorums()).toEqual([])
  await must(lab, 'speed 1/50', 'put cart eggs via=replica(cart,1)')
  await expect.poll(quorums).toMatchObject([{ request: 'put cart', quorum: 'W', needed: 2, replies: { length: 3 } }])
})
