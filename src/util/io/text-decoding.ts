/** Decodes the text files that users supply: UTF-16 if a byte-order mark says so, and otherwise UTF-8. Anything else is refused. */
import { attempt } from '../attempt.ts'

export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be'

/** Text has no zero before another character. Zeros at the end are left to the reader, since a power cut leaves them in a log. */
const INNER_ZERO = /\0[^\0]/
const LINE_END = /\r\n?|\n/g
const HAS_ZEROS = 'has zero bytes, so it is binary data, an archive, UTF-32, or UTF-16 without a byte-order mark: save it as text in UTF-8'
const SAVE_AS_UTF8 = 'so its characters cannot be read reliably: save the file as UTF-8 (in most editors: Save as, Encoding)'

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

/** Returns the encoding that the byte-order mark in a file's first two bytes names. */
export function encodingOf([first, second]: Uint8Array): Encoding {
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8'
}

/** Decodes a whole file, or throws TextDecodingError. `options` are those of `TextDecoder`: `ignoreBOM` keeps the byte-order mark. */
export function decodeText(bytes: Uint8Array, options: { readonly ignoreBOM?: boolean; readonly fatal?: boolean } = {}): string {
  const decoder = new TextDecoder(encodingOf(bytes), { fatal: true, ...options })
  return decode(decoder, bytes, { line: 1, stream: false })
}

export interface StreamOptions {
  /** For a stream that begins inside a file. Otherwise its first chunk must have two bytes: see `withWholeHead`. */
  readonly encoding?: Encoding
  /** Set if the process that wrote the file may have been killed. A truncated last character is then left out. */
  readonly mayBeTruncated?: boolean
}

/** Rejects with TextDecodingError, or with the error of the source. */
export async function* decodeStream(source: AsyncIterable<Uint8Array>, options: StreamOptions = {}): AsyncGenerator<string, void> {
  let decoder: TextDecoder | undefined
  let line = 1
  let isAfterCr = false
  for await (const chunk of source) {
    decoder ??= new TextDecoder(options.encoding ?? encodingOf(chunk), { fatal: true })
    const text = decode(decoder, chunk, { line, stream: true })
    line += countLineEnds(isAfterCr && text.startsWith('\n') ? text.slice(1) : text)
    isAfterCr = text.endsWith('\r')
    yield text
  }
  if (decoder !== undefined && options.mayBeTruncated !== true) decode(decoder, new Uint8Array(), { line, stream: false })
}

/** `line` is the one in which `bytes` begin. */
function decode(decoder: TextDecoder, bytes: Uint8Array, { line, stream }: { readonly line: number; readonly stream: boolean }): string {
  const text = attempt(() => decoder.decode(bytes, { stream }))
  if (text !== undefined && !INNER_ZERO.test(text)) return text
  // The error of a fatal decoder has no position. Without `fatal`, U+FFFD marks the place.
  const marked = text ?? new TextDecoder(decoder.encoding).decode(bytes)
  const lineAt = (at: number): number => line + countLineEnds(marked.slice(0, Math.max(at, 0)))
  if (INNER_ZERO.test(marked)) throw new TextDecodingError('binary', lineAt(marked.search(INNER_ZERO)), HAS_ZEROS)
  // Up to three bytes at the start of a chunk may end a valid character, and are marked too.
  const invalidAt = marked.indexOf('\ufffd', stream ? 3 : 0)
  const name = decoder.encoding === 'utf-8' ? 'UTF-8' : 'valid UTF-16'
  throw new TextDecodingError('encoding', lineAt(invalidAt), `not ${name}, ${SAVE_AS_UTF8}`)
}

function countLineEnds(text: string): number {
  return text.match(LINE_END)?.length ?? 0
}
