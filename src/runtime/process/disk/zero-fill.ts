/**
 * Fills a log file with zeros ahead of its data. A write that replaces zeros changes neither the file's size nor its blocks, so fdatasync
 * has only the data to write, and no file system metadata.
 */
import { writeSync } from 'node:fs'
import { FILL_PAGE_BYTES } from '../../node/wal/torn-tail.ts'

/** A shorter log is not filled: it has too few syncs to gain from it. */
export const MIN_FILLED_LOG_BYTES = 16 * 1024
/** Limit on the zeros that one step adds, so that writing them does not stall the event loop. */
export const MAX_FILL_BYTES = 256 * 1024

const ZERO_PAGE = new Uint8Array(FILL_PAGE_BYTES)

/**
 * Appends zeros to a file of `size` bytes, and returns its new size, at most `maxSize`. The step is half of `logBytes`, the bytes ever
 * written to the log, so that a short log stays small.
 */
export function fillWithZeros(fd: number, size: number, logBytes: number, maxSize = Number.POSITIVE_INFINITY): number {
  if (logBytes < MIN_FILLED_LOG_BYTES) return size
  const wanted = Math.min(maxSize, size + Math.min(MAX_FILL_BYTES, logBytes / 2))
  const end = wanted - (wanted % FILL_PAGE_BYTES)
  let at = size
  try {
    // One page per call: Linux may cache a longer write in larger units (folios), which makes each later sync about 10 % slower.
    while (at < end) at += writeSync(fd, ZERO_PAGE, 0, FILL_PAGE_BYTES - (at % FILL_PAGE_BYTES), at)
  } catch {
    // The zeros are optional. A disk that is full or broken fails the write or the sync of a record, which halts the node.
  }
  return at
}
