/**
 * Makes the kernel drop the packets that arrive at a socket, without privileges. With IP_MINTTL at 255 (RFC 5082), Linux discards each
 * segment with a lower TTL and sends no reply. Loopback packets have a TTL of 64.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { setTimeout as pause, setImmediate as pollSockets } from 'node:timers/promises'
import { systemReasonOf } from '../../util/io/environment-errors.ts'
import { listen } from './listen.ts'

export interface FilterChange {
  readonly socket: Socket | Server
  readonly drops: boolean
}

/** Bounds each step on a machine that is overloaded. */
const TIMEOUT_MS = 10_000
/** A loopback packet that has not arrived after this time counts as dropped. It normally arrives within the call that sends it. */
const SILENCE_MS = 30

/**
 * Node has no `setsockopt`, so perl inherits the sockets from descriptor 3 on, with one TTL for each. It first waits, about 100 ms in all,
 * for delayed acknowledgements. A socket that missed one would retransmit during the cut, and so restart its peer's keepalive timer.
 */
const SCRIPT = `
  my ($IPPROTO_IP, $IP_MINTTL, $SIOCOUTQ) = (0, 21, 0x5411);
  my $descriptor = 3;
  my $waits = 100;
  for my $ttl (@ARGV) {
    open(my $socket, '+<&=', $descriptor++) or exit 1;
    my $unacknowledged = pack('i', 0);
    while ($ttl && ioctl($socket, $SIOCOUTQ, $unacknowledged) && unpack('i', $unacknowledged) && $waits-- > 0) {
      select(undef, undef, undef, 0.001);
    }
    setsockopt($socket, $IPPROTO_IP, $IP_MINTTL, pack('i', $ttl)) or exit 1;
  }`

/** Applies the changes in order, with one child process. Closed sockets are skipped. */
export async function setFilters(changes: readonly FilterChange[]): Promise<void> {
  const open = changes.filter(({ socket }) => descriptorOf(socket) >= 0)
  if (open.length === 0) return
  const child = spawn('perl', ['-e', SCRIPT, ...open.map(({ drops }) => (drops ? '255' : '0'))], {
    stdio: ['ignore', 'ignore', 'ignore', ...open.map(({ socket }) => descriptorOf(socket))],
    env: { PATH: process.env.PATH },
    // Ctrl-C at the prompt must not leave half of the sockets changed.
    detached: true,
    signal: AbortSignal.timeout(TIMEOUT_MS),
  })
  const [code] = await once(child, 'exit').catch((error: unknown) => {
    throw new Error(`the program perl cannot run: ${systemReasonOf(error)}`)
  })
  if (code !== 0) throw new Error('perl could not set the socket option IP_MINTTL')
}

/** Tries the filter on a connection and a listener at `host`. Rejects with the reason if it does not work on this system. */
export async function testFilters(host: string): Promise<void> {
  const sockets: Socket[] = []
  const track = (socket: Socket): Socket => {
    sockets.push(socket)
    return socket.on('error', () => {}).resume()
  }
  const server = createServer(track)
  const dial = (): Socket => track(connect((server.address() as AddressInfo).port, host))
  try {
    await listen(server, { host, port: 0 })
    const sender = dial()
    const [receiver] = (await once(server, 'connection', { signal: AbortSignal.timeout(TIMEOUT_MS) })) as [Socket]
    await setFilters([receiver, server].map((socket) => ({ socket, drops: true })))
    sender.write('?')
    const caller = dial()
    await pause(SILENCE_MS)
    await pollSockets()
    if (receiver.bytesRead > 0 || !caller.connecting) throw new Error('the socket option IP_MINTTL has no effect')
    await setFilters([{ socket: server, drops: false }])
    await once(dial(), 'connect', { signal: AbortSignal.timeout(TIMEOUT_MS) })
  } finally {
    server.close()
    for (const socket of sockets) socket.destroy()
  }
}

/** Negative for a closed socket. `_handle` is not public, so `testFilters` fails on a version of Node that lacks it. */
function descriptorOf(socket: Socket | Server): number {
  return (socket as { _handle?: { fd?: number } | null })._handle?.fd ?? -1
}
