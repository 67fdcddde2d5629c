/** Tests `always` rules: violations, grace periods, the verdict at the end of a run, and surviving a `reset`. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import type { LabEvent } from '../../../../src/language/answer-types.ts'
import { must, openSmall, say } from '../../../lab/real-lab.ts'
import { until } from '../../../wait.ts'

const open: Lab[] = []
afterEach(() => Promise.all(open.splice(0).map((lab) => lab.close())))

async function ready(nodes = 3): Promise<{ lab: Lab; broken: LabEvent[] }> {
  const lab = await openSmall({ nodes })
  open.push(lab)
  const broken: LabEvent[] = []
  lab.on('event', (event) => {
    if (event.type === 'always') broken.push(event)
  })
  await must(lab, 'expect healthy within 20s')
  return { lab, broken }
}

test('a violated rule is reported at once with the actual value; the other rules hold', async () => {
  const { lab, broken } = await ready()
  expect(await say(lab, 'always failed = 0')).toBe('ok this condition is checked until the lab ends')
  await must(lab, 'always leaders <= 1', 'always failed = 0 within 60s', 'put x 1 timeout=10s', 'always linearizable', 'kill follower')
  await until('the rule is broken', () => broken.length > 0)
  expect(broken).toMatchObject([{ text: 'BROKEN always failed = 0: failed = 1', failed: true }])
  await must(lab, 'restart last')
  const judged = await lab.always.finish({ patient: true })
  expect(judged.map(({ text, verdict }) => [text, verdict])).toEqual([
    ['failed = 0', 'invalid'],
    ['leaders <= 1', 'valid'],
    ['failed = 0 within 60s', 'valid'],
    ['linearizable', 'valid'],
  ])
  expect(await lab.always.finish({ patient: true })).toEqual([])
})

test('a rule with a grace period fails when the period expires, even after the run ends', async () => {
  const { lab, broken } = await ready()
  await must(lab, 'always failed = 0 within 300ms', 'kill follower')
  const judged = await lab.always.finish({ patient: true })
  expect(judged).toMatchObject([{ verdict: 'invalid', why: 'failed = 1' }])
  expect(broken).toHaveLength(1)
})

test('a rule on a node that is dead at the end is valid if it held while observable, unknown if never observable', {
  tags: 'deep',
}, async () => {
  const { lab, broken } = await ready()
  await must(lab, 'put x 1 timeout=10s', 'expect commit(all) >= 1', 'always commit(n1) >= 1')
  await must(lab, 'kill n1', 'always role(dead) = leader')
  expect(await lab.always.finish({ patient: true })).toMatchObject([
    { verdict: 'valid' },
    { verdict: 'unknown', why: 'role(n1) cannot be determined: n1 is dead' },
  ])
  expect(broken).toMatchObject([{ text: 'UNKNOWN always role(dead) = leader: role(n1) cannot be determined: n1 is dead' }])
})

test('a harmless fault violates no health rule; a harmful one does, even as the last command', async () => {
  const { lab, broken } = await ready()
  await must(lab, 'always healthy', 'clock n1 +1s', 'clock n1 ok', 'expect healthy for 300ms')
  expect(broken).toEqual([])
  await must(lab, 'kill follower')
  expect(await lab.always.finish({ patient: false })).toMatchObject([{ verdict: 'invalid', why: expect.stringMatching(/^it is degraded/) }])
})

test('a checker rule is evaluated when the lab closes, and is unknown for an empty history', async () => {
  const { lab, broken } = await ready(1)
  await must(lab, 'always linearizable')
  expect(broken).toEqual([])
  await lab.close()
  expect(broken).toMatchObject([{ text: expect.stringContaining('UNKNOWN always linearizable: linearizable is unknown'), failed: true }])
})

test('a rule about nodes is resolved when it is armed and survives a reset', { tags: 'deep' }, async () => {
  const { lab, broken } = await ready()
  await must(lab, 'always commit(n1) >= 0', 'always failed = 0', 'reset nodes=1', 'expect healthy within 20s')
  expect(broken).toEqual([])
  await must(lab, 'kill n1')
  await until('the rule is broken', () => broken.length > 0)
  expect(broken[0]?.text).toContain('failed = 1')
  expect(await say(lab, 'always role(dead) = leader')).toBe('ok this condition is checked until the lab ends')
  expect(await say(lab, 'always role(asleep) = leader')).toBe('refused: no node is asleep')
})

test('a session saves the outcome of its rules, and each run its own violations', { tags: 'deep' }, async () => {
  const { lab, broken } = await ready()
  const first = lab.folder
  await must(lab, 'always failed = 0', 'always leaders <= 1', 'kill follower')
  await until('the rule is broken', () => broken.length > 0)
  await must(lab, 'reset nodes=1', 'expect healthy within 20s')
  const second = lab.folder
  await lab.close()
  expect(kept(first)).toEqual([['always failed = 0', 'invalid', false]])
  expect(kept(second)).toEqual([['always leaders <= 1', 'valid', true]])
})

test('a rule still failing within its grace period when the session ends is unknown', async () => {
  const { lab } = await ready()
  await must(lab, 'always failed = 0 within 60s', 'kill follower')
  await lab.close()
  expect(kept(lab.folder)).toEqual([['always failed = 0 within 60s', 'unknown', false]])
})

function kept(folder: string): readonly unknown[] {
  const { checks } = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')) as { checks: Record<string, unknown>[] }
  return checks.map(({ name, verdict, passed }) => [name, verdict, passed])
}
