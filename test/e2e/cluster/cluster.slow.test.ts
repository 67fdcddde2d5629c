import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Cluster } from '../../../src/cluster/cluster.ts'
import { EnvironmentFailure, NodeDidNotStart } from '../../../src/util/io/environment-errors.ts'
import { processStat } from '../../../src/util/io/procfs.ts'
import { isAlive } from '../../cluster/is-alive.ts'
import { fakeRelay, livesOf, openToy, scratchDir, TOY_MODE } from '../../cluster/stub-cluster.ts'
import { until } from '../../wait.ts'

interface ToyStatus {
  readonly lives: number
  readonly config: {
    readonly incarnation: number
    readonly lostDisk: boolean
    readonly bug: string
    readonly clock: unknown
    readonly settings: unknown
  }
  readonly commands: readonly string[]
  readonly siblings: readonly number[]
  readonly addresses: Readonly<Record<string, number>>
}

async function ask(cluster: Cluster, id: string): Promise<ToyStatus> {
  return (await cluster.inspect(id, { what: 'status' }, 5_000)) as ToyStatus
}

test('every node is bound, attached to the network and given all addresses before any may send', async () => {
  const { cluster, relay } = await openToy(3, { endpoints: ['c0'] })
  expect(cluster.views().map(({ id, state }) => `${id} ${state}`)).toEqual(['n1 live', 'n2 live', 'n3 live'])
  expect([...relay.attached.keys()].sort()).toEqual(['n1', 'n2', 'n3'])
  for (const id of cluster.ids) {
    const status = await ask(cluster, id)
    expect(status.commands[0]).toBe('go')
    expect(Object.keys(status.addresses).sort()).toEqual(['c0', 'n1', 'n2', 'n3'])
  }
  expect(cluster.start.readyMs).toBeGreaterThanOrEqual(cluster.start.boundMs)
})

test('a cluster larger than the startup concurrency limit starts fully and shares all addresses', async () => {
  const { cluster } = await openToy(20)
  expect(cluster.views().every(({ state }) => state === 'live')).toBe(true)
  expect(Object.keys((await ask(cluster, 'n1')).addresses)).toHaveLength(20)
})

test('a node reports its status, and the status age grows while it sleeps', async () => {
  const { cluster } = await openToy(1)
  await until('a status came', () => cluster.views()[0]?.status !== null)
  expect(cluster.views()[0]?.status).toEqual({ lives: 1 })
  await cluster.sleep(['n1'])
  const before = cluster.views()[0]?.statusAgeMs ?? 0
  await until('it is older', () => (cluster.views()[0]?.statusAgeMs ?? 0) > before + 150)
  expect(cluster.hostStatus('n1')?.rssBytes).toBe(1)
})

test('kill detaches the node from the network; restart keeps the disk and increments the incarnation', async () => {
  const { cluster, relay, events, dir } = await openToy(3)
  const [victim] = [cluster.pids().get('n2') ?? 0]
  await cluster.kill(['n2'])
  expect(isAlive(victim)).toBe(false)
  expect(cluster.views()[1]).toMatchObject({ state: 'dead', status: null })
  expect(relay.attached.has('n2')).toBe(false)
  await cluster.restart(['n2'])
  expect(livesOf(dir, 'n2')).toBe(2)
  expect((await ask(cluster, 'n2')).config).toMatchObject({ incarnation: 2, lostDisk: false })
  expect(relay.attached.has('n2')).toBe(true)
  expect(events).toEqual([])
})

test('restart of a live or sleeping node kills it first', async () => {
  const { cluster, dir } = await openToy(2)
  const before = cluster.pids()
  await cluster.sleep(['n2'])
  await cluster.restart(['n1', 'n2'])
  for (const pid of before.values()) expect(isAlive(pid)).toBe(false)
  expect([livesOf(dir, 'n1'), livesOf(dir, 'n2')]).toEqual([2, 2])
  expect(cluster.views().map(({ state }) => state)).toEqual(['live', 'live'])
})

