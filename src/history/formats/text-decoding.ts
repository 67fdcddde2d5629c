import { decodeStream, TextDecodingError } from '../../util/io/text-decoding.ts'
import { BadHistory } from '../bad-history-error.ts'

/** Decodes a history's bytes into chunks of text. Rejects with BadHistory, naming the line, if the encoding is invalid. */
export async function* decodeHistoryText(bytes: AsyncIterable<Buffer | string>, file: string): AsyncGenerator<string, void> {
  try {
    yield* decodeStream(bytes, { mayBeTruncated: true })
  } catch (cause) {
    throw cause instanceof TextDecodingError ? new BadHistory(cause.line, cause.why, file) : cause
  }
}
