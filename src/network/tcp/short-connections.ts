/**
 * Finds connections to members that bypassed the relay and have already closed. A TCP connection leaves a row in TIME_WAIT for a minute,
 * and a connection to a Unix socket updates the access time of its file. Neither tells the caller, so a connection counts only if neither
 * the relay, nor the lab, nor one of its tools can have made it.
 */
import { statSync, utimesSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import type { EndpointId } from '../../protocol/machine.ts'
import { procPath } from '../../util/io/procfs.ts'
import { type ClosedConnection, connectionKey, formatAddress, type SocketAddress, type SocketRow } from './socket-table.ts'
import type { NamedUnixSocket } from './unix-sockets.ts'

/** The kernel's timers and file times advance in ticks of up to 10 ms, and /proc rounds them once more. */
const CLOCK_ERROR_MS = 25
const TIME_WAIT_MS = 60_000

/** A period, in the milliseconds of `Date.now()`, since file times use that clock. `toMs` is Infinity while it lasts. */
interface Period {
  readonly fromMs: number
  toMs: number
}

export interface ConnectionTraces {
  /** When the reading of the tables began. */
  readonly startMs: number
  readonly open: readonly SocketRow[]
  readonly closed: readonly ClosedConnection[]
  readonly unix: readonly NamedUnixSocket[]
  /** The members' sockets. */
  readonly byInode: ReadonlyMap<number, EndpointId>
  readonly pids: ReadonlyMap<EndpointId, number>
}

export class ShortConnections {
  readonly #labSource: string
  /** The local addresses of the relay's connections to members. Their number is bounded by the ports. */
  readonly #relaySources = new Set<string>()
  #toolRuns: Period[] = []
  /** The previous traces; null before the first ones of a fault, which only say what was there before it. */
  #previous: { readonly startMs: number; readonly keys: readonly string[]; readonly connections: ReadonlySet<string> } | null = null

  /** `labSource` is the IP address from which the lab itself calls members. */
  constructor(labSource: string) {
    this.#labSource = labSource
  }

  addRelaySource(address: SocketAddress): void {
    this.#relaySources.add(formatAddress(address))
  }

  /** Records that a tool, such as a probe's command, starts. It may call any member directly. Call the result when it has ended. */
  addToolRun(): () => void {
    const run = { fromMs: Date.now(), toMs: Number.POSITIVE_INFINITY }
    if (this.#previous === null) this.#forgetToolRunsBefore(run.fromMs - TIME_WAIT_MS)
    this.#toolRuns.push(run)
    return () => {
      run.toMs = Date.now()
    }
  }

  /** Ignores all connections until the next call of `find`. */
  reset(): void {
    this.#previous = null
  }

  /** Returns a sentence for each address at which a member was called since the previous traces. */
  find(traces: ConnectionTraces): string[] {
    const { startMs, open, closed } = traces
    const found = [...this.#findTcp(traces), ...this.#findUnix(traces)]
    const keys = [...open, ...closed].flatMap(({ local, remote }) => [connectionKey(local, remote), connectionKey(remote, local)])
    // A reading of /proc skips rows while the table changes, so a connection may seem new long after its tool has ended.
    this.#previous = { startMs, keys, connections: new Set([...keys, ...(this.#previous?.keys ?? [])]) }
    this.#forgetToolRunsBefore(startMs - TIME_WAIT_MS - CLOCK_ERROR_MS)
    return [...new Set(found)].map((where) => `an unknown process called ${where}, outside the network that the lab controls`)
  }

  #findTcp({ open, closed, byInode }: ConnectionTraces): string[] {
    const previous = this.#previous
    if (previous === null) return []
    const listeners = open.filter(({ state, inode }) => state === 'listening' && byInode.has(inode))
    const members = new Map(listeners.map(({ local, inode }) => [formatAddress(local), byInode.get(inode)]))
    return closed.flatMap(({ local, remote, earliestMs, latestMs }) => {
      const memberClosedFirst = members.has(formatAddress(local))
      const [called, caller] = memberClosedFirst ? [formatAddress(local), remote] : [formatAddress(remote), local]
      if (!members.has(called) || previous.connections.has(connectionKey(local, remote))) return []
      if (caller.host === this.#labSource || this.#relaySources.has(formatAddress(caller))) return []
      // TIME_WAIT begins when the second end closes. If that is the member, the caller may have ended long before.
      return this.#didToolRun(memberClosedFirst ? earliestMs : Math.min(earliestMs, previous.startMs), latestMs)
        ? []
        : [`${members.get(called)} at ${called}`]
    })
  }

  #findUnix({ unix, byInode, pids }: ConnectionTraces): string[] {
    return unix.flatMap(({ role, inode, name }) => {
      const member = byInode.get(inode)
      if (member === undefined || role === 'accepted' || name.startsWith('@')) return []
      const calledMs = takeAccessTime(isAbsolute(name) ? name : `${procPath(`${pids.get(member)}/cwd`)}/${name}`)
      if (calledMs === null || this.#previous === null || this.#didToolRun(calledMs, calledMs)) return []
      return [`${member} at the Unix socket ${name}`]
    })
  }

  #didToolRun(fromMs: number, toMs: number): boolean {
    return this.#toolRuns.some((run) => run.fromMs <= toMs + CLOCK_ERROR_MS && run.toMs >= fromMs - CLOCK_ERROR_MS)
  }

  #forgetToolRunsBefore(timeMs: number): void {
    this.#toolRuns = this.#toolRuns.filter(({ toMs }) => toMs >= timeMs)
  }
}

/**
 * Returns when a socket's file was first accessed since the previous call, or null. With the mount option `relatime`, Linux updates an access
 * time only while it is not after the modification time, so this sets it back.
 */
function takeAccessTime(path: string): number | null {
  try {
    const stat = statSync(path)
    if (!stat.isSocket() || stat.atimeMs === 0) return null
    utimesSync(path, 0, stat.mtimeMs / 1000)
    return stat.atimeMs > stat.mtimeMs ? stat.atimeMs : null
  } catch {
    // The file was removed, or belongs to another user.
    return null
  }
}
