/** Disk faults applied to a node's files from outside: power failure, bit flip and wipe. */
import { existsSync, mkdirSync, readdirSync, readFileSync, readSync, rmSync, writeSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { assert } from '../protocol/assert.ts'
import type { EndpointId, Stream } from '../protocol/machine.ts'
import { STREAMS } from '../protocol/machine.ts'
import type { Random } from '../protocol/random.ts'
import { decodeSyncMark, readBatch } from '../runtime/node/wal/format.ts'
import { tornRange } from '../runtime/node/wal/torn-tail.ts'
import { listSegmentFiles, markPath, type SegmentFile, truncateSegments } from '../runtime/process/disk/segment-files.ts'
import { messageOf } from '../util/error-message.ts'
import { EnvironmentFailure } from '../util/io/environment-errors.ts'
import { openFile } from '../util/io/open-file.ts'

/** The layout of one stream of the write-ahead log. All fields are byte offsets in the stream. */
export interface StreamExtent {
  /** The start of the oldest segment. */
  readonly begin: number
  /** The end of the written data, without the zeros that fill the file after it. */
  readonly size: number
  /** The end of the data covered by the last completed fsync. */
  readonly mark: number
  /** The end of each complete batch after `mark`, ascending. */
  readonly ends: readonly number[]
}

/** How much of the unsynced data a power cut drops: a seeded number of batches, those and part of one more, or all. */
export type UnsyncedLoss = 'random' | 'torn' | 'lose-all'

export interface PowerLoss {
  readonly node: EndpointId
  /** The bytes in the node's two write-ahead log streams before the power failure; absent for a real server. */
  readonly writtenBytes?: number
  readonly lostBytes: number
}

export class NothingSynced extends Error {
  static override readonly name = 'NothingSynced'
  readonly code = 'nothing-synced'
}

/**
 * Picks how many bytes of a log stream survive a power cut: at least the synced ones, ending at a batch boundary or, with `torn`,
 * mid-batch.
 */
export function survivingLength({ begin, size, mark, ends }: StreamExtent, torn: boolean, random: Random): number {
  const syncedEnd = Math.max(begin, Math.min(mark, size))
  const boundaries = [syncedEnd, ...ends.filter((end) => end > syncedEnd && end <= size)]
  const from = random.pick(boundaries)
  if (!torn) return from
  const next = ends.find((end) => end > from) ?? size
  if (next - from >= 2) return random.between(from + 1, next - 1)
  return size - syncedEnd >= 2 ? random.between(syncedEnd + 1, size - 1) : syncedEnd
}

export function cutPower(node: EndpointId, dataDir: string, loss: UnsyncedLoss, random: Random): PowerLoss {
  let writtenBytes = 0
  let lostBytes = 0
  for (const stream of STREAMS) {
    const segments = listSegmentFiles(dataDir, stream)
    const extent = extentOf(dataDir, stream, segments)
    const surviving = survivingLength(loss === 'lose-all' ? { ...extent, ends: [] } : extent, loss === 'torn', random)
    truncateSegments(segments, surviving)
    writtenBytes += extent.size - extent.begin
    lostBytes += extent.size - surviving
  }
  return { node, writtenBytes, lostBytes }
}

/** Returns the half-open byte range of the log's synced part. Throws NothingSynced if it is empty. */
export function syncedLogRange(node: EndpointId, dataDir: string, segments = listSegmentFiles(dataDir, 'log')): readonly [number, number] {
  const { begin, size, mark } = extentOf(dataDir, 'log', segments)
  const end = Math.min(mark, size)
  if (end <= begin) throw new NothingSynced(`${node} has no data on its disk to damage yet. Write a value first`)
  return [begin, end]
}

export function flipBit(node: EndpointId, dataDir: string, random: Random): void {
  const segments = listSegmentFiles(dataDir, 'log')
  const [from, to] = syncedLogRange(node, dataDir, segments)
  const at = random.between(from, to - 1)
  const segment = segments.findLast(({ offset }) => offset <= at)
  assert(segment !== undefined, 'each byte is in a segment')
  using file = openFile(segment.path, 'r+')
  flipBitAt(file.fd, at - segment.offset, random)
}

/** Flips a random bit of the byte at `offset`, and returns the bit's number. */
export function flipBitAt(fd: number, offset: number, random: Random): number {
  const bit = random.between(0, 7)
  const byte = Buffer.alloc(1)
  readSync(fd, byte, 0, 1, offset)
  byte.writeUInt8(byte.readUInt8() ^ (1 << bit))
  writeSync(fd, byte, 0, 1, offset)
  return bit
}

export function emptyFolder(dataDir: string): void {
  try {
    rmSync(dataDir, { recursive: true, force: true })
    mkdirSync(dataDir, { recursive: true })
  } catch (error) {
    throw new EnvironmentFailure(`cannot empty ${dataDir}: ${messageOf(error)}`, error)
  }
}

/** Returns true if the data folder was deleted or emptied from outside, and recreates it in that case. */
export function detectLostDisk(dataDir: string): boolean {
  if (existsSync(dataDir) && readdirSync(dataDir).length > 0) return false
  emptyFolder(dataDir)
  return true
}

function extentOf(dataDir: string, stream: Stream, segments: readonly SegmentFile[]): StreamExtent {
  const begin = segments[0]?.offset ?? 0
  let size = 0
  const markFile = markPath(dataDir, stream)
  const mark = existsSync(markFile) ? (decodeSyncMark(readFileSync(markFile), crc32) ?? 0) : 0
  // Collect the ends of the unsynced batches. Fully synced segments are not read: they always survive, and may be large.
  const ends: number[] = []
  for (const { path, offset, size: bytes } of segments) {
    size = offset + bytes
    if (size <= mark) continue
    const segment = { offset, bytes: readFileSync(path) }
    let end = Math.max(offset, mark)
    for (let batch = readBatch(segment, end, crc32); batch.ok; batch = readBatch(segment, end, crc32)) {
      end = batch.end
      ends.push(end)
    }
    size = offset + tornRange(segment.bytes, end - offset)[1]
  }
  return { begin, size, mark, ends }
}
