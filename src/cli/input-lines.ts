/** Splits standard input into lines lazily, with backpressure, so that a long script is never held in memory. */

import type { Readable } from 'node:stream'
import { FileTooLarge } from '../util/io/bounded-read.ts'
import { withWholeHead } from '../util/io/byte-streams.ts'
import { LineSplitter } from '../util/io/line-splitter.ts'
import { decodeStream, TextDecodingError } from '../util/io/text-decoding.ts'
import { UsageError } from '../util/usage-error.ts'

/** Limit on one input line, far above any valid command, whose value is at most 64 kB. */
const MAX_LINE_CHARACTERS = 1_000_000

/** Yields the input's lines, ended by LF, CRLF, CR or the end of input. Throws UsageError if the input is no valid text. */
export async function* readLines(input: Readable): AsyncGenerator<string> {
  const lines = new LineSplitter({ maxLength: MAX_LINE_CHARACTERS, universalNewlines: true })
  try {
    for await (const chunk of decodeStream(withWholeHead(input))) {
      for (const { text } of lines.feed(chunk)) yield text ?? refuseOverlongLine()
      if (lines.isOverlong) refuseOverlongLine()
    }
  } catch (error) {
    throw error instanceof TextDecodingError ? new UsageError(error.in('standard input')) : error
  }
  const last = lines.rest()
  if (last !== null) yield last.text ?? refuseOverlongLine()
}

function refuseOverlongLine(): never {
  throw new UsageError(`the input has a line of more than ${MAX_LINE_CHARACTERS} characters`)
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
