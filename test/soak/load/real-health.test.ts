import { expect, test } from 'vitest'
import type { HealthEvent } from '../../../src/cluster/health/health-monitor.ts'
import { OPEN_LINK } from '../../../src/network/types.ts'
import { leading, openReal, watch } from '../../cluster/real-cluster.ts'
import { until } from '../../wait.ts'

test('observed health tracks one crash, two crashes and a restart, and predicted health agrees', async () => {
  const real = await openReal(3)
  const { cluster } = real
  const events: HealthEvent[] = []
  const health = await watch(real, events)
  await until('healthy', () => health.observed.state === 'healthy')
  // Wait for a second round of probe answers. Otherwise the healthy period could end as soon as it began and have zero length.
  health.onFaultsChanged()
  await until('healthy still', () => health.healthy)
  expect(health.predicted).toMatchObject({ state: 'healthy', uncertain: false })
  await cluster.kill(['n1'])
  expect(health.predicted.state).toBe('degraded')
  await until('degraded', () => health.observed.state === 'degraded')
  await cluster.sleep(['n2'])
  await until('unhealthy', () => health.observed.state === 'unhealthy')
  expect(health.predicted.state).toBe('unhealthy')
  await cluster.wake(['n2'])
  await cluster.restart(['n1'])
  health.onFaultsChanged()
  await until('healthy again', () => health.healthy)
  expect(health.timeline.all.map(({ state }) => state).filter((state) => state !== 'degraded')).toEqual([
    'unhealthy',
    'healthy',
    'unhealthy',
    'healthy',
  ])
  expect(events.some(({ type }) => type === 'finding' || type === 'probe-failed')).toBe(false)
})

test('health never turns unhealthy during the election after a leader crash', async () => {
  const real = await openReal(3)
  const { cluster } = real
  const events: HealthEvent[] = []
  const health = await watch(real, events)
  await until('healthy', () => health.observed.state === 'healthy')
  const told = events.length
  const { leader } = await leading(real)
  await cluster.kill([leader])
  await until('another leads and misses it', () => health.observed.state === 'degraded')
  await cluster.restart([leader])
  await until('healthy again', () => health.observed.state === 'healthy')
  const observed = events.slice(told).flatMap((e) => (e.type === 'health' && e.which === 'observed' ? [e.state] : []))
  expect(observed).not.toContain('unhealthy')
})

test('observed unhealthy state that contradicts the prediction is a finding', async () => {
  const real = await openReal(3)
  const events: HealthEvent[] = []
  const { cluster, relay } = real
  const health = await watch(real, events, { findingAfterMs: () => 300 })
  await until('healthy', () => health.observed.state === 'healthy')
  // Cut the links directly in the relay, bypassing the fault plan. The health prediction is then wrong, which must be reported.
  const rules = { ...OPEN_LINK, cut: true }
  await relay.apply(cluster.ids.flatMap((from) => cluster.ids.filter((to) => to !== from).map((to) => ({ from, to, rules }))))
  await until('it is found', () => events.some((event) => event.type === 'finding' && /the cluster should be healthy/.test(event.text)))
})
