/**
 * `node:fs` over the platform's synchronous functions. The data is read or written at once, and only the completion takes virtual time.
 * A sync takes virtual time too, but does not reach the platform's disk: no simulated fault can lose what that would protect.
 */
import { type EventLoop, type Task, TaskEnded } from './event-loop.ts'
import type { MakePartial, Members, Platform } from './platform.ts'
import type { Timing } from './timing.ts'

/** The functions that are passed on, without the `Sync` of their names. `node:fs/promises` has them too. */
const PASSED_ON = [
  ...['access', 'appendFile', 'chmod', 'copyFile', 'exists', 'lchown', 'lstat', 'mkdir', 'readdir', 'readFile', 'readlink', 'realpath'],
  ...['rename', 'rm', 'stat', 'symlink', 'truncate', 'unlink', 'writeFile', 'fchmod', 'fchown', 'fstat', 'ftruncate', 'read', 'write'],
]
/** These folders describe the real machine and its processes, and so do not exist on a simulated one. */
const HIDDEN_PATH = /^\/(?:proc|sys)(?:\/|$)/
/** The time until the thread pool has completed a call that is no sync. */
const COMPLETION_US = 50
const STREAM_CHUNK_BYTES = 65_536
const LAST_STANDARD_FD = 2
/** The descriptor of a closed `FileHandle`, whose former number may belong to another file. */
const CLOSED_FD = -1

type Done = (error: unknown, value?: unknown) => void

export class Files {
  readonly #loop: EventLoop
  readonly #timing: Timing
  readonly #platform: Platform
  readonly #partial: MakePartial
  /** For each open descriptor, the tasks that hold it, each with the function that releases it. */
  readonly #holders = new Map<number, Map<Task, () => void>>()
  readonly #outputs = new WeakMap<Task, number | null>()

  constructor(loop: EventLoop, timing: Timing, platform: Platform, partial: MakePartial) {
    this.#loop = loop
    this.#timing = timing
    this.#platform = platform
    this.#partial = partial
  }

  /** Sends a child's standard streams to an open file of its parent, or with null to nowhere. */
  redirectOutput(child: Task, fd: number | null): void {
    this.#outputs.set(child, fd)
    if (fd !== null) this.#hold(fd, child)
  }

