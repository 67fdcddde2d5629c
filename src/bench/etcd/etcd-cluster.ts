/** Finds an installed etcd, and runs a local cluster of it and its clients, for comparison with Raft mode. */

import { once } from 'node:events'
import { openSync, readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { execaSync } from 'execa'
import { processStarter, type StartedProcess } from '../../cluster/process/execa-spawn.ts'
import { OrphanWatchdog } from '../../cluster/process/orphan-watchdog.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { LOOPBACK } from '../../util/io/udp-socket.ts'
import { UsageError } from '../../util/usage-error.ts'
import type { KvLoad } from '../kv-load/client-worker-handle.ts'
import type { ClosedLoopResult } from '../measurement/closed-loop.ts'
import { createScratchFolder } from '../measurement/scratch-folder.ts'
import type { EtcdClientsData, ToEtcdClients } from './etcd-messages.ts'

export interface EtcdBinary {
  readonly program: string
  readonly version: string
}

export interface EtcdCluster {
  readonly pids: readonly number[]
  leader(): Promise<number>
  close(): Promise<void>
}

const ETCD_ENV_VAR = 'SPLITBRAIN_ETCD'
const LEADER_TIMEOUT_MS = 30_000
const POLL_MS = 100

/** Locates the etcd program; null if it is not installed. Throws UsageError if SPLITBRAIN_ETCD names some other program. */
export function findEtcd(env: NodeJS.ProcessEnv = process.env): EtcdBinary | null {
  const configured = env[ETCD_ENV_VAR]
  const program = configured ?? 'etcd'
  const { failed, stdout } = execaSync(program, ['--version'], { reject: false, env: { PATH: env.PATH }, extendEnv: false })
  const version = failed ? undefined : /^etcd Version: (\S+)/m.exec(stdout)?.[1]
  if (version !== undefined) return { program, version }
  if (configured !== undefined) throw new UsageError(`${ETCD_ENV_VAR}=${configured} is not a working etcd binary`)
  return null
}

/** Starts etcd with its default settings, except for paths and addresses. Rejects with EnvironmentFailure if it does not come up. */
export async function startEtcd({ program }: EtcdBinary, members: number): Promise<EtcdCluster> {
  const start = await processStarter()
  const folder = createScratchFolder()
  const watchdog = new OrphanWatchdog(start, () => {})
  const running = new Map<number, StartedProcess>()
  // On exit, kill the members by pid before their folder is removed, so that none outlives an interrupted benchmark.
  const kill = (): void => {
    for (const member of running.values()) member.kill('SIGKILL')
  }
  process.prependOnceListener('exit', kill)
  const close = async (): Promise<void> => {
    kill()
    await Promise.all(running.values().map(({ result }) => result))
    process.off('exit', kill)
    await watchdog.close()
    folder.remove()
  }
  try {
    const urls = (await freePorts(2 * members)).map((port) => ({ port, url: `http://${LOOPBACK}:${port}` }))
    const all = Array.from({ length: members }, (_, i) => ({ name: `e${i + 1}`, client: urls[2 * i], peer: urls[2 * i + 1] }))
    const cluster = all.map(({ name, peer }) => `${name}=${peer?.url}`).join()
    for (const { name, client, peer } of all) {
      const options = {
        name,
        'data-dir': join(folder.path, name),
        'listen-client-urls': client?.url,
        'advertise-client-urls': client?.url,
        'listen-peer-urls': peer?.url,
        'initial-advertise-peer-urls': peer?.url,
        'initial-cluster': cluster,
        logger: 'zap',
        'log-level': 'error',
      }
      const child = start([program, ...Object.entries(options).map(([option, value]) => `--${option}=${value}`)], {
        cwd: folder.path,
        // Give each process its own OS session, like the lab's nodes: Linux divides a busy machine's CPU time by session.
        detached: true,
        stdio: ['ignore', 'ignore', openSync(join(folder.path, `${name}.log`), 'a')],
        // Pass a minimal environment, so that the user's ETCD_* variables have no effect. ETCD_UNSUPPORTED_ARCH lets etcd start on a CPU
        // architecture that it does not officially support.
        env: { PATH: process.env.PATH, ETCD_UNSUPPORTED_ARCH: process.arch },
      })
      const { pid } = child
      if (pid === undefined) throw new EnvironmentFailure(`${program} did not start`, (await child.result).cause)
      running.set(pid, child)
      watchdog.add(pid)
      child.once('exit', () => {
        running.delete(pid)
        watchdog.remove(pid)
      })
    }
    const leader = async (): Promise<number> => {
      for (const untilMs = performance.now() + LEADER_TIMEOUT_MS; performance.now() < untilMs;) {
        if (running.size < members) {
          const logs = all.map(({ name }) => readFileSync(join(folder.path, `${name}.log`), 'utf8').trim())
          throw new EnvironmentFailure(`an etcd server exited unexpectedly: ${logs.find((log) => log !== '') ?? 'no output'}`)
        }
        for (const { client } of all) if (client !== undefined && (await isLeader(client.url))) return client.port
        await new Promise((resolve) => setTimeout(resolve, POLL_MS))
      }
      throw new EnvironmentFailure(`etcd did not elect a leader within ${LEADER_TIMEOUT_MS / 1000} s`)
    }
    await leader()
    return { pids: [...running.keys()], leader, close }
  } catch (error) {
    await close()
    throw error
  }
}

async function freePorts(count: number): Promise<number[]> {
  const servers = await Promise.all(
    Array.from({ length: count }, async () => {
      const server = createServer().listen(0, LOOPBACK)
      await once(server, 'listening')
      return server
    }),
  )
  return Promise.all(
    servers.map(async (server) => {
      const address = server.address()
      server.close()
      await once(server, 'close')
      return typeof address === 'object' && address !== null ? address.port : 0
    }),
  )
}

interface EtcdStatus {
  readonly leader?: string
  readonly header?: { readonly member_id?: string }
}

async function isLeader(url: string): Promise<boolean> {
  try {
    const response = await fetch(`${url}/v3/maintenance/status`, { method: 'POST', body: '{}' })
    const { leader, header } = (await response.json()) as EtcdStatus
    return leader !== undefined && leader === header?.member_id
  } catch {
    return false
  }
}

/** Starts the etcd clients. In each run they talk to the member that is leader when the run begins. */
export function openEtcdLoad(cluster: EtcdCluster, data: EtcdClientsData): KvLoad {
  const worker = new Worker(bundlePath('etcd.js'), { workerData: data, name: 'etcd', execArgv: [] })
  return {
    run: async (clients, ms, f = 'put') => {
      const message: ToEtcdClients = { f, clients, ms, port: await cluster.leader() }
      worker.postMessage(message)
      const [result] = await once(worker, 'message')
      return result as ClosedLoopResult
    },
    close: async () => {
      await worker.terminate()
    },
  }
}
