import { describe, expect, test } from 'vitest'
import { faultView, proxyHelpers } from '../../../src/cluster/health/fault-view.ts'
import type { NodeView } from '../../../src/protocol/mode.ts'

const members = ['n1', 'n2', 'n3', 'n4', 'n5']

describe('active faults', () => {
  const view = (id: string, state: NodeView['state']): NodeView => ({ id, state, status: null, statusAgeMs: 0 })
  const cluster = {
    ids: members,
    views: () => [view('n1', 'live'), view('n2', 'asleep'), view('n3', 'dead'), view('n4', 'restarting'), view('n5', 'live')],
    helperViews: () => [view('b0', 'live'), view('b1', 'dead')],
    lostDisk: (id: string) => id === 'n5',
    isImpaired: false,
  }
  const network = { isOpen: (a: string) => a !== 'n3', isLinked: (a: string, b: string) => a !== b, isImpaired: false }

  test('a node is up if it is running, awake and has not lost its disk', () => {
    const faults = faultView(cluster, network, {})
    expect(members.filter((id) => faults.isUp(id))).toEqual(['n1'])
    expect(faults.isLinked('n1', 'n2')).toBe(true)
    expect([faults.isOpen('n1', 'n3'), faults.isOpen('n3', 'n1')]).toEqual([true, false])
    expect(faults.members).toEqual(members)
    expect(faults.helpersDown).toEqual(['b1'])
    expect([faults.isUp('b0'), faults.isUp('b1')]).toEqual([true, false])
  })

  test('only helpers whose kind is inRequestPath count as proxies', () => {
    const helperKinds = [
      { letter: 'b', name: 'load balancer', inRequestPath: true },
      { letter: 'v', name: 'monitor', hasDisk: true },
    ] as const
    const helperViews = () => [view('b0', 'dead'), view('v0', 'live')]
    expect(proxyHelpers({ topology: { helperKinds } }, { helperViews }).map(({ id }) => id)).toEqual(['b0'])
    expect(proxyHelpers({}, { helperViews })).toEqual([])
  })

  test('an impaired clock, disk or link makes a prediction uncertain', () => {
    expect(faultView(cluster, network, {}).isImpaired).toBe(false)
    expect(faultView({ ...cluster, isImpaired: true }, network, {}).isImpaired).toBe(true)
    expect(faultView(cluster, { ...network, isImpaired: true }, {}).isImpaired).toBe(true)
  })
})
