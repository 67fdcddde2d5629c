/** Tests that joins and leaves in progress do not block other commands. */

import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import { retireNode } from '../../../../src/lab/run/membership/node-lifecycle.ts'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../../lab/real-lab.ts'
import { eventually } from '../../../wait.ts'

let lab: Lab
beforeAll(async () => {
  lab = await openLabFor({ mode: 'dynamo', nodes: 5, seed: 3, baseDir: freshFolder() })
  await must(lab, 'expect healthy within 20s', 'put cart eggs')
})
afterAll(() => lab.close())

test('a command queued for a node that has since left is refused in one line', async () => {
  let open = (): void => {}
  const gate = new Promise<void>((resolve) => {
    open = resolve
  })
  const before = lab.run.turns.runExclusive(['n5'], () => gate)
  const late = lab.do('restart n5')
  await new Promise(setImmediate)
  await lab.run.membership.client.send('remove', { node: 'n5', via: 'n1', timeoutMs: 10_000 })
  await retireNode(lab.run, 'n5')
  open()
  await before
  expect(await late).toMatchObject({ status: 'refused', text: 'n5 is no longer in the cluster; the nodes are n1 n2 n3 n4' })
})

test('a join tries another member when its seed is silent; a node that never entered the ring can leave', async () => {
  await must(lab, 'isolate n1')
  expect(await say(lab, 'join n6')).toBe('ok n6 joined through n2; undo: leave n6')
  expect(await say(lab, 'join n7 seed=n1')).toMatch(
    /^unknown no-change: the join of n7 is not confirmed yet.*: seed n1 does not answer.*undo: leave n7$/,
  )
  expect(await say(lab, 'leave n7')).toBe('ok n7 was not in the ring; its process is stopped')
  expect(lab.run.cluster.ids).toEqual(['n1', 'n2', 'n3', 'n4', 'n6'])
  await must(lab, 'heal')
})

test('leave removes a dead node and warns of data loss; the suggested undo works immediately', async () => {
  await must(lab, 'kill n3')
  expect(await say(lab, 'leave n3')).toBe('ok n3 left; undo: join n3')
  expect(lab.run.events.recent().map(({ text }) => text)).toContain(
    'n3 was dead and could not hand over its data: writes stored only there are lost',
  )
  expect(await say(lab, 'join n3')).toMatch(/^ok n3 joined through n\d; undo: leave n3$/)
  expect(await say(lab, 'get cart timeout=10s')).toBe('eggs')
})

test('a pending leave ends when the node is removed, and does not affect it after it rejoins', { tags: 'deep' }, async () => {
  await must(lab, 'partition n3 | rest')
  const leaving = lab.do('leave n3')
  await eventually(() => expect(lab.run.membership.leaving.isDraining('n3')).toBe(true))
  expect(await say(lab, 'remove n3')).toMatch(/^ok removed n3 without copying its data: .*; undo: join n3$/)
  expect(await leaving).toMatchObject({ status: 'ok', text: 'n3 was removed by another command while it was leaving' })
  await must(lab, 'heal', 'join n3', 'expect members = 5', 'expect members = 5 for 3s')
  expect(lab.run.cluster.ids).toContain('n3')
})

test('a pending leave of an unresponsive node does not block the prompt, and the node can be killed', async () => {
  await must(lab, 'isolate n2')
  const leaving = lab.do('leave n2')
  expect(await say(lab, 'get cart timeout=10s')).toBe('eggs')
  expect(await say(lab, 'kill n2')).toMatch(/^ok killed n2/)
  await lab.close()
  expect((await leaving).status).toBe('unknown')
})