  writeOutput(text: string, task = this.#loop.current): void {
    const fd = this.#outputs.get(task)
    if (fd === undefined) this.#platform.writeOutput(text)
    else if (fd !== null) (this.#platform.fs.writeSync as (fd: number, text: string) => void)(fd, text)
  }

  /** The imitation of `node:fs`. */
  get module(): Members {
    const passedOn = PASSED_ON.map((name) => [`${name}Sync`, (...args: unknown[]) => this.#call(name, args)])
    const realpath = (...args: unknown[]): unknown => this.#call('realpath', args)
    const syncBlocking = (fd: number): void => {
      this.#requireOpen(fd, 'fsync')
      this.#loop.block(this.#timing.durationUs('sync'))
    }
    const sync = (fd: number, done: Done): void => {
      const error = this.#isClosed(fd) ? badDescriptor('fsync') : null
      this.#loop.after(this.#timing.durationUs('sync'), () => done(error))
    }
    return {
      ...Object.fromEntries(passedOn),
      constants: this.#platform.fs.constants,
      realpathSync: Object.assign(realpath, { native: (this.#platform.fs.realpathSync as { native?: unknown }).native ?? realpath }),
      openSync: (...args: unknown[]) => this.#open(args),
      closeSync: (fd: number) => this.#close(fd),
      writeSync: (fd: number, data: string, ...rest: unknown[]) => {
        if (fd > LAST_STANDARD_FD) return this.#call('write', [fd, data, ...rest])
        this.writeOutput(data)
        return data.length
      },
      write: (...args: unknown[]) => {
        const done = args.pop() as Done
        this.#later(() => this.#call('write', args)).then((count) => done(null, count), done)
      },
      ...{ fsync: sync, fdatasync: sync, fsyncSync: syncBlocking, fdatasyncSync: syncBlocking },
      createReadStream: (path: unknown, range?: StreamOptions) => this.#streamFile(path, range),
    }
  }

  /** The imitation of `node:fs/promises`. */
  get promises(): Members {
    const passedOn = PASSED_ON.map((name) => [name, (...args: unknown[]) => this.#later(() => this.#call(name, args))])
    return { ...Object.fromEntries(passedOn), open: (...args: unknown[]) => this.#later(() => this.#fileHandle(this.#open(args))) }
  }

  #fileHandle(openFd: number): Members {
    let fd = openFd
    const close = (): void => {
      if (fd !== CLOSED_FD) this.#close(fd)
      fd = CLOSED_FD
    }
    const method =
      (name: string) =>
      (...args: unknown[]): Promise<unknown> =>
        this.#later(() => this.#call(name, [fd, ...args]))
    return this.#partial('FileHandle', {
      ...{ stat: method('fstat'), truncate: method('ftruncate'), chmod: method('fchmod'), chown: method('fchown') },
      writeFile: method('writeFile'),
      read: async (buffer: Uint8Array, ...range: unknown[]) => ({ buffer, bytesRead: await method('read')(buffer, ...range) }),
      write: async (buffer: Uint8Array, ...range: unknown[]) => ({ buffer, bytesWritten: await method('write')(buffer, ...range) }),
      close: () => this.#later(close),
      [Symbol.asyncDispose]: () => this.#later(close),
    })
  }

  #call(name: string, args: readonly unknown[]): unknown {
    if (this.#loop.current.state === 'dead') throw new TaskEnded()
    const [path] = args
    if (typeof path === 'number') this.#requireOpen(path, name)
    if (typeof path === 'string' && HIDDEN_PATH.test(path)) {
      if (name === 'exists') return false
      throw Object.assign(new Error(`ENOENT: no such file or directory, ${name} '${path}'`), { code: 'ENOENT', syscall: name, path })
    }
    return Reflect.apply(this.#platform.fs[`${name}Sync`] as () => unknown, null, args)
  }

  #later<T>(call: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      try {
        const value = call()
        this.#loop.after(COMPLETION_US, () => resolve(value))
      } catch (error) {
        this.#loop.after(COMPLETION_US, () => reject(error))
      }
    })
  }

  #open(args: readonly unknown[]): number {
    const fd = this.#call('open', args) as number
    this.#hold(fd, this.#loop.current)
    return fd
  }

  #hold(fd: number, task: Task): void {
    const holders = this.#holders.get(fd) ?? new Map<Task, () => void>()
    const release = (): void => {
      task.resources.delete(release)
      holders.delete(task)
      if (holders.size > 0) return
      this.#holders.delete(fd)
      ;(this.#platform.fs.closeSync as (fd: number) => void)(fd)
    }
    this.#holders.set(fd, holders.set(task, release))
    task.resources.add(release)
  }

  #close(fd: number): void {
    this.#requireOpen(fd, 'close')
    if (this.#loop.current.state !== 'dead') this.#releaseOf(fd)?.()
  }

  /** Returns undefined unless the current process holds the descriptor. The platform's numbers are shared by all simulated processes. */
  #releaseOf(fd: number): (() => void) | undefined {
    for (const [task, release] of this.#holders.get(fd) ?? []) if (task.process === this.#loop.current.process) return release
    return undefined
  }

  #isClosed(fd: number): boolean {
    const isStandard = fd >= 0 && fd <= LAST_STANDARD_FD
    return !isStandard && this.#releaseOf(fd) === undefined
  }

  /** A task that has ended gets no error: its files are closed, but its `finally` blocks still run. */
  #requireOpen(fd: number, syscall: string): void {
    if (this.#loop.current.state !== 'dead' && this.#isClosed(fd)) throw badDescriptor(syscall)
  }

  /** Only the open takes virtual time. If each chunk did, the length of a file, and so of the paths in it, could change a run. */
  async *#streamFile(path: unknown, { start = 0, end = Number.POSITIVE_INFINITY }: StreamOptions = {}): AsyncGenerator<Uint8Array> {
    const fd = await this.#later(() => this.#open([path, 'r']))
    try {
      for (let at = start; at <= end;) {
        const chunk = this.#platform.buffer(Math.min(STREAM_CHUNK_BYTES, end + 1 - at))
        const count = this.#call('read', [fd, chunk, 0, chunk.length, at]) as number
        if (count === 0) return
        at += count
        yield chunk.subarray(0, count)
      }
    } finally {
      this.#close(fd)
    }
  }
}

function badDescriptor(syscall: string): Error {
  return Object.assign(new Error(`EBADF: bad file descriptor, ${syscall}`), { code: 'EBADF', syscall })
}

/** `end` is the position of the last byte. */
interface StreamOptions {
  readonly start?: number
  readonly end?: number
}
