/** Tests that a lab has only one cluster at a time, however calls to `reset` overlap. */
import { expect, test } from 'vitest'
import { freshFolder, must, openSmall, stillOpen } from '../../../lab/real-lab.ts'

test('concurrent resets apply in sequence; closing the lab during a reset leaves no cluster running', async () => {
  const baseDir = freshFolder()
  const lab = await openSmall({ nodes: 1, baseDir })
  const both = await Promise.all([lab.do('reset nodes=2'), lab.do('reset bug=double-vote')])
  expect(both.map(({ text }) => text)).toEqual(['2 fresh nodes, seed 7', '2 fresh nodes, seed 7'])
  expect(stillOpen(baseDir)).toHaveLength(1)
  const late = lab.do('reset')
  await lab.close()
  expect(stillOpen(baseDir)).toEqual([])
  expect((await late).status).not.toBe('ok')
})

test('commands entered during a reset run on the new cluster, parsed for its mode', async () => {
  const lab = await openSmall()
  await must(lab, 'every 20ms status', 'chaos start every=50ms hold=50ms')
  const typed = ['reset mode=dynamo', 'put city Oslo timeout=10s', 'ring', 'peek city', 'recover']
  const answers = await Promise.all(typed.map((line) => lab.do(line)))
  expect(answers.map(({ status, text }, at) => [typed[at], status === 'ok' ? status : text])).toEqual(typed.map((line) => [line, 'ok']))
  await lab.close()
})

test('a command waiting for a new cluster ends when it is aborted or the lab closes', async () => {
  const lab = await openSmall({ nodes: 1 })
  const reset = lab.do('reset')
  const stopping = new AbortController()
  const stopped = lab.do('put city Oslo', { signal: stopping.signal })
  const waiting = lab.do('put city Turku')
  stopping.abort()
  expect(await stopped).toMatchObject({ status: 'refused', text: 'the command was cancelled while it waited for the new cluster to start' })
  expect(lab.resetting).toBe(true)
  await lab.close()
  expect(await waiting).toMatchObject({ status: 'refused', text: 'the lab is closed' })
  await reset
})

test('listeners receive exactly one answer for a reset and for each command that it interrupted', async () => {
  const lab = await openSmall({ nodes: 1 })
  const heard: unknown[] = []
  lab.on('event', ({ type, command }) => {
    if (type === 'answer') heard.push(command)
  })
  await Promise.all([lab.do('wait 1ms'), lab.do('expect term > 1000 within 1s'), lab.do('reset')])
  await lab.close()
  expect(heard.sort()).toEqual(['expect term > 1000 within 1s', 'reset', 'wait 1ms'])
})
