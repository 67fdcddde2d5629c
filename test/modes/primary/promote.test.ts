/**
 * Tests that the answers of `promote` are true, and that its refusals and the dead ends reported by `recover` name a command that helps.
 */
import { expect, test } from 'vitest'
import { deadEnd } from '../../../src/modes/primary/view.ts'
import { controllerDeadEnd } from '../../../src/protocol/controller-majority-loss.ts'
import type { NodeView } from '../../../src/protocol/mode.ts'
import { Cluster } from './simulated-cluster.ts'

function written(settings: Readonly<Record<string, string>> = {}): Cluster {
  const cluster = new Cluster({ settings })
  cluster.sendAndWait('c1', 'put', 'city', 'Oslo')
  cluster.untilWhole(2)
  return cluster
}

function wipe(cluster: Cluster, ...ids: string[]): void {
  for (const id of ids) {
    cluster.kill(id)
    cluster.world.wipe(cluster.process(id))
    cluster.restart(id)
  }
}

function monitors({ world }: Cluster): readonly NodeView[] {
  return world.helpers.map((one) => ({ id: one.id, state: 'live', status: one.inspect({ what: 'status' }), statusAgeMs: 0 }))
}

const without = (...wiped: string[]) => ({ members: ['n1', 'n2', 'n3'], isUp: (id: string) => !wiped.includes(id) })

test('failover=manual: promoting a wiped primary is refused, and the suggested server takes over', () => {
  const cluster = written({ failover: 'manual' })
  wipe(cluster, 'n1')
  expect(cluster.sendAndWait('c2', 'promote', 'n1')).toMatchObject({
    outcome: 'fail',
    why: 'n1 lost its disk; n2 has the data. To make it the primary, type: promote n2',
  })
  expect(deadEnd(without('n1'), monitors(cluster))?.remedy).toBe('promote n2')
  expect(deadEnd(without('n1'), monitors(cluster))?.why).toMatch(/: promote n2$/)
  // No advice is given while n2 is down too: it might have been wiped without the monitor knowing yet.
  expect(deadEnd(without('n1', 'n2'), monitors(cluster))).toBe(null)
  expect(cluster.sendAndWait('c2', 'promote', 'n2').outcome).toBe('ok')
  expect(deadEnd(without(), monitors(cluster))).toBe(null)
  expect(cluster.get('city')).toBe('Oslo')
})

test('failover=auto: a wiped primary is promoted once it has caught up', () => {
  const cluster = written()
  wipe(cluster, 'n1')
  expect(cluster.sendAndWait('c2', 'promote', 'n1').outcome).toBe('ok')
  expect(cluster.get('city', { via: 'n1', timeoutMs: 50 })).toBe('Oslo')
})

test('a primary that has just died is not reported as the primary', () => {
  const cluster = written({ failover: 'manual' })
  cluster.kill('n1')
  const why = 'n1 does not answer. To bring it back, type: recover, or promote n2'
  expect(cluster.sendAndWait('c2', 'promote', 'n1')).toMatchObject({ outcome: 'fail', code: 'refused', why })
})

test('promote waits for a server that is still starting', () => {
  const cluster = written()
  cluster.kill('n1')
  cluster.primary()
  const asked = cluster.send('c2', 'promote', 'n1')
  cluster.wait(500)
  cluster.restart('n1')
  cluster.until('promote is answered', () => cluster.hasResult(asked))
  expect(cluster.resultOf(asked)?.outcome).toBe('ok')
  expect(cluster.primary()).toBe('n1')
})

test('if only stale copies are left, following the advice to wipe the monitor brings them back into service', () => {
  const cluster = written()
  cluster.cut(['n2', 'n3'], ['n1', 'v0'])
  cluster.untilWhole(0)
  cluster.kill('n1')
  cluster.world.network.heal()
  expect(cluster.sendAndWait('c2', 'promote', 'n2').why).toMatch(/^n2 may lack acknowledged writes; the data are on n1, .*: try "recover"$/)
  cluster.restart('n1')
  wipe(cluster, 'n1')
  expect(cluster.sendAndWait('c2', 'promote', 'n2').why).toMatch(/^n1 lost the disk, and n2 n3 may lack .*: wipe v0, then recover$/)
  wipe(cluster, 'v0')
  expect(cluster.get('city')).toBe('Oslo')
})

test('if every disk is lost, promote says that only reset helps', () => {
  const cluster = written()
  wipe(cluster, 'n1', 'n2', 'n3')
  expect(cluster.sendAndWait('c2', 'promote', 'n2').why).toMatch(/Type "reset"/)
})

test('promote fails and says why when the monitor is down', () => {
  const cluster = written()
  cluster.kill('v0')
  expect(cluster.sendAndWait('c2', 'promote', 'n2', null, { timeoutMs: 500 })).toMatchObject({
    outcome: 'fail',
    why: 'the monitor does not answer: try recover',
  })
})

test('wiping two of three monitors is reported as a dead end, and wiping the third resolves it', () => {
  const cluster = written({ controller: 'raft' })
  wipe(cluster, 'v0', 'v1')
  cluster.wait(2_500)
  expect(controllerDeadEnd(monitors(cluster))?.why).toMatch(/^v0 v1 lost the disk .* "wipe v2", then "recover"$/)
  expect(cluster.sendAndWait('c2', 'promote', 'n2', null, { timeoutMs: 500 }).why).toBe(
    'too few monitors answer to form a majority: try recover',
  )
  wipe(cluster, 'v2')
  cluster.wait(1)
  expect(controllerDeadEnd(monitors(cluster))).toBe(null)
  expect(cluster.get('city')).toBe('Oslo')
})
