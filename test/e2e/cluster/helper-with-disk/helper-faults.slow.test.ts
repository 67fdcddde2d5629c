/** Tests a helper process that has a disk: every node fault can be applied to it, and it recovers what it stored. */
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Cluster } from '../../../../src/cluster/cluster.ts'
import { readIncarnationRecords } from '../../../../src/cluster/incarnation-record.ts'
import type { MachineMode } from '../../../../src/protocol/machine-mode.ts'
import { type MonitorStatus, monitored } from '../../../cluster/helper-with-disk/mode.ts'
import { monitoredCommand } from '../../../cluster/helper-with-disk/node-command.ts'
import { openReal, watch } from '../../../cluster/real-cluster.ts'
import { until } from '../../../wait.ts'

const command = monitoredCommand()

/** Waits until the helper has recovered from its disk, and returns its status. */
async function ask(cluster: Cluster, id = 'v0'): Promise<MonitorStatus> {
  let status: MonitorStatus | null = null
  await until('it has begun', async () => {
    status = (await cluster.inspect(id, { what: 'status' }, 5_000)) as MonitorStatus | null
    return status !== null && status.incarnation > 0
  })
  if (status === null) throw new Error(`${id} does not answer`)
  return status
}

/** Increments the helper's counter and waits until the new count is durable. */
async function count(cluster: Cluster): Promise<void> {
  const { counted } = await ask(cluster)
  cluster.set('tally', '1')
  await until('it has counted', async () => (await ask(cluster)).counted > counted)
}

test("a helper's stored state survives kill, power cut and restart, but not a wipe", async () => {
  const { cluster, runDir } = await openReal(1, { mode: monitored, command })
  await count(cluster)
  await count(cluster)
  await cluster.refresh('v0')
  await cluster.kill(['v0'])
  expect(cluster.helperViews()).toMatchObject([{ id: 'v0', state: 'dead', lastStatus: { counted: 2 } }])
  await cluster.restart(['v0'])
  expect(await ask(cluster)).toEqual({ counted: 2, lostDisk: false, incarnation: 2 })
  await count(cluster)
  const [loss] = await cluster.powerCut(['v0'])
  expect(loss).toMatchObject({ node: 'v0', lostBytes: 0 })
  expect(loss?.writtenBytes).toBeGreaterThan(0)
  await cluster.restart(['v0'])
  expect(await ask(cluster)).toEqual({ counted: 3, lostDisk: false, incarnation: 3 })
  await cluster.wipe(['v0'])
  expect(cluster.lostDisk('v0')).toBe(true)
  await cluster.restart(['v0'])
  expect(await ask(cluster)).toEqual({ counted: 0, lostDisk: true, incarnation: 4 })
  expect(readIncarnationRecords(runDir).get('v0')).toMatchObject({ incarnation: 4, lostDisk: true, hasFiles: true })
})

test('a helper is subject to full, failing and corrupt disks, and a deleted folder counts as a lost disk', async () => {
  const { cluster, events, runDir } = await openReal(1, { mode: monitored, command })
  const halted = (): boolean => cluster.helperViews()[0]?.state === 'dead'
  await expect(cluster.flip(['v0'])).rejects.toThrow('v0 has no data on its disk to damage yet. Write a value first')
  await count(cluster)
  await cluster.flip(['v0'])
  await expect(cluster.restart(['v0'])).rejects.toThrow('damaged')
  await cluster.wipe(['v0'], { amnesiac: true })
  await cluster.restart(['v0'])
  expect(await ask(cluster)).toMatchObject({ counted: 0, lostDisk: false })
  await count(cluster)
  cluster.setDisk(['v0'], { slowMs: 0, full: true, fail: false })
  cluster.set('tally', '1')
  await until('it halts on a full disk', halted)
  expect(events.flatMap((event) => (event.type === 'exit' ? [`${event.node} ${event.reason}`] : []))).toContain('v0 halted')
  cluster.setDisk(['v0'], { slowMs: 0, full: false, fail: false })
  rmSync(join(runDir, 'data', 'v0'), { recursive: true })
  await cluster.restart(['v0'])
  expect(await ask(cluster)).toMatchObject({ counted: 0, lostDisk: true })
  expect(existsSync(join(runDir, 'data', 'v0', 'log'))).toBe(true)
})

test("a resumed cluster restores a helper's data with the next incarnation, even after a run without it", async () => {
  const { cluster, runDir } = await openReal(1, { mode: monitored, command })
  await count(cluster)
  await cluster.close()
  const without = await openReal(1, {
    mode: { ...monitored, topology: { ...monitored.topology, helpers: () => [] } },
    command,
    runDir,
    before: readIncarnationRecords(runDir),
  })
  expect(without.cluster.helperIds).toEqual([])
  await without.cluster.close()
  const before = readIncarnationRecords(runDir)
  expect(before.get('v0')).toMatchObject({ incarnation: 1, left: true })
  const again = await openReal(1, { mode: monitored, command, runDir, before })
  expect(await ask(again.cluster)).toEqual({ counted: 1, lostDisk: false, incarnation: 2 })
})

test('each of three helpers has its own disk', async () => {
  const { cluster } = await openReal(1, {
    mode: { ...monitored, topology: { ...monitored.topology, helpers: () => ['v2', 'v0', 'v1'] } },
    command,
  })
  expect(cluster.helperIds).toEqual(['v0', 'v1', 'v2'])
  cluster.set('tally', '1')
  for (const id of cluster.helperIds) await until(`${id} has counted`, async () => (await ask(cluster, id)).counted === 1)
  await cluster.wipe(['v1'])
  await cluster.powerCut(['n1', 'v0', 'v2'])
  await cluster.restart(['n1', 'v0', 'v1', 'v2'])
  expect(await Promise.all(cluster.helperIds.map((id) => ask(cluster, id)))).toMatchObject([
    { counted: 1, lostDisk: false },
    { counted: 0, lostDisk: true },
    { counted: 1, lostDisk: false },
  ])
})

test('losing a helper outside the request path degrades the cluster; the mode predicts its effect', async () => {
  const real = await openReal(1, { mode: monitored, command })
  const predict: MachineMode['health']['predict'] = ({ helpersDown, isUp: up }) => ({
    state: helpersDown.length === 0 ? 'healthy' : 'degraded',
    uncertain: false,
    spare: 0,
    why: `down: ${helpersDown.join()}, up: ${up('v0')}`,
  })
  const health = await watch(real, [], { mode: { ...monitored, health: { ...monitored.health, predict: predict } } })
  await until('it is healthy', () => health.healthy)
  await real.cluster.kill(['v0'])
  health.onFaultsChanged()
  expect(health.predicted).toMatchObject({ state: 'degraded', why: 'down: v0, up: false' })
  // The health verdict now rests on probes that were sent after the kill.
  await until('every node has answered', () => health.haveAllAnswered)
  expect(health.observed.state).toBe('degraded')
})
