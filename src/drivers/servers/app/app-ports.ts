/** Chooses the copies' ports, and finds the loopback address on which a copy listens. */
import { get } from 'node:http'
import { connect } from 'node:net'
import { type ProcessOf, readSocketOwners } from '../../../network/tcp/socket-owners.ts'
import { readSocketTable } from '../../../network/tcp/socket-table.ts'
import { EnvironmentFailure } from '../../../util/io/environment-errors.ts'
import type { Address } from '../types.ts'

/**
 * An application may listen on all addresses, so its port must be unique on the host. Each block of addresses, which one run holds, has
 * its own ports. All are below 32768, where Linux begins the ports of outgoing connections: none is taken while a copy is dead.
 */
const FIRST_PORT = 28_000
const PORTS_PER_BLOCK = 16
/** A listener on 0.0.0.0, ::, localhost or 127.0.0.1 accepts at one of these. */
const LOOPBACK_HOSTS = ['127.0.0.1', '::1']
const PROBE_TIMEOUT_MS = 2_000

/** `prefix` is `RunAddresses.prefix`. */
export async function chooseAppPorts(prefix: string, count: number): Promise<number[]> {
  const first = FIRST_PORT + Number(prefix.split('.')[1]) * PORTS_PER_BLOCK
  const rows = await readSocketTable().catch(() => [])
  const taken = new Set(rows.flatMap(({ state, local }) => (state === 'listening' ? [local.port] : [])))
  const free = Array.from({ length: PORTS_PER_BLOCK }, (_, at) => first + at).filter((port) => !taken.has(port))
  if (free.length >= count) return free.slice(0, count)
  throw new EnvironmentFailure(`too few of the ports ${first} to ${first + PORTS_PER_BLOCK - 1} are free for the application. Try again`)
}

/** Returns the loopback address at which the port accepts a connection, or null. */
export async function findListener(port: number): Promise<Address | null> {
  for (const host of LOOPBACK_HOSTS) if (await accepts({ host, port })) return { host, port }
  return null
}

/** Returns the TCP ports on which the programs of a copy and their descendants listen. */
export async function listeningPorts(programs: readonly ProcessOf[]): Promise<number[]> {
  const { byInode } = readSocketOwners(programs)
  const rows = await readSocketTable().catch(() => [])
  return [...new Set(rows.flatMap(({ state, inode, local }) => (state === 'listening' && byInode.has(inode) ? [local.port] : [])))]
}

function accepts(address: Address): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ ...address, timeout: PROBE_TIMEOUT_MS })
    const end = (isAccepted: boolean): void => {
      socket.destroy()
      resolve(isAccepted)
    }
    socket.on('connect', () => end(true))
    socket.on('error', () => end(false)).on('timeout', () => end(false))
  })
}

/** Resolves if GET is answered with a 2xx status, and otherwise rejects with the reason. */
export function checkPath(address: Address, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const request = get({ ...address, path, agent: false, signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) }, (response) => {
      const { statusCode = 0 } = response.on('error', () => {}).resume()
      if (statusCode >= 200 && statusCode < 300) resolve()
      else reject(new Error(`its status is ${statusCode}`))
    })
    request.on('error', (error) => reject(error.name === 'AbortError' ? new Error('it does not answer') : error))
  })
}
