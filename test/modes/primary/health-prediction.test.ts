/** Tests the prediction of a failover in primary mode. */
import { expect, test } from 'vitest'
import { predictPrimaryHealth } from '../../../src/modes/primary/health-prediction.ts'
import { primary } from '../../../src/modes/primary/mode.ts'
import { defaultSettings } from '../../../src/sim/runner/scenario.ts'

function predict({ monitor = {}, settings = {}, dead = '', cut = '' }) {
  const map = { epoch: 3, primary: 'n1', life: 1, backups: ['n2'], others: ['n3'] }
  const live = (id: string, status: object) => ({ id, state: 'live' as const, status, statusAgeMs: 0 })
  const isLinked = (a: string, b: string) => [a, b].sort().join(' ') !== cut
  return predictPrimaryHealth({
    members: ['n1', 'n2', 'n3'],
    settings: { ...defaultSettings(primary), ...settings },
    nodes: [live('n2', { role: 'backup', settled: 0, map })],
    helpers: [live('v0', { role: 'monitor', waitsFor: null, epoch: 3, whole: ['n1', 'n2'], ...monitor })],
    helpersDown: [],
    isUp: (id) => id !== dead,
    isOpen: isLinked,
    isLinked,
    isImpaired: false,
  })
}

const withDeadPrimary = (inSync: string[]) => predict({ dead: 'n1', monitor: { whole: inSync } })

test('a backup in the in-sync set takes over', () => {
  expect(withDeadPrimary(['n1', 'n2'])).toMatchObject({ state: 'degraded', uncertain: false })
})

test('a backup that has not caught up does not', () => {
  expect(withDeadPrimary(['n1'])).toMatchObject({ state: 'unhealthy', why: 'n1 cannot serve, and no backup has caught up' })
})

test('a wiped monitor that cannot hear every server lets the lease end', () => {
  expect(predict({ cut: 'n3 v0' }).state).toBe('degraded')
  expect(predict({ cut: 'n3 v0', monitor: { epoch: 0 } }).state).toBe('unhealthy')
  expect(predict({ monitor: { epoch: 0 } }).state).toBe('healthy')
})

test('a link to only some of three monitors makes the prediction uncertain', () => {
  const settings = { controller: 'raft' }
  expect([predict({ settings }).uncertain, predict({ settings, cut: 'n1 v2' }).uncertain]).toEqual([false, true])
})
