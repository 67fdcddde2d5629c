/** Reads a node's standard output line by line, in bounded memory, and in short turns so that a flood cannot starve other nodes. */
import { PIPE_BYTES, PipeReader } from './node-pipes.ts'

export const MAX_LINE_BYTES = 64 * 1024 * 1024
/** The limit on the unfinished lines of all nodes together. Lines up to ALWAYS_ALLOWED_BYTES are accepted even beyond it. */
export const MAX_UNFINISHED_BYTES = 192 * 1024 * 1024
const ALWAYS_ALLOWED_BYTES = 1024 * 1024
const MAX_LINES_PER_TURN = 256
/** How long reading pauses after each chunk of a line that is being discarded, so that an endless line takes little CPU time. */
const DISCARD_PAUSE_MS = 1
const PREVIEW_BYTES = 1_024
const NEWLINE = 10

export interface LineListener {
  onLines(lines: readonly string[]): void
  /** Called once for a line that exceeds a limit, with its start. The rest of that line is discarded. */
  onOverlong(start: string): void
}

/** The bytes that the readers of one cluster hold in unfinished lines. */
export interface UnfinishedLines {
  bytes: number
}

export class LineReader {
  /** Resolves when the pipe has ended or is closed. */
  readonly ended: Promise<void>
  readonly #socket: PipeReader
  readonly #listener: LineListener
  readonly #shared: UnfinishedLines
  /** The unfinished line is the first `#length` bytes of `#partial`. It is decoded only when whole, since a read may split a character. */
  #partial = Buffer.alloc(0)
  #length = 0
  #isDiscarding = false

  constructor(descriptor: number, shared: UnfinishedLines, listener: LineListener) {
    this.#listener = listener
    this.#shared = shared
    this.#socket = new PipeReader(descriptor, (chunk) => this.#takeTurn(chunk, 0))
    this.ended = new Promise((resolve) => this.#socket.once('close', () => resolve()))
  }

  /** The start of the text that the node has written since its last newline. */
  get unfinished(): string {
    return this.#partial.toString('utf8', 0, Math.min(this.#length, PREVIEW_BYTES))
  }

  expectEnd(): void {
    this.#socket.expectEnd()
  }

  close(): void {
    this.#socket.destroy()
    this.#clear()
  }

  /** Passes on lines of the chunk, and returns whether reading may go on at once. If not, the reader resumes by itself. */
  #takeTurn(chunk: Buffer, offset: number): boolean {
    const lines: string[] = []
    let from = offset
    let end = chunk.indexOf(NEWLINE, from)
    for (; end !== -1 && lines.length < MAX_LINES_PER_TURN; end = chunk.indexOf(NEWLINE, from)) {
      if (this.#length === 0 && !this.#isDiscarding) lines.push(chunk.toString('utf8', from, end))
      else {
        this.#append(chunk.subarray(from, end))
        if (!this.#isDiscarding) lines.push(this.#partial.toString('utf8', 0, this.#length))
        this.#clear()
      }
      from = end + 1
    }
    if (end === -1 && from < chunk.length) this.#append(chunk.subarray(from))
    if (lines.length > 0) this.#listener.onLines(lines)
    if (end !== -1) {
      setImmediate(() => {
        if (!this.#socket.destroyed && this.#takeTurn(chunk, from)) this.#socket.resume()
      })
      return false
    }
    // After a full chunk, Node.js would read the same pipe up to 32 times before it turns to another.
    if (!this.#isDiscarding && (offset > 0 || chunk.length < PIPE_BYTES)) return true
    if (this.#isDiscarding) setTimeout(() => this.#socket.resume(), DISCARD_PAUSE_MS)
    else setImmediate(() => this.#socket.resume())
    return false
  }

  #append(piece: Buffer): void {
    if (this.#isDiscarding) return
    const length = this.#length + piece.length
    if (length > MAX_LINE_BYTES || (length > ALWAYS_ALLOWED_BYTES && this.#shared.bytes > MAX_UNFINISHED_BYTES)) {
      this.#listener.onOverlong(this.unfinished)
      this.#clear()
      this.#isDiscarding = true
      return
    }
    if (length > this.#partial.length) {
      const larger = Buffer.allocUnsafe(Math.min(MAX_LINE_BYTES, 2 * length))
      this.#partial.copy(larger, 0, 0, this.#length)
      this.#partial = larger
    }
    piece.copy(this.#partial, this.#length)
    this.#length = length
    this.#shared.bytes += piece.length
  }

  #clear(): void {
    this.#shared.bytes -= this.#length
    this.#length = 0
    this.#isDiscarding = false
    if (this.#partial.length > ALWAYS_ALLOWED_BYTES) this.#partial = Buffer.alloc(0)
  }
}
