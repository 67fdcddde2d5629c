import { fstatSync, readSync } from 'node:fs'
import { openFile } from './open-file.ts'

/**
 * Returns at most the last `limit` bytes of a file, starting no earlier than offset `from`. A partial first line is dropped. Returns an
 * empty string if the file cannot be read.
 */
export function readFileTail(file: string, limit: number, from = 0): string {
  try {
    using opened = openFile(file, 'r')
    const size = fstatSync(opened.fd).size
    const length = Math.max(0, Math.min(size - from, limit))
    const buffer = Buffer.alloc(length)
    const read = readSync(opened.fd, buffer, 0, length, size - length)
    const text = buffer.toString('utf8', 0, read)
    return length < size - from ? text.slice(text.indexOf('\n') + 1) : text
  } catch {
    return ''
  }
}
