/** Reads a user's file whole, up to a limit. The limit also holds for a pipe or a device, which states no size. */

import { fstatSync, readSync } from 'node:fs'
import { openFile } from './open-file.ts'
import { rawPath } from './raw-paths.ts'
import { TextDecodingError } from './text-decoding.ts'

const MIB = 2 ** 20
/** The limit for a kind of file that has no smaller one, such as a table or a result. */
const MAX_FILE_BYTES = 128 * MIB
const CHUNK_BYTES = 64 * 1024

/** Callers report this error as they report any other file that cannot be read as text. */
export class FileTooLarge extends TextDecodingError {
  constructor(maxBytes: number) {
    const limit = maxBytes % MIB === 0 ? `${maxBytes / MIB} MiB` : `${maxBytes} bytes`
    super('size', 0, `it is too large: the limit for such a file is ${limit}. Check that it is the right file`)
  }
}

/** Throws FileTooLarge, or the system's error. */
export function readBounded(path: string, maxBytes: number = MAX_FILE_BYTES): Buffer {
  using file = openFile(rawPath(path), 'r')
  const { fd } = file
  const { size } = fstatSync(fd)
  if (size > maxBytes) throw new FileTooLarge(maxBytes)
  const chunks: Buffer[] = []
  let total = 0
  for (let chunk = readChunk(fd, size || CHUNK_BYTES); chunk.length > 0; chunk = readChunk(fd, CHUNK_BYTES)) {
    total += chunk.length
    if (total > maxBytes) throw new FileTooLarge(maxBytes)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

/** Fills the chunk unless the file ends, so that a pipe which gives one byte at a time does not cost a chunk for each. */
function readChunk(fd: number, length: number): Buffer {
  const chunk = Buffer.allocUnsafe(length)
  let filled = 0
  while (filled < length) {
    const count = readSync(fd, chunk, filled, length - filled, null)
    if (count === 0) break
    filled += count
  }
  return chunk.subarray(0, filled)
}
