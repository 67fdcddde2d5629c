/** Tests that commands wait for a stopping load, which takes a moment to end when its last operations get no answer. */

import { afterEach, expect, test } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import { must, openSmall, say } from '../../../lab/real-lab.ts'

let lab: Lab | null = null
afterEach(() => lab?.close())

async function loadedWithoutLeader(): Promise<Lab> {
  lab = await openSmall()
  await must(lab, 'load start clients=3 keys=5 rate=200/s', 'expect acked >= 5 within 20s', 'kill leader')
  return lab
}

test('a new load starts only after the previous one is in the history, and concurrent stops both complete', async () => {
  const one = await loadedWithoutLeader()
  const stopped = say(one, 'load stop')
  const begun = say(one, 'load start clients=3 keys=5 rate=200/s')
  expect(await say(one, 'load stop')).toBe(await stopped)
  expect(await begun).toMatch(/^ok 3 clients/)
  await must(one, 'restart dead', 'mark', 'expect acked >= 5 within 20s', 'load stop')
  expect(await one.check('linearizable')).toMatchObject({ verdict: 'valid' })
})

test('a reset waits for a stopping load', async () => {
  const one = await loadedWithoutLeader()
  const stopped = say(one, 'load stop')
  await must(one, 'reset', 'put city Oslo')
  expect(await stopped).toMatch(/^ok \d+ ok/)
})

test('a refused load leaves no client on the network', async () => {
  const one = await loadedWithoutLeader()
  expect(await say(one, 'load start clients=5')).toBe('refused: a load is already running. Type "load stop" to end it')
  expect(one.run.plan.endpoints).not.toContain('l5')
})
