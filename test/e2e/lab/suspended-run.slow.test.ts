/** Suspends `splitbrain run` in the middle of a block, with and without warning. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { execa } from 'execa'
import { expect, test, vi } from 'vitest'
import { exit } from '../../../src/util/exit-code-table.ts'
import { COMMAND, freshFolder } from '../built-cli-runner.ts'

/** The suspension outlasts both the lab's limit and the timeout of its read. */
const LIMIT_S = 10
const SUSPENSION_MS = (LIMIT_S + 1) * 1000
const SLOW_READ = ['> link c0 | n1 delay=300ms', '> get city timeout=8s']
/** The OS ignores SIGTSTP in an orphaned process group, so a shell with job control gives the lab a group of its own. */
const AS_JOB = 'set -m; "$@" & set +m; wait $!'

/** A preload that signals the lab as its client sends the read, so that the read is in flight however slow the machine is. */
const signalAtRead = (signal: NodeJS.Signals): string => `
const { prototype } = require('node:dgram').Socket
const { send } = prototype
if (require('node:worker_threads').isMainThread)
  prototype.send = function (packet, ...more) {
    send.call(this, packet, ...more)
    const text = Buffer.from(packet).toString()
    if (!text.includes('city') || text.includes('Oslo')) return
    prototype.send = send
    require('node:fs').writeFileSync('pid', String(process.pid))
    process.kill(process.pid, '${signal}')
  }`

async function runSuspended(signal: NodeJS.Signals, lines: readonly string[]) {
  const cwd = freshFolder()
  const header = ['---', 'mode: raft', 'nodes: 1', `limit: ${LIMIT_S}s`, '---', '# Suspended']
  writeFileSync(join(cwd, 'lab.md'), [...header, '```lab', '> put city Oslo timeout=5s', ...lines, '```', ''].join('\n'))
  writeFileSync(join(cwd, 'signal.cjs'), signalAtRead(signal))
  const command = [process.execPath, '--require', join(cwd, 'signal.cjs'), COMMAND, 'run', 'lab.md', '--patience', '1', '--folder', cwd]
  const run = execa('bash', ['-c', AS_JOB, 'bash', ...command], { cwd, reject: false, detached: true })
  const pidFile = join(cwd, 'pid')
  const pid = await vi.waitUntil(() => existsSync(pidFile) && Number(readFileSync(pidFile, 'utf8')), { timeout: 20_000 })
  await sleep(SUSPENSION_MS)
  process.kill(pid, 'SIGCONT')
  const { exitCode, stdout } = await run
  expect(readFileSync(join(cwd, '.splitbrain/latest/events.jsonl'), 'utf8')).toContain('"stopped":true')
  return { exitCode, stdout }
}

test.concurrent.for([
  ['ctrl-Z uses up neither a timeout nor the limit', 'SIGTSTP', [...SLOW_READ, 'Oslo'], exit.passed],
  ['a wrong answer still fails after ctrl-Z', 'SIGTSTP', [...SLOW_READ, 'Bergen'], exit.failed],
  ['a pause without warning does not use up the limit', 'SIGSTOP', ['> get city', '> wait 2s', '> wait 500ms'], exit.passed],
  ['a timeout during a pause without warning is no verdict', 'SIGSTOP', [...SLOW_READ, 'Oslo'], exit.unknown],
] as const)('%s', async ([, signal, lines, expected]) => {
  const { exitCode, stdout } = await runSuspended(signal, lines)
  expect(exitCode, stdout).toBe(expected)
})

test('the limit still applies after a suspension', { tags: 'deep' }, async () => {
  const { exitCode, stdout } = await runSuspended('SIGTSTP', ['> get city', '> wait 15s'])
  expect(exitCode, stdout).toBe(exit.timeLimit)
})
