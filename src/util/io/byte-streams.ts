/** Prepares a stream of bytes for `decodeStream`. */
import { pipeline, Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { TextDecodingError } from './text-decoding.ts'

/** The length of gzip's magic number, and of the byte-order mark of UTF-16. */
export const HEAD_BYTES = 2

export function isGzip(head: Uint8Array): boolean {
  return head[0] === 0x1f && head[1] === 0x8b
}

/** Yields the same bytes, with a first chunk of at least HEAD_BYTES unless the stream is shorter. */
export async function* withWholeHead(source: AsyncIterable<Uint8Array | string>): AsyncGenerator<Uint8Array, void> {
  let head: Buffer | null = Buffer.alloc(0)
  for await (const piece of source) {
    const chunk = typeof piece === 'string' ? Buffer.from(piece) : piece
    if (head === null) {
      yield chunk
      continue
    }
    head = Buffer.concat([head, chunk])
    if (head.length < HEAD_BYTES) continue
    yield head
    head = null
  }
  if (head !== null) yield head
}

/** Like `withWholeHead`, but decompresses the stream if it is gzip. Rejects with TextDecodingError, or with the error of the source. */
export async function* unpacked(source: AsyncIterable<Uint8Array | string>): AsyncGenerator<Uint8Array, void> {
  const chunks = withWholeHead(source)
  for await (const head of chunks) {
    // Either branch reads the rest of `chunks`. The loop closes them if the reader stops early.
    if (isGzip(head)) return yield* withWholeHead(gunzip(head, chunks))
    yield head
    yield* chunks
  }
}

async function* gunzip(head: Uint8Array, rest: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  const packed = Readable.from(rest)
  packed.unshift(head)
  try {
    // The callback can be empty, because an error in either stream already ends the iteration.
    yield* pipeline(packed, createGunzip({ chunkSize: 1 << 16 }), () => {})
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException
    if (code?.startsWith('Z_') !== true) throw cause
    throw new TextDecodingError('gzip', 0, `is a damaged or incomplete gzip file (${message}): copy or pack it again`)
  }
}
