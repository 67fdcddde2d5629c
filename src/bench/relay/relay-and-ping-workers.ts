/** Worker threads of the relay benchmark: a baseline relay without link rules, and a ping traffic generator. */
import { performance } from 'node:perf_hooks'
import { parentPort, workerData } from 'node:worker_threads'
import { assert } from '../../protocol/assert.ts'
import { PacketWriter, readPacket } from '../../runtime/process/udp/packet.ts'
import { RelaySocket } from '../../runtime/process/udp/relay-socket.ts'
import { LOOPBACK, openSocket } from '../../util/io/udp-socket.ts'
import { quantileOfSorted } from '../../util/percentile.ts'
import { answerTcpTraffic } from './tcp-traffic.ts'
import { answerUdpTraffic } from './udp-round-trips.ts'
import type {
  ForwardRequest,
  RelayWorkerRole,
  TcpTrafficRequest,
  TrafficRequest,
  TrafficResult,
  UdpTrafficRequest,
} from './worker-messages.ts'

/** Number of pings that each endpoint keeps in flight when the ping rate is not limited. */
const WINDOW = 8
const PING_BYTES = 100
const PING = 1
const PONG = 2
/** Interval between batches of rate-limited pings. */
const PACE_MS = 2

assert(parentPort !== null, 'the bench runs in a worker thread')
const port = parentPort

/** The baseline relay. Like the real one it splits packets, and sends one packet per receiver and event-loop iteration. */
async function forward({ realPorts }: ForwardRequest): Promise<number[]> {
  const receivers = await Promise.all(realPorts.map(async (real) => ({ real, socket: await openSocket(), writer: new PacketWriter() })))
  const byVirtualPort = new Map(receivers.map((receiver) => [receiver.socket.address().port, receiver]))
  const onDatagram = (fromPort: number, toPort: number, bytes: Uint8Array): void => {
    const receiver = byVirtualPort.get(toPort)
    if (receiver === undefined) return
    const { real, socket, writer } = receiver
    if (writer.length === 0) setImmediate(() => socket.send(writer.take(), real, LOOPBACK))
    writer.add(fromPort, toPort, bytes)
  }
  for (const { socket } of receivers) socket.on('message', (packet) => readPacket(packet, onDatagram))
  return [...byVirtualPort.keys()]
}

/** Pings through the sockets that nodes use. Their packets go to the first relay that they meet, so a generator serves one relay. */
class TrafficGenerator {
  #sockets: RelaySocket[] = []
  #virtualPorts: readonly number[] = []
  #closedLoop = false
  #latencies: number[] = []
  /** Tags each ping with its run, so that late replies from the previous run are ignored. */
  #runId = 0

  async open(endpoints: number): Promise<number[]> {
    this.#sockets = await Promise.all(Array.from({ length: endpoints }, () => RelaySocket.open()))
    return this.#sockets.map((socket) => socket.port)
  }

  async run({ virtualPorts, ms, perSecond }: Extract<TrafficRequest, { type: 'run' }>): Promise<TrafficResult> {
    this.#virtualPorts = virtualPorts
    for (const [i, socket] of this.#sockets.entries()) {
      const receive = (from: number, bytes: Uint8Array): void => this.#onDatagram(i, Buffer.from(bytes), from)
      socket.listen(virtualPorts[i] ?? 0, `n${i + 1}`, { receive, fail: (error) => assert(false, error.message) })
    }
    this.#closedLoop = perSecond === 0
    this.#latencies = []
    this.#runId++
    const startMs = performance.now()
    let sent = 0
    const pace = (): void => {
      // After a late timer, send at most one extra interval's worth of pings, so that a stall does not cause a burst.
      const due = Math.min(
        Math.floor(((performance.now() - startMs) / 1000) * perSecond) - sent,
        Math.ceil((perSecond * 2 * PACE_MS) / 1000),
      )
      for (let i = 0; i < due; i++) this.#ping(sent++ % this.#sockets.length)
    }
    const paceTimer = this.#closedLoop ? null : setInterval(pace, PACE_MS)
    if (this.#closedLoop) for (let i = 0; i < WINDOW * this.#sockets.length; i++) this.#ping(i % this.#sockets.length)
    await new Promise((resolve) => setTimeout(resolve, ms))
    if (paceTimer !== null) clearInterval(paceTimer)
    const seconds = (performance.now() - startMs) / 1000
    const sorted = Float64Array.from(this.#latencies).sort()
    const quantile = (q: number): number => quantileOfSorted(sorted, q) ?? Number.NaN
    this.#runId++
    return { roundTripsPerSecond: sorted.length / seconds, p50Ms: quantile(0.5), p99Ms: quantile(0.99) }
  }

  #ping(i: number): void {
    const bytes = Buffer.alloc(PING_BYTES)
    bytes[0] = PING
    bytes.writeUInt32LE(this.#runId, 1)
    bytes.writeDoubleLE(performance.now(), 5)
    this.#send(i, this.#virtualPorts[(i + 1) % this.#virtualPorts.length] ?? 0, bytes)
  }

  #send(i: number, toPort: number, bytes: Buffer): void {
    const socket = this.#sockets[i]
    socket?.schedule(() => socket.send(this.#virtualPorts[i] ?? 0, toPort, bytes, true))
  }

  #onDatagram(i: number, bytes: Buffer, from: number): void {
    if (bytes.length !== PING_BYTES || bytes.readUInt32LE(1) !== this.#runId) return
    if (bytes[0] === PING) {
      bytes[0] = PONG
      this.#send(i, from, bytes)
      return
    }
    this.#latencies.push(performance.now() - bytes.readDoubleLE(5))
    if (this.#closedLoop) this.#ping(i)
  }
}

if ((workerData as RelayWorkerRole) === 'bare-relay') {
  port.on('message', async (request: ForwardRequest) => port.postMessage(await forward(request)))
} else if ((workerData as RelayWorkerRole) === 'tcp-traffic') {
  port.on('message', async (request: TcpTrafficRequest) => port.postMessage(await answerTcpTraffic(request)))
} else if ((workerData as RelayWorkerRole) === 'udp-traffic') {
  port.on('message', async (request: UdpTrafficRequest) => port.postMessage(await answerUdpTraffic(request)))
} else {
  const traffic = new TrafficGenerator()
  port.on('message', async (request: TrafficRequest) => {
    port.postMessage(request.type === 'open' ? await traffic.open(request.endpoints) : await traffic.run(request))
  })
}
