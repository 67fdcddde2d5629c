/**
 * The framing of PostgreSQL's frontend/backend protocol, version 3 ("Message Formats" in its manual). Texts are kept as latin1, which
 * leaves their bytes as they are in any client encoding.
 */

/** The type of the messages that have no type byte: the startup message, and the requests that may precede it. */
export const UNTYPED = ''

export interface Message {
  readonly type: string
  readonly body: Buffer
}

/** Splits one direction of a connection into messages. */
export class MessageReader {
  /** Whether the next message has a type byte. A client's first one has none. */
  isTyped = true
  readonly #onMessage: (message: Message) => void
  readonly #keepsBody: (type: string) => boolean
  #header: number[] = []
  #current: { readonly type: string; readonly chunks: Buffer[]; missing: number } | null = null

  /** A message whose body is not kept is reported with an empty one. */
  constructor(onMessage: (message: Message) => void, keepsBody: (type: string) => boolean = () => true) {
    this.#onMessage = onMessage
    this.#keepsBody = keepsBody
  }

  get isBetweenMessages(): boolean {
    return this.#current === null && this.#header.length === 0
  }

  push(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      if (this.#current === null) this.#readHeader(bytes.readUInt8(at++))
      const current = this.#current
      if (current === null) continue
      const size = Math.min(current.missing, bytes.length - at)
      if (this.#keepsBody(current.type)) current.chunks.push(bytes.subarray(at, at + size))
      at += size
      current.missing -= size
      if (current.missing > 0) return
      this.#current = null
      this.#onMessage({ type: current.type, body: Buffer.concat(current.chunks) })
    }
  }

  #readHeader(byte: number): void {
    if (this.#header.push(byte) < (this.isTyped ? 5 : 4)) return
    const header = Buffer.from(this.#header)
    const type = this.isTyped ? header.toString('latin1', 0, 1) : UNTYPED
    this.#header = []
    // The length counts its own four bytes.
    this.#current = { type, chunks: [], missing: Math.max(0, header.readUInt32BE(type.length) - 4) }
  }
}

/** Builds a message. A string among the fields gets its closing zero byte. */
export function encode(type: string, ...fields: readonly (string | Buffer)[]): Buffer {
  const body = Buffer.concat(fields.map((field) => (typeof field === 'string' ? Buffer.from(`${field}\0`, 'latin1') : field)))
  return Buffer.concat([Buffer.from(type), unsigned(body.length + 4, 4), body])
}

export function unsigned(value: number, size: 2 | 4): Buffer {
  const bytes = Buffer.alloc(size)
  bytes.writeUIntBE(value, 0, size)
  return bytes
}

/** Returns the zero-terminated strings at the start of a body. */
export function stringsOf(body: Buffer): readonly string[] {
  return body.toString('latin1').split('\0')
}

/** Returns the columns of a DataRow message. NULL becomes the empty string. */
export function columnsOf(body: Buffer): readonly string[] {
  const columns: string[] = []
  for (let at = 2; at < body.length;) {
    const end = at + 4 + Math.max(0, body.readInt32BE(at))
    columns.push(body.toString('latin1', at + 4, end))
    at = end
  }
  return columns
}
