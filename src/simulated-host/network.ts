/** UDP on loopback. As there, no datagram overtakes another, and one is lost only if the receiver's buffer is full. */
import type { EventLoop, Task } from './event-loop.ts'
import type { Emitter, MakePartial, Members, Platform } from './platform.ts'
import { mix, OrderedDelivery, type Timing } from './timing.ts'

const LOOPBACK = '127.0.0.1'
const FIRST_PORT = 32_768
const LAST_PORT = 65_535
const MAX_DATAGRAM_BYTES = 65_507
const BUFFER_BYTES = 8 << 20
/** What Linux charges a socket's buffer for a datagram, beside its content. */
const DATAGRAM_OVERHEAD_BYTES = 768

interface BoundSocket {
  readonly task: Task
  readonly emitter: Emitter
  readonly order: OrderedDelivery
  queuedBytes: number
  isOpen: boolean
}

export class Network {
  readonly #loop: EventLoop
  readonly #timing: Timing
  readonly #platform: Platform
  readonly #partial: MakePartial
  readonly #sockets = new Map<number, BoundSocket>()
  #lastPort = FIRST_PORT - 1
  #hashLow = 0
  #hashHigh = 0

  constructor(loop: EventLoop, timing: Timing, platform: Platform, partial: MakePartial) {
    this.#loop = loop
    this.#timing = timing
    this.#platform = platform
    this.#partial = partial
  }

  reset(): void {
    this.#sockets.clear()
    this.#lastPort = FIRST_PORT - 1
    this.#hashLow = 0
    this.#hashHigh = 0
  }

  /** A digest of the time and the bytes of every datagram so far. Equal runs have equal hashes. */
  get hash(): string {
    return [this.#hashHigh, this.#hashLow].map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('')
  }

  /** The imitation of `node:dgram`. */
  get module(): Members {
    return { createSocket: () => this.#createSocket() }
  }

  #createSocket(): Emitter {
    const loop = this.#loop
    const task = loop.current
    const emitter = new this.#platform.Emitter()
    const socket: BoundSocket = { task, emitter, order: new OrderedDelivery(), queuedBytes: 0, isOpen: true }
    let port = 0
    const free = (): void => {
      socket.isOpen = false
      this.#sockets.delete(port)
      task.resources.delete(free)
    }
    // A task that has ended gets no error: its sockets are closed, but its `finally` blocks still run.
    const requireOpen = (): void => {
      if (!socket.isOpen && task.state !== 'dead') throw socketError('ERR_SOCKET_DGRAM_NOT_RUNNING', 'Not running')
    }
    const whileOpen =
      <T>(read: () => T) =>
      (): T => {
        requireOpen()
        return read()
      }
    const bind = (_options?: unknown, onBound?: () => void): void => {
      requireOpen()
      if (port !== 0) throw socketError('ERR_SOCKET_ALREADY_BOUND', 'Socket is already bound')
      port = this.#freePort()
      this.#sockets.set(port, socket)
      task.resources.add(free)
      loop.after(1, () => {
        if (!socket.isOpen) return
        emitter.emit('listening')
        onBound?.()
      })
    }
    const members = {
      bind,
      send: (bytes: Uint8Array, to: number, _address: string, onSent?: (error: Error | null) => void): void => {
        if (task.state === 'dead') return
        requireOpen()
        const error = bytes.length > MAX_DATAGRAM_BYTES ? socketError('EMSGSIZE', 'send EMSGSIZE') : null
        if (error === null) this.#send(bytes, port, to)
        if (onSent !== undefined) void Promise.resolve(error).then(onSent)
      },
      close: (onClosed?: () => void): void => {
        requireOpen()
        free()
        loop.after(1, () => {
          emitter.emit('close')
          onClosed?.()
        })
      },
      address: whileOpen(() => ({ address: LOOPBACK, family: 'IPv4', port })),
      getRecvBufferSize: whileOpen(() => BUFFER_BYTES),
      getSendQueueSize: whileOpen(() => 0),
      setRecvBufferSize: requireOpen,
      setSendBufferSize: requireOpen,
      ref: (): Emitter => imitation,
      unref: (): Emitter => imitation,
    }
    const imitation: Emitter = this.#partial('dgram.Socket', Object.assign(emitter, members))
    return imitation
  }

  #freePort(): number {
    do this.#lastPort = this.#lastPort === LAST_PORT ? FIRST_PORT : this.#lastPort + 1
    while (this.#sockets.has(this.#lastPort))
    return this.#lastPort
  }

  #send(bytes: Uint8Array, from: number, to: number): void {
    this.#addToHash(bytes)
    const target = this.#sockets.get(to)
    const cost = bytes.length + DATAGRAM_OVERHEAD_BYTES
    if (target === undefined || target.queuedBytes + cost > BUFFER_BYTES) return
    target.queuedBytes += cost
    // The sender may use its buffer again.
    const copy = this.#platform.buffer(bytes)
    const deliver = (): void => {
      target.queuedBytes -= cost
      if (target.isOpen) target.emitter.emit('message', copy, { address: LOOPBACK, family: 'IPv4', port: from, size: copy.length })
    }
    this.#loop.at(target.order.arrivalUs(this.#loop.taskNowUs + this.#timing.durationUs('datagram', to)), deliver, target.task)
  }

  #addToHash(bytes: Uint8Array): void {
    let low = this.#hashLow ^ this.#loop.nowUs
    for (let at = 0; at < bytes.length; at++) low = Math.imul(low ^ (bytes[at] as number), 0x01000193)
    this.#hashLow = low
    this.#hashHigh = mix(this.#hashHigh ^ low)
  }
}

function socketError(code: string, message: string): Error {
  return Object.assign(new Error(message), { code })
}
