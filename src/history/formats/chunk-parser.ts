import { unpacked } from '../../util/io/byte-streams.ts'
import { LineSplitter } from '../../util/io/line-splitter.ts'
import { decodeStream, TextDecodingError } from '../../util/io/text-decoding.ts'
import { BadHistory } from '../bad-history-error.ts'

export interface ChunkParser {
  push(chunk: string): void
  end(): void
}

/** Decodes a file's bytes as text. Throws BadHistory. */
export async function* decodeHistoryText(bytes: AsyncIterable<Buffer | string>, file: string): AsyncGenerator<string, void> {
  try {
    yield* decodeStream(unpacked(bytes), { mayBeTruncated: true })
  } catch (cause) {
    throw cause instanceof TextDecodingError ? new BadHistory(cause.line, cause.why, file) : cause
  }
}

/** Limit on a line's length: half of V8's maximum string length. */
const MAX_LINE_CHARS = 2 ** 28

/** A parser that calls `onLine` with each line and its 1-based number. `ended` is false for a last line without a terminator. */
export function lineParser(file: string, onLine: (text: string, line: number, ended: boolean) => void): ChunkParser {
  const lines = new LineSplitter({ maxLength: MAX_LINE_CHARS, universalNewlines: true })
  let count = 0
  const refuse = (): never => {
    throw new BadHistory(count + 1, `longer than ${MAX_LINE_CHARS} characters`, file)
  }
  return {
    push(chunk) {
      for (const { text } of lines.feed(chunk)) onLine(text ?? refuse(), ++count, true)
      if (lines.isOverlong) refuse()
    },
    end() {
      const last = lines.rest()
      if (last !== null) onLine(last.text ?? refuse(), ++count, false)
    },
  }
}
