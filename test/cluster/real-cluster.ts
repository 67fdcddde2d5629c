/** A cluster of real Raft node processes behind the real relay. It is closed when the test ends. */

import { onTestFinished } from 'vitest'
import type { Cluster } from '../../src/cluster/cluster.ts'
import type { ClusterEvent } from '../../src/cluster/cluster-types.ts'
import { type HealthEvent, HealthMonitor, type HealthOptions } from '../../src/cluster/health/health-monitor.ts'
import type { MachineDriver } from '../../src/drivers/machine/driver.ts'
import type { OperationRequest } from '../../src/history/event-types.ts'
import { findMode } from '../../src/modes/core-modes.ts'
import { NetworkPlan } from '../../src/network/fault-plan.ts'
import type { UdpRelay } from '../../src/network/types.ts'
import { startUdpRelay } from '../../src/network/udp/relay-thread.ts'
import type { MachineMode } from '../../src/protocol/machine-mode.ts'
import type { Settings } from '../../src/protocol/mode.ts'
import { RunClock } from '../../src/util/io/run-clock.ts'
import { openClient } from '../../src/workload/client.ts'
import type { Client } from '../../src/workload/types.ts'
import { until } from '../wait.ts'
import { type MachineClusterOptions, openMachineCluster, scratchDir } from './stub-cluster.ts'

export interface Real {
  readonly mode: MachineMode
  readonly settings: Settings
  readonly clock: RunClock
  readonly relay: UdpRelay
  readonly plan: NetworkPlan
  readonly cluster: Cluster
  readonly driver: MachineDriver
  readonly events: ClusterEvent[]
  readonly runDir: string
  client(id: string): Promise<Client>
}

export const RUN_ID = 4711

export async function openReal(nodes: number, changes: Partial<MachineClusterOptions> = {}): Promise<Real> {
  const mode = findMode('raft')
  if (mode === null) throw new Error('raft is not registered')
  const settings = {
    ...Object.fromEntries(mode.settings.map(({ name, defaultValue: fallback }) => [name, fallback])),
    ...mode.presets.fast,
  }
  const clock = new RunClock()
  const relay = startUdpRelay({ seed: '7', clock: clock.shareWith('relay') })
  onTestFinished(() => relay.close())
  const events: ClusterEvent[] = []
  const runDir = scratchDir()
  const options = { mode, nodes, settings, sync: 'always' as const, seed: '7', runDir, runId: RUN_ID, clock, relay }
  const { cluster, driver } = await openMachineCluster({
    ...options,
    endpoints: ['c0'],
    onEvent: (event) => events.push(event),
    ...changes,
  })
  onTestFinished(() => cluster.close())
  const plan = new NetworkPlan()
  for (const id of cluster.ids) plan.addEndpoint(id)
  return {
    mode,
    settings,
    clock,
    relay,
    plan,
    cluster,
    driver,
    events,
    runDir,
    client: async (id) => {
      const client = await openClient({ id, settings, nodes: cluster.ids, clock, connect: (options) => driver.connect(options) })
      onTestFinished(() => client.close())
      return client
    },
  }
}

export function put(key: string, value: string, timeoutMs = 10_000): OperationRequest {
  return { f: 'put', key, value, timeoutMs }
}

export function get(key: string, timeoutMs = 10_000): OperationRequest {
  return { f: 'get', key, value: null, timeoutMs }
}

/** Waits until the nodes' statuses show a leader. */
export async function leading({ mode, cluster }: Real): Promise<{ readonly leader: string; readonly term: number }> {
  let found: { readonly leader: string; readonly term: number } | null = null
  await until('somebody leads', () => {
    const { leader, term } = mode.health.summarize(cluster.views())
    found = leader === null || term === null ? null : { leader, term }
    return found !== null
  })
  if (found === null) throw new Error('nobody leads')
  return found
}

/** Starts the lab's health monitor on the cluster and collects its events in `events`. */
export async function watch(real: Real, events: HealthEvent[], changes: Partial<HealthOptions> = {}): Promise<HealthMonitor> {
  const { mode, settings, clock, cluster, plan } = real
  const health = await HealthMonitor.open({
    mode,
    settings,
    clock,
    cluster,
    network: plan,
    sync: 'always',
    clients: () => [],
    connect: (options) => real.driver.connectProbe(options),
    onEvent: (event) => events.push(event),
    ...changes,
  })
  onTestFinished(() => health.close())
  return health
}
