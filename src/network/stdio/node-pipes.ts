/**
 * Creates real pipes for the standard streams of nodes. Node.js would give a child sockets, on which opening `/dev/stdin` or `/dev/stderr`
 * fails, and shell scripts do that. Node.js has no `pipe(2)`, so these are FIFOs, which are unlinked as soon as both ends are open.
 */

import { execFile } from 'node:child_process'
import { closeSync, constants, mkdtempDisposableSync, openSync, readSync } from 'node:fs'
import { Socket, type SocketConstructorOpts } from 'node:net'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { REPORTS_END_OF_FIFO } from '../../util/io/macos.ts'
import { openFile } from '../../util/io/open-file.ts'

const { O_RDONLY, O_WRONLY, O_NONBLOCK } = constants
/** The capacity of a pipe on Linux, and so the most that one read returns. */
export const PIPE_BYTES = 64 * 1024
const END_POLL_MS = 1

type Descriptors = readonly [stdin: number, stdout: number, stderr: number]

/** The open file descriptors of both ends of a node's three pipes. The node's ends are blocking, as programs expect. */
export interface NodePipes {
  readonly node: Descriptors
  readonly lab: Descriptors
}

/** Opens the pipes of `count` nodes, with one call of `mkfifo`. Throws EnvironmentFailure. */
export async function openNodePipes(folder: string, count: number): Promise<NodePipes[]> {
  try {
    // Some file systems have no FIFOs, such as a Windows drive under WSL.
    return await openIn(folder, count).catch(() => openIn(tmpdir(), count))
  } catch (error) {
    throw new EnvironmentFailure(`cannot create the nodes' pipes with mkfifo: ${systemReasonOf(error)}`, error)
  }
}

async function openIn(parent: string, count: number): Promise<NodePipes[]> {
  using temporary = mkdtempDisposableSync(resolve(parent, 'pipes-'))
  const folder = temporary.path
  const opened: number[] = []
  const open = (name: string, flags: number): number => {
    const descriptor = openSync(join(folder, name), flags)
    opened.push(descriptor)
    return descriptor
  }
  try {
    const nodes = Array.from({ length: count }, (_, i) => [`${i}.in`, `${i}.out`, `${i}.err`] as const)
    await promisify(execFile)('mkfifo', nodes.flat(), { cwd: folder, env: { PATH: `${process.env.PATH}:/usr/bin:/bin` } })
    return nodes.map(([input, output, log]) => {
      // Opening one end of a FIFO waits for the other end, except for a non-blocking reader. So such a reader is always opened first.
      using _placeholder = openFile(join(folder, input), O_RDONLY | O_NONBLOCK)
      const lab = [open(input, O_WRONLY), open(output, O_RDONLY | O_NONBLOCK), open(log, O_RDONLY | O_NONBLOCK)] as const
      return { lab, node: [open(input, O_RDONLY), open(output, O_WRONLY), open(log, O_WRONLY)] }
    })
  } catch (error) {
    for (const descriptor of opened) closeSync(descriptor)
    throw error
  }
}

/**
 * Reads a pipe into one reused buffer, so `onChunk` must copy what it keeps beyond the next read. If `onChunk` returns false, reading stops
 * until `resume()`. The socket emits `close` at the end of the stream.
 */
export class PipeReader extends Socket {
  readonly #descriptor: number
  readonly #buffer: Buffer
  readonly #onChunk: (chunk: Buffer) => boolean
  #wantsChunk = true

  constructor(descriptor: number, onChunk: (chunk: Buffer) => boolean) {
    const buffer = Buffer.allocUnsafeSlow(PIPE_BYTES)
    const onread = { buffer, callback: (length: number): boolean => this.#deliver(length) }
    super({ fd: descriptor, readable: true, writable: false, onread } as SocketConstructorOpts)
    this.#descriptor = descriptor
    this.#buffer = buffer
    this.#onChunk = onChunk
    // A read error closes the socket, like the end of the stream.
    this.on('error', () => {}).on('end', () => this.destroy())
  }

  override resume(): this {
    this.#wantsChunk = true
    return super.resume()
  }

  /** Call this when the writer has exited. Where the system reports no end of a FIFO, non-blocking reads then find it. */
  expectEnd(): void {
    if (REPORTS_END_OF_FIFO || this.destroyed) return
    const length = this.#wantsChunk ? this.#readNow() : null
    if (length === 0) this.destroy()
    else if (length !== null && !this.#deliver(length)) this.pause()
    setTimeout(() => this.expectEnd(), END_POLL_MS)
  }

  /** Returns null if the read fails, as it does with EAGAIN while an empty pipe still has a writer. */
  #readNow(): number | null {
    try {
      return readSync(this.#descriptor, this.#buffer)
    } catch {
      return null
    }
  }

  #deliver(length: number): boolean {
    this.#wantsChunk = this.#onChunk(this.#buffer.subarray(0, length))
    return this.#wantsChunk
  }
}
