import { createSocket, type Socket } from 'node:dgram'
import type { SocketAddress } from '../tcp/socket-table.ts'

/** Asked for as the receive buffer, so that a burst survives a stall of the lab's thread. Linux caps it at `net.core.rmem_max`. */
const RECEIVE_BUFFER_BYTES = 4 << 20

/**
 * Returns a UDP socket that is bound already, or null if the address is taken or no descriptor is left. Port 0 lets the system choose.
 * With `isShared`, a server that also sets `SO_REUSEADDR` can still bind the port on all addresses.
 */
export function bindSocket(
  { host, port }: SocketAddress,
  onDatagram: (content: Buffer, source: SocketAddress) => void,
  { isShared = false } = {},
): Socket | null {
  // Addresses are literal. A DNS lookup would delay every send by a tick.
  const socket = createSocket({ type: 'udp4', reuseAddr: isShared, lookup: (name, _options, done) => done(null, name, 4) })
  try {
    socket.bindSync({ address: host, port })
    socket.setRecvBufferSize(RECEIVE_BUFFER_BYTES)
  } catch {
    socket.close()
    return null
  }
  return socket.on('message', (content, source) => onDatagram(content, { host: source.address, port: source.port })).unref()
}
