/** Lists, selects and opens the files of a member's data folder, without ever reaching a file outside it. */
import { constants, type Stats } from 'node:fs'
import { type FileHandle, lstat, open, readdir } from 'node:fs/promises'
import { basename, isAbsolute, join, posix } from 'node:path'
import { globMatches } from '../util/glob.ts'

/** A fault cannot be applied to the files as they are. */
export class FileFaultRefused extends Error {
  static override readonly name = 'FileFaultRefused'
}

export interface DataFolder {
  /** The member's id, for messages. */
  readonly id: string
  readonly dir: string
  /** Matches the paths of the write-ahead log's files. Undefined if the lab does not know them. */
  readonly logFiles: RegExp | undefined
}

/** A file, folder or link. `path` is relative to the data folder. */
export interface Entry {
  readonly path: string
  readonly stats: Stats
}

const MAX_ENTRIES = 50_000
const CHUNK_BYTES = 1024 * 1024

/** Returns all entries in the order of their paths, each folder before its contents. Follows no link. */
export async function listEntries({ id, dir }: DataFolder): Promise<Entry[]> {
  if (!(await lstat(dir)).isDirectory()) throw new FileFaultRefused(`the data folder of ${id} is a link, which the lab does not follow`)
  const entries: Entry[] = []
  const visit = async (folder: string): Promise<void> => {
    const paths = (await readdir(join(dir, folder))).sort().map((name) => join(folder, name))
    if (entries.length + paths.length > MAX_ENTRIES)
      throw new FileFaultRefused(`the data folder of ${id} has over ${MAX_ENTRIES} files, too many for this command`)
    // A running server may delete a file during the listing.
    const found = await Promise.all(paths.map((path) => lstat(join(dir, path)).catch(() => null)))
    for (const [at, path] of paths.entries()) {
      const stats = found[at]
      if (!stats) continue
      entries.push({ path, stats })
      if (stats.isDirectory()) await visit(path)
    }
  }
  await visit('')
  return entries
}

/** Returns a test for the paths that a user's pattern names: by the whole path, by the last name, or by a folder. Null names all. */
export function matcherOf(pattern: string | null): (path: string) => boolean {
  if (pattern === null) return () => true
  if (isAbsolute(pattern) || pattern.split('/').includes('..'))
    throw new FileFaultRefused(`${pattern} may be outside the data folder; use a relative path that does not contain ".."`)
  const glob = posix.normalize(pattern).replace(/\/$/, '')
  return (path) => glob === '.' || globMatches(glob, path) || globMatches(glob, basename(path)) || globMatches(`${glob}/*`, path)
}

/** Returns the regular files, except those with a hard link outside the folder. */
export function filesInside(entries: readonly Entry[]): Entry[] {
  const namesOf = new Map<number, number>()
  for (const { stats } of entries) namesOf.set(stats.ino, (namesOf.get(stats.ino) ?? 0) + 1)
  return entries.filter(({ stats }) => stats.isFile() && stats.nlink <= (namesOf.get(stats.ino) ?? 0))
}

/** Returns the regular files that `isNamed` accepts, except those with a hard link outside. Throws if that leaves none. */
export function selectFiles({ id }: DataFolder, entries: readonly Entry[], isNamed: (path: string) => boolean, what: string): Entry[] {
  const inside = filesInside(entries).filter(({ path }) => isNamed(path))
  if (inside.length > 0) return inside
  const named = entries.filter(({ path, stats }) => stats.isFile() && isNamed(path))
  if (named[0] !== undefined)
    throw new FileFaultRefused(`${named[0].path} of ${id} has a hard link outside the data folder, so the lab will not change it`)
  const link = entries.find(({ path, stats }) => stats.isSymbolicLink() && (isNamed(path) || what.startsWith(`${path}/`)))
  if (link !== undefined) throw new FileFaultRefused(`${link.path} of ${id} is a symbolic link, which the lab does not follow`)
  throw new FileFaultRefused(
    `${id} has no ${what === '' ? 'files' : `file that matches ${what}`}. To list its files, type: disk ${id} files`,
  )
}

/** Opens a listed file, and makes sure that no other process has put something else in its place. */
export async function withEntry<T>(dir: string, entry: Entry, access: 'read' | 'write', use: (file: FileHandle) => Promise<T>): Promise<T> {
  const { O_RDONLY, O_RDWR, O_NOFOLLOW, O_NONBLOCK } = constants
  await using file = await open(join(dir, entry.path), (access === 'read' ? O_RDONLY : O_RDWR) | O_NOFOLLOW | O_NONBLOCK)
  const { dev, ino } = await file.stat()
  if (dev !== entry.stats.dev || ino !== entry.stats.ino)
    throw new FileFaultRefused(`${entry.path} was replaced by another program while the command ran`)
  return await use(file)
}

/** Writes the data of all files to the disk, as the kernel does some time after a write. */
export async function syncFiles(folder: DataFolder): Promise<void> {
  for (const entry of filesInside(await listEntries(folder)))
    await withEntry(folder.dir, entry, 'read', (file) => file.datasync()).catch((error: unknown) => {
      // A running server may delete or replace a file in the meantime.
      if (!(error instanceof FileFaultRefused) && Object(error).code !== 'ENOENT') throw error
    })
}

/** Returns the length of a file without the zeros at its end, with which etcd and PostgreSQL preallocate their logs. */
export function writtenLength(dir: string, entry: Entry): Promise<number> {
  const size = Math.min(CHUNK_BYTES, entry.stats.size)
  const [chunk, zeros] = [Buffer.alloc(size), Buffer.alloc(size)]
  return withEntry(dir, entry, 'read', async (file) => {
    for (let end = entry.stats.size; end > 0; end -= size) {
      const start = Math.max(0, end - size)
      const { bytesRead } = await file.read(chunk, 0, end - start, start)
      const bytes = chunk.subarray(0, bytesRead)
      if (!bytes.equals(zeros.subarray(0, bytesRead))) return start + bytes.findLastIndex((byte) => byte !== 0) + 1
    }
    return 0
  })
}

/** Returns the offset of the first byte from `from` on that is not zero, or `from` if there is none. */
export async function nextWrittenByte(file: FileHandle, from: number): Promise<number> {
  const chunk = Buffer.alloc(CHUNK_BYTES)
  for (let start = from; ; start += CHUNK_BYTES) {
    const { bytesRead } = await file.read(chunk, 0, CHUNK_BYTES, start)
    if (bytesRead === 0) return from
    const at = chunk.subarray(0, bytesRead).findIndex((byte) => byte !== 0)
    if (at >= 0) return start + at
  }
}
