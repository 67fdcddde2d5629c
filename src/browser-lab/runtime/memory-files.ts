/**
 * The synchronous functions of `node:fs` over files in memory, as far as a lab uses them. There are no links, owners or permissions.
 * Errors have Node's codes, because the callers branch on them.
 */
import { Buffer } from 'buffer/index.js'
import path from 'path-browserify'

class File {
  /** The capacity may exceed `size`. All bytes past `size` are zero. */
  bytes = new Uint8Array(0)
  size = 0

  resize(size: number): void {
    if (size > this.bytes.length) {
      const larger = new Uint8Array(Math.max(size, Math.ceil(this.bytes.length * 1.5)))
      larger.set(this.bytes)
      this.bytes = larger
    } else if (size < this.size) this.bytes.fill(0, size, this.size)
    this.size = size
  }
}

type Folder = Map<string, Entry>
type Entry = File | Folder
type PathLike = string | URL | Uint8Array
type Data = string | Uint8Array
type Encoding = Parameters<Buffer['toString']>[0]

interface Options {
  readonly encoding?: string | null
  readonly flag?: string
  readonly recursive?: boolean
  readonly force?: boolean
  readonly withFileTypes?: boolean
  readonly throwIfNoEntry?: boolean
}

interface OpenFile {
  readonly entry: Entry
  readonly flags: string
  readonly discards: boolean
  position: number
}

const FIRST_FD = 3
const COPYFILE_EXCL = 1

function failure(code: string, name: string): Error {
  return Object.assign(new Error(`${code}: '${name}'`), { code, path: name })
}

function nameOf(file: PathLike): string {
  if (file instanceof URL) return decodeURIComponent(file.pathname)
  return typeof file === 'string' ? file : Buffer.from(file).toString()
}

const optionsOf = (options?: Options | string | null): Options => (typeof options === 'string' ? { encoding: options } : (options ?? {}))
const bytesOf = (data: Data): Uint8Array => (typeof data === 'string' ? new TextEncoder().encode(data) : data)

function kindOf(entry: Entry) {
  return { isFile: () => entry instanceof File, isDirectory: () => entry instanceof Map, isSymbolicLink: () => false }
}

function sizeOf(entry: Entry): number {
  return entry instanceof File ? entry.bytes.length : [...entry.values()].reduce((sum, child) => sum + sizeOf(child), 0)
}