test('commands on one node are serialized', async () => {
  const { cluster } = await openToy(1)
  const pid = cluster.pids().get('n1') ?? 0
  await Promise.all([cluster.kill(['n1']), cluster.restart(['n1']), cluster.restart(['n1']), cluster.kill(['n1']), cluster.restart(['n1'])])
  expect(isAlive(pid)).toBe(false)
  expect((await ask(cluster, 'n1')).config.incarnation).toBe(4)
  expect(cluster.pids().size).toBe(1)
})

test.runIf(process.platform === 'linux')("a node's process is stopped by the time sleep resolves, and resumes after wake", async () => {
  const { cluster } = await openToy(2)
  const pid = cluster.pids().get('n1') ?? 0
  await cluster.sleep(['n1'])
  expect(processStat(pid)?.state).toBe('T')
  expect(cluster.views()[0]?.state).toBe('asleep')
  expect(await cluster.inspect('n1', { what: 'status' })).toBeNull()
  await cluster.wake(['n1'])
  expect((await ask(cluster, 'n1')).lives).toBe(1)
  expect(processStat(pid)?.state).not.toBe('T')
})

test('commands to a sleeping node are queued, keeping only the latest of each kind', async () => {
  const { cluster } = await openToy(1)
  await cluster.sleep(['n1'])
  const before = 'go,clock,disk,siblings'
  for (let i = 1; i <= 500; i++) {
    cluster.setClock(['n1'], { skewMs: i, drift: 0 })
    cluster.set('a', `${i}`)
    cluster.set('b', `${i}`)
  }
  await cluster.wake(['n1'])
  expect((await ask(cluster, 'n1')).commands.join()).toBe(`${before},clock,control,control`)
})

test('clock faults, disk faults and settings survive a restart', async () => {
  const { cluster } = await openToy(1)
  cluster.setClock(['n1'], { skewMs: 60_000, drift: 0.01 })
  cluster.setDisk(['n1'], { slowMs: 5, full: false, fail: false })
  cluster.set('a', '1')
  await cluster.restart(['n1'])
  expect((await ask(cluster, 'n1')).config).toMatchObject({
    clock: { skewMs: 60_000, drift: 0.01 },
    disk: { slowMs: 5, full: false, fail: false },
    settings: { a: '1' },
  })
})

test('wipe empties the disk and sets lostDisk for later incarnations, except with as=amnesiac', async () => {
  const { cluster, dir } = await openToy(2)
  await cluster.wipe(['n1'])
  await cluster.wipe(['n2'], { amnesiac: true })
  expect(cluster.views().map(({ state }) => state)).toEqual(['dead', 'dead'])
  expect(existsSync(join(dir, 'data', 'n1', 'lives'))).toBe(false)
  await cluster.restart(['n1', 'n2'])
  expect((await ask(cluster, 'n1')).config).toMatchObject({ lostDisk: true, incarnation: 2 })
  expect((await ask(cluster, 'n2')).config).toMatchObject({ lostDisk: false, incarnation: 2 })
  await cluster.restart(['n1'])
  expect((await ask(cluster, 'n1')).config).toMatchObject({ lostDisk: true, incarnation: 3 })
  expect(cluster.lostDisk('n1')).toBe(true)
})

test('a node whose data folder was deleted starts with lostDisk set', async () => {
  const { cluster, dir } = await openToy(2)
  await cluster.kill(['n1', 'n2'])
  rmSync(join(dir, 'data', 'n1'), { recursive: true })
  await cluster.restart(['n1', 'n2'])
  expect((await ask(cluster, 'n1')).config).toMatchObject({ lostDisk: true, incarnation: 2 })
  expect((await ask(cluster, 'n2')).config).toMatchObject({ lostDisk: false, incarnation: 2 })
  expect(cluster.lostDisk('n1')).toBe(true)
})

test('a power cut kills exactly the targeted nodes', async () => {
  const { cluster } = await openToy(3)
  const pids = cluster.pids()
  const losses = await cluster.powerCut(['n1', 'n3'], 'torn')
  expect(losses.map(({ node }) => node)).toEqual(['n1', 'n3'])
  expect([...pids].map(([id, pid]) => `${id} ${isAlive(pid)}`)).toEqual(['n1 false', 'n2 true', 'n3 false'])
})

