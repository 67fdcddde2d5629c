/**
 * Decodes all text files that users supply. Accepts UTF-8 and UTF-16, and for streams also gzip; anything else throws TextDecodingError.
 * Strips any byte-order mark and preserves line ends. Use `decodeText` for a whole file and `decodeStream` for a stream. For a byte range
 * of a large file, call `detectFormat` and `requireTextFormat` on the file's start, then use a `ChunkDecoder`.
 */
import { isUtf8 } from 'node:buffer'
import { pipeline, Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { detectFormat, type FileFormat, HEAD_BYTES, type UnicodeEncoding } from './encoding-detection.ts'
import { fromWindows1252, toWindows1252 } from './windows-1252.ts'

export { detectFormat, type FileFormat, HEAD_BYTES, type UnicodeEncoding }

export type Encoding = UnicodeEncoding | 'windows-1252'

/**
 * Whether to reject invalid UTF-8 or to read it as Windows-1252. The latter is a guess (byte F8 may mean ø or ř), so use it for prose but
 * not for names or data.
 */
export type InvalidUtf8Policy = 'refuse' | 'windows-1252'

export interface DecodedText {
  readonly text: string
  readonly encoding: Encoding
  readonly bom: boolean
}

export const SAVE_AS_UTF8 = 'save the file as UTF-8 (in most editors: Save as, Encoding), or convert it: iconv -f WINDOWS-1252 -t UTF-8'

export class TextDecodingError extends Error {
  override readonly name = 'BadText'
  readonly kind: 'encoding' | 'size' | Exclude<FileFormat['kind'], 'text'>
  /** The line number, from 1; 0 if the error concerns the whole file. */
  readonly line: number
  readonly why: string

  constructor(kind: TextDecodingError['kind'], line: number, why: string) {
    super(line === 0 ? why : `line ${line}: ${why}`)
    this.kind = kind
    this.line = line
    this.why = why
  }

  /** Returns the message with its location: `marks.csv:3: not UTF-8, …`. */
  in(file: string): string {
    return `${file}${this.line === 0 ? '' : `:${this.line}`}: ${this.why}`
  }
}

/** Returns the detected format if it is text. Throws TextDecodingError for any other format. */
export function requireTextFormat(format: FileFormat): Extract<FileFormat, { kind: 'text' }> {
  if (format.kind === 'text') return format
  if (format.kind === 'gzip') throw new TextDecodingError('gzip', 0, 'is compressed: unpack it first (gunzip)')
  if (format.kind === 'utf-32')
    throw new TextDecodingError('utf-32', 0, 'is UTF-32: save the file as UTF-8, or convert it: iconv -f UTF-32 -t UTF-8')
  throw new TextDecodingError('binary', 0, `is ${format.name ?? 'binary data'}, not plain text: unpack it, or save it as text in UTF-8`)
}

/** Decodes a whole file, or throws TextDecodingError. Gzip is not accepted here, since these files are small and some are written back. */
export function decodeText(bytes: Uint8Array, notUtf8: InvalidUtf8Policy): DecodedText {
  const { encoding, bomBytes } = requireTextFormat(detectFormat(bytes))
  const body = asBuffer(bytes).subarray(bomBytes)
  const bom = bomBytes > 0
  if (notUtf8 === 'windows-1252' && encoding === 'utf-8' && !isUtf8(body)) return { text: fromWindows1252(body), encoding: notUtf8, bom }
  const decoder = new ChunkDecoder(encoding)
  return { text: decoder.write(body) + decoder.end(), encoding, bom }
}

export function withBom({ text, bom }: DecodedText): string {
  return bom ? `\ufeff${text}` : text
}

/** The inverse of `decodeText`. Returns null if the encoding lacks a character of the text. */
export function encodeText({ text, encoding, bom }: DecodedText): Buffer | null {
  const mark = bom ? '\ufeff' : ''
  if (encoding === 'utf-8') return Buffer.from(mark + text)
  if (encoding === 'utf-16le') return Buffer.from(mark + text, 'utf16le')
  if (encoding === 'utf-16be') return Buffer.from(mark + text, 'utf16le').swap16()
  const body = toWindows1252(text)
  return body === null ? null : Buffer.concat([Buffer.from(mark), body])
}

export interface StreamOptions {
  /** Set if the process that wrote the file may have been killed. A truncated last character then becomes U+FFFD instead of an error. */
  readonly mayBeTruncated?: boolean
}

/** Decodes a stream, and decompresses it if it is gzip. Rejects with TextDecodingError, or with the error of the source. */
export async function* decodeStream(source: AsyncIterable<Uint8Array | string>, options: StreamOptions = {}): AsyncGenerator<string, void> {
  let chunks = withWholeHead(source)
  try {
    let head = (await chunks.next()).value ?? Buffer.alloc(0)
    if (detectFormat(head).kind === 'gzip') {
      chunks = withWholeHead(gunzip(head, chunks))
      head = (await chunks.next()).value ?? Buffer.alloc(0)
    }
    const { encoding, bomBytes } = requireTextFormat(detectFormat(head))
    const decoder = new ChunkDecoder(encoding, options)
    yield decoder.write(head.subarray(bomBytes))
    for await (const chunk of chunks) yield decoder.write(chunk)
    yield decoder.end()
  } finally {
    await chunks.return()
  }
}

/** Yields the same bytes, with a first chunk of at least HEAD_BYTES unless the stream is shorter. */
async function* withWholeHead(source: AsyncIterable<Uint8Array | string>): AsyncGenerator<Buffer, void> {
  let head: Buffer | null = Buffer.alloc(0)
  for await (const piece of source) {
    const chunk = typeof piece === 'string' ? Buffer.from(piece) : asBuffer(piece)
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

async function* gunzip(head: Buffer, rest: AsyncGenerator<Buffer, void>): AsyncGenerator<Buffer, void> {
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

/** Decodes chunks of a known encoding, even if one ends inside a character. Line numbers in errors count from the first chunk. */
export class ChunkDecoder {
  readonly #encoding: UnicodeEncoding
  readonly #mayBeTruncated: boolean
  /** The start of a character whose other bytes are in the next chunk. */
  #pending: Buffer = Buffer.alloc(0)
  #line = 1
  #afterCr = false

  constructor(encoding: UnicodeEncoding, { mayBeTruncated = false }: StreamOptions = {}) {
    this.#encoding = encoding
    this.#mayBeTruncated = mayBeTruncated
  }

  write(chunk: Uint8Array): string {
    const bytes = this.#pending.length === 0 ? asBuffer(chunk) : Buffer.concat([this.#pending, chunk])
    const whole = bytes.length - (this.#encoding === 'utf-8' ? incompleteUtf8(bytes) : incompleteUtf16(bytes, this.#encoding))
    // Copy the bytes, since the caller may reuse its buffer.
    this.#pending = Buffer.from(bytes.subarray(whole))
    const text = this.#encoding === 'utf-8' ? this.#utf8(bytes.subarray(0, whole)) : this.#utf16(bytes.subarray(0, whole))
    this.#countLines(text)
    return text
  }

  end(): string {
    if (this.#pending.length === 0) return ''
    if (this.#mayBeTruncated) return '\ufffd'
    throw this.#invalidAfter('')
  }

  #utf8(bytes: Buffer): string {
    const text = bytes.toString('utf8')
    if (isUtf8(bytes)) return text
    // Find the first invalid byte: decoding replaced it, so the re-encoded text first differs from the input there.
    const reencoded = Buffer.from(text)
    const valid = bytes.findIndex((byte, at) => byte !== reencoded[at])
    throw this.#invalidAfter(bytes.toString('utf8', 0, valid === -1 ? bytes.length : valid))
  }

  #utf16(bytes: Buffer): string {
    const text = (this.#encoding === 'utf-16le' ? bytes : Buffer.from(bytes).swap16()).toString('utf16le')
    const unpaired = text.search(/\p{Surrogate}/u)
    if (unpaired === -1) return text
    throw this.#invalidAfter(text.slice(0, unpaired))
  }

  #invalidAfter(valid: string): TextDecodingError {
    this.#countLines(valid)
    const why =
      this.#encoding === 'utf-8'
        ? `not UTF-8, so its characters cannot be read reliably: ${SAVE_AS_UTF8}`
        : 'not valid UTF-16: save the file as UTF-8'
    return new TextDecodingError('encoding', this.#line, why)
  }

  /** Advances the line count that error messages use. LF, CRLF and CR each end a line. */
  #countLines(text: string): void {
    if (text === '') return
    for (let at = text.indexOf('\r'); at !== -1; at = text.indexOf('\r', at + 1)) this.#line += 1
    for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) {
      if (!(at === 0 ? this.#afterCr : text[at - 1] === '\r')) this.#line += 1
    }
    this.#afterCr = text.endsWith('\r')
  }
}

function incompleteUtf8(bytes: Buffer): number {
  for (let back = 1; back <= Math.min(3, bytes.length); back++) {
    const byte = bytes[bytes.length - back] ?? 0
    if (byte < 0x80) return 0
    if (byte < 0xc0) continue
    const needed = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2
    return needed > back ? back : 0
  }
  return 0
}

/** Returns how many bytes at the end belong to an incomplete UTF-16 character: a leftover odd byte, a high surrogate, or both. */
function incompleteUtf16(bytes: Buffer, encoding: UnicodeEncoding): number {
  const odd = bytes.length % 2
  const highByte = bytes[bytes.length - odd - (encoding === 'utf-16le' ? 1 : 2)] ?? 0
  return odd + ((highByte & 0xfc) === 0xd8 ? 2 : 0)
}

function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}
