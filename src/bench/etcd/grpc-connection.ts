/**
 * A minimal gRPC client: HTTP/2 without TLS, one call at a time, and responses are not decoded. Node's `http2` takes five to seven times as
 * much CPU per call, which would distort the benchmark.
 */
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { assert } from '../../protocol/assert.ts'

/** HTTP/2 frame types and flags (RFC 9113 §6). */
const DATA = 0
const HEADERS = 1
const RESET = 3
const SETTINGS = 4
const PING = 6
const GO_AWAY = 7
const WINDOW_UPDATE = 8
const ACK = 1
const END_STREAM = 1
const END_HEADERS = 4

const FRAME_HEADER = 9
/**
 * Added once to the connection's HTTP/2 flow-control window, raising it to 2 GB so that it never needs another update. Streams need no
 * update either, because each response fits their 64 kB window.
 */
const WINDOW_INCREMENT = 2 ** 31 - 1 - 65_535

/** Encodes the request headers of a method. The HPACK dynamic table is not used, so every call sends the same bytes. */
export function methodHeaders(path: string, authority: string): Buffer {
  // HPACK header encoding (RFC 7541): 0x83 means POST and 0x86 means http. Each other prefix byte either selects a header name from the
  // static table or says that the name is spelled out.
  return Buffer.concat([
    Buffer.from([0x83, 0x86, 0x04]),
    encodeString(path),
    Buffer.from([0x01]),
    encodeString(authority),
    Buffer.from([0x0f, 0x10]),
    encodeString('application/grpc'),
    Buffer.from([0x00]),
    encodeString('te'),
    encodeString('trailers'),
  ])
}

function encodeString(value: string): Buffer {
  const bytes = Buffer.from(value)
  assert(bytes.length < 127, 'one byte holds the length')
  return Buffer.concat([Buffer.from([bytes.length]), bytes])
}

export class GrpcConnection {
  readonly #socket: Socket
  #unparsed: Buffer = Buffer.alloc(0)
  #stream = -1
  #hasResponse = false
  #call: { readonly resolve: (ok: boolean) => void; readonly reject: (error: unknown) => void } | null = null
  #error: Error | null = null

  static async open(port: number, host = '127.0.0.1'): Promise<GrpcConnection> {
    const socket = connect({ port, host, noDelay: true })
    await once(socket, 'connect')
    return new GrpcConnection(socket)
  }

  private constructor(socket: Socket) {
    this.#socket = socket
    socket.on('data', (bytes: Buffer) => this.#feed(bytes))
    socket.on('error', (error) => this.#fail(error))
    socket.on('close', () => this.#fail(new Error('the server closed the connection')))
    const increment = Buffer.alloc(4)
    increment.writeUInt32BE(WINDOW_INCREMENT)
    const preface = [
      Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
      encodeFrame(SETTINGS, 0, 0, Buffer.alloc(0)),
      encodeFrame(WINDOW_UPDATE, 0, 0, increment),
    ]
    socket.write(Buffer.concat(preface))
  }

  /** Makes one gRPC call: true if the server sent a response message, false if it refused. Rejects if the connection is lost. */
  call(headers: Uint8Array, message: Uint8Array): Promise<boolean> {
    assert(this.#call === null, 'one call at a time')
    if (this.#error !== null) return Promise.reject(this.#error)
    this.#stream += 2
    this.#hasResponse = false
    const prefix = Buffer.alloc(5)
    prefix.writeUInt32BE(message.length, 1)
    const body = encodeFrame(DATA, END_STREAM, this.#stream, prefix, message)
    this.#socket.write(Buffer.concat([encodeFrame(HEADERS, END_HEADERS, this.#stream, headers), body]))
    return new Promise((resolve, reject) => {
      this.#call = { resolve, reject }
    })
  }

  close(): void {
    this.#socket.destroy()
  }

  #feed(chunk: Buffer): void {
    const bytes = this.#unparsed.length === 0 ? chunk : Buffer.concat([this.#unparsed, chunk])
    let at = 0
    while (at + FRAME_HEADER <= bytes.length) {
      const end = at + FRAME_HEADER + bytes.readUIntBE(at, 3)
      if (end > bytes.length) break
      this.#onFrame(bytes[at + 3] ?? 0, bytes[at + 4] ?? 0, bytes.readUInt32BE(at + 5), bytes.subarray(at + FRAME_HEADER, end))
      at = end
    }
    this.#unparsed = bytes.subarray(at)
  }

  #onFrame(type: number, flags: number, stream: number, payload: Buffer): void {
    if (type === SETTINGS && (flags & ACK) === 0) this.#socket.write(encodeFrame(SETTINGS, ACK, 0, Buffer.alloc(0)))
    if (type === PING && (flags & ACK) === 0) this.#socket.write(encodeFrame(PING, ACK, 0, payload))
    if (type === GO_AWAY) this.#fail(new Error('the server accepts no more calls'))
    if (stream !== this.#stream) return
    if (type === DATA) this.#hasResponse = true
    if (type === RESET) this.#end(false)
    else if ((type === DATA || type === HEADERS) && (flags & END_STREAM) !== 0) this.#end(this.#hasResponse)
  }

  #end(ok: boolean): void {
    const call = this.#call
    this.#call = null
    call?.resolve(ok)
  }

  #fail(error: Error): void {
    this.#error ??= error
    const call = this.#call
    this.#call = null
    call?.reject(this.#error)
  }
}

function encodeFrame(type: number, flags: number, stream: number, ...payload: readonly Uint8Array[]): Buffer {
  const header = Buffer.alloc(FRAME_HEADER)
  header.writeUIntBE(
    payload.reduce((sum, { length }) => sum + length, 0),
    0,
    3,
  )
  header[3] = type
  header[4] = flags
  header.writeUInt32BE(stream, 5)
  return Buffer.concat([header, ...payload])
}