test('a crashed node is shown as dead with its error, and is detached from the network', async () => {
  const { cluster, events, relay } = await openToy(2)
  cluster.set('x', 'crash')
  await until('both are dead', () => events.length === 2)
  expect(events.map((e) => e.type === 'exit' && `${e.node} ${e.reason}`).sort()).toEqual(['n1 crashed', 'n2 crashed'])
  expect(cluster.lastExit('n1')?.why).toBe('exit code 1: TypeError: the toy broke')
  expect(cluster.stderr('n1')).toContain('TypeError: the toy broke')
  expect(relay.attached.size).toBe(0)
})

test('a node that halts at startup reports the reason, and the restart fails', async () => {
  const { cluster, events, dir } = await openToy(1)
  await cluster.kill(['n1'])
  writeFileSync(join(dir, 'data', 'n1', 'order'), 'halt')
  const refusal = cluster.restart(['n1'])
  await expect(refusal).rejects.toThrow(NodeDidNotStart)
  await expect(refusal).rejects.toThrow('n1 did not start: the toy found damage')
  expect(cluster.views()[0]?.state).toBe('dead')
  expect(events.map((e) => e.type === 'exit' && e.reason)).toEqual(['halted'])
})

test('state machine events reach the lab tagged with their node', async () => {
  const { cluster, events } = await openToy(1)
  cluster.set('x', 'event')
  await until('it came', () => events.length === 1)
  expect(events[0]).toMatchObject({ type: 'node', node: 'n1', event: { type: 'toy' } })
})

test('a bug can be enabled on a subset of nodes', async () => {
  const { cluster } = await openToy(2, { bug: 'double-vote', bugNodes: ['n2'] })
  expect((await ask(cluster, 'n1')).config.bug).toBe('none')
  expect((await ask(cluster, 'n2')).config.bug).toBe('double-vote')
})

test('connect resolves once the live nodes know the client, even with one node asleep and one dead', async () => {
  const { cluster, driver, relay } = await openToy(4)
  await cluster.sleep(['n2'])
  await cluster.kill(['n3'])
  const addresses = await driver.attachClient('c1', 12_345)
  expect(relay.attached.get('c1')).toBe(12_345)
  for (const id of ['n1', 'n4']) expect((await ask(cluster, id)).addresses).toEqual(addresses)
  await cluster.wake(['n2'])
  await cluster.restart(['n3'])
  for (const id of ['n2', 'n3']) expect((await ask(cluster, id)).addresses).toEqual(addresses)
})

test('every node knows the pids of the other live nodes, including after restarts', async () => {
  const { cluster } = await openToy(3)
  await cluster.restart(['n2'])
  await cluster.kill(['n3'])
  const pids = cluster.pids()
  expect((await ask(cluster, 'n1')).siblings).toEqual([pids.get('n2')])
  expect((await ask(cluster, 'n2')).siblings).toEqual([pids.get('n1')])
})

test('close kills all nodes, including sleeping and busy ones', async () => {
  const { cluster } = await openToy(3)
  const pids = [...cluster.pids().values()]
  await cluster.sleep(['n1'])
  cluster.set('n2', 'busy')
  await cluster.close()
  expect(pids.filter(isAlive)).toEqual([])
})

test('two clusters in one process are independent', async () => {
  const one = await openToy(2)
  const two = await openToy(2)
  await one.cluster.kill(['n1'])
  await one.cluster.close()
  expect(two.cluster.views().map(({ state }) => state)).toEqual(['live', 'live'])
  expect((await ask(two.cluster, 'n1')).lives).toBe(1)
})

test('a missing node executable is an EnvironmentFailure', async () => {
  await expect(openToy(2, { command: ['/nowhere/node'] })).rejects.toThrow(EnvironmentFailure)
})

test('a node that cannot start makes cluster startup fail with its error', async () => {
  const dir = scratchDir()
  const first = await openToy(2, { runDir: dir })
  await first.cluster.close()
  writeFileSync(join(dir, 'data', 'n2', 'order'), 'crash')
  await expect(openToy(2, { runDir: dir })).rejects.toThrow('n2 did not start: exit code 1: TypeError: the toy broke')
})

test('an unwritable run folder is an EnvironmentFailure', async () => {
  const file = join(scratchDir(), 'a-file')
  writeFileSync(file, '')
  const opening = openToy(1, { runDir: join(file, 'run') })
  await expect(opening).rejects.toThrow(EnvironmentFailure)
  await expect(opening).rejects.toMatchObject({ code: 'environment' })
})

