import { decodeStream, TextDecodingError } from '../../util/io/text-decoding.ts'
import { BadHistory } from '../bad-history-error.ts'

export async function* decodeHistoryText(bytes: AsyncIterable<Buffer | string>, file: string): AsyncGenerator<string, void> {
  try {
    yield* decodeStream(bytes, { mayBeTruncated: true })
  } catch (cause) {
    throw cause instanceof TextDecodingError ? new BadHistory(cause.line, cause.why, file) : cause
  }
}
