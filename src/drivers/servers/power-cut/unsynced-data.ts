/** Removes from a stopped server's files what has not reached the disk. In doubt, it keeps the data. */
import type { FileHandle } from 'node:fs/promises'
import { join } from 'node:path'
import { type DataFolder, type Entry, filesInside, listEntries, withEntry } from '../../../cluster/data-files.ts'
import { type ByteRange, readExtents } from './file-extents.ts'

const BLOCK_BYTES = 4096
const ZEROS = Buffer.alloc(256 * BLOCK_BYTES)
const OWNER_MAY_WRITE = 0o200

export interface FileSystemTraits {
  /** Whether the file system allocates space for future appends by itself, as XFS does. Allocated space then proves no length. */
  readonly preallocatesAppends: boolean
}

/** Returns the number of bytes that were lost. `keptBytes` gives, by inode, the length of a prefix that counts as synced. */
export async function dropUnsyncedData(
  folder: DataFolder,
  keptBytes: ReadonlyMap<number, number>,
  { preallocatesAppends }: FileSystemTraits,
): Promise<number> {
  const entries = filesInside(await listEntries(folder))
  // Two hard links name one file.
  const files = [...new Map(entries.map((entry) => [entry.stats.ino, entry])).values()]
  const extentsOfFiles = await readExtents(files.map(({ path }) => join(folder.dir, path)))
  let lostBytes = 0
  for (const [at, entry] of files.entries()) {
    const { size, ino } = entry.stats
    const kept = keptBytes.get(ino) ?? 0
    const extents = extentsOfFiles[at] ?? []
    const unsynced = extents.flatMap(({ start, end, isOnDisk }) => (isOnDisk ? [] : clipped({ start, end }, kept, size)))
    if (unsynced.length === 0) continue
    const lastPlaced = extents.findLast(({ isOnDisk, isAllocated }) => (preallocatesAppends ? isOnDisk : isAllocated))
    const allocatedEnd = Math.max(kept, lastPlaced?.end ?? 0)
    lostBytes += await withWritable(folder.dir, entry, (file) => dropRanges(file, size, unsynced, allocatedEnd))
  }
  return lostBytes
}

/** A server may create its log read-only, and write through the descriptor that it already has, as beanstalkd does. */
function withWritable<T>(dir: string, entry: Entry, use: (file: FileHandle) => Promise<T>): Promise<T> {
  const { mode } = entry.stats
  if ((mode & OWNER_MAY_WRITE) !== 0) return withEntry(dir, entry, 'write', use)
  return withEntry(dir, entry, 'read', async (file) => {
    await file.chmod(mode | OWNER_MAY_WRITE)
    return withEntry(dir, entry, 'write', use).finally(() => file.chmod(mode))
  })
}

/** The file keeps at least the length `allocatedEnd`, up to which it has a place on the disk. */
async function dropRanges(file: FileHandle, size: number, unsynced: readonly ByteRange[], allocatedEnd: number): Promise<number> {
  const lost = await writtenRanges(file, unsynced)
  const newSize = lost.some((range) => endsInAppend(range, size, allocatedEnd)) ? allocatedEnd : size
  for (const range of lost.flatMap((one) => clipped(one, 0, newSize))) await fillWithZeros(file, range)
  if (newSize < size) await file.truncate(newSize)
  return lost.reduce((sum, { start, end }) => sum + end - start, 0)
}

/**
 * An unsynced append is lost with its length, but a length that `ftruncate` has set may be synced, and the kernel does not tell which it
 * is. A length counts as set if it is a whole number of blocks, or if a gap lies before the range.
 */
function endsInAppend({ start, end }: ByteRange, size: number, allocatedEnd: number): boolean {
  return end === size && size % BLOCK_BYTES !== 0 && start <= allocatedEnd && allocatedEnd < size
}

/** Leaves out the blocks of zeros, which were only preallocated, and joins adjacent ranges. */
async function writtenRanges(file: FileHandle, ranges: readonly ByteRange[]): Promise<ByteRange[]> {
  const written: ByteRange[] = []
  const buffer = Buffer.alloc(ZEROS.length)
  for (const chunk of ranges.flatMap((range) => pieces(range, ZEROS.length))) {
    await file.read(buffer, 0, chunk.end - chunk.start, chunk.start)
    for (const { start, end } of pieces(chunk, BLOCK_BYTES)) {
      if (ZEROS.compare(buffer, start - chunk.start, end - chunk.start, 0, end - start) === 0) continue
      const previous = written.at(-1)?.end === start ? written.pop() : undefined
      written.push({ start: previous?.start ?? start, end })
    }
  }
  return written
}

async function fillWithZeros(file: FileHandle, range: ByteRange): Promise<void> {
  for (const { start, end } of pieces(range, ZEROS.length)) await file.write(ZEROS, 0, end - start, start)
}

function clipped({ start, end }: ByteRange, from: number, to: number): ByteRange[] {
  const range = { start: Math.max(start, from), end: Math.min(end, to) }
  return range.start < range.end ? [range] : []
}

function pieces({ start, end }: ByteRange, bytes: number): ByteRange[] {
  const count = Math.ceil((end - start) / bytes)
  return Array.from({ length: count }, (_, at) => ({ start: start + at * bytes, end: Math.min(end, start + (at + 1) * bytes) }))
}