test('a port that cannot be attached to the network makes cluster startup fail', async () => {
  const relay = fakeRelay()
  const refusing = { ...relay, attach: () => Promise.reject(new Error('EMFILE')) }
  const dir = scratchDir()
  await expect(openToy(2, { relay: refusing, runDir: dir })).rejects.toThrow(/cannot put n\d on the network: EMFILE/)
})

test('a spawn failure before the network is ready fails startup without an unhandled rejection', async () => {
  const unhandled: unknown[] = []
  const onUnhandled = (error: unknown): void => void unhandled.push(error)
  process.on('unhandledRejection', onUnhandled)
  onTestFinished(() => void process.off('unhandledRejection', onUnhandled))
  const relay = fakeRelay()
  const slow = {
    ...relay,
    open: async (id: string) => {
      await until('the launches failed', () => relay.calls.filter((call) => call.startsWith('detach')).length === 2)
      return relay.open(id)
    },
  }
  await expect(openToy(2, { relay: slow, command: ['/nowhere/node'] })).rejects.toThrow(EnvironmentFailure)
  expect(unhandled).toEqual([])
})

test('an address that cannot be opened while nodes are queued fails startup after all nodes are detached', async () => {
  const relay = fakeRelay()
  const refusing = { ...relay, open: (id: string) => (id === 'c0' ? Promise.reject(new Error('EMFILE')) : relay.open(id)) }
  await expect(openToy(20, { relay: refusing, endpoints: ['c0'] })).rejects.toThrow('cannot open an address for c0: EMFILE')
  expect(relay.calls.filter((call) => call.startsWith('detach'))).toHaveLength(20)
})

test('a single exit handler kills the nodes of all clusters in the process', async () => {
  const before = process.listenerCount('exit')
  const one = await openToy(1)
  const two = await openToy(1)
  expect(process.listenerCount('exit')).toBe(before + 1)
  const pids = [...one.cluster.pids().values(), ...two.cluster.pids().values()]
  await one.cluster.sleep(['n1'])
  one.cluster.killAllNow()
  two.cluster.killAllNow()
  await until('both are dead', () => pids.every((pid) => !isAlive(pid)))
  await one.cluster.close()
  expect(process.listenerCount('exit')).toBe(before + 1)
  await two.cluster.close()
  expect(process.listenerCount('exit')).toBe(before)
})

test('an added node knows the initial members but is not one; all learn of it, a sleeping node on wake', async () => {
  const { cluster, driver, relay } = await openToy(3, { endpoints: ['c0'] })
  const heard: string[][] = []
  await driver.attachClient('c1', 1, (addresses) => heard.push(Object.keys(addresses).sort()))
  await cluster.sleep(['n3'])
  await cluster.add('n4')
  expect(cluster.ids).toEqual(['n1', 'n2', 'n3', 'n4'])
  expect(relay.attached.has('n4')).toBe(true)
  const born = await ask(cluster, 'n4')
  expect(born.config).toMatchObject({ incarnation: 1, role: 'node', members: ['n1', 'n2', 'n3'] })
  expect(Object.keys(born.addresses).sort()).toEqual(['c0', 'c1', 'n1', 'n2', 'n3', 'n4'])
  expect(Object.keys((await ask(cluster, 'n1')).addresses)).toContain('n4')
  expect((await ask(cluster, 'n1')).siblings).toContain(cluster.pids().get('n4'))
  expect(heard.at(-1)).toContain('n4')
  await cluster.wake(['n3'])
  expect(Object.keys((await ask(cluster, 'n3')).addresses)).toContain('n4')
  await cluster.restart(['n1', 'n4'])
  for (const id of ['n1', 'n4']) expect((await ask(cluster, id)).config).toMatchObject({ incarnation: 2, members: ['n1', 'n2', 'n3'] })
  await expect(cluster.add('n2')).rejects.toThrow('n2 is already in this cluster')
})

