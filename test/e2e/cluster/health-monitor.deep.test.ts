import { expect, onTestFinished, test } from 'vitest'
import { type HealthEvent, HealthMonitor } from '../../../src/cluster/health/health-monitor.ts'
import { connectProbe } from '../../../src/drivers/machine/connections.ts'
import { NetworkPlan } from '../../../src/network/fault-plan.ts'
import { nodeIds, PROBE_KEY } from '../../../src/protocol/endpoint-ids.ts'
import { emptyOutput, type Machine } from '../../../src/protocol/machine.ts'
import type { MachineMode } from '../../../src/protocol/machine-mode.ts'
import type { HealthConcern, NodeView, Settings } from '../../../src/protocol/mode.ts'
import { type DiskFault, NO_DISK_FAULT } from '../../../src/runtime/process/ipc-messages.ts'
import { RunClock } from '../../../src/util/io/run-clock.ts'
import { TOY_MODE } from '../../cluster/stub-cluster.ts'
import { until } from '../../wait.ts'

/** A fake cluster for the health probe. The test controls which nodes exist, which answer, and what status they report. */
class FakeCluster {
  ids = ['n1', 'n2', 'n3']
  readonly silent = new Set<string>()
  readonly dead = new Set<string>()
  /** If true, probe requests never complete. */
  mute = false
  readonly asked: { readonly node: string; readonly key: string }[] = []
  readonly isImpaired = false
  concern: HealthConcern = { kind: 'none' }
  /** Null while the nodes read their logs. */
  status: object | null = {}

  views(): NodeView[] {
    return this.ids.map((id) => ({ id, state: this.dead.has(id) ? 'dead' : 'live', status: this.status, statusAgeMs: 0 }))
  }

  helperViews(): NodeView[] {
    return []
  }

  diskOf(): DiskFault {
    return NO_DISK_FAULT
  }

  lostDisk(): boolean {
    return false
  }

  /** Returns a fake client machine that completes each probe at once: `info` for a silent node, `ok` otherwise, and never if `mute`. */
  client(): Machine {
    let alive = false
    return {
      step: ({ inputs }) => {
        const output = emptyOutput()
        for (const input of inputs) {
          if (input.kind === 'start') alive = true
          if (input.kind !== 'control' || input.control.type !== 'invoke') continue
          const { id, key, via = '' } = input.control.operation
          expect(alive, 'a client is started before it is asked').toBe(true)
          this.asked.push({ node: via, key })
          if (this.mute) continue
          const outcome = this.silent.has(via) ? 'info' : 'ok'
          output.results.push({ id, outcome, attempts: 1 })
        }
        return output
      },
      inspect: () => null,
    }
  }
}

async function watched(
  cluster: FakeCluster,
  changes: { readonly health?: Partial<MachineMode['health']> } = {},
  options: { readonly settings: Settings } = { settings: {} },
) {
  const events: HealthEvent[] = []
  const mode: MachineMode = {
    ...TOY_MODE,
    createClient: () => cluster.client(),
    health: { ...TOY_MODE.health, ...changes.health, summarize: () => ({ leader: null, term: null, concern: cluster.concern }) },
  }
  const health = await HealthMonitor.open({
    mode,
    get settings() {
      return options.settings
    },
    clock: new RunClock(),
    cluster,
    network: new NetworkPlan(),
    sync: 'always',
    clients: () => [],
    connect: (probe) => connectProbe({ mode, seed: '1', runId: 1, connect: async () => ({}) }, probe),
    findingAfterMs: () => 200,
    onEvent: (event) => events.push(event),
  })
  onTestFinished(() => health.close())
  if (!cluster.mute && cluster.silent.size === 0) await until('healthy', () => health.observed.state === 'healthy')
  return { health, events }
}

test('a problem reported by the nodes degrades health and shows in the timeline, but is not a finding', async () => {
  const cluster = new FakeCluster()
  const { health, events } = await watched(cluster)
  cluster.concern = { kind: 'degraded', why: '12 hints wait for n3' }
  await until('degraded', () => health.observed.state === 'degraded')
  expect(health.observed.why).toBe('12 hints wait for n3')
  cluster.concern = { kind: 'none' }
  await until('healthy again', () => health.healthy)
  expect(health.timeline.all.map(({ state }) => state)).toEqual(['unhealthy', 'healthy', 'degraded', 'healthy'])
  const told = events.flatMap((event) => (event.type === 'health' ? [`${event.which} ${event.state} ${event.why}`] : [event.type]))
  expect(told).toEqual([
    'observed healthy all 3 nodes answer',
    'observed degraded 12 hints wait for n3',
    'observed healthy all 3 nodes answer',
  ])
})

