/** Reads the lines of a job's input files. LF, CRLF and CR each end a line, as in Hadoop. */

import { createReadStream, readSync } from 'node:fs'
import { unpacked } from '../../../../util/io/byte-streams.ts'
import { openFile } from '../../../../util/io/open-file.ts'
import { decodeStream, type Encoding, TextDecodingError } from '../../../../util/io/text-decoding.ts'
import { displayPath, toReadError } from '../../../../util/io/user-script-files.ts'

/** A byte range [from, to) of whole lines in a file. A gzip file cannot be split, so its range is the whole file. */
export type InputRange = readonly [path: string, from: number, to: number, format: Encoding | 'gzip']

/** Limit on line length, so that input without line breaks cannot exhaust memory. */
const MAX_LINE_CHARACTERS = 64 * 1_048_576
/** The line length limit converted to bytes. One UTF-16 code unit takes at most three bytes in the file. */
const MAX_LINE_BYTES = 3 * MAX_LINE_CHARACTERS
const TOO_LONG = `a line of more than ${MAX_LINE_CHARACTERS / 1_048_576} MB: break it into shorter lines`
const SCAN_BYTES = 65_536
const [LF, CR] = [10, 13]

/** Returns the offset of the first line start at or after `at`, or else the file size. `at` must be past the first character. */
export function nextLineStart(path: string, at: number, size: number, encoding: Encoding): number {
  const width = encoding === 'utf-8' ? 1 : 2
  const buffer = Buffer.allocUnsafe(SCAN_BYTES)
  const unitAt = (i: number): number => (encoding === 'utf-16be' ? buffer.readUInt16BE(i) : buffer.readUIntLE(i, width))
  using file = openFile(path, 'r')
  let previous = 0
  for (let start = at + (at % width) - width; start < size; start += SCAN_BYTES) {
    if (start - at > MAX_LINE_BYTES) throw new TextDecodingError('encoding', 0, `has ${TOO_LONG}`)
    const count = readSync(file.fd, buffer, 0, Math.min(SCAN_BYTES, size - start), start)
    for (let i = 0; i + width <= count; i += width) {
      const unit = unitAt(i)
      if (previous === LF || (previous === CR && unit !== LF)) return start + i
      previous = unit
    }
  }
  return size
}

export async function* readRangeLines(range: InputRange): AsyncGenerator<readonly string[]> {
  try {
    yield* splitLines(textOf(range))
  } catch (error) {
    const hasLine = error instanceof TextDecodingError && error.line > 0
    throw toReadError(range[0], hasLine ? new TextDecodingError(error.kind, (await linesBefore(range)) + error.line, error.why) : error)
  }
}

export async function lineLocation(range: InputRange, index: number): Promise<string> {
  return `${displayPath(range[0])}:${(await linesBefore(range)) + index + 1}`
}

/** Counts the lines before a range by reading the file from its start. Slow, so only for error messages. */
async function linesBefore([path, from, , format]: InputRange): Promise<number> {
  let count = 0
  if (from > 0) for await (const lines of readRangeLines([path, 0, from, format])) count += lines.length
  return count
}

async function* textOf([path, from, to, format]: InputRange): AsyncGenerator<string> {
  const bytes = createReadStream(path, { start: from, end: to - 1 })
  if (format === 'gzip') return yield* decodeStream(unpacked(bytes))
  yield* decodeStream(bytes, { encoding: format })
  if (bytes.bytesRead < to - from) throw new TextDecodingError('encoding', 0, 'became shorter while the job ran: run the job again')
}

async function* splitLines(texts: AsyncIterable<string>): AsyncGenerator<readonly string[]> {
  let partialLine = ''
  let isAfterCr = false
  let count = 0
  for await (const text of texts) {
    if (text === '') continue
    const lines: string[] = (isAfterCr && text.startsWith('\n') ? text.slice(1) : text).split(/\r\n|\n|\r/)
    isAfterCr = text.endsWith('\r')
    if (text.includes('\0')) {
      const line = count + lines.findIndex((candidate) => candidate.includes('\0')) + 1
      throw new TextDecodingError('binary', line, 'has a zero byte, so it is binary data or mixes encodings: save it as text in UTF-8')
    }
    lines[0] = partialLine + lines[0]
    if (lines[0].length > MAX_LINE_CHARACTERS) throw new TextDecodingError('encoding', count + 1, `is ${TOO_LONG}`)
    partialLine = lines.pop() ?? ''
    count += lines.length
    // Files that were joined with `cat` have a byte-order mark on later lines too.
    yield lines.map(withoutBom)
  }
  const last = withoutBom(partialLine)
  if (last !== '') yield [last]
}

function withoutBom(line: string): string {
  return line.startsWith('\ufeff') ? line.slice(1) : line
}
