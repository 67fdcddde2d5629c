/** Gives a channel the interface of a WebSocket: both that of browsers, and that of the package `ws`. */
import type { Connection, ConnectionEventFields, Data, Id } from '../../protocol/public/types.ts'
import { copyBytes, isBytes } from '../../util/io/bytes.ts'
import { copyPlain } from '../plain-data.ts'
import { ProtocolMistake } from '../protocol-errors.ts'
import type { Channel, ChannelListener } from './channel.ts'
import { type StreamClass, toStream } from './channel-stream.ts'
import type { Endpoint, Timer } from './endpoint.ts'
import { Listeners } from './listeners.ts'
import { CLOSE_CODES, type Segment } from './messages.ts'

const CONNECTING = 0
const OPEN = 1
const CLOSING = 2
const CLOSED = 3

export class WebSocketConnection extends Listeners implements Connection {
  readonly CONNECTING = CONNECTING
  readonly OPEN = OPEN
  readonly CLOSING = CLOSING
  readonly CLOSED = CLOSED
  readonly protocol = ''
  readonly bufferedAmount = 0
  readonly peer: Id
  readonly url: string
  binaryType: Connection['binaryType'] = 'nodebuffer'
  onopen: Connection['onopen'] = null
  onmessage: Connection['onmessage'] = null
  onclose: Connection['onclose'] = null
  onerror: Connection['onerror'] = null
  readonly #endpoint: Endpoint
  readonly #channel: Channel
  #state: Connection['readyState']
  #hasSent = false
  #closeTimer: Timer | null = null
  /** Replaces the WebSocket's events after `asStream`. */
  #stream: ChannelListener | null = null

  constructor(endpoint: Endpoint, channel: Channel, url: string) {
    super()
    this.#endpoint = endpoint
    this.#channel = channel
    this.peer = channel.peer
    this.url = url
    this.#state = channel.remoteId === null ? CONNECTING : OPEN
    // Each event is a task of its own, so code that awaits one can add a listener before the next.
    channel.listener = {
      onAccepted: () => endpoint.soon(() => this.#onAccepted()),
      onSegment: (segment) => endpoint.soon(() => (this.#stream === null ? this.#onSegment(segment) : this.#stream.onSegment(segment))),
      onBreak: (error) => endpoint.soon(() => (this.#stream === null ? this.#onBreak(error) : this.#stream.onBreak(error))),
    }
  }

  get readyState(): Connection['readyState'] {
    return this.#state
  }

  /** As in `ws`, options may stand before the callback. They are ignored. */
  send(data: unknown, ...rest: readonly unknown[]): void {
    const isOpen = this.#state <= OPEN
    if (isOpen) this.#channel.write({ type: '$data', data: toPayload(data) })
    this.#hasSent = true
    const done = rest.at(-1)
    if (typeof done === 'function')
      this.#endpoint.realm.loop.nextTick(done, isOpen ? undefined : this.#endpoint.error('the connection is closed', 'EPIPE'))
  }

  ping(): void {
    this.#channel.write({ type: '$ping' })
  }

  close(code: number = CLOSE_CODES.noStatus, reason?: string): void {
    if (this.#state >= CLOSING) return
    const channel = this.#channel
    this.#state = CLOSING
    if (channel.remoteId === null && !this.#hasSent) channel.break('ECONNABORTED', 'the connection was closed before it opened')
    channel.write({ type: '$close', code, reason: reason?.toString() })
    this.#closeTimer = this.#endpoint.after('closeTimeout', this.peer, channel.timeoutMs, () =>
      channel.break('ETIMEDOUT', `it did not close its end in ${channel.timeoutMs} ms`),
    )
  }

  terminate(): void {
    this.close(CLOSE_CODES.abnormal)
    this.#endpoint.soon(() => this.#onClosed(CLOSE_CODES.abnormal, ''))
  }

  asStream<Stream>(Duplex: new (options: never) => Stream, options?: object): Stream {
    if (typeof Duplex !== 'function' || this.#stream !== null)
      throw new ProtocolMistake('call asStream once for a connection, with the class Duplex of node:stream: connection.asStream(Duplex)')
    const { stream, listener } = toStream(this.#channel, Duplex as unknown as StreamClass, options)
    this.#stream = listener
    return stream as Stream
  }

  #onAccepted(): void {
    if (this.#state !== CONNECTING) return
    this.#state = OPEN
    if (this.#stream === null) this.#dispatch('open', {}, [])
    else this.#stream.onAccepted()
  }

  #onSegment(segment: Segment): void {
    if (segment.type === '$close') {
      this.#closeTimer?.close()
      this.#channel.write({ type: '$close', code: segment.code, reason: segment.reason })
      this.#onClosed(segment.code, segment.reason ?? '')
    }
    if (this.#state === CLOSED) return
    if (segment.type === '$ping') this.#channel.write({ type: '$pong' })
    if (segment.type === '$ping' || segment.type === '$pong') this.notify(segment.type.slice(1), [], {})
    if (segment.type !== '$data') return
    const data = this.#received(segment.data)
    this.#dispatch('message', { data }, [data, isBytes(segment.data)])
  }

  #received(data: Data): unknown {
    const { realm } = this.#endpoint
    if (!isBytes(data)) return realm.adopt(data)
    if (this.binaryType !== 'arraybuffer') return copyBytes(data, true)
    const buffer = new realm.global.ArrayBuffer(data.length)
    new Uint8Array(buffer).set(data)
    return buffer
  }

  #onBreak(error: Error): void {
    this.#closeTimer?.close()
    if (this.#state !== CLOSED) this.#onClosed(CLOSE_CODES.abnormal, '', error)
  }

  #onClosed(code: number, reason: string, error?: Error): void {
    if (this.#state === CLOSED) return
    this.#state = CLOSED
    if (error !== undefined) this.#dispatch('error', { error, message: error.message }, [error])
    this.#dispatch('close', { code, reason, wasClean: code !== CLOSE_CODES.abnormal }, [code, reason])
  }

  #dispatch<T extends keyof ConnectionEventFields>(type: T, fields: ConnectionEventFields[T] & object, args: readonly unknown[]): void {
    const event = Object.assign(new this.#endpoint.realm.global.Object(), { type, target: this }, fields)
    const handler: unknown = this[`on${type}`]
    if (typeof handler === 'function') handler.call(this, event)
    this.notify(type, args, event)
  }
}

function toPayload(data: unknown): Data {
  if (ArrayBuffer.isView(data)) return copyBytes(new Uint8Array(data.buffer, data.byteOffset, data.byteLength))
  // `instanceof` would miss the ArrayBuffer of a realm.
  const isBuffer = Object.prototype.toString.call(data) === '[object ArrayBuffer]'
  return isBuffer ? copyBytes(new Uint8Array(data as ArrayBuffer)) : copyPlain(data as Data, 'the data of send')
}
