/** Measures what the lab adds to the start of an application: from ready servers to a ready copy, against the same program alone. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { ServerDriver } from '../../drivers/servers/driver.ts'
import { assert } from '../../protocol/assert.ts'
import { openLabFor } from '../../runner/open-lab.ts'
import { ProgramNotInstalled } from '../../util/io/environment-errors.ts'
import { quantile } from '../measurement/quantiles.ts'
import { inScratchFolder } from '../measurement/scratch-folder.ts'

const PROGRAM = "require('node:http').createServer().listen(process.env.PORT, '127.0.0.1', () => console.log('listening'))"
const ROUNDS = 9

export async function benchAppStart(print: (line: string) => void, rounds = ROUNDS): Promise<void> {
  const directMs: number[] = []
  const labMs: number[] = []
  try {
    for (let round = 0; round < rounds; round++) {
      directMs.push(await timeDirectStart())
      labMs.push(await timeStartInLab())
    }
  } catch (error) {
    if (!(error instanceof ProgramNotInstalled)) throw error
    return print(`app       skipped: ${error.message}`)
  }
  const format = (ms: readonly number[]): string =>
    `${quantile(ms, 0.5).toFixed(0)} ms (${Math.min(...ms).toFixed(0)} to ${Math.max(...ms).toFixed(0)})`
  const addedMs = quantile(labMs, 0.5) - quantile(directMs, 0.5)
  print(`app       the start of a Node.js server beside etcd; median and range of ${rounds} starts. Goal: the lab adds at most 500 ms`)
  print(`          the lab adds ${addedMs.toFixed(0)} ms: ${format(labMs)} with the lab, ${format(directMs)} without it`)
}

async function timeDirectStart(): Promise<number> {
  const beginMs = performance.now()
  const child = spawn(process.execPath, ['-e', PROGRAM], { env: { ...process.env, PORT: '0' }, stdio: ['ignore', 'pipe', 'inherit'] })
  const exited = once(child, 'exit')
  await Promise.race([once(child.stdout, 'data'), exited])
  const ms = performance.now() - beginMs
  assert(child.kill('SIGKILL'), 'the program runs until it is killed')
  await exited
  return ms
}

function timeStartInLab(): Promise<number> {
  return inScratchFolder(async ({ folder, use }) => {
    const { run } = use(await openLabFor({ mode: 'etcd', nodes: 1, app: [process.execPath, '-e', PROGRAM], baseDir: folder }))
    assert(run.driver instanceof ServerDriver, 'etcd mode runs real servers')
    return run.driver.application.startMs
  })
}
