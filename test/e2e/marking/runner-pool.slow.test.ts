import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { SubmissionRunRequest } from '../../../src/marking/runs/run-in-one-mode.ts'
import { RunnerPool } from '../../../src/marking/runs/runner-pool.ts'
import { readLabs } from '../../../src/runner/lab-loader.ts'
import { freshFolder } from '../../lab/real-lab.ts'
import { fence, keyText, papers } from '../../marking/submission-fixtures.ts'
import { whenTrue } from '../../wait.ts'
import { leftAfter, type Mark, mark } from '../process-finder.ts'

const calm = new AbortController().signal

function orderOf(...lines: readonly string[]): SubmissionRunRequest {
  const [source] = readLabs({ paths: [join(papers({ 'one.md': keyText(fence('lab', ...lines)) }), 'one.md')], stdin: null, tags: [] })
  if (source === undefined) throw new Error('no lab')
  return { source, mode: 'raft', seed: '5', patience: 1, baseDir: freshFolder(), namesServers: false }
}

function statuses({ outcome }: Awaited<ReturnType<RunnerPool['runOnce']>>): readonly string[] {
  return outcome.result.cases.map(({ status }) => status)
}

/** Returns a function that lists the live processes which this test has started since the call. */
function livingFromNow(): Mark['living'] {
  const { env, living } = mark()
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
  onTestFinished(() => {
    vi.unstubAllEnvs()
  })
  return living
}

test('each of two labs at once runs in a process of its own, and no process is left', async () => {
  const living = livingFromNow()
  const processes = new RunnerPool()
  const ran = await Promise.all([processes.runOnce(orderOf('> put a 1'), calm), processes.runOnce(orderOf('> get a', '1'), calm)])
  expect(ran.map(statuses)).toEqual([['passed'], ['failed']])
  const marking = [...living().values()].filter((line) => line.includes('/marking.'))
  expect(marking).toHaveLength(2)
  await processes.close()
  expect(await leftAfter(() => [...living().values()], 10_000)).toEqual([])
})

test('the death of a runner process is reported, and the next lab gets a new process', async () => {
  const living = livingFromNow()
  const processes = new RunnerPool()
  const ran = processes.runOnce(orderOf('> put a 1', '> expect leader = none within 60s'), calm)
  const lost = expect(ran).rejects.toThrow('the marking process exited')
  const [pid] = await whenTrue(() => [...living()].find(([, line]) => line.includes('/marking.')), 50)
  process.kill(pid, 'SIGKILL')
  await lost
  expect(statuses(await processes.runOnce(orderOf('> put a 1'), calm))).toEqual(['passed'])
  await processes.close()
  expect(await leftAfter(() => [...living().values()], 10_000)).toEqual([])
})

test('aborting the signal interrupts the lab', async () => {
  const processes = new RunnerPool()
  const stopping = new AbortController()
  const ran = processes.runOnce(orderOf('> put a 1', '> expect leader = none within 60s'), stopping.signal)
  stopping.abort()
  expect((await ran).outcome.result.cut).toBe('interrupted')
  await processes.close()
})
