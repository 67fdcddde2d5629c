import { expect, onTestFinished, test } from 'vitest'
import { INSPECT_TIMEOUT_MS } from '../../../src/cluster/read-only-cluster.ts'
import { must, openSmall, say } from '../../lab/real-lab.ts'

test('with a timeout factor, peek and log wait out a stalled node', async () => {
  const lab = await openSmall({ nodes: 1, patience: 40 })
  onTestFinished(() => lab.close())
  await must(lab, 'put city Oslo')
  const pid = lab.run.cluster.pids().get('n1') ?? expect.fail('n1 has no process')
  process.kill(pid, 'SIGSTOP')
  const answers = Promise.all([say(lab, 'peek city'), say(lab, 'log n1')])
  // This wait is the injected fault: the pause lasts longer than the inspection timeout without a timeout factor.
  await must(lab, `wait ${2 * INSPECT_TIMEOUT_MS}ms`)
  process.kill(pid, 'SIGCONT')
  expect(await answers).toEqual([expect.stringContaining('Oslo'), expect.stringContaining('Oslo')])
})
