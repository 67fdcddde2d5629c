/** Tests that `chaos stop` reports accurately on the faults that chaos injected, and undoes no other faults. */

import { expect, onTestFinished, test } from 'vitest'
import type { Lab } from '../../../../src/lab/lab.ts'
import type { LabRequest } from '../../../../src/runner/open-lab.ts'
import { must, openSmall, say } from '../../../lab/real-lab.ts'
import { until } from '../../../wait.ts'

async function open(request: LabRequest = {}): Promise<Lab> {
  const lab = await openSmall(request)
  onTestFinished(() => lab.close())
  await must(lab, 'expect healthy within 20s')
  return lab
}

/** Starts chaos and waits for it to inject one `fault`, which it holds for 60 s or until stopped. Returns the affected node. */
async function struck(lab: Lab, fault: string): Promise<string> {
  await must(lab, `chaos start faults=${fault} every=50ms hold=60s keep=none`, 'expect failed = 1 within 10s')
  return lab.run.views().find(({ state }) => state !== 'live')?.id ?? ''
}

test('chaos stop reports a fault it cannot undo instead of "made and undone"', async () => {
  const lab = await openSmall({ nodes: 1 })
  try {
    await must(lab, 'put city Oslo timeout=10s', 'expect uncommitted(all) = 0 within 5s', 'disk n1 flip')
    await must(lab, 'chaos start faults=kill every=100ms hold=100ms keep=none', 'expect failed = 1 within 10s')
    expect(await say(lab, 'chaos stop')).toMatch(
      /^fail stuck: \d+ faults? made, 1 not undone: restart n1: n1 did not start: log is damaged/,
    )
  } finally {
    await lab.close()
  }
})

test('a sleeping node woken by the user counts as undone', { tags: 'deep' }, async () => {
  const lab = await openSmall({ nodes: 1 })
  try {
    await must(lab, 'chaos start faults=sleep every=100ms hold=60s keep=none', 'expect failed = 1 within 10s', 'wake n1')
    expect(await say(lab, 'chaos stop')).toBe('ok 1 fault injected and undone')
  } finally {
    await lab.close()
  }
})

test('chaos stop leaves alone a node that the user restarted or put to sleep again', async () => {
  const lab = await open()
  const killed = await struck(lab, 'kill')
  await must(lab, `restart ${killed}`)
  const pid = lab.run.cluster.pids().get(killed)
  expect(await say(lab, 'chaos stop')).toBe('ok 1 fault injected and undone')
  expect(lab.run.cluster.pids().get(killed)).toBe(pid)
  const asleep = await struck(lab, 'sleep')
  await must(lab, `wake ${asleep}`, `sleep ${asleep}`, 'chaos stop')
  expect(lab.run.faults()).toEqual([`${asleep} asleep`])
})

test("the user's link, clock and disk faults are restored after chaos undoes its own", async () => {
  const lab = await open()
  const person = ['isolate n2', 'link n1 | n2 n3 delay=20ms', 'clock n1 +60s', 'disk n1 slow=1ms']
  const chaos = ['isolate n2', 'link n1 | rest delay=9ms jitter=9ms', 'clock n1 +9s', 'disk n1 slow=45ms']
  const undo = ['heal', 'link n1 | rest delay=0ms jitter=0ms', 'clock n1 ok', 'disk n1 ok']
  const type = async (lines: readonly string[]): Promise<void> => {
    for (const line of lines) expect(await lab.typeAs('chaos', line)).toMatchObject({ ok: true })
  }
  const persons = ['n1 clock +60000 ms', 'n1 disk slow 1 ms', 'isolate n2', 'link n1 | n2 n3 delay=20ms']
  await must(lab, ...person)
  await type([...chaos, ...undo])
  expect(lab.run.faults()).toEqual(persons)
  await must(lab, 'recover')
  await type(chaos)
  await must(lab, ...person)
  await type(undo)
  expect(lab.run.faults()).toEqual(persons)
})

test('a sleeping node that dies just before chaos wakes it is not reported as stuck', { tags: 'deep' }, async () => {
  const lab = await open()
  const killing = lab.do(`kill ${await struck(lab, 'sleep')}`)
  expect(await say(lab, 'chaos stop')).toBe('ok 1 fault injected and undone')
  expect((await killing).status).toBe('ok')
})

test('a node that left the cluster while chaos had it down is not reported as stuck', { tags: 'deep' }, async () => {
  const lab = await open({ mode: 'dynamo', nodes: 5, settings: { preset: 'default' } })
  await must(lab, `leave ${await struck(lab, 'kill')}`)
  expect(await say(lab, 'chaos stop')).toBe('ok 1 fault injected and undone')
})

test('chaos keeps a majority when the user has already isolated nodes', async () => {
  const lab = await open()
  const typed: string[] = []
  lab.on('event', (event) => {
    if (event.type === 'command' && event.author === 'chaos') typed.push(String(event.text))
  })
  await must(lab, 'isolate n1', 'chaos start faults=kill,loss every=50ms hold=200ms')
  await until('it bent links three times', () => typed.filter((line) => / loss=[1-9]/.test(line)).length === 3)
  await must(lab, 'chaos stop')
  expect(typed.filter((line) => line.startsWith('kill'))).toEqual([])
})

test('chaos start is refused when no fault is possible, and lists the possible ones', async () => {
  const lab = await open({ nodes: 1 })
  expect(await say(lab, 'chaos start')).toBe(
    'refused: none of these faults is possible in a cluster of 1 that must keep its majority. Add keep=none, or use faults=clock,disk instead',
  )
  expect(await say(lab, 'chaos start faults=cut keep=none')).toBe(
    'refused: none of these faults is possible in a cluster of 1. Use faults=kill,sleep,powercut,clock,disk instead',
  )
})
