/** The commands that wait for a step of an action. */
import { describe, expect, test } from 'vitest'
import { operatedService } from './operated-service.ts'

const HAND_OVER = ['node', './admin.mjs', 'http://{real}:{port.client}/hand-over/{other.front}:{port.client}']
const handover = (keys) => operatedService(keys, 'handover')

describe.runIf(process.platform === 'linux')('the steps of an action', () => {
  test('can be awaited in the log and in the traffic, from the start of the last action on', async () => {
    const { code, err } = await handover({ actions: { 'hand-over': HAND_OVER, idle: ['true'], broken: ['false'] } }).run([
      'act n2 hand-over other=n3',
      'await log n2 "give up ownership"',
      'await log all "hand-over*connect"',
      'await traffic n2 | n3 turns=16',
      'await log n3 "give up ownership" within=10ms\nfail timeout',
      'await traffic n2 | n3 turns=17 within=10ms\nfail timeout',
      'await traffic n2 | n2 turns=1\nrefused*',
      'act n1 idle',
      'await log n2 "give up ownership" within=10ms\nfail timeout',
      'await traffic n2 | n3 turns=1 within=10ms\nfail timeout',
      'load start',
      'expect acked > 0 within 20s',
      'act n2 broken\nfail exit',
      'await traffic n1 | n2 turns=2\nfail exit',
    ])
    expect(code, err).toBe(0)
  })

  test('give no verdict if one does not come while the load is paused', async () => {
    const { code, err } = await handover().run([
      'load start rate=0.001/s',
      '# no verdict if this fails: no step',
      'await traffic n2 | n3 turns=1 within=10ms',
      'load set rate=60/s',
      'expect recovered within 1s',
    ])
    expect(code, err).toBe(4)
  })
})
