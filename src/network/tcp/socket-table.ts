/** Reads the kernel's tables of TCP and UDP sockets from /proc/net. The format is in Linux's Documentation/networking/proc_net_tcp.rst. */

import { readSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { endianness } from 'node:os'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { openFile } from '../../util/io/open-file.ts'
import { procPath, readProc } from '../../util/io/procfs.ts'

export interface SocketAddress {
  /** Dotted IPv4, also for an IPv4 address on an IPv6 socket; otherwise the eight groups of an IPv6 address. */
  readonly host: string
  readonly port: number
}

export interface SocketRow {
  readonly local: SocketAddress
  readonly remote: SocketAddress
  /** `connected` covers every state from the handshake to the close. */
  readonly state: 'listening' | 'connected'
  /** The user who created the socket. */
  readonly uid: number
  /** 0 if no process holds the socket: it is closed, or not yet accepted. */
  readonly inode: number
}

/** A TCP connection in TIME_WAIT. The row is that of the end that closed first. */
export interface ClosedConnection extends Pick<SocketRow, 'local' | 'remote'> {
  /** The bounds of the time (`Date.now()`) at which the other end closed too. */
  readonly earliestMs: number
  readonly latestMs: number
}

/** A TCP socket whose last packet was lost at least once. */
export interface Retransmission extends Pick<SocketRow, 'local' | 'remote'> {
  readonly isConnecting: boolean
  readonly dueInMs: number
}

const SYN_SENT = '02'
const LISTEN = '0A'
/** Matches a row, unless its state is TIME_WAIT (06). A busy machine has thousands of those, and they belong to nobody. */
const ROW =
  /^ *\d+: ([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4}) ([0-9A-F]{8}|[0-9A-F]{32}):([0-9A-F]{4}) (?!06)([0-9A-F]{2}) \S+ \S+ \S+ +(\d+) +-?\d+ (\d+)/gm
/** Matches a row in TIME_WAIT, with the rest of its timer in hundredths of a second. */
const CLOSED_ROW = /^ *\d+: ([0-9A-F]+):([0-9A-F]{4}) ([0-9A-F]+):([0-9A-F]{4}) 06 \S+ 03:([0-9A-F]+) /gm
/** Matches a row whose retransmission timer (01) runs, with its state, the rest of the timer, and the number of timeouts so far. */
const TIMER_ROW = /^ *\d+: ([0-9A-F]+):([0-9A-F]{4}) ([0-9A-F]+):([0-9A-F]{4}) (\w\w) \S+ 01:([0-9A-F]+) ([0-9A-F]+) /gm
/** Linux's TCP_TIMEWAIT_LEN. */
const TIME_WAIT_MS = 60_000
const IPV4_IN_IPV6 = '00000000000000000000ffff'
/** How long an urgent read may block the event loop at a time. */
const SLICE_MS = 10

/** Rejects with the system's error if the table cannot be read. A UDP socket without a peer has the remote port 0. */
export async function readSocketTable(protocol: 'tcp' | 'udp' = 'tcp', { isUrgent = false } = {}): Promise<SocketRow[]> {
  return parseSocketTable(await readTableText(protocol, isUrgent ? readInSlices : readInBackground))
}

/** Returns no rows if the table cannot be read. It is short, since UDP has no TIME_WAIT. */
export function readUdpTableSync(): SocketRow[] {
  return parseSocketTable([readProc('net/udp'), readProc('net/udp6')].join('\n'))
}

/** Returns the open TCP sockets and the closed connections from one reading of the table. */
export async function readTcpTraces(): Promise<{ open: SocketRow[]; closed: ClosedConnection[] }> {
  const startMs = Date.now()
  const text = await readTableText('tcp')
  const endMs = Date.now()
  const closed = Array.from(
    text.matchAll(CLOSED_ROW),
    ([, localHost = '', localPort = '', remoteHost = '', remotePort = '', timer = '']) => {
      const ageMs = TIME_WAIT_MS - 10 * Number.parseInt(timer, 16)
      const [local, remote] = [parseAddress(localHost, localPort), parseAddress(remoteHost, remotePort)]
      return { local, remote, earliestMs: startMs - ageMs, latestMs: endMs - ageMs }
    },
  )
  return { open: parseSocketTable(text), closed }
}

/** On loopback a handshake ends at once, so a socket that is still connecting has lost its SYN. */
export async function readRetransmissions(): Promise<Retransmission[]> {
  const rows = [...(await readTableText('tcp')).matchAll(TIMER_ROW)]
  return rows.flatMap(([, localHost = '', localPort = '', remoteHost = '', remotePort = '', state, timer = '', timeouts = '']) => {
    const isConnecting = state === SYN_SENT
    if (!isConnecting && Number.parseInt(timeouts, 16) === 0) return []
    const local = parseAddress(localHost, localPort)
    const remote = parseAddress(remoteHost, remotePort)
    return [{ local, remote, isConnecting, dueInMs: 10 * Number.parseInt(timer, 16) }]
  })
}

/** A system without IPv6 has no table for it, which is no error. */
async function readTableText(protocol: 'tcp' | 'udp', read = readInBackground): Promise<string> {
  const tables = await Promise.all([
    read(procPath(`net/${protocol}`)),
    read(procPath(`net/${protocol}6`)).catch((error: NodeJS.ErrnoException) => (error.code === 'ENOENT' ? '' : Promise.reject(error))),
  ])
  return tables.join('\n')
}

function readInBackground(path: string): Promise<string> {
  return readFile(path, 'latin1')
}

/**
 * The kernel returns one page of a table for each read. In the background each page waits for a thread and for a turn of the event loop,
 * which adds up to seconds on a busy machine with thousands of closed connections.
 */
async function readInSlices(path: string): Promise<string> {
  using file = openFile(path, 'r')
  const buffer = Buffer.allocUnsafe(65_536)
  let text = ''
  for (;;) {
    await nextTurn()
    const endMs = performance.now() + SLICE_MS
    do {
      const length = readSync(file.fd, buffer)
      if (length === 0) return text
      text += buffer.toString('latin1', 0, length)
    } while (performance.now() < endMs)
  }
}

export function parseSocketTable(text: string): SocketRow[] {
  return Array.from(text.matchAll(ROW), ([, localHost = '', localPort = '', remoteHost = '', remotePort = '', state, uid, inode]) => ({
    local: parseAddress(localHost, localPort),
    remote: parseAddress(remoteHost, remotePort),
    state: state === LISTEN ? 'listening' : 'connected',
    uid: Number(uid),
    inode: Number(inode),
  }))
}

/** Whether a socket that is bound to this host receives on all addresses. */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '0:0:0:0:0:0:0:0'
}

export function formatAddress({ host, port }: SocketAddress): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/** Returns a key for the end of a connection that is at `local`. */
export function connectionKey(local: SocketAddress, remote: SocketAddress): string {
  return `${formatAddress(local)}>${formatAddress(remote)}`
}

function parseAddress(host: string, port: string): SocketAddress {
  return { host: parseHost(host), port: Number.parseInt(port, 16) }
}

/** The kernel prints an address as 32-bit words in the machine's byte order. */
function parseHost(hex: string): string {
  const bytes = Buffer.from(hex, 'hex')
  if (endianness() === 'LE') bytes.swap32()
  if (bytes.length === 4 || bytes.toString('hex', 0, 12) === IPV4_IN_IPV6) return bytes.subarray(-4).join('.')
  return Array.from({ length: 8 }, (_, group) => bytes.readUInt16BE(2 * group).toString(16)).join(':')
}