/** What is written to a file with one of the `unread` names is discarded, as by /dev/null. */
export function createMemoryFiles(cwd: string, unread: readonly string[] = []) {
  const root: Folder = new Map()
  const open = new Map<number, OpenFile>()
  let lastFd = FIRST_FD - 1

  /** Returns undefined if the path does not exist, and throws if it leads through a file. */
  function find(file: PathLike): Entry | undefined {
    let entry: Entry | undefined = root
    for (const part of path.resolve(cwd, nameOf(file)).split('/')) {
      if (part === '') continue
      if (entry instanceof File) throw failure('ENOTDIR', nameOf(file))
      entry = entry?.get(part)
    }
    return entry
  }

  function existing(file: PathLike): Entry {
    const entry = find(file)
    if (entry === undefined) throw failure('ENOENT', nameOf(file))
    return entry
  }

  function folderAt(file: PathLike): Folder {
    const entry = existing(file)
    if (entry instanceof File) throw failure('ENOTDIR', nameOf(file))
    return entry
  }

  function placeOf(file: PathLike): readonly [parent: Folder, name: string] {
    const whole = path.resolve(cwd, nameOf(file))
    return [folderAt(path.dirname(whole)), path.basename(whole)]
  }

  function described(fd: number): OpenFile {
    const found = open.get(fd)
    if (found === undefined) throw failure('EBADF', String(fd))
    return found
  }

  function fileOf(fd: number): File {
    const { entry } = described(fd)
    if (entry instanceof Map) throw failure('EISDIR', String(fd))
    return entry
  }

  function withOpen<T>(file: PathLike | number, flags: string, use: (fd: number) => T): T {
    if (typeof file === 'number') return use(file)
    const fd = fs.openSync(file, flags)
    try {
      return use(fd)
    } finally {
      fs.closeSync(fd)
    }
  }

  function statOf(entry: Entry) {
    return { ...kindOf(entry), size: entry instanceof File ? entry.size : 0, mode: 0o700, uid: 0, gid: 0, nlink: 1, mtimeMs: 0 }
  }

  function statSync(file: PathLike, { throwIfNoEntry = true }: Options = {}) {
    const entry = throwIfNoEntry ? existing(file) : find(file)
    return entry === undefined ? undefined : statOf(entry)
  }

  function realpathSync(file: PathLike): string {
    existing(file)
    return path.resolve(cwd, nameOf(file))
  }

  const onlyLookUp = (file: PathLike): void => void existing(file)
  const onlyCheckFd = (fd: number): void => void described(fd)

  const fs = {
    constants: { F_OK: 0, X_OK: 1, W_OK: 2, R_OK: 4, COPYFILE_EXCL, COPYFILE_FICLONE: 2 },
    ...{ statSync, lstatSync: statSync, realpathSync: Object.assign(realpathSync, { native: realpathSync }) },
    ...{ accessSync: onlyLookUp, chmodSync: onlyLookUp, lchownSync: onlyLookUp },
    ...{ fchmodSync: onlyCheckFd, fchownSync: onlyCheckFd, fsyncSync: onlyCheckFd, fdatasyncSync: onlyCheckFd },
    fstatSync: (fd: number) => statOf(described(fd).entry),
    existsSync(file: PathLike): boolean {
      try {
        return find(file) !== undefined
      } catch {
        return false
      }
    },
    // As on a file system without links, such as exFAT.
    symlinkSync(_target: PathLike, file: PathLike): never {
      throw failure('EPERM', nameOf(file))
    },
    readlinkSync(file: PathLike): never {
      existing(file)
      throw failure('EINVAL', nameOf(file))
    },

    openSync(file: PathLike, flags = 'r'): number {
      const mayCreate = !flags.startsWith('r')
      const found = mayCreate ? find(file) : existing(file)
      if (found !== undefined && flags.includes('x')) throw failure('EEXIST', nameOf(file))
      if (found instanceof Map && flags !== 'r') throw failure('EISDIR', nameOf(file))
      const entry = found ?? new File()
      if (found === undefined) {
        const [parent, name] = placeOf(file)
        parent.set(name, entry)
      }
      if (entry instanceof File && flags.startsWith('w')) entry.resize(0)
      open.set(++lastFd, { entry, flags, position: 0, discards: unread.includes(path.basename(nameOf(file))) })
      return lastFd
    },
    closeSync(fd: number): void {
      described(fd)
      open.delete(fd)
    },
    readSync(fd: number, target: Uint8Array, offset = 0, length = target.length - offset, position: number | null = null): number {
      const [file, state] = [fileOf(fd), described(fd)]
      const from = position ?? state.position
      const count = Math.max(0, Math.min(length, file.size - from))
      target.set(file.bytes.subarray(from, from + count), offset)
      if (position === null) state.position += count
      return count
    },
    /** As in Node, the third argument is the position for a string, and the offset for bytes. */
    writeSync(fd: number, data: Data, third?: number | null, length?: number, fifth?: number | null): number {
      const [file, state] = [fileOf(fd), described(fd)]
      if (state.flags === 'r') throw failure('EBADF', String(fd))
      const isText = typeof data === 'string'
      const offset = isText ? 0 : (third ?? 0)
      const bytes = isText ? bytesOf(data) : new Uint8Array(data.buffer, data.byteOffset + offset, length ?? data.length - offset)
      const position = (isText ? third : fifth) ?? null
      const from = state.flags.startsWith('a') ? file.size : (position ?? state.position)
      if (bytes.length === 0 || state.discards) return bytes.length
      file.resize(Math.max(file.size, from + bytes.length))
      file.bytes.set(bytes, from)
      if (position === null) state.position = from + bytes.length
      return bytes.length
    },
    ftruncateSync: (fd: number, size = 0): void => fileOf(fd).resize(size),
    truncateSync: (file: PathLike, size = 0): void => withOpen(file, 'r+', (fd) => fs.ftruncateSync(fd, size)),

    readFileSync(file: PathLike | number, options?: Options | string | null): string | Buffer {
      const { encoding } = optionsOf(options)
      const content = withOpen(file, 'r', (fd) => {
        const bytes = Buffer.alloc(fileOf(fd).size)
        return bytes.slice(0, fs.readSync(fd, bytes))
      })
      return encoding === undefined || encoding === null ? content : content.toString(encoding as Encoding)
    },
    writeFileSync(file: PathLike | number, data: Data, options?: Options | string): void {
      withOpen(file, optionsOf(options).flag ?? 'w', (fd) => fs.writeSync(fd, data))
    },
    appendFileSync: (file: PathLike | number, data: Data): void => fs.writeFileSync(file, data, { flag: 'a' }),
    copyFileSync(from: PathLike, to: PathLike, mode = 0): void {
      fs.writeFileSync(to, fs.readFileSync(from), { flag: (mode & COPYFILE_EXCL) === 0 ? 'w' : 'wx' })
    },

    mkdirSync(file: PathLike, options?: Options | number): void {
      const recursive = typeof options === 'object' && options.recursive === true
      const found = find(file)
      if (found instanceof Map && recursive) return
      if (found !== undefined) throw failure('EEXIST', nameOf(file))
      if (recursive) fs.mkdirSync(path.dirname(path.resolve(cwd, nameOf(file))), options)
      const [parent, name] = placeOf(file)
      parent.set(name, new Map())
    },
    readdirSync(folder: PathLike, options?: Options | string): unknown[] {
      const { encoding, withFileTypes, recursive } = optionsOf(options)
      if (recursive === true) throw failure('ENOTSUP', nameOf(folder))
      return [...folderAt(folder)]
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([text, entry]) => {
          const name = encoding === 'buffer' ? Buffer.from(text) : text
          return withFileTypes === true ? { name, ...kindOf(entry) } : name
        })
    },
    renameSync(from: PathLike, to: PathLike): void {
      const [[source, oldName], [target, newName]] = [placeOf(from), placeOf(to)]
      const [entry, replaced] = [existing(from), target.get(newName)]
      if (entry === replaced) return
      if (
        realpathSync(path.dirname(nameOf(to)))
          .concat('/')
          .startsWith(`${realpathSync(from)}/`)
      )
        throw failure('EINVAL', nameOf(to))
      if (replaced instanceof Map && (replaced.size > 0 || entry instanceof File))
        throw failure(entry instanceof File ? 'EISDIR' : 'ENOTEMPTY', nameOf(to))
      if (replaced instanceof File && entry instanceof Map) throw failure('ENOTDIR', nameOf(to))
      source.delete(oldName)
      target.set(newName, entry)
    },
    unlinkSync: (file: PathLike): void => fs.rmSync(file),
    rmSync(file: PathLike, { force, recursive }: Options = {}): void {
      const entry = force === true ? find(file) : existing(file)
      if (entry === undefined) return
      if (entry instanceof Map && recursive !== true) throw failure('EISDIR', nameOf(file))
      const [parent, name] = placeOf(file)
      parent.delete(name)
    },
  }
  return { fs, usedBytes: (): number => sizeOf(root) }
}
