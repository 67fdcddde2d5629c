/** Tests, on real processes, that every fault command for a node also works on a helper that has a disk. */

import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Lab } from '../../../../src/lab/lab.ts'
import { optionsFromSettings } from '../../../../src/lab/run/options-from-settings.ts'
import { loadRecordedRun } from '../../../../src/lab/run/resume/recorded-run-loader.ts'
import type { RunOptions } from '../../../../src/lab/run/run-options.ts'
import { type MonitorStatus, monitored } from '../../../cluster/helper-with-disk/mode.ts'
import { monitoredCommand } from '../../../cluster/helper-with-disk/node-command.ts'
import { freshFolder, must, say } from '../../../lab/real-lab.ts'
import { eventually } from '../../../wait.ts'

const command = monitoredCommand()
const baseDir = freshFolder()
let lab: Lab

async function open(more: Partial<RunOptions> = {}): Promise<Lab> {
  const given = Object.entries({ nodes: '2', seed: '7', preset: 'fast' }).map(([name, value]) => ({ name, value }))
  const opened = await Lab.open({ ...optionsFromSettings(monitored, given), baseDir, patience: 1, command, ...more })
  await must(opened, 'expect healthy within 20s')
  return opened
}

beforeAll(async () => {
  lab = await open()
})
afterAll(() => lab?.close())

async function monitor(): Promise<MonitorStatus | null> {
  return (await lab.run.cluster.inspect('v0', { what: 'status' })) as MonitorStatus | null
}

/** Waits until the helper has started and reports this durable count. */
const counts = (counted: number, lostDisk = false): Promise<void> =>
  eventually(async () => expect(await monitor()).toMatchObject({ counted, lostDisk, incarnation: expect.toSatisfy((life) => life > 0) }))

test('a helper has a row with its role, and is not in the set all', async () => {
  expect(await say(lab, 'nodes')).toMatch(/^v0 +live +monitor /m)
  await eventually(() => expect(lab.scene.nodes.at(-1)).toMatchObject({ id: 'v0', state: 'live', role: 'monitor' }))
  expect(await say(lab, 'let everyone = all')).toBe('ok $everyone is n1 n2')
})

test('a helper can be killed, paused, power-cut and restarted, and keeps its stored data', async () => {
  await must(lab, 'set tally=2')
  await counts(1)
  expect(await say(lab, 'kill v0')).toBe('ok killed v0; undo: restart v0')
  expect(await say(lab, 'status')).toMatch(/\nfaults +v0 dead$/)
  expect(await say(lab, 'restart last')).toBe('ok restarted v0')
  await counts(1)
  await must(lab, 'sleep v0', 'wake v0')
  expect(await say(lab, 'powercut n2 v0')).toMatch(/^ok cut the power of n2( \(leader, term \d+\))? v0, .*; undo: restart n2 v0$/)
  await must(lab, 'restart n2 v0')
  await counts(1)
})

test("recover clears a helper's clock, disk and link faults", async () => {
  await must(lab, 'clock v0 +5s', 'disk v0 slow=20ms', 'cut n1 | v0', 'sleep v0')
  expect(lab.run.faults()).toEqual(['v0 asleep', 'v0 clock +5000 ms', 'v0 disk slow 20 ms', 'cut n1 | v0'])
  expect(await say(lab, 'recover')).toBe('ok woke v0, healed the network, corrected the clocks of v0, repaired the disks of v0; healthy')
  expect(lab.run.faults()).toEqual([])
})

test('a bit flip keeps a helper from starting and is recorded as injected; after a wipe it starts empty', async () => {
  await must(lab, 'disk v0 flip')
  expect(await say(lab, 'restart v0')).toMatch(/^fail .*v0 .*damaged/)
  expect(lab.run.injected.damaged.get('v0')).toBe('disk flip')
  expect(await say(lab, 'wipe v0')).toBe('ok wiped v0; the data are gone; restart starts it empty')
  await must(lab, 'restart v0')
  await counts(0, true)
  expect(lab.run.faults()).toEqual(['v0 lost its disk'])
})

test("a resumed cluster restores the helper's state, and cannot resume without the helper's data", async () => {
  await must(lab, 'at 1ms set tally=3')
  await counts(1, true)
  const { folder } = lab
  await lab.close()
  const goesOnFrom = await loadRecordedRun(baseDir, 'latest')
  expect(goesOnFrom.settings.tally).toBe('3')
  expect(goesOnFrom.members.get('v0')).toMatchObject({ lostDisk: true, hasFiles: true })
  lab = await open({ resumeFrom: goesOnFrom })
  await counts(1, true)
  rmSync(join(folder, 'data', 'v0'), { recursive: true })
  await expect(loadRecordedRun(baseDir, folder)).rejects.toThrow('the data folder of v0 is missing')
})
