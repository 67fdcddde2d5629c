import { spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { processStat } from '../../../src/util/io/procfs.ts'
import { eventually } from '../../wait.ts'

test.runIf(process.platform === 'linux')('a busy check subprocess exits when its parent is killed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'check-'))
  const [pidFile, preload] = [join(folder, 'pid'), join(folder, 'block.cjs')]
  // The preload script blocks the subprocess's main thread before it can reply, as a long search would.
  writeFileSync(
    preload,
    `if (process.argv[1]?.includes('check-file')) process.send = () => {
      require('node:fs').writeFileSync(${JSON.stringify(pidFile)}, process.pid + '\\n')
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)
    }`,
  )
  const parent = spawn(process.execPath, ['bin/splitbrain.js', 'check', '-', '--model', 'kv'], {
    env: { ...process.env, NODE_OPTIONS: `--require ${JSON.stringify(preload)}` },
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  onTestFinished(() => {
    parent.kill()
    rmSync(folder, { recursive: true })
  })
  parent.stdin.end(['invoke', 'ok'].map((type) => `${JSON.stringify({ process: 0, type, f: 'put', value: 1 })}\n`).join(''))
  await eventually(() => expect(readFileSync(pidFile, 'utf8')).toMatch(/\n$/))
  const pid = Number(readFileSync(pidFile, 'utf8'))
  const isRunning = (): boolean => (processStat(pid)?.state ?? 'Z') !== 'Z'
  onTestFinished(() => void (isRunning() && process.kill(pid, 'SIGKILL')))
  expect(isRunning()).toBe(true)
  parent.kill('SIGKILL')
  await eventually(() => expect(isRunning()).toBe(false))
})
