/** One write-ahead log stream on a real disk: its segment files, and the sync mark file that holds the synced length. */
import { closeSync, fdatasyncSync, fstatSync, openSync, readSync, writeSync } from 'node:fs'
import { unlink } from 'node:fs/promises'
import { crc32 } from 'node:zlib'
import { assert } from '../../../protocol/assert.ts'
import type { Stream } from '../../../protocol/machine.ts'
import { syncFolderBlocking } from '../../../util/io/fsync-folder.ts'
import { openFile } from '../../../util/io/open-file.ts'
import type { DiskWrite, StoredStream } from '../../node/host-interface.ts'
import { decodeSyncMark } from '../../node/wal/format.ts'
import { SEGMENT_BYTES } from '../../node/wal/segment-index.ts'
import { AdaptiveSync, MAX_BLOCKING_SYNC_BYTES } from './adaptive-sync.ts'
import { listSegmentFiles, markPath, type SegmentFile, segmentPath, truncateSegments } from './segment-files.ts'
import { fillWithZeros } from './zero-fill.ts'

/** Limit on one read call. Node.js reads at most 2 GiB at once, and a single-file log from an earlier version can be larger. */
const MAX_READ_BYTES = 1024 ** 3

interface OpenSegment {
  readonly offset: number
  readonly fd: number
}

export class StreamFile {
  readonly stream: Stream
  readonly created: boolean
  readonly #dataDir: string
  readonly #markFd: number
  /** The segments, oldest first and without gaps. */
  #segments: readonly SegmentFile[]
  #length = 0
  /** The open segments. The last one receives appends; the others still need an fsync. */
  #open: readonly OpenSegment[] = []
  /** The stream length that was recorded as synced before this process started. */
  #markedLength = 0
  readonly #fillsWithZeros: boolean
  readonly #syncer = new AdaptiveSync()
  /** The stream offset at which the last segment's file ends. The file holds zeros from `#length` to here. */
  #fileEnd = 0
  /** Whether the last append was small and only replaced zeros. */
  #isSyncCheap = false

  /** `fillsWithZeros` suits a stream of small appends, each of which is synced before the next. */
  constructor(dataDir: string, stream: Stream, fillsWithZeros: boolean) {
    this.stream = stream
    this.#fillsWithZeros = fillsWithZeros
    this.#dataDir = dataDir
    const mark = openOrCreate(markPath(dataDir, stream))
    this.#markFd = mark.fd
    this.#segments = listSegmentFiles(dataDir, stream)
    this.created = mark.created || this.#segments.length === 0
    if (this.#segments.length === 0) this.#openSegment(0)
  }

  get bytes(): number {
    return this.#length - this.startOffset
  }

  /** Offset of the oldest segment. Earlier data has been deleted. */
  get startOffset(): number {
    return this.#segments[0]?.offset ?? 0
  }

  get length(): number {
    return this.#length
  }

  read(): StoredStream {
    const mark = readAll(this.#markFd)
    this.#markedLength = decodeSyncMark(mark, crc32) ?? 0
    const segments = this.#segments.map(({ path, offset }) => {
      using file = openFile(path, 'r')
      return { offset, bytes: readAll(file.fd) }
    })
    return { segments, mark: mark.length === 0 ? null : mark }
  }

  /** Truncates the log to `keep` bytes, dropping a torn write and any zeros. Fsyncs the rest, which may be only in the page cache. */
  finishRecovery(keep: number, mark: Uint8Array): void {
    this.#segments = truncateSegments(this.#segments, keep)
    this.#length = keep
    this.#fileEnd = keep
    const unsynced = this.#segments.filter(({ offset, size }) => size > 0 && offset + size > this.#markedLength)
    for (const { path } of unsynced) {
      using file = openFile(path, 'r+')
      fdatasyncSync(file.fd)
    }
    // Without an fsync of the folder, a power cut could lose new files or bring back deleted ones.
    if (unsynced.length > 0 || this.startOffset > 0) syncFolderBlocking(this.#dataDir)
    this.writeMark(mark)
  }

  /** Appends a batch; blocking is safe, as batches are bounded. Returns true if it created a file: the folder then needs an fsync. */
  append({ segment, offset, bytes }: Pick<DiskWrite, 'segment' | 'offset' | 'bytes'>): boolean {
    assert(segment !== offset || this.#fileEnd <= offset, 'a full log segment ends with a batch, not with zeros')
    const isNewFile = this.#open.at(-1)?.offset !== segment && this.#openSegment(segment)
    const fd = this.#open.at(-1)?.fd ?? -1
    writeAll(fd, bytes, offset - segment)
    this.#length = offset + bytes.length
    const isSmall = bytes.length <= MAX_BLOCKING_SYNC_BYTES
    this.#isSyncCheap = isSmall && this.#length <= this.#fileEnd
    if (this.#length > this.#fileEnd) {
      // Zeros double the bytes written, which pays only if they serve many syncs. They stop at the size at which a segment is full.
      const size = this.#length - segment
      this.#fileEnd = segment + (this.#fillsWithZeros && isSmall ? fillWithZeros(fd, size, this.#length, SEGMENT_BYTES) : size)
    }
    return isNewFile
  }

  /** Runs fdatasync on every segment that has unsynced data. */
  async sync(mayBlock: boolean): Promise<void> {
    const open = this.#open
    for (const { fd } of open) await this.#syncer.sync(fd, mayBlock && this.#isSyncCheap)
    // Only the last segment gets appends. The earlier ones are now fully synced, so they can be closed.
    const complete = open.slice(0, -1)
    this.#open = this.#open.filter((segment) => !complete.includes(segment))
    for (const { fd } of complete) closeSync(fd)
  }

  writeMark(mark: Uint8Array): void {
    writeAll(this.#markFd, mark, 0)
  }

  async dropOldest(): Promise<void> {
    const [oldest] = this.#segments
    if (oldest !== undefined) await unlink(oldest.path)
    this.#segments = this.#segments.slice(1)
  }

  /** Opens the segment for the next appends. Returns true if the file is new. */
  #openSegment(offset: number): boolean {
    const path = segmentPath(this.#dataDir, this.stream, offset)
    const { fd, created } = openOrCreate(path)
    this.#open = [...this.#open, { offset, fd }]
    if (created) this.#segments = [...this.#segments, { path, offset, size: 0 }]
    return created
  }
}

function openOrCreate(path: string): { readonly fd: number; readonly created: boolean } {
  try {
    return { fd: openSync(path, 'r+'), created: false }
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT')) throw error
    return { fd: openSync(path, 'wx+'), created: true }
  }
}

function readAll(fd: number): Uint8Array {
  const bytes = new Uint8Array(fstatSync(fd).size)
  let at = 0
  while (at < bytes.length) {
    const count = readSync(fd, bytes, at, Math.min(MAX_READ_BYTES, bytes.length - at), at)
    if (count === 0) break
    at += count
  }
  return bytes.subarray(0, at)
}

function writeAll(fd: number, bytes: Uint8Array, offset: number): void {
  let at = 0
  while (at < bytes.length) at += writeSync(fd, bytes, at, bytes.length - at, offset + at)
}
