/** Packs variable-length snapshot parts into fixed-size chunks, and back. Each part is prefixed with its length (u32, little-endian). */
import { assert } from '../../../protocol/assert.ts'

const LENGTH_BYTES = 4

/** Lazily packs the parts into chunks of `chunkBytes`. The last chunk is never full, and may be empty. */
export function* splitIntoChunks(parts: Iterable<Uint8Array>, chunkBytes: number): Generator<Uint8Array> {
  let chunk = new Uint8Array(chunkBytes)
  let used = 0
  for (const part of parts) {
    for (const piece of [encodeLength(part), part]) {
      for (let at = 0; at < piece.length;) {
        const taken = piece.subarray(at, at + chunkBytes - used)
        chunk.set(taken, used)
        at += taken.length
        used += taken.length
        if (used < chunkBytes) continue
        yield chunk
        chunk = new Uint8Array(chunkBytes)
        used = 0
      }
    }
  }
  yield chunk.slice(0, used)
}

export function* joinChunks(chunks: readonly Uint8Array[]): Generator<Uint8Array> {
  const total = chunks.reduce((sum, { length }) => sum + length, 0)
  let [number, at, read] = [0, 0, 0]
  const take = (length: number): Uint8Array => {
    const bytes = new Uint8Array(length)
    for (let filled = 0; filled < length;) {
      const chunk = chunks[number]
      assert(chunk !== undefined, 'the chunks hold every part whole')
      const piece = chunk.subarray(at, at + length - filled)
      bytes.set(piece, filled)
      filled += piece.length
      at += piece.length
      if (at === chunk.length) [number, at] = [number + 1, 0]
    }
    read += length
    return bytes
  }
  while (read < total) yield take(new DataView(take(LENGTH_BYTES).buffer).getUint32(0, true))
}

function encodeLength(part: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(LENGTH_BYTES)
  new DataView(bytes.buffer).setUint32(0, part.length, true)
  return bytes
}