test('a retired node leaves all views, keeps its folder, and reuses it when it rejoins', async () => {
  const { cluster, relay, dir, events } = await openToy(3)
  const pid = cluster.pids().get('n2') ?? 0
  cluster.setDisk(['n2'], { slowMs: 5, full: false, fail: false })
  await cluster.retire('n2')
  expect(isAlive(pid)).toBe(false)
  expect(cluster.ids).toEqual(['n1', 'n3'])
  expect(cluster.views().map(({ id }) => id)).toEqual(['n1', 'n3'])
  expect([cluster.isImpaired, relay.attached.has('n2'), cluster.pids().has('n2')]).toEqual([false, false, false])
  const left = await ask(cluster, 'n1')
  expect([Object.keys(left.addresses).sort(), left.siblings]).toEqual([['n1', 'n3'], [cluster.pids().get('n3')]])
  await expect(cluster.restart(['n2'])).rejects.toThrow('no node n2')
  await expect(cluster.retire('n2')).rejects.toThrow('no node n2')
  expect(livesOf(dir, 'n2')).toBe(1)
  await cluster.add('n2')
  expect(cluster.ids).toEqual(['n1', 'n2', 'n3'])
  expect(livesOf(dir, 'n2')).toBe(2)
  expect((await ask(cluster, 'n2')).config).toMatchObject({ incarnation: 2, members: ['n1', 'n3'], disk: { slowMs: 0 } })
  expect(events).toEqual([])
})

test("a restart queued behind a node's retirement is rejected; the last node cannot be retired", async () => {
  const { cluster } = await openToy(2)
  const [retired, restarted] = await Promise.allSettled([cluster.retire('n2'), cluster.restart(['n2'])])
  expect([retired.status, restarted.status]).toEqual(['fulfilled', 'rejected'])
  expect([...cluster.pids().keys()]).toEqual(['n1'])
  await expect(cluster.retire('n1')).rejects.toThrow('n1 cannot be removed, because it is the last node')
  expect(cluster.views()[0]?.state).toBe('live')
})

test('a failed add leaves the cluster unchanged', async () => {
  const dir = scratchDir()
  mkdirSync(join(dir, 'data', 'n3'), { recursive: true })
  writeFileSync(join(dir, 'data', 'n3', 'order'), 'crash')
  const { cluster } = await openToy(2, { runDir: dir })
  await expect(cluster.add('n3')).rejects.toThrow(NodeDidNotStart)
  expect(cluster.ids).toEqual(['n1', 'n2'])
  expect(Object.keys((await ask(cluster, 'n1')).addresses).sort()).toEqual(['n1', 'n2'])
})

test('helpers are supervised like nodes, but are absent from node views and have no disk', async () => {
  const mode = { ...TOY_MODE, createHelper: TOY_MODE.createClient, topology: { ...TOY_MODE.topology, helpers: () => ['b0'] } }
  const { cluster, dir, events } = await openToy(2, { mode, bug: 'broken' })
  expect([cluster.ids, cluster.helperIds]).toEqual([['n1', 'n2'], ['b0']])
  expect(cluster.views().map(({ id }) => id)).toEqual(['n1', 'n2'])
  expect(cluster.helperViews()).toMatchObject([{ id: 'b0', state: 'live' }])
  const status = await ask(cluster, 'b0')
  expect(status.config).toMatchObject({ role: 'helper', dataDir: null, members: ['n1', 'n2'] })
  expect(Object.keys(status.addresses).sort()).toEqual(['b0', 'n1', 'n2'])
  expect((await ask(cluster, 'n1')).siblings).toContain(cluster.pids().get('b0'))
  await cluster.sleep(['b0'])
  expect(cluster.helperViews()[0]?.state).toBe('asleep')
  await cluster.wake(['b0'])
  await cluster.kill(['b0'])
  expect(cluster.helperViews()[0]?.state).toBe('dead')
  await cluster.restart(['b0'])
  expect((await ask(cluster, 'b0')).config.incarnation).toBe(2)
  expect(await cluster.powerCut(['b0', 'n1'])).toMatchObject([{ node: 'b0', lostBytes: 0 }, { node: 'n1' }])
  await cluster.restart(['b0', 'n1'])
  await cluster.wipe(['b0'])
  expect([cluster.lostDisk('b0'), existsSync(join(dir, 'data', 'b0'))]).toEqual([false, false])
  await expect(cluster.retire('b0')).rejects.toThrow('b0 is not a node')
  expect(events).toEqual([])
})
