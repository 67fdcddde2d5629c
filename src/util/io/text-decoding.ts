/**
 * Decodes the text files that users supply: UTF-16 if a byte-order mark says so, and otherwise UTF-8. Strips the mark and preserves line
 * ends. Use `decodeText` for a whole file, and `decodeStream` for a stream, which may also be gzip. For a byte range of a large file, call
 * `encodingOf` on the file's start, then use a `ChunkDecoder`.
 */
import { isUtf8 } from 'node:buffer'
import { pipeline, Readable } from 'node:stream'
import { createGunzip } from 'node:zlib'

export type UnicodeEncoding = 'utf-8' | 'utf-16le' | 'utf-16be'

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

/** How much of a file's start `encodingOf` looks at. */
export const HEAD_BYTES = 4096

/** Matches zeros at the start, or close together. Text may have a stray one, and a power cut can leave many at the end of a log. */
const BINARY_ZEROS = /^\0|\0[^\0]?\0[^\0]/
const UTF8_BOM = Buffer.from('\ufeff')
const UTF16_BY_BOM: Readonly<Record<string, UnicodeEncoding>> = { fffe: 'utf-16le', feff: 'utf-16be' }

export const SAVE_AS_UTF8 = 'save the file as UTF-8 (in most editors: Save as, Encoding), or convert it: iconv -f WINDOWS-1252 -t UTF-8'

export class TextDecodingError extends Error {
  override readonly name = 'BadText'
  readonly kind: 'encoding' | 'size' | 'gzip' | 'binary'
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

export function isGzip(head: Uint8Array): boolean {
  return head[0] === 0x1f && head[1] === 0x8b
}

/** Returns the encoding that a file's byte-order mark names, and UTF-8 without one. Throws TextDecodingError if the file is no text. */
export function encodingOf(bytes: Uint8Array): UnicodeEncoding {
  if (isGzip(bytes)) throw new TextDecodingError('gzip', 0, 'is compressed: unpack it first (gunzip)')
  const head = Buffer.from(bytes.subarray(0, HEAD_BYTES))
  const encoding = UTF16_BY_BOM[head.toString('hex', 0, 2)] ?? 'utf-8'
  if (BINARY_ZEROS.test(new TextDecoder(encoding).decode(head, { stream: true }))) {
    const causes = 'binary data, an archive, UTF-32, or UTF-16 without a byte-order mark'
    throw new TextDecodingError('binary', 0, `has zero bytes, so it is ${causes}: unpack it, or save it as text in UTF-8`)
  }
  return encoding
}

/** Decodes a whole file, or throws TextDecodingError. Gzip is not accepted here, since these files are small and some are written back. */
export function decodeText(bytes: Uint8Array, notUtf8: InvalidUtf8Policy): DecodedText {
  const encoding = encodingOf(bytes)
  if (notUtf8 === 'windows-1252' && encoding === 'utf-8' && !isUtf8(bytes)) {
    const bom = Buffer.from(bytes.subarray(0, UTF8_BOM.length)).equals(UTF8_BOM)
    return { text: fromWindows1252(bytes.subarray(bom ? UTF8_BOM.length : 0)), encoding: notUtf8, bom }
  }
  const decoder = new ChunkDecoder(encoding)
  const text = decoder.write(bytes) + decoder.end()
  return { text: withoutBom(text), encoding, bom: text.startsWith('\ufeff') }
}

export function withoutBom(text: string): string {
  return text.startsWith('\ufeff') ? text.slice(1) : text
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

export function fromWindows1252(bytes: Uint8Array): string {
  return new TextDecoder('windows-1252').decode(bytes)
}

/** Node has only a decoder for Windows-1252. Returns null if the encoding lacks a character of the text. */
function toWindows1252(text: string): Buffer | null {
  const characters = fromWindows1252(Uint8Array.from({ length: 256 }, (_, byte) => byte))
  const bytes = Array.from(text, (character) => characters.indexOf(character))
  return bytes.includes(-1) ? null : Buffer.from(bytes)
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
    if (isGzip(head)) {
      chunks = withWholeHead(gunzip(head, chunks))
      head = (await chunks.next()).value ?? Buffer.alloc(0)
    }
    const decoder = new ChunkDecoder(encodingOf(head), options)
    yield withoutBom(decoder.write(head))
    for await (const chunk of chunks) yield decoder.write(chunk)
    yield decoder.end()
  } finally {
    await chunks.return()
  }
}

/** Yields the same bytes, with a first chunk of at least HEAD_BYTES unless the stream is shorter. */
async function* withWholeHead(source: AsyncIterable<Uint8Array | string>): AsyncGenerator<Uint8Array, void> {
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

async function* gunzip(head: Uint8Array, rest: AsyncGenerator<Uint8Array, void>): AsyncGenerator<Uint8Array, void> {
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

/**
 * Decodes chunks of a known encoding, even if one ends inside a character, and keeps a byte-order mark. Line numbers in errors count from
 * the first chunk.
 */
export class ChunkDecoder {
  readonly #mayBeTruncated: boolean
  /** Throws for an invalid byte, but does not say where it is. */
  readonly #strict: TextDecoder
  /** Puts U+FFFD in the place of an invalid byte, which gives the line of the error. A valid file may have that character too. */
  readonly #lenient: TextDecoder
  #line = 1
  #afterCr = false

  constructor(encoding: UnicodeEncoding, { mayBeTruncated = false }: StreamOptions = {}) {
    this.#mayBeTruncated = mayBeTruncated
    this.#strict = new TextDecoder(encoding, { fatal: true })
    this.#lenient = new TextDecoder(encoding, { ignoreBOM: true })
  }

  write(chunk: Uint8Array): string {
    const text = this.#lenient.decode(chunk, { stream: true })
    try {
      this.#strict.decode(chunk, { stream: true })
    } catch {
      throw this.#invalidAfter(text.slice(0, text.indexOf('\ufffd')))
    }
    this.#countLines(text)
    return text
  }

  end(): string {
    const truncated = this.#lenient.decode()
    if (truncated !== '' && !this.#mayBeTruncated) throw this.#invalidAfter('')
    return truncated
  }

  #invalidAfter(valid: string): TextDecodingError {
    this.#countLines(valid)
    const why =
      this.#strict.encoding === 'utf-8'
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
