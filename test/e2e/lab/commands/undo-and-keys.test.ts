import { expect, test } from 'vitest'
import { sharedLab } from '../../../lab/real-lab.ts'
import { SLOW } from '../../../quick-tier.ts'

const { say } = sharedLab()
const NOTHING = 'refused: there is no fault to undo'

async function type(...lines: string[]): Promise<void> {
  for (const line of lines) expect(await say(line), line).toMatch(/^ok/)
}

test('keys lists stored keys, but not deleted or merely read ones', async () => {
  await type(
    'put k10 a',
    'put k2 b',
    'put k3 c',
    'del k3',
    'expect local(k2, all) = b within 10s',
    'expect local(k3, all) = none within 10s',
  )
  await say('get k4')
  expect(await say('keys k*')).toMatch(/^key +stored on\nk2 +n1 n2 n3\nk10 +n1 n2 n3$/)
  expect(await say('keys z')).toBe('no keys found')
  expect(await say('keys k3')).toBe(await say('keys z'))
})

test('undo reverses one fault at a time, newest first', async () => {
  await type('partition n1 | rest', 'clock n2 +1h', 'partition n2 | rest', 'disk n3 slow=5ms', 'kill n1 n2', 'restart n2')
  expect(await say('keys')).toContain('not checked: n1 is dead')
  expect(await say('undo')).toBe('ok undid kill n1 n2: restarted n1')
  expect(await say('undo')).toContain('undid disk n3 slow')
  expect(await say('undo')).toContain('still active: partition n1 | n2 n3')
  expect(await say('undo')).toContain('undid clock n2')
  expect(await say('undo')).toContain('all links open')
  expect(await say('undo')).toBe(NOTHING)
  await type('expect used heal', 'expect healthy within 20s')
})

test('undo skips repaired faults, and never brings one back', async () => {
  await type('isolate n1', 'link n1 | n2 delay=5ms', 'link n2 | n3 delay=5ms', 'cut n2 | n3', 'sleep n3')
  await type('wake n3', 'heal', 'link n1 | n2 delay=0ms')
  expect(await say('undo')).toBe('ok undid link n2 | n3: all links open')
  expect(await say('undo')).toBe(NOTHING)
})

test('undo restarts a node that halted on a full disk', SLOW, async () => {
  await type('expect healthy within 20s', 'disk follower full', 'put a 1 timeout=10s', 'expect failed = 1 within 10s')
  expect(await say('undo')).toContain('and restarted')
})

test('undo says why it cannot reverse a wipe, and then takes the fault before', async () => {
  await type('sleep n1', 'wipe n2')
  expect(await say('undo')).toMatch(/^refused: cannot undo "wipe n2": .*sleep n1$/)
  expect(await say('undo')).toBe('ok undid sleep n1: woke n1')
})
