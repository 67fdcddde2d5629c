/** Bytes to lines, one at a time and no faster than they are taken, so that a long script is never held whole. */
import { isUtf8 } from 'node:buffer'
import type { Readable } from 'node:stream'
import { UsageError } from '../lab/usage-error.ts'
import { BadText, ChunkDecoder, detectFormat, SAVE_AS_UTF8, textFormat } from '../util/text-decoding.ts'
import { fromWindows1252 } from '../util/windows-1252.ts'

/** A command holds a value of 64 kB at most. Bytes. */
const MAX_LINE = 1_000_000
const LF = 0x0a
const CR = 0x0d

/** Line ends are those of every system; a last line without one counts. Throws UsageError for a command in letters that nobody can be sure of. */
export async function* readLines(input: Readable): AsyncGenerator<string> {
  let rest: Uint8Array = new Uint8Array()
  let number = 0
  for await (const bytes of withoutUtf16(input)) {
    const all: Uint8Array = rest.length === 0 ? bytes : Buffer.concat([rest, bytes])
    let start = 0
    for (let at = rest.length === 0 ? 0 : Math.max(0, rest.length - 1); at < all.length; at++) {
      if (all[at] !== LF && all[at] !== CR) continue
      // Whether a line feed belongs to it the next bytes tell.
      if (all[at] === CR && at + 1 === all.length) break
      yield lineOf(all.subarray(start, at), ++number)
      if (all[at] === CR && all[at + 1] === LF) at += 1
      start = at + 1
    }
    rest = all.subarray(start)
    if (rest.length > MAX_LINE) throw new UsageError(`a line of more than ${MAX_LINE} bytes`)
  }
  if (rest.at(-1) === CR) yield lineOf(rest.subarray(0, -1), ++number)
  else if (rest.length > 0) yield lineOf(rest, ++number)
}

/** Turns UTF-16 into UTF-8 and passes other text on. The first chunk decides, since the writer may wait for an answer before it sends more. */
async function* withoutUtf16(input: Readable): AsyncGenerator<Uint8Array> {
  let wide: ChunkDecoder | null | undefined
  try {
    for await (const chunk of input) {
      const bytes: Uint8Array = typeof chunk === 'string' ? Buffer.from(chunk) : chunk
      if (wide === undefined && bytes.length > 0) {
        const format = detectFormat(bytes)
        // A first line may be too short to tell a stray zero from binary data; the parser refuses such lines one by one.
        const encoding = format.kind === 'binary' && format.name === null ? 'utf-8' : textFormat(format).encoding
        wide = encoding === 'utf-8' ? null : new ChunkDecoder(encoding)
      }
      yield wide ? Buffer.from(wide.write(bytes)) : bytes
    }
    wide?.end()
  } catch (error) {
    throw error instanceof BadText ? new UsageError(error.in('standard input')) : error
  }
}

/** A comment may be in any letters. */
function lineOf(line: Uint8Array, number: number): string {
  const bytes = Buffer.from(line)
  if (isUtf8(bytes)) return number === 1 ? bytes.toString().replace(/^\ufeff/, '') : bytes.toString()
  const shown = fromWindows1252(bytes)
  if (shown.trimStart().startsWith('#')) return shown
  throw new UsageError(`line ${number} has letters that are not saved as UTF-8, so nobody can say which they are: ${SAVE_AS_UTF8}`)
}

export async function readAll(input: Readable): Promise<string> {
  const lines: string[] = []
  for await (const line of readLines(input)) lines.push(line)
  return `${lines.join('\n')}\n`
}
