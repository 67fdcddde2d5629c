/** The two ends of the datagram relay's benchmark. They run in a worker thread, so the relay has the main thread to itself. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { median } from '../measurement/interleaved-rounds.ts'
import type { UdpTrafficRequest } from './worker-messages.ts'

const PING = Buffer.alloc(100)
/** A ping that the kernel has dropped ends the benchmark after this time. */
const REPLY_TIMEOUT_MS = 10_000

export async function answerUdpTraffic(request: UdpTrafficRequest): Promise<number> {
  const socket = createSocket('udp4')
  if (request.type === 'listen') {
    socket.on('message', (bytes, from) => socket.send(bytes, from.port, from.address))
    socket.bindSync({ address: request.host, port: request.port })
    return 0
  }
  socket.bindSync({ address: request.from, port: 0 })
  const signal = AbortSignal.timeout(request.ms + REPLY_TIMEOUT_MS)
  const roundTripsMs: number[] = []
  const endMs = performance.now() + request.ms
  do {
    const sentMs = performance.now()
    socket.send(PING, request.port, request.host)
    await once(socket, 'message', { signal })
    roundTripsMs.push(performance.now() - sentMs)
  } while (performance.now() < endMs)
  socket.close()
  return median(roundTripsMs)
}
