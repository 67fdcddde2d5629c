/** Reads the write-ahead log of a dead or paused node from outside, without changing its files. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { recoverStream } from '../../node/wal/recovery.ts'
import { listSegmentFiles, markPath } from './segment-files.ts'

/** Returns the records that the node would recover at a restart, or null if the log is damaged or unreadable. */
export function readStoppedLog(dataDir: string): readonly Uint8Array[] | null {
  try {
    const segments = listSegmentFiles(dataDir, 'log').map(({ path, offset }) => ({ offset, bytes: readFileSync(path) }))
    if (segments.length === 0) return []
    const mark = readMark(dataDir)
    return recoverStream('log', { segments, mark: mark?.length === 0 ? null : mark }, crc32).records
  } catch {
    return null
  }
}

/**
 * Returns a text that changes whenever the log's files do. It includes the sync mark, because a write into a zero-filled file leaves the
 * size as it is, and modification times are coarse.
 */
export function logVersion(dataDir: string): string {
  try {
    const segments = listSegmentFiles(dataDir, 'log').map(({ path, offset, size }) => `${offset} ${size} ${statSync(path).mtimeMs}`)
    return [...segments, readMark(dataDir)?.toString('hex')].join()
  } catch {
    return 'unreadable'
  }
}

function readMark(dataDir: string): Buffer | null {
  const path = markPath(dataDir, 'log')
  return existsSync(path) ? readFileSync(path) : null
}