test('no answer through any node is unhealthy regardless of node status, and a finding if not predicted', async () => {
  const cluster = new FakeCluster()
  const { health, events } = await watched(cluster)
  cluster.concern = { kind: 'unclear', why: 'nobody says' }
  for (const id of cluster.ids) cluster.silent.add(id)
  await until('unhealthy', () => health.observed.state === 'unhealthy')
  await until('it is found', () => events.some(({ type }) => type === 'finding'))
  cluster.silent.clear()
  await until('an unclear return is not taken for health', () => health.observed.state === 'degraded')
  expect(health.observed.why).toBe('nobody says')
})

test('a dead node counts at once, and after its restart until it answers', async () => {
  const cluster = new FakeCluster()
  const { health } = await watched(cluster)
  const stateWithDead = (...ids: string[]): string => {
    cluster.dead.clear()
    for (const id of ids) cluster.dead.add(id)
    health.evaluate()
    return health.observed.state
  }
  expect(stateWithDead('n2')).toBe('degraded')
  expect(health.answering).toEqual(['n1', 'n3'])
  expect(stateWithDead(...cluster.ids)).toBe('unhealthy')
  expect(stateWithDead()).toBe('unhealthy')
  await until('healthy again', () => health.healthy)
})

test('an outage is a finding only after the nodes have read their logs', async () => {
  const [recovering, control] = [new FakeCluster(), new FakeCluster()]
  const { health, events } = await watched(recovering)
  const ofControl = await watched(control)
  const isFinding = ({ type }: HealthEvent): boolean => type === 'finding'
  recovering.status = null
  recovering.mute = true
  await until('unhealthy', () => health.observed.state === 'unhealthy')
  control.mute = true
  await until('a later outage is found', () => ofControl.events.some(isFinding))
  expect(events.filter(isFinding)).toEqual([])
  recovering.status = {}
  await until('it is found', () => events.some(isFinding))
})

test('an outage from startup is reported once if faults explain it; a slow start is not reported', async () => {
  const silent = new FakeCluster()
  for (const id of silent.ids) silent.silent.add(id)
  const observed = ({ events }: { readonly events: readonly HealthEvent[] }) =>
    events.flatMap((event) => (event.type === 'health' && event.which === 'observed' ? [event.state] : []))
  const outage = await watched(silent, {
    health: { predict: () => ({ state: 'unhealthy', uncertain: false, spare: 0, why: 'two of three are down' }) },
  })
  const start = await watched(silent)
  await until('it is told', () => observed(outage).length > 0)
  await until('the start is a finding', () => start.events.some(({ type }) => type === 'finding'))
  expect(observed(outage)).toEqual(['unhealthy'])
  expect(observed(start)).toEqual([])
})

test('a joining node is probed and its initial silence ignored; a node that left is not reported missing', async () => {
  const cluster = new FakeCluster()
  const { health, events } = await watched(cluster)
  cluster.ids = ['n1', 'n2', 'n3', 'n4']
  await until('n4 is asked', () => cluster.asked.some(({ node }) => node === 'n4'))
  expect(health.observed).toMatchObject({ state: 'healthy' })
  cluster.silent.add('n4')
  await until('n4 is missed', () => health.observed.why === 'the lab cannot read through n4')
  cluster.ids = ['n1', 'n2', 'n3']
  await until('healthy without it', () => health.healthy)
  const before = cluster.asked.length
  await until('the others are asked on', () => cluster.asked.length > before + 4)
  expect(cluster.asked.slice(before).some(({ node }) => node === 'n4')).toBe(false)
  expect(health.observed.why).toBe('all 3 nodes answer')
  expect(events.some(({ type }) => type === 'finding')).toBe(false)
})

test('a mode can choose the probe key for each turn', async () => {
  const plain = new FakeCluster()
  await watched(plain)
  expect(new Set(plain.asked.map(({ key }) => key))).toEqual(new Set([PROBE_KEY]))
  const own = new FakeCluster()
  await watched(own, { health: { probeKey: (turn) => `\u0001${turn % 2}` } })
  await until('several were asked', () => own.asked.length > 4)
  expect(new Set(own.asked.map(({ key }) => key))).toEqual(new Set(['\u00010', '\u00011']))
})

test('a live setting change updates the probe key', async () => {
  const cluster = new FakeCluster()
  const settings = { n: '3' }
  const options = {
    get settings() {
      return { ...settings }
    },
  }
  await watched(cluster, { health: { probeKey: (_, { n }) => `of ${n}` } }, options)
  settings.n = '5'
  await until('asked by the new setting', () => cluster.asked.some(({ key }) => key === 'of 5'))
  expect(cluster.asked[0]?.key).toBe('of 3')
})

test('when many nodes fail, only a few are probed concurrently so that probing does not slow them', async () => {
  const cluster = new FakeCluster()
  cluster.ids = nodeIds(20)
  const { health } = await watched(cluster)
  for (const id of cluster.ids) cluster.silent.add(id)
  await until('unhealthy', () => health.observed.state === 'unhealthy')
  cluster.mute = true
  cluster.asked.length = 0
  await until('some are asked', () => cluster.asked.length >= 8)
  health.onFaultsChanged()
  expect(new Set(cluster.asked.map(({ node }) => node)).size).toBe(8)
})
