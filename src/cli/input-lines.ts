/** Splits standard input into lines lazily, with backpressure, so that a long script is never held in memory. */
import { isUtf8 } from 'node:buffer'
import type { Readable } from 'node:stream'
import { UsageError } from '../lab/usage-error.ts'
import { ChunkDecoder, detectFormat, requireTextFormat, SAVE_AS_UTF8, TextDecodingError } from '../util/io/text-decoding.ts'
import { fromWindows1252 } from '../util/io/windows-1252.ts'

/** Far above any valid command, whose value is at most 64 kB. */
const MAX_LINE_BYTES = 1_000_000
const LF = 0x0a
const CR = 0x0d

/** Accepts LF, CRLF and CR, and an unterminated last line. Throws UsageError for a command that is not valid UTF-8. */
export async function* readLines(input: Readable): AsyncGenerator<string> {
  let rest: Uint8Array = new Uint8Array()
  let number = 0
  for await (const bytes of transcodeUtf16(input)) {
    const buffer: Uint8Array = rest.length === 0 ? bytes : Buffer.concat([rest, bytes])
    let start = 0
    for (let at = rest.length === 0 ? 0 : Math.max(0, rest.length - 1); at < buffer.length; at++) {
      if (buffer[at] !== LF && buffer[at] !== CR) continue
      // A CR at the end of the chunk may be half of a CRLF: wait for the next chunk.
      if (buffer[at] === CR && at + 1 === buffer.length) break
      yield decodeLine(buffer.subarray(start, at), ++number)
      if (buffer[at] === CR && buffer[at + 1] === LF) at += 1
      start = at + 1
    }
    rest = buffer.subarray(start)
    if (rest.length > MAX_LINE_BYTES) throw new UsageError(`a line of more than ${MAX_LINE_BYTES} bytes`)
  }
  if (rest.at(-1) === CR) yield decodeLine(rest.subarray(0, -1), ++number)
  else if (rest.length > 0) yield decodeLine(rest, ++number)
}

/**
 * Converts UTF-16 to UTF-8 and passes other text through. The encoding is detected from the first chunk alone, since the writer may wait
 * for an answer before sending more.
 */
async function* transcodeUtf16(input: Readable): AsyncGenerator<Uint8Array> {
  let decoder: ChunkDecoder | null | undefined
  try {
    for await (const chunk of input) {
      const bytes: Uint8Array = typeof chunk === 'string' ? Buffer.from(chunk) : chunk
      if (decoder === undefined && bytes.length > 0) {
        const format = detectFormat(bytes)
        // A first line may be too short to tell a stray zero from binary data; the parser refuses such lines one by one.
        const encoding = format.kind === 'binary' && format.name === null ? 'utf-8' : requireTextFormat(format).encoding
        decoder = encoding === 'utf-8' ? null : new ChunkDecoder(encoding)
      }
      yield decoder ? Buffer.from(decoder.write(bytes)) : bytes
    }
    decoder?.end()
  } catch (error) {
    throw error instanceof TextDecodingError ? new UsageError(error.in('standard input')) : error
  }
}

/** Decodes a line as UTF-8. Only comment lines may use another encoding. */
function decodeLine(line: Uint8Array, number: number): string {
  const bytes = Buffer.from(line)
  if (isUtf8(bytes)) return number === 1 ? bytes.toString().replace(/^\ufeff/, '') : bytes.toString()
  const decoded = fromWindows1252(bytes)
  if (decoded.trimStart().startsWith('#')) return decoded
  throw new UsageError(`line ${number} has letters that are not saved as UTF-8, so nobody can say which they are: ${SAVE_AS_UTF8}`)
}

export async function readAll(input: Readable): Promise<string> {
  const lines: string[] = []
  for await (const line of readLines(input)) lines.push(line)
  return `${lines.join('\n')}\n`
}
