/** Tests the commands that control timing: `wait`, `at`, `after`, `every`, `await` and `&`. */
import { EventEmitter } from 'node:events'
import { describe, expect, test } from 'vitest'
import { must, openSmall, say, sharedLab } from '../../../lab/real-lab.ts'
import { until } from '../../../wait.ts'

describe('on one node', () => {
  const shared = sharedLab({ nodes: 1 })
  const { events, must } = shared
  const say = (line: string): Promise<string> => shared.say(line)
  const told = (type: string): (string | undefined)[] => events.filter((event) => event.type === type).map(({ text }) => text)

  test('wait completes, and ends immediately when aborted', async () => {
    const controller = new AbortController()
    const waiting = shared.lab.do('wait 60s', { signal: controller.signal })
    controller.abort()
    expect(await waiting).toMatchObject({ status: 'unknown', code: 'interrupted', text: 'the command was cancelled' })
    expect(await say('wait 10ms')).toBe('ok')
  })

  test("at waits for its offset from the block's start; an overdue command runs immediately and is reported late", async () => {
    shared.lab.session.beginBlock(shared.lab.run.clock.nowNs(), 0)
    expect((await shared.lab.do('at 200ms put x 1')).ms).toBeGreaterThan(150)
    events.length = 0
    await must('at 100ms get x')
    expect(events.find(({ type }) => type === 'late')).toMatchObject({ command: 'get x' })
  })

  test('a pending at is cancelled when the cluster is reset', async () => {
    const lab = await openSmall({ nodes: 1 })
    const timed = lab.do('at 60s kill n1')
    expect((await lab.do('reset')).status).toBe('ok')
    expect(await timed).toMatchObject({ status: 'refused', text: 'kill n1 never began' })
    await lab.close()
  })

  test("after returns immediately; its command's result is reported when it runs, even if refused", async () => {
    events.length = 0
    expect(await say('after 50ms put x 2')).toBe('ok in 0.05 s: put x 2')
    await must('after 60ms wake n1')
    await until('both were told', () => told('scheduled').length === 2)
    expect(told('scheduled').sort()).toEqual(['put x 2: ok', 'wake n1: refused: n1 is live'])
    expect(await say('get x')).toBe('2')
    await must('after 1ms get nothing')
    await until('it was told', () => told('scheduled').length === 3)
    expect(told('scheduled').at(-1)).toBe('get nothing: none')
  })

  test('every runs the given number of times or until `every stop`; its faults count for `faults` and `used`', async () => {
    events.length = 0
    await must('mark')
    expect(await say('every 20ms disk n1 slow=1ms times=2')).toMatch(/^ok every 0.02 s: .*; undo: every stop$/)
    await until('both came', () => told('scheduled').length === 2)
    expect(await say('expect faults = 2')).toBe('ok')
    expect(await say('expect used disk')).toBe('ok')
    await must('disk n1 ok', 'every 20ms get x')
    await until('it goes on', () => told('scheduled').length > 4)
    expect(await say('every stop')).toBe('ok stopped 1')
    expect(await say('every stop')).toBe('ok stopped 0')
  })

  test('at inside every is a usage error', async () => {
    await expect(say('every 20ms at 1ms get x')).rejects.toMatchObject({ code: 'usage' })
  })

  test('await waits for a client or for all, and not for itself', async () => {
    const order: string[] = []
    const slow = say('at 0s wait 2s').then(() => order.push('wait'))
    const put = say('put y 1 as=c4').then(() => order.push('put'))
    await must('await c4')
    await put
    expect(order).toEqual(['put'])
    await Promise.all([must('await all'), say('at 0s await all')])
    await slow
    expect(order).toEqual(['put', 'wait'])
    expect(shared.lab.session.pending.size).toBe(0)
  })
})

test('many concurrent commands trigger no listener leak warning from Node', async () => {
  const warnings: string[] = []
  const hear = ({ name }: Error): unknown => warnings.push(name)
  process.on('warning', hear)
  const lab = await openSmall({ nodes: 1 })
  const many = Array.from({ length: 12 }, (_, i) => i + 1)
  await must(lab, 'put x 1 timeout=10s', ...many.map(() => 'after 60s get x'))
  await Promise.all(many.flatMap((i) => [lab.do(`put x 1 as=c${i}`), lab.do('at 0s wait 10ms')]))
  await lab.close()
  process.off('warning', hear)
  expect(warnings).toEqual([])
})

test('an interrupted operation is unknown to the caller; the history records its real outcome', async () => {
  const lab = await openSmall({ nodes: 1 })
  await must(lab, 'put x 1 timeout=10s', 'sleep n1')
  const controller = new AbortController()
  const put = lab.do('put x 2 timeout=20s', { signal: controller.signal })
  controller.abort()
  expect(await put).toMatchObject({ status: 'unknown', code: 'interrupted' })
  await must(lab, 'wake n1', 'expect acked = 2 within 15s')
  expect(await say(lab, 'get x timeout=10s')).toBe('2')
  await lab.close()
})

test('an operation pending at close is unknown, also in the history; no commands run and no events follow', async () => {
  const lab = await openSmall({ nodes: 1 })
  await must(lab, 'put x 1 timeout=10s', 'sleep n1')
  const put = lab.do('put x 2 timeout=20s')
  await lab.close()
  expect(await put).toMatchObject({ status: 'unknown' })
  expect([...lab.run.history.events()].at(-1)).toMatchObject({ type: 'info', f: 'put', value: '2' })
  const told = lab.run.events.recent().length
  expect(await lab.do('put x 3')).toMatchObject({ status: 'refused', text: 'the lab is closed' })
  expect(await lab.do('kill n1')).toMatchObject({ status: 'refused' })
  lab.run.events.emit('note', 'a part that is still stopping')
  expect(lab.run.events.recent().length).toBe(told)
})

test('a long-lived abort signal keeps no listeners of finished commands', async () => {
  const controller = new AbortController()
  const lab = await openSmall({ nodes: 1 })
  for (let i = 0; i < 20; i++) await lab.do('help put', { signal: controller.signal })
  expect(EventEmitter.getEventListeners(controller.signal, 'abort')).toHaveLength(0)
  expect(EventEmitter.getEventListeners(lab.stopped, 'abort').length).toBeLessThanOrEqual(1)
  await lab.close()
})
