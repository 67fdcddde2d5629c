/**
 * Looks for traffic between members that does not pass the relay. No fault stops such traffic, so a partition would leak and a `valid`
 * verdict would mean nothing. The check judges the TCP, UDP and Unix sockets that are open at one moment.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import { systemReasonOf } from '../../util/io/environment-errors.ts'
import type { DatagramBypass } from '../datagrams/datagram-bypass.ts'
import type { RunAddresses } from './run-addresses.ts'
import type { ShortConnections } from './short-connections.ts'
import { type ProcessOf, readSocketOwners, type SocketOwners, socketInodes, type UnreadableMember } from './socket-owners.ts'
import { connectionKey, formatAddress, readSocketTable, readTcpTraces, type SocketRow } from './socket-table.ts'
import { findUnixConnections, type NamedUnixSocket, readNamedUnixSockets } from './unix-sockets.ts'

/** `reason` is a sentence for the user, without a final period. A `suspect` counts as a leak unless a later check clears it. */
export type BypassResult = { readonly kind: 'clean' } | { readonly kind: 'leak' | 'suspect' | 'cannot-look'; readonly reason: string }

export interface SocketSnapshot extends SocketOwners {
  readonly rows: readonly SocketRow[]
  /** The inodes of the lab's own sockets: those of the relay, the clients and the probes. */
  readonly labInodes: ReadonlySet<number>
}

export interface BypassOptions {
  /** The main process of each client program. A client must not bypass the relay either, but may listen where it likes. */
  readonly clients?: Iterable<ProcessOf>
  /** Without it, no socket that receives datagrams counts. */
  readonly datagrams?: DatagramBypass | undefined
  /** The members that are not ready yet. Their UDP sockets do not count: RabbitMQ, for one, has an unused one while it starts. */
  readonly starting?: readonly EndpointId[]
  readonly shortConnections?: ShortConnections
}

type Addresses = Pick<RunAddresses, 'prefix' | 'memberAt'>

const MAX_LISTED_LEAKS = 3
/** Excludes the five digits that Linux gives to a socket that only sends, such as etcd's for the system journal (unix(7), "Autobind"). */
const CHOSEN_ABSTRACT_NAME = /^@(?![0-9a-f]{5}$)/
const IPV6_LOOPBACK = '0:0:0:0:0:0:0:1'

/** `pids` holds the main process of each running member. */
export async function checkBypass(
  addresses: Addresses,
  pids: ReadonlyMap<EndpointId, number>,
  { clients = new Map(), datagrams, starting = [], shortConnections }: BypassOptions = {},
): Promise<BypassResult> {
  try {
    const startMs = Date.now()
    const before = socketInodes('self')
    const [first, udp, unix] = await Promise.all([readSocketTable(), readSocketTable('udp'), readNamedUnixSockets()])
    const members = readSocketOwners(pids)
    const clientInodes = readSocketOwners(clients).byInode
    const byInode = new Map([...members.byInode, ...clientInodes])
    const labInodes = new Set([...before, ...socketInodes('self')])
    const { open, closed } = await readTcpTraces()
    const clientPorts = new Set(
      first.filter((row) => row.state === 'listening' && clientInodes.has(row.inode)).map((row) => row.local.port),
    )
    const rows = mergeReadings(first, open, byInode).filter(({ inode, local }) => !clientInodes.has(inode) || !clientPorts.has(local.port))
    const tcp = judgeSockets({ ...members, byInode, rows, labInodes }, addresses)
    const short = shortConnections?.find({ startMs, open: [...first, ...open], closed, unix, byInode: members.byInode, pids }) ?? []
    if (tcp.kind === 'leak') return tcp
    const { leaks, doubt } = await findUnixConnections(unix, members.byInode)
    const ofReady = udp.filter(({ inode }) => !labInodes.has(inode) && !starting.some((id) => members.byInode.get(inode) === id))
    if (datagrams !== undefined) leaks.push(...datagrams.findLeaks(ofReady, members.byInode), ...findUnixReceivers(unix, members.byInode))
    const all = [...leaks, ...short]
    const suspects = datagrams?.findSuspects() ?? []
    if (all.length === 0 && suspects.length > 0) return { kind: 'suspect', reason: listReasons(suspects) }
    return resultOf(all, tcp.kind === 'clean' ? doubt : tcp.reason)
  } catch (error) {
    return { kind: 'cannot-look', reason: `the list of connections in /proc cannot be read: ${systemReasonOf(error)}` }
  }
}

/**
 * Combines the socket tables from before and after the descriptors were read. A socket that closed in between has no known owner, and is
 * dropped, so that it is not taken for a member's by its address. Rows are matched by their addresses, because a socket gets its inode
 * only when it is accepted. A member's socket counts if either table has it: the kernel can skip a row while the table changes.
 */
