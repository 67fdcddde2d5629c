/** Copies a member's data folder, and puts that older copy back. The copy is held in memory, so it leaves nothing to clean up. */
import { chmod, lchown, mkdir, open, realpath, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type DataFolder, type Entry, FileFaultRefused, listEntries, matcherOf, withEntry, writtenLength } from './data-files.ts'
import type { PlannedFault } from './file-faults.ts'

/** `bytes` lacks the zeros at the file's end, and is null for a folder. */
interface SavedEntry extends Entry {
  readonly bytes: Buffer | null
}

export type FolderSnapshot = readonly SavedEntry[]

const MAX_SNAPSHOT_MB = 256
const PERMISSION_BITS = 0o7777

/** Copies the regular files and the folders, and leaves links out. */
export async function takeSnapshot(folder: DataFolder): Promise<FolderSnapshot> {
  const { id, dir } = folder
  const saved: SavedEntry[] = []
  let total = 0
  for (const entry of await listEntries(folder)) {
    if (entry.stats.isDirectory()) saved.push({ ...entry, bytes: null })
    if (!entry.stats.isFile()) continue
    const length = await writtenLength(dir, entry)
    total += length
    if (total > MAX_SNAPSHOT_MB * 2 ** 20)
      throw new FileFaultRefused(`${id} has over ${MAX_SNAPSHOT_MB} MB of data, which is the limit for a snapshot`)
    const bytes = Buffer.alloc(length)
    await withEntry(dir, entry, 'read', (file) => file.read(bytes, 0, length, 0))
    saved.push({ ...entry, bytes })
  }
  return saved
}

/** Plans to make the named files what they were: one that is newer than the snapshot is deleted. Links stay as they are. */
export async function planRestore(folder: DataFolder, snapshot: FolderSnapshot | null, pattern: string | null): Promise<PlannedFault> {
  const { id, dir } = folder
  const isNamed = matcherOf(pattern)
  if (snapshot === null) throw new FileFaultRefused(`there is no snapshot of ${id}; make one with: disk ${id} snapshot`)
  const entries = await listEntries(folder)
  const present = new Map(entries.map(({ path, stats }) => [path, stats]))
  const files = snapshot.filter(({ path, bytes }) => bytes !== null && isNamed(path))
  const isWanted = ({ path }: Entry): boolean => isNamed(path) || files.some((file) => file.path.startsWith(`${path}/`))
  const folders = snapshot.filter((entry) => entry.bytes === null && isWanted(entry))
  const link = [...folders, ...files].find(({ path }) => present.get(path)?.isSymbolicLink())
  if (link !== undefined) throw new FileFaultRefused(`${link.path} of ${id} is now a symbolic link, which the lab does not follow`)
  const kept = new Set(snapshot.map(({ path }) => path))
  const newer = entries.filter(({ path, stats }) => !kept.has(path) && (stats.isFile() || stats.isDirectory()) && isNamed(path))
  const deleted = newer.filter(({ stats }) => stats.isFile()).length
  if (files.length + deleted === 0)
    throw new FileFaultRefused(`${id} has no file for ${pattern ?? 'a restore'}. To list its files, type: disk ${id} files`)
  return async () => {
    const root = await realpath(dir)
    for (const { path } of newer.reverse()) await rm(await placeOf(root, path), { recursive: true, force: true })
    for (const entry of folders) if (present.get(entry.path)?.isDirectory() !== true) await recreate(root, entry)
    for (const entry of files) await recreate(root, entry)
    const what = files.length === 1 ? files[0]?.path : `${files.length} files`
    return `restored ${what} of ${id} from the snapshot${deleted === 0 ? '' : `, and deleted ${deleted} created after it`}`
  }
}

/** Creates the entry anew, so that nothing is written through a hard link. */
async function recreate(root: string, { path, stats, bytes }: SavedEntry): Promise<void> {
  const place = await placeOf(root, path)
  await rm(place, { recursive: true, force: true })
  if (bytes === null) {
    await mkdir(place)
    await chmod(place, stats.mode & PERMISSION_BITS)
    return lchown(place, stats.uid, stats.gid)
  }
  await using file = await open(place, 'wx', 0o600)
  await file.writeFile(bytes)
  await file.truncate(stats.size)
  await file.chown(stats.uid, stats.gid)
  await file.chmod(stats.mode & PERMISSION_BITS)
}

/** Returns the absolute path, after checking that no folder on it has become a link. */
async function placeOf(root: string, path: string): Promise<string> {
  const place = join(root, path)
  if ((await realpath(dirname(place))) !== dirname(place)) throw new FileFaultRefused(`${dirname(path)} was replaced during the operation`)
  return place
}
