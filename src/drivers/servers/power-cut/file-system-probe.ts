/** Tests whether a power cut works on a file system. The kernel's documentation leaves the meaning of extents to each one. */
import { type FileHandle, mkdtempDisposable, open, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { messageOf } from '../../../util/error-message.ts'
import { readExtents } from './file-extents.ts'
import { dropUnsyncedData, type FileSystemTraits } from './unsynced-data.ts'

/** Larger than the data that a file system keeps in an inode. */
const SAMPLE = Buffer.alloc(64 * 1024, 'x')
/** XFS preallocates for a file that grows beyond 64 kB. */
const SYNCED_SAMPLES = 8
/** No whole number of blocks, like most appends to a log. */
const APPENDED_BYTES = 30_000
/** Any program may flush the whole file system between a write and the look at it. */
const MAX_APPENDS = 5

/** Returns how a power cut must treat the files in this folder, or why it does not work there. */
export async function probeFileSystem(folder: string): Promise<FileSystemTraits | string> {
  try {
    const flaw = await withScratchFile(folder, findFlaw)
    if (flaw !== null) return flaw
    for (const traits of [{ preallocatesAppends: false }, { preallocatesAppends: true }])
      if (await withScratchFile(folder, (scratch) => cutsAppend(scratch, traits))) return traits
    return 'a trial cut of an appended file left zeros in it, or removed synced data'
  } catch (error) {
    return messageOf(error)
  }
}

interface ScratchFile {
  /** A folder that has no other file. */
  readonly dir: string
  readonly path: string
  readonly file: FileHandle
}

async function withScratchFile<T>(folder: string, use: (scratch: ScratchFile) => Promise<T>): Promise<T> {
  await using temporary = await mkdtempDisposable(join(folder, '.probe-'))
  const dir = temporary.path
  const path = join(dir, 'sample')
  await using file = await open(path, 'wx')
  return await use({ dir, path, file })
}

async function findFlaw({ path, file }: ScratchFile): Promise<string | null> {
  const looksUnsynced = async (): Promise<boolean> => {
    // Space that is preallocated beyond the end holds no data.
    const { size } = await file.stat()
    return (await readExtents([path])).flat().some(({ start, isOnDisk }) => start < size && !isOnDisk)
  }
  let seesAppend = false
  for (let appends = 0; appends < MAX_APPENDS && !seesAppend; appends++) {
    await file.write(SAMPLE)
    seesAppend = await looksUnsynced()
  }
  if (!seesAppend) return 'it reports unsynced data as being on the disk'
  await file.datasync()
  if (await looksUnsynced()) return 'it reports synced data as not being on the disk'
  // A file system that copies on write may report the new data. Dropping them would drop the synced data that they replace.
  await file.write(SAMPLE, 0, SAMPLE.length, 0)
  return (await looksUnsynced()) ? 'it does not keep overwritten data apart from new data' : null
}

/** Whether a cut removes an unsynced append to a large file, without leaving zeros and without touching the synced part. */
async function cutsAppend({ dir, path, file }: ScratchFile, traits: FileSystemTraits): Promise<boolean> {
  for (let appends = 0; appends < MAX_APPENDS; appends++) {
    for (let samples = 0; samples < SYNCED_SAMPLES; samples++) await file.write(SAMPLE)
    await file.datasync()
    const synced = await file.stat()
    await file.write(SAMPLE, 0, APPENDED_BYTES)
    if ((await dropUnsyncedData({ id: 'probe', dir, logFiles: undefined }, new Map(), traits)) === 0) continue
    const left = await readFile(path)
    return left.length >= synced.size && !left.includes(0)
  }
  return false
}
