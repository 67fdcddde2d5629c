import { expect, onTestFinished, test } from 'vitest'
import { processStat } from '../../../../src/util/io/procfs.ts'
import { isAlive } from '../../../cluster/is-alive.ts'
import { bundleLab, type LabProcess, leftBehind, startLab } from '../../../cluster/process/orphan-harness.ts'
import { SLOW } from '../../../quick-tier.ts'
import { until } from '../../../wait.ts'

async function readyLab(): Promise<{ readonly lab: LabProcess; readonly nodes: readonly number[]; readonly watchdog: number }> {
  const lab = startLab(await bundleLab())
  const { nodes, watchdog } = await lab.ready
  onTestFinished(() => {
    for (const pid of nodes) if (isAlive(pid)) process.kill(pid, 'SIGKILL')
  })
  expect(nodes.filter(isAlive)).toEqual(nodes)
  return { lab, nodes, watchdog }
}

test('SIGKILL of the lab leaves no orphans: sleeping, busy and live nodes and the watchdog all exit', async () => {
  const { lab, nodes, watchdog } = await readyLab()
  lab.process.kill('SIGKILL')
  await until('all are dead', () => [...nodes, watchdog].every((pid) => !isAlive(pid)))
})

test('no nodes are orphaned when the lab is stopped and then killed', SLOW, async () => {
  const { lab, nodes } = await readyLab()
  const pid = lab.process.pid ?? 0
  lab.process.kill('SIGSTOP')
  await until('it is stopped', () => ['T', undefined].includes(processStat(pid)?.state))
  lab.process.kill('SIGKILL')
  await until('all are dead', () => nodes.every((node) => !isAlive(node)))
})

test.runIf(process.platform === 'linux')('no nodes are orphaned when the lab and the watchdog are killed together', async () => {
  const { lab, nodes, watchdog } = await readyLab()
  process.kill(watchdog, 'SIGKILL')
  lab.process.kill('SIGKILL')
  await until('all are dead', () => nodes.every((pid) => !isAlive(pid)))
  // The lab may have died while forking a new watchdog. That process shows the lab's command line until it starts, then finds nothing to
  // watch, so wait for it to exit.
  await until('nothing is left', () => leftBehind(lab).length === 0)
})
