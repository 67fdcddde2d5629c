/** Runs a lab through the built command, and stops the lab's process for a while in the middle of a request. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { execa } from 'execa'
import type { SuiteResult } from '../../../src/report/result.ts'
import { attempt } from '../../../src/util/attempt.ts'
import { whenTrue } from '../../wait.ts'
import { COMMAND, freshFolder } from '../built-cli-runner.ts'

/** The stall begins with the first request that names this key. */
export const STALL_KEY = 'stall-now'
/** A request for this key begins the stall and is not sent. A slow link alone may still deliver an answer before a busy lab sees the timeout. */
export const UNANSWERED_KEY = `${STALL_KEY}-unanswered`
/** The OS ignores SIGTSTP in an orphaned process group, so a shell with job control gives the lab a group of its own. */
const AS_JOB = 'set -m; "$@" & set +m; wait $!'

/**
 * A preload that signals the lab as its client sends the request, so that the request is in flight however slow the machine is. With `runMs`,
 * the lab stops itself again after each continuation, so a test process that is late can only lengthen the stalls.
 */
const signalAtRequest = (signal: NodeJS.Signals, runMs: number | undefined): string => `
let isDone = !require('node:worker_threads').isMainThread
for (const [prototype, name] of [[require('node:dgram').Socket.prototype, 'send'], [require('node:net').Socket.prototype, 'write']]) {
  const send = prototype[name]
  prototype[name] = function (bytes, ...more) {
    const isOther = isDone || (name === 'write' && this.remotePort === undefined) || !Buffer.from(bytes).includes('${STALL_KEY}')
    if (isOther) return send.call(this, bytes, ...more)
    const result = Buffer.from(bytes).includes('${UNANSWERED_KEY}') || send.call(this, bytes, ...more)
    isDone = true
    if (${runMs !== undefined}) process.on('SIGCONT', () => setTimeout(() => process.kill(process.pid, 'SIGSTOP'), ${runMs}).unref())
    require('node:fs').writeFileSync('pid', String(process.pid))
    process.kill(process.pid, '${signal}')
    return result
  }
}`

export interface StalledLab {
  readonly front: readonly string[]
  /** A line that starts with `=` is an expected answer. */
  readonly steps: readonly string[]
  readonly stallMs: number
  /** If set, the lab is stopped again after each run of this length, until it ends. */
  readonly runMs?: number
  readonly signal?: NodeJS.Signals
  readonly flags?: readonly string[]
}

async function continueUntilExit(pid: number, periodMs: number): Promise<void> {
  do await sleep(periodMs)
  while (attempt(() => process.kill(pid, 'SIGCONT')))
}

export async function runStalled({ front, steps, stallMs, runMs, signal = 'SIGSTOP', flags = [] }: StalledLab) {
  const cwd = freshFolder()
  const lines = steps.map((step) => (step.startsWith('=') ? step.slice(1) : `> ${step}`))
  writeFileSync(join(cwd, 'lab.md'), ['---', ...front, '---', '# Stalled', '```lab', ...lines, '```', ''].join('\n'))
  writeFileSync(join(cwd, 'signal.cjs'), signalAtRequest(signal, runMs))
  const command = [process.execPath, '--require', join(cwd, 'signal.cjs'), COMMAND, 'run', 'lab.md', '--json', 'out.json', ...flags]
  const run = execa('bash', ['-c', AS_JOB, 'bash', ...command], { cwd, reject: false, detached: true, all: true })
  const pidFile = join(cwd, 'pid')
  const readPid = () => existsSync(pidFile) && Number(readFileSync(pidFile, 'utf8'))
  await whenTrue(() => readPid() || run.nodeChildProcess.exitCode !== null)
  const pid = readPid()
  if (!pid) throw new Error(`the lab ended before its stall:\n${(await run).all}`)
  // This wait is the injected fault.
  await sleep(stallMs)
  process.kill(pid, 'SIGCONT')
  if (runMs !== undefined) await continueUntilExit(pid, runMs + stallMs)
  const { exitCode, all: out } = await run
  const suite: SuiteResult = JSON.parse(readFileSync(join(cwd, 'out.json'), 'utf8')).suites[0]
  return { exitCode, out, suite }
}
