/** The public types for the calls and connections between object roles. See docs/guides/libraries.md#calls-connections-and-datagrams. */

/** The part of an `AbortSignal` that a call uses. */
export interface CallSignal {
  readonly aborted: boolean
  readonly reason: unknown
  addEventListener(type: 'abort', listener: () => void): void
  removeEventListener(type: 'abort', listener: () => void): void
}

export interface CallOptions {
  /** How long to wait for the reply. Default 5,000. With `Infinity`, a call whose request or reply is lost never ends. */
  readonly timeoutMs?: number | undefined
  /** Rejects the call with the signal's reason. The peer may still serve it. */
  readonly signal?: CallSignal | null | undefined
}

export interface ConnectOptions {
  /** Any text, which both ends see as `connection.url`. */
  readonly url?: string | undefined
  /** The connection breaks if what one end sent is not acknowledged for this long. Default 60,000. */
  readonly timeoutMs?: number | undefined
  /** Connecting fails if the peer does not answer for this long. Default 5,000. */
  readonly connectTimeoutMs?: number | undefined
}

/** The error of a call or a connection. The code is `ETIMEDOUT`, `ECONNRESET` or `ECONNABORTED`, unless the error is `remote`. */
export interface TransportError extends Error {
  readonly code?: string
  /** Set if the peer's `serve` threw the error. It then has that error's name, message and other fields that are not objects. */
  readonly remote?: true
}

// biome-ignore lint/suspicious/noExplicitAny: as in a WebSocket, the sender decides the type of the data
type Received = any

/** What the listeners of `Connection.on` get, as in the package `ws`. */
export interface ConnectionArguments {
  open: []
  message: [data: Received, isBinary: boolean]
  close: [code: number, reason: string]
  error: [error: TransportError]
  ping: []
  pong: []
}

/** What the listeners of `Connection.addEventListener` get, as in a browser, besides `type` and `target`. */
export interface ConnectionEventFields {
  open: unknown
  message: { readonly data: Received }
  close: { readonly code: number; readonly reason: string; readonly wasClean: boolean }
  error: { readonly error: TransportError; readonly message: string }
}

export type ConnectionListener<T extends keyof ConnectionEventFields> = (
  event: { readonly type: T; readonly target: Connection } & ConnectionEventFields[T],
) => void

/** One end of a connection, in the form of a WebSocket. Messages arrive in order, once, and without gaps, until it closes or breaks. */
export interface Connection {
  /** The id of the process at the other end. */
  readonly peer: string
  readonly url: string
  /** 0 while it connects, 1 when it is open, 2 while it closes, and 3 when it is closed. */
  readonly readyState: 0 | 1 | 2 | 3
  /** The class of received bytes: a Buffer (the default), or an ArrayBuffer. */
  binaryType: 'nodebuffer' | 'arraybuffer'
  /** Sends text, bytes or other plain data. It waits until the connection is open, and is dropped after `close`. */
  send(data: string | number | boolean | object | null, done?: (error?: Error) => void): void
  /** Asks the peer for a `pong` event. */
  ping(): void
  /** Closes the connection. The peer sees this after all that was sent. */
  close(code?: number, reason?: string): void
  /** Closes the connection with the code 1006, and does not wait for the peer. */
  terminate(): void
  /** Returns the connection as a byte stream of the class `Duplex`, which you import from `node:stream`. Use only the stream afterwards. */
  asStream<Stream>(Duplex: new (options: never) => Stream, options?: { readonly allowHalfOpen?: boolean }): Stream

  onopen: ConnectionListener<'open'> | null
  onmessage: ConnectionListener<'message'> | null
  onclose: ConnectionListener<'close'> | null
  onerror: ConnectionListener<'error'> | null
  addEventListener<T extends keyof ConnectionEventFields>(type: T, listener: ConnectionListener<T>, options?: { once?: boolean }): void
  removeEventListener<T extends keyof ConnectionEventFields>(type: T, listener: ConnectionListener<T>): void
  on<T extends keyof ConnectionArguments>(type: T, listener: (...args: ConnectionArguments[T]) => void): this
  once<T extends keyof ConnectionArguments>(type: T, listener: (...args: ConnectionArguments[T]) => void): this
  off<T extends keyof ConnectionArguments>(type: T, listener: (...args: ConnectionArguments[T]) => void): this
}
