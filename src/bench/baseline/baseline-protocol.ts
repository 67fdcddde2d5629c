/** The wire format of the baseline store. A datagram holds several frames, each `length u16 · kind u8 · id u32 · padding`. */
import { MAX_DATAGRAM_BYTES } from '../../runtime/node/wire/envelope.ts'
import { u16, u32 } from '../../runtime/node/wire/little-endian.ts'
import type { RelaySocket } from '../../runtime/process/udp/relay-socket.ts'

export type FrameKind = 'put' | 'replicate' | 'ack' | 'done'

/** The messages with which the baseline store imitates a put of one mode. They have that mode's mean sizes, so both move as many bytes. */
export interface PutProfile {
  readonly nodes: number
  /** How many nodes accept puts from clients. These are the first nodes of the cluster. */
  readonly entrances: number
  /** Number of other nodes that receive a copy. */
  readonly replicas: number
  /** Number of durable copies that a put waits for, including the coordinator's. */
  readonly quorum: number
  /** If true, a replica sends one acknowledgement per fsync that covers all puts so far. If false, it acknowledges each put separately. */
  readonly inOrder: boolean
  readonly frameBytes: Readonly<Record<FrameKind, number>>
  readonly recordBytes: number
}

/** The baseline store's imitation of a Dynamo put with N=3 and W=2. A put moves 739 bytes in total. */
export const DYNAMO_PUT: PutProfile = {
  nodes: 5,
  entrances: 5,
  replicas: 2,
  quorum: 2,
  inOrder: false,
  frameBytes: { put: 125, replicate: 180, ack: 65, done: 125 },
  recordBytes: 175,
}

/** The baseline store's imitation of a Raft put (five members, 64-byte values). With 32 clients a put moves 740 bytes in total. */
export const RAFT_PUT: PutProfile = {
  nodes: 5,
  entrances: 1,
  replicas: 4,
  quorum: 3,
  inOrder: true,
  frameBytes: { put: 180, replicate: 100, ack: 100, done: 110 },
  recordBytes: 100,
}

const KINDS: readonly FrameKind[] = ['put', 'replicate', 'ack', 'done']

export interface BaselineNodeConfig {
  readonly file: string
  readonly put: PutProfile
  /** The virtual ports of this node and of the nodes that receive its copies. */
  readonly port: number
  readonly replicas: readonly number[]
}

export type BaselineClientsRequest =
  | { readonly type: 'open'; readonly ports: readonly number[]; readonly put: PutProfile }
  | { readonly type: 'run'; readonly nodes: readonly number[]; readonly clients: number; readonly ms: number }

export interface BaselineResult {
  readonly answered: number
  readonly seconds: number
  readonly p50Ms: number
}

/** Batches the frames of one event-loop turn by destination, into as few datagrams as possible. */
export class FrameBatcher {
  readonly #sizes: PutProfile['frameBytes']
  readonly #socket: RelaySocket
  readonly #fromPort: number
  readonly #pending = new Map<number, Uint8Array[]>()
  #scheduled = false

  constructor({ frameBytes }: PutProfile, socket: RelaySocket, fromPort: number) {
    this.#sizes = frameBytes
    this.#socket = socket
    this.#fromPort = fromPort
  }

  add(port: number, kind: FrameKind, id: number): void {
    const frame = Buffer.alloc(this.#sizes[kind])
    frame.writeUInt16LE(frame.length, 0)
    frame[2] = KINDS.indexOf(kind)
    frame.writeUInt32LE(id, 3)
    const frames = this.#pending.get(port)
    if (frames === undefined) this.#pending.set(port, [frame])
    else frames.push(frame)
    if (this.#scheduled) return
    this.#scheduled = true
    this.#socket.schedule(() => this.#flush())
  }

  #flush(): void {
    this.#scheduled = false
    for (const [port, frames] of this.#pending) {
      let batch: Uint8Array[] = []
      let size = 0
      for (const frame of frames) {
        if (size + frame.length > MAX_DATAGRAM_BYTES) {
          this.#socket.send(this.#fromPort, port, Buffer.concat(batch))
          batch = []
          size = 0
        }
        batch.push(frame)
        size += frame.length
      }
      this.#socket.send(this.#fromPort, port, Buffer.concat(batch))
    }
    this.#pending.clear()
  }
}

/** Passes each frame that arrives for a virtual port to `onFrame`. */
export function listenForFrames(socket: RelaySocket, port: number, onFrame: (kind: FrameKind, id: number, fromPort: number) => void): void {
  socket.listen(port, `v${port}`, {
    receive: (fromPort, bytes) => {
      for (let at = 0; at + 7 <= bytes.length; at += Math.max(7, u16(bytes, at))) {
        const kind = KINDS[bytes[at + 2] ?? 0]
        if (kind !== undefined) onFrame(kind, u32(bytes, at + 3), fromPort)
      }
    },
    fail: (error) => {
      throw error
    },
  })
}
