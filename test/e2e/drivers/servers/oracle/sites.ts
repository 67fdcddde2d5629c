/** The two places in which a client meets a fault: at plain servers that the test starts itself, and at the lab's writer address. */

import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished } from 'vitest'
import { openLab } from '../../../../../src/api.ts'
import type { LabHandle } from '../../../../../src/api-types.ts'
import { unprivilegedUser } from '../../../../../src/drivers/servers/data-folders.ts'
import { findProgram } from '../../../../../src/drivers/servers/program-lookup.ts'
import { REDIS_PROGRAM } from '../../../../../src/drivers/servers/redis/system.ts'
import { RunAddresses } from '../../../../../src/network/tcp/run-addresses.ts'
import { eventually, whenTrue } from '../../../../wait.ts'

const PASSWORD = 'plain'

export interface Site {
  readonly url: string
  /** Sends SIGKILL to all processes of the server. */
  kill(): Promise<unknown>
  /** Starts the dead server. It need not be ready afterwards. */
  restart(): Promise<unknown>
  sleep(): Promise<unknown>
  wake(): Promise<unknown>
}

export interface LabSite extends Site {
  readonly lab: LabHandle
  must(line: string): Promise<string>
}

export async function openLabSite(mode: 'postgres' | 'redis', settings: Record<string, string> = {}): Promise<LabSite> {
  const baseDir = scratchFolder()
  const lab = await openLab({ mode, nodes: 3, baseDir, attach: false, settings: { demote: 'read-only', ...settings } })
  onTestFinished(() => lab.close())
  const env = await lab.env('c1')
  const must = async (line: string): Promise<string> => {
    const { status, text = '' } = await lab.do(line)
    expect(status, `${line}: ${text}`).toBe('ok')
    return text
  }
  return {
    lab,
    must,
    url: String(env.DATABASE_URL ?? env.REDIS_URL),
    kill: () => must('kill n1'),
    restart: () => must('restart n1'),
    sleep: () => must('sleep n1'),
    wake: () => must('wake n1'),
  }
}

export async function openPlainRedis(): Promise<Site> {
  const { host, port } = await freeAddress()
  const flags = ['--bind', host, '--port', String(port), '--requirepass', PASSWORD, '--dir', scratchFolder(), '--save', '']
  return runServer(`redis://:${PASSWORD}@${host}:${port}`, [findProgram(REDIS_PROGRAM, {}), ...flags])
}

/** Starts a primary with a role like that of the lab's clients. `startStandby` copies it as it is then. */
export async function openPlainPostgres(): Promise<Site & { startStandby(): Promise<Site> }> {
  const spec = { names: ['postgres'], folders: ['/usr/lib/postgresql/*/bin'], setting: 'bin', install: 'sudo apt install postgresql' }
  const bin = dirname(realpathSync(findProgram(spec, {})))
  const [dir, user] = [scratchFolder(), unprivilegedUser()]
  if (user !== null) chownSync(dir, user.uid, user.gid)
  const options = { ...user, cwd: dir, env: { PGPASSWORD: PASSWORD, LC_ALL: 'C' } }
  const tool = (name: string, ...args: string[]) => promisify(execFile)(join(bin, name), args, options)
  const start = async (data: string): Promise<Site> => {
    const { host, port } = await freeAddress()
    const flags = ['-D', data, '-h', host, '-p', String(port), '-k', '', '-c', 'dynamic_shared_memory_type=mmap', '-c', 'fsync=off']
    const site = runServer(`postgresql://lab:${PASSWORD}@${host}:${port}/postgres`, [join(bin, 'postgres'), ...flags], options)
    await eventually(() => tool('pg_isready', '-h', host, '-p', String(port), '-U', 'postgres'), 10)
    return site
  }
  writeFileSync(join(dir, 'password'), PASSWORD)
  await tool('initdb', '-D', 'primary', '-U', 'postgres', '-A', 'scram-sha-256', '--pwfile=password', '--no-sync', '-E', 'UTF8')
  const primary = await start('primary')
  const adminUrl = primary.url.replace('lab:', 'postgres:')
  const role = `CREATE ROLE lab LOGIN CREATEDB CREATEROLE PASSWORD '${PASSWORD}'; ALTER DATABASE postgres OWNER TO lab`
  await tool('psql', '-X', '-c', `${role}; ALTER SCHEMA public OWNER TO lab`, adminUrl)
  const startStandby = async (): Promise<Site> => {
    await tool('pg_basebackup', '-D', 'standby', '-R', '-c', 'fast', '--no-sync', '-d', adminUrl)
    return start('standby')
  }
  return { ...primary, startStandby }
}

function runServer(url: string, [program = '', ...args]: readonly string[], options: object = {}): Site {
  let server: ChildProcess
  let exited: Promise<unknown>
  const restart = async (): Promise<void> => {
    server = spawn(program, args, { ...options, stdio: 'ignore' })
    exited = once(server, 'exit')
  }
  const isRunning = (): boolean => server.exitCode === null && server.signalCode === null
  /** Stops the parent first, so that it forks no more, and returns all process ids. */
  const signalAll = (name: NodeJS.Signals): readonly number[] => {
    server.kill('SIGSTOP')
    const children = readFileSync(`/proc/${server.pid}/task/${server.pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number)
    for (const pid of children) process.kill(pid, name)
    server.kill(name)
    return children
  }
  const kill = async (): Promise<void> => {
    signalAll('SIGSTOP')
    const children = signalAll('SIGKILL')
    await exited
    await whenTrue(() => children.every(hasEnded), 10)
  }
  onTestFinished(async () => {
    if (!isRunning()) return
    signalAll('SIGCONT')
    // After SIGKILL, PostgreSQL would leave its shared memory behind.
    server.kill('SIGINT')
    await exited
  })
  void restart()
  return { url, kill, restart, sleep: async () => signalAll('SIGSTOP'), wake: async () => signalAll('SIGCONT') }
}

function hasEnded(pid: number): boolean {
  try {
    return /\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
  } catch {
    return true
  }
}

async function freeAddress(): Promise<{ readonly host: string; readonly port: number }> {
  const addresses = await RunAddresses.claim()
  onTestFinished(() => addresses.release())
  return { host: addresses.real('n1'), port: await addresses.freePort(17_100) }
}

/** The folder is outside the tests' own, which the user `nobody` may not enter. */
function scratchFolder(): string {
  const dir = mkdtempSync(join(process.getuid?.() === 0 ? '/tmp' : tmpdir(), 'splitbrain-oracle-'))
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
  return dir
}
