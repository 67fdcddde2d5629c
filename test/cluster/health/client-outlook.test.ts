import { describe, expect, test } from 'vitest'
import { type ClientOutlook, clientOutlookOf } from '../../../src/cluster/health/client-outlook.ts'
import { dynamo } from '../../../src/modes/dynamo/mode.ts'
import { jobs } from '../../../src/modes/jobs/mode.ts'
import { primary } from '../../../src/modes/primary/mode.ts'
import { raft } from '../../../src/modes/raft/mode.ts'
import { NetworkPlan } from '../../../src/network/fault-plan.ts'
import type { Mode } from '../../../src/protocol/mode.ts'

const NODES = ['n1', 'n2', 'n3']

function outlookAfter(mode: Mode, inject: (network: NetworkPlan) => void, clients = ['c0']): ClientOutlook {
  const network = new NetworkPlan()
  for (const id of [...NODES, ...clients]) network.addEndpoint(id)
  inject(network)
  const cluster = {
    ids: NODES,
    views: () => NODES.map((id) => ({ id, state: 'live' as const, status: null, statusAgeMs: 0 })),
    helperViews: () => [],
    lostDisk: () => false,
    diskOf: () => ({ full: false, fail: false, slowMs: 0 }),
    isImpaired: false,
  }
  return clientOutlookOf({ mode, cluster, network, clients, settings: {}, sync: 'always' })
}

describe.each([raft, dynamo])('links that deliver almost nothing, in $name mode', (mode) => {
  test.each([{ loss: 1 }, { corrupt: 1 }, { loss: 0.95 }, { rate: 1 }])('%j counts like a cut', (rules) => {
    expect(outlookAfter(mode, (network) => network.link(NODES, NODES, false, rules)).predicted.state).toBe('unhealthy')
    expect(outlookAfter(mode, (network) => network.link(['n3'], NODES, true, rules)).predicted.state).toBe('degraded')
  })

  test('moderate loss only makes the prediction uncertain', () => {
    const { predicted } = outlookAfter(mode, (network) => network.link(NODES, NODES, false, { loss: 0.3 }))
    expect(predicted).toMatchObject({ state: 'healthy', uncertain: true })
  })
})

test.each([
  [raft, ['n2'], ['n3'], true],
  [dynamo, ['n2'], ['n3'], true],
  [jobs, ['n2'], ['n3'], false],
  [primary, ['n2'], ['n3'], false],
  [raft, ['c0'], ['n3'], false],
])('a cut is a failure only if the processes need the link (%#)', (mode, from, to, isFailure) => {
  expect(outlookAfter(mode, (network) => network.link(from, to, false, { loss: 1 })).failure !== null).toBe(isFailure)
})
