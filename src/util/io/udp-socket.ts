/** Opens the UDP sockets of nodes, clients and the relay: on 127.0.0.1, unconnected, with the largest buffers that the system grants. */
import { createSocket, type Socket } from 'node:dgram'

export const LOOPBACK = '127.0.0.1'

/** Buffer sizes to try, in this order. Some systems clamp silently, others reject a size that is too large. */
const BUFFER_BYTES = [8 << 20, 4 << 20, 2 << 20, 1 << 20, 512 << 10, 256 << 10]
/** Environment variable that caps the socket buffer size in bytes, for tests and packet loss studies. Linux's default cap is 212992. */
const BUFFER_LIMIT_ENV = 'SPLITBRAIN_SOCKET_BUFFER'

/** Opens a UDP socket on a port that the system chooses. Rejects with the system's error, such as `EMFILE` or `EPERM`. */
export function openSocket(): Promise<Socket> {
  // Addresses are literal, so skip the DNS lookup, which would delay every send by a tick.
  const socket = createSocket({ type: 'udp4', lookup: (host, _options, done) => done(null, host, 4) })
  return new Promise((resolve, reject) => {
    const failed = (error: Error): void => {
      socket.close()
      reject(error)
    }
    socket.once('error', failed)
    socket.bind({ address: LOOPBACK, port: 0, exclusive: true }, () => {
      socket.off('error', failed)
      const sizes = bufferSizes(process.env[BUFFER_LIMIT_ENV])
      setLargestSize(sizes, (bytes) => socket.setRecvBufferSize(bytes))
      setLargestSize(sizes, (bytes) => socket.setSendBufferSize(bytes))
      resolve(socket)
    })
  })
}

/** Returns the buffer sizes to try, largest first. An invalid limit is ignored. */
export function bufferSizes(limitText: string | undefined): readonly number[] {
  const limit = Number(limitText)
  if (!Number.isSafeInteger(limit) || limit < 1) return BUFFER_BYTES
  return [limit, ...BUFFER_BYTES.filter((bytes) => bytes < limit)]
}

function setLargestSize(sizes: readonly number[], set: (bytes: number) => void): void {
  for (const bytes of sizes) {
    try {
      set(bytes)
      return
    } catch {
      // The size was rejected. Try the next smaller one, or keep the system's default.
    }
  }
}

/** One iteration of the event loop may be partly over, the second reads the sockets, and the third sends the replies. */
const ITERATIONS_TO_REPLY = 3

/** Resolves when this thread has had the chance to read the datagrams that wait in its sockets, and to reply. */
export async function afterSocketReads(): Promise<void> {
  for (let i = 0; i < ITERATIONS_TO_REPLY; i++) await new Promise((resolve) => setImmediate(resolve))
}
