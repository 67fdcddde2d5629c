/** Tests whether a file system's extents tell unsynced data from synced data. The kernel's documentation leaves that to each one. */
import { type FileHandle, mkdtemp, open, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { messageOf } from '../../../util/error-message.ts'
import { readExtents } from './file-extents.ts'

/** Larger than the data that a file system keeps in an inode. */
const SAMPLE = Buffer.alloc(64 * 1024, 'x')
/** Any program may flush the whole file system between a write and the look at it. */
const MAX_APPENDS = 5

/** Returns why a power cut does not work for the files in this folder, or null if it does. */
export async function probeFileSystem(folder: string): Promise<string | null> {
  let scratch: string | undefined
  let file: FileHandle | undefined
  try {
    scratch = await mkdtemp(join(folder, '.probe-'))
    const path = join(scratch, 'sample')
    file = await open(path, 'wx')
    return await findFlaw(file, async () => (await readExtents([path])).flat().some(({ isOnDisk }) => !isOnDisk))
  } catch (error) {
    return messageOf(error)
  } finally {
    await file?.close()
    if (scratch !== undefined) await rm(scratch, { recursive: true, force: true })
  }
}

async function findFlaw(file: FileHandle, looksUnsynced: () => Promise<boolean>): Promise<string | null> {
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
