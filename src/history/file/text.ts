import { BadText, decodeStream } from '../../util/text-decoding.ts'
import { BadHistory } from '../bad-history.ts'

/** The bytes of a history as text, piece by piece. Rejects with BadHistory, which names the line, where they are no text. */
export async function* textOf(bytes: AsyncIterable<Buffer | string>, file: string): AsyncGenerator<string, void> {
  try {
    yield* decodeStream(bytes, { mayBeTruncated: true })
  } catch (cause) {
    throw cause instanceof BadText ? new BadHistory(cause.line, cause.why, file) : cause
  }
}
