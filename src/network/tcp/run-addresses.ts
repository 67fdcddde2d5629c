/**
 * The loopback addresses of one run, all in `127.R.0.0/16`. A member (a server or helper process) listens on its real address, and
 * advertises its front address, where the TCP relay listens on the same ports.
 */
import { randomInt } from 'node:crypto'
import { createServer, type Server } from 'node:net'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { requireLinuxForServers } from '../../util/io/macos.ts'
import { listen } from './listen.ts'
import { readSocketTable } from './socket-table.ts'

/** The range of R. Lower values are left to the system, which uses addresses such as 127.0.0.53 and 127.0.1.1. */
const FIRST_BLOCK = 16
const BLOCKS = 239
/** The last byte of an address runs from 1 to this. */
const MAX_HOST = 254
/** Node `nK` has the last byte K. All other members are numbered from here. */
const FIRST_HELPER_HOST = 101
/** The third byte of the first pair address. */
const FIRST_PAIR_SUBNET = 3
const MAX_PAIRS = (256 - FIRST_PAIR_SUBNET) * MAX_HOST
const MAX_PORT_TRIES = 100
/** The length of a Unix socket's name. Some versions of Node pad a shorter abstract name to it, and others do not. */
const SOCKET_NAME_LENGTH = 108

export class RunAddresses {
  /** The start of every address of the run, such as `127.42.`. */
  readonly prefix: string
  readonly #lock: Server
  readonly #hosts = new Map<EndpointId, number>()
  readonly #members = new Map<string, EndpointId>()
  readonly #pairs = new Map<string, string>()
  readonly #ports = new Set<number>()
  #nextHelperHost = FIRST_HELPER_HOST

  private constructor(block: number, lock: Server) {
    this.prefix = `127.${block}.`
    this.#lock = lock
  }

  /**
   * Reserves a block that no other run holds and in which nothing listens. The reservation is an abstract Unix socket: it holds against
   * all users, and the kernel frees it when the lab dies.
   */
  static async claim(firstTry = FIRST_BLOCK + randomInt(BLOCKS)): Promise<RunAddresses> {
    requireLinuxForServers()
    const listeners = (await readSocketTable().catch(() => [])).filter(({ state }) => state === 'listening')
    for (let tried = 0; tried < BLOCKS; tried++) {
      const block = FIRST_BLOCK + ((firstTry - FIRST_BLOCK + tried) % BLOCKS)
      if (listeners.some(({ local }) => local.host.startsWith(`127.${block}.`))) continue
      const lock = createServer((socket) => socket.destroy()).unref()
      if (await tryListen(lock, { path: `\0splitbrain-addresses-${block}`.padEnd(SOCKET_NAME_LENGTH, '-') })) {
        return new RunAddresses(block, lock)
      }
    }
    throw new EnvironmentFailure(`all ${BLOCKS} blocks of loopback addresses are in use. Close another lab`)
  }

  /** The address on which the member listens. Only the relay and the lab's own probes may connect to it. */
  real(id: EndpointId): string {
    return `${this.prefix}1.${this.#hostOf(id)}`
  }

  /** The address that the member advertises. A server that can bind its outgoing connections should bind them to it. */
  front(id: EndpointId): string {
    return `${this.prefix}2.${this.#hostOf(id)}`
  }

  /** The address at which `from`, a member or client, calls the member `to`. It works after `TcpRelay.route`. */
  pair(from: EndpointId, to: EndpointId): string {
    const name = `${from}>${to}`
    const existing = this.#pairs.get(name)
    if (existing !== undefined) return existing
    const index = this.#pairs.size
    if (index === MAX_PAIRS)
      throw new EnvironmentFailure(`a run can have at most ${MAX_PAIRS} pairs of a caller and a server. Use fewer clients`)
    const address = `${this.prefix}${FIRST_PAIR_SUBNET + Math.floor(index / MAX_HOST)}.${1 + (index % MAX_HOST)}`
    this.#pairs.set(name, address)
    return address
  }

  /** The address from which the relay passes on the connections of clients and of unknown callers, and a service's probes call. */
  get clientSource(): string {
    return `${this.prefix}0.2`
  }

  /** The address from which the relay passes on what `from` sends. A server that calls back to it must not get past the relay. */
  source(from: EndpointId): string {
    return this.#hosts.has(from) ? this.front(from) : this.clientSource
  }

  /** Returns the member whose real or front address this is. */
  memberAt(address: string): EndpointId | undefined {
    return this.#members.get(address)
  }

  /** Returns the first port from `preferred` on that was not returned before, and that no installed service holds on all addresses. */
  async freePort(preferred: number): Promise<number> {
    const last = Math.min(65_535, preferred + MAX_PORT_TRIES - 1)
    for (let port = preferred; port <= last; port++) {
      if (this.#ports.has(port)) continue
      this.#ports.add(port)
      const server = createServer((socket) => socket.destroy())
      if (!(await tryListen(server, { host: `${this.prefix}0.1`, port }))) continue
      server.close()
      return port
    }
    throw new EnvironmentFailure(`the ports ${preferred} to ${last} are all in use. Choose another port`)
  }

  release(): void {
    this.#lock.close()
  }

  #hostOf(id: EndpointId): number {
    const existing = this.#hosts.get(id)
    if (existing !== undefined) return existing
    const number = isNode(id) ? Number(id.slice(1)) : 0
    const host = number >= 1 && number < FIRST_HELPER_HOST ? number : this.#nextHelperHost++
    if (host > MAX_HOST) throw new EnvironmentFailure(`no loopback address is left for ${id}. Use fewer nodes`)
    this.#hosts.set(id, host)
    this.#members.set(this.real(id), id).set(this.front(id), id)
    return host
  }
}

/** Returns false if the address is in use. */
async function tryListen(server: Server, address: Parameters<typeof listen>[1]): Promise<boolean> {
  try {
    await listen(server, address)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') return false
    throw new EnvironmentFailure(`cannot reserve a loopback address: ${systemReasonOf(error)}`, error)
  }
}
