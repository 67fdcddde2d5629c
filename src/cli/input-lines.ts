/** Splits standard input into lines lazily, with backpressure, so that a long script is never held in memory. */

import { isUtf8 } from 'node:buffer'
import type { Readable } from 'node:stream'
import { FileTooLarge } from '../util/io/bounded-read.ts'
import { LineSplitter } from '../util/io/line-splitter.ts'
import { ChunkDecoder, encodingOf, fromWindows1252, SAVE_AS_UTF8, TextDecodingError, withoutBom } from '../util/io/text-decoding.ts'
import { UsageError } from '../util/usage-error.ts'

/** Limit on one input line, far above any valid command, whose value is at most 64 kB. */
const MAX_LINE_BYTES = 1_000_000

/** Yields the input's lines, ended by LF, CRLF, CR or the end of input. Throws UsageError for a command that is not valid UTF-8. */
export async function* readLines(input: Readable): AsyncGenerator<string> {
  let number = 0
  const decode = (bytes: Buffer): string => decodeLine(bytes, ++number)
  const lines = new LineSplitter({ maxLength: MAX_LINE_BYTES, universalNewlines: true, decode })
  for await (const bytes of transcodeUtf16(input)) {
    for (const { text } of lines.feed(Buffer.from(bytes))) yield text ?? refuseOverlongLine()
    if (lines.isOverlong) refuseOverlongLine()
  }
  const last = lines.rest()
  if (last !== null) yield last.text ?? refuseOverlongLine()
}

function refuseOverlongLine(): never {
  throw new UsageError(`the input has a line of more than ${MAX_LINE_BYTES} bytes`)
}

/**
 * Converts the input to UTF-8 if it is UTF-16. The encoding is taken from the first chunk alone, because the sender may wait for an
 * answer before it sends more.
 */
async function* transcodeUtf16(input: Readable): AsyncGenerator<Uint8Array> {
  let decoder: ChunkDecoder | null | undefined
  try {
    for await (const chunk of input) {
      const bytes: Uint8Array = typeof chunk === 'string' ? Buffer.from(chunk) : chunk
      if (decoder === undefined && bytes.length > 0) {
        const encoding = encodingOf(bytes)
        decoder = encoding === 'utf-8' ? null : new ChunkDecoder(encoding)
      }
      yield decoder ? Buffer.from(decoder.write(bytes)) : bytes
    }
    decoder?.end()
  } catch (error) {
    throw error instanceof TextDecodingError ? new UsageError(error.in('standard input')) : error
  }
}

/** Decodes a line as UTF-8. Invalid UTF-8 is an error, except in a comment line. */
function decodeLine(bytes: Buffer, number: number): string {
  if (isUtf8(bytes)) return number === 1 ? withoutBom(bytes.toString()) : bytes.toString()
  const decoded = fromWindows1252(bytes)
  if (decoded.trimStart().startsWith('#')) return decoded
  throw new UsageError(`line ${number} is not valid UTF-8: ${SAVE_AS_UTF8}`)
}

/** Throws UsageError as soon as the text has more than `maxBytes`. */
export async function readAll(input: Readable, maxBytes: number): Promise<string> {
  const lines: string[] = []
  let bytes = 0
  for await (const line of readLines(input)) {
    bytes += Buffer.byteLength(line) + 1
    if (bytes > maxBytes) throw new UsageError(new FileTooLarge(maxBytes).in('standard input'))
    lines.push(line)
  }
  return `${lines.join('\n')}\n`
}
