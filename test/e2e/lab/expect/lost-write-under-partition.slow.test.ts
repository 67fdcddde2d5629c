/**
 * Tests that a write held only on the other side of a partition does not count as lost, while one that no replica holds does, whatever
 * faults are active.
 */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must, say } from '../../../lab/real-lab.ts'

let lab: Lab
beforeAll(async () => {
  const settings = { gossip: '100ms', 'anti-entropy-every': '500ms', 'hint-scan': '300ms' }
  lab = await openLabFor({ mode: 'dynamo', nodes: 5, seed: 3, baseDir: freshFolder(), settings })
  await must(lab, 'expect healthy within 20s')
})
afterAll(() => lab.close())

test('nothing-lost is unknown for a write that a read missed while the replicas are partitioned', async () => {
  await must(lab, 'put city Oslo as=c1', 'let a = home(city,1)', 'let b = home(city,2)', 'partition $a $b c1 | rest c2')
  await must(lab, 'put city Bergen as=c1', 'put city Turku as=c2')
  expect(await lab.check('nothing-lost')).toMatchObject({
    verdict: 'unknown',
    why: expect.stringMatching(/^a missing write may be on a replica that the read did not reach: n\d .*; faults are still active \(/),
  })
  expect(await say(lab, 'check')).toMatch(/^unknown/)
  await must(lab, 'heal', 'expect converged within 30s')
  expect(await lab.check('nothing-lost')).toMatchObject({ verdict: 'valid' })
})

test('right after a heal, nothing-lost waits for the replicas to converge', async () => {
  await must(lab, 'put boat Ada as=c1', 'let a = home(boat,1)', 'let b = home(boat,2)', 'partition $a $b c1 | rest c2')
  await must(lab, 'put boat Bo as=c1', 'put boat Cy as=c2', 'heal')
  expect(await lab.check('nothing-lost')).toMatchObject({ verdict: 'valid' })
})

test('a write that no replica has is reported lost, even while an unrelated fault is active', async () => {
  await must(lab, 'clock n1 +1s', 'expect converged within 30s')
  const operation = lab.run.history.recorder.begin('c9', { f: 'put', key: 'seat', value: 'Ada', timeoutMs: 1_000 })
  operation.end({ id: 0, outcome: 'ok', value: 'Ada', attempts: 1, lineage: { made: 'c9.1', over: [] } })
  expect(await lab.check('nothing-lost')).toMatchObject({ verdict: 'invalid', why: expect.stringContaining("c9's put of the value Ada") })
})

test('a lost write is reported even if the last repair is too recent for `converged`', async () => {
  await must(lab, 'set anti-entropy-every=5m')
  expect(await lab.check('converged')).toMatchObject({ verdict: 'unknown', why: expect.stringContaining('s without repairs') })
  expect(await lab.check('nothing-lost')).toMatchObject({ verdict: 'invalid' })
})