export function mergeReadings(before: readonly SocketRow[], after: readonly SocketRow[], byInode: SocketOwners['byInode']): SocketRow[] {
  const keyOf = ({ local, remote }: SocketRow): string => connectionKey(local, remote)
  const stillOpen = new Set(after.map(keyOf))
  const unowned = before.filter((row) => !byInode.has(row.inode) && stillOpen.has(keyOf(row)))
  const owned = [...before, ...after].filter(({ inode }) => byInode.has(inode))
  return [...new Map([...unowned, ...owned].map((row) => [keyOf(row), row])).values()]
}

export function judgeSockets({ rows, byInode, unreadable, labInodes }: SocketSnapshot, addresses: Addresses): BypassResult {
  const connected = rows.filter(({ state }) => state === 'connected')
  const ends = new Map(connected.map((row) => [connectionKey(row.local, row.remote), row]))
  const isReal = (host: string): boolean => host.startsWith(`${addresses.prefix}1.`)

  /** Returns the members that may hold a socket whose holder could not be read. The table tells the socket's user. */
  const suspects = (row: SocketRow): UnreadableMember[] =>
    row.inode === 0 || byInode.has(row.inode) || labInodes.has(row.inode)
      ? []
      : unreadable.filter(({ uid }) => (uid ?? row.uid) === row.uid)

  /** Returns the member that holds a socket: by its descriptors or, failing that, by the socket's address. */
  const ownerOf = (row: SocketRow): EndpointId | undefined => {
    if (labInodes.has(row.inode)) return undefined
    const bound = addresses.memberAt(row.local.host)
    return byInode.get(row.inode) ?? (isReal(row.local.host) || suspects(row).some(({ id }) => id === bound) ? bound : undefined)
  }

  const leaks = new Set<string>()
  let doubt: string | undefined
  const noteDoubt = ([suspect]: readonly UnreadableMember[], what: string): void => {
    if (suspect !== undefined) doubt ??= `${what} may belong to ${suspect.id}, whose sockets cannot be read: ${suspect.reason}`
  }

  for (const row of rows) {
    const { host } = row.local
    if (row.state !== 'listening' || host.startsWith('127.') || host === IPV6_LOOPBACK) continue
    const owner = ownerOf(row)
    if (owner === undefined) noteDoubt(suspects(row), `the listener on ${formatAddress(row.local)}`)
    else leaks.add(`${owner} listens on ${formatAddress(row.local)}, which is not a loopback address (127.0.0.0/8)`)
  }

  const listening = new Set(rows.filter(({ state }) => state === 'listening').map(({ local }) => local.port))
  for (const caller of connected) {
    const called = ends.get(connectionKey(caller.remote, caller.local))
    // Each connection has two rows. Skip the row of the end that accepted it.
    if (called === undefined || (listening.has(caller.local.port) && !listening.has(called.local.port))) continue
    const [from, to] = [ownerOf(caller), ownerOf(called)]
    const where = formatAddress(called.local)
    if (from !== undefined && to !== undefined) {
      if (from !== to) leaks.add(`${from} is connected to ${to} at ${where}, outside the network that the lab controls`)
    } else if (!isOfOtherRun(called.local.host, addresses)) {
      const callers = from === undefined ? suspects(caller).filter(({ id }) => id !== to) : []
      const callees = to === undefined ? suspects(called).filter(({ id }) => id !== from) : []
      if ((from !== undefined || callers.length > 0) && (to !== undefined || callees.length > 0)) {
        noteDoubt([...callers, ...callees], `a direct connection to ${where}`)
      }
    }
  }

  return resultOf([...leaks], doubt)
}

/**
 * Returns a sentence for each Unix socket at which a member can receive another's datagrams. One with a file is left to
 * `ShortConnections`, which can tell whether it is used.
 */
export function findUnixReceivers(unix: readonly NamedUnixSocket[], byInode: SocketOwners['byInode']): string[] {
  const receivers: string[] = []
  for (const { role, inode, name } of unix) {
    if (role === 'datagram' && CHOSEN_ABSTRACT_NAME.test(name) && byInode.has(inode))
      receivers.push(`${byInode.get(inode)} has the Unix socket ${name}`)
  }
  return receivers.sort().map((receiver) => `${receiver}, whose datagrams travel outside the network that the lab controls`)
}

function resultOf(leaks: readonly string[], doubt: string | undefined): BypassResult {
  if (leaks.length === 0) return doubt === undefined ? { kind: 'clean' } : { kind: 'cannot-look', reason: doubt }
  return { kind: 'leak', reason: listReasons(leaks) }
}

function listReasons(reasons: readonly string[]): string {
  const more = reasons.length > MAX_LISTED_LEAKS ? `; and ${reasons.length - MAX_LISTED_LEAKS} more` : ''
  return reasons.slice(0, MAX_LISTED_LEAKS).join('; ') + more
}

/** Whether the address lies in another block 127.R.0.0/16 than this run's and the system's. Another lab's servers may share our user. */
function isOfOtherRun(host: string, { prefix }: Addresses): boolean {
  return host.startsWith('127.') && !host.startsWith('127.0.') && !host.startsWith(prefix)
}
