import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { StringDecoder } from 'node:string_decoder'
import { execaSync } from 'execa'
import type { StartedProcess, StartProcess } from '../../cluster/process/execa-spawn.ts'
import { packagePath } from '../../package.ts'
import type { Area } from '../../tui/screen/types.ts'
import { processExists } from '../../util/io/process-identity.ts'
import { type FrameCounts, FrameReader } from './frame-reader.ts'

export interface TerminalLabOptions {
  readonly start: StartProcess
  readonly size: Area
  readonly folder: string
  readonly args?: readonly string[]
}

const COMMAND = packagePath('bin/splitbrain.js')
const SHELL_LINE = 'stty rows "$ROWS_WANTED" cols "$COLUMNS_WANTED"; echo "lab $$"; exec "$NODE" "$COMMAND" $LAB_ARGS'
const WAIT_TIMEOUT_MS = 30_000
const EXIT_TIMEOUT_MS = 10_000
const MAX_PLAIN_CHARS = 64_000

/** Whether util-linux's `script` is installed. The BSD version takes different options. */
export function hasScript(script = 'script'): boolean {
  const { failed, stdout } = execaSync(script, ['--version'], { reject: false })
  return !failed && stdout.includes('util-linux')
}

interface Waiter {
  readonly holds: (text: string) => boolean
  readonly resolve: (atMs: number) => void
}

export class TerminalLab {
  readonly #child: StartedProcess
  readonly #frames = new FrameReader()
  readonly #plain: boolean
  readonly #decoder = new StringDecoder('utf8')
  readonly #waiters = new Set<Waiter>()
  readonly #exited: Promise<number | null>
  #lines = ''
  #preamble = ''
  #pid: number | null = null
  #execMs = Number.NaN
  #bytes = 0

  constructor({ start, size, folder, args = [] }: TerminalLabOptions) {
    this.#plain = args.includes('--plain')
    this.#child = start(['script', '-qefc', SHELL_LINE, '/dev/null'], {
      cwd: folder,
      // Ignore the stderr of `script`, which only reports its own exit. The lab's stderr arrives through the pseudo-terminal.
      stdio: ['pipe', 'pipe', 'ignore'],
      env: {
        PATH: process.env.PATH ?? '',
        HOME: folder,
        XDG_STATE_HOME: join(folder, 'state'),
        TMPDIR: folder,
        SHELL: '/bin/sh',
        TERM: 'xterm-256color',
        NODE: process.execPath,
        COMMAND,
        LAB_ARGS: args.join(' '),
        ROWS_WANTED: String(size.rows),
        COLUMNS_WANTED: String(size.columns),
      },
    })
    this.#exited = new Promise((resolve, reject) => {
      this.#child.on('close', resolve)
      if (this.#child.pid === undefined) void this.#child.result.then(({ cause }) => reject(cause))
    })
    // Prepend the listener, so that the lab is killed before its folder is removed.
    process.prependOnceListener('exit', this.#kill)
    this.#child.on('close', () => process.off('exit', this.#kill))
    this.#child.stdout?.on('data', (chunk: Buffer) => this.#feed(chunk))
    // Ignore EPIPE: the lab may exit while a keystroke is being written.
    this.#child.stdin?.on('error', () => {})
  }

  get pid(): number {
    if (this.#pid === null) throw new Error('the lab has not started')
    return this.#pid
  }

  /** The `performance.now()` time at which the shell started (exec'd) the lab. */
  get execMs(): number {
    return this.#execMs
  }

  get bytes(): number {
    return this.#bytes
  }

  get counts(): FrameCounts {
    return this.#frames.counts
  }

  type(keys: string): void {
    this.#child.stdin?.write(keys)
  }

  /** Returns the visible rows, or the latest output in line mode. */
  text(): string {
    return this.#plain ? this.#lines : this.#frames.text()
  }

  /** Waits until the terminal's text satisfies the predicate `holds`. Returns the time at which the matching output arrived. */
  async until(what: string, holds: (text: string) => boolean): Promise<number> {
    const now = performance.now()
    if (holds(this.text())) return now
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        holds,
        resolve: (atMs) => {
          clearTimeout(timer)
          this.#waiters.delete(waiter)
          resolve(atMs)
        },
      }
      const timer = setTimeout(() => {
        this.#waiters.delete(waiter)
        reject(new Error(`the terminal did not show ${what} in ${WAIT_TIMEOUT_MS / 1000} s; it shows:\n${this.text()}`))
      }, WAIT_TIMEOUT_MS)
      this.#waiters.add(waiter)
    })
  }

  enter(line: string): void {
    this.type(this.#plain ? `${line}\n` : `\x15${line}\r`)
  }

  async quit(): Promise<void> {
    this.enter('quit')
    const code = await this.#waitForExit()
    if (code !== 0) throw new Error(`the lab exited with code ${code}; it showed:\n${this.text()}`)
  }

  async close(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return
    this.#kill()
    await this.#waitForExit().catch(() => null)
  }

  /** Kills the lab and `script`, which would both survive the closing of their pipes. The nodes exit when the lab does. */
  readonly #kill = (): void => {
    if (this.#pid !== null && processExists(this.#pid)) process.kill(this.#pid, 'SIGKILL')
    this.#child.kill('SIGTERM')
  }

  #waitForExit(): Promise<number | null> {
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), EXIT_TIMEOUT_MS)
    return this.#exited.finally(() => clearTimeout(timer))
  }

  #feed(chunk: Buffer): void {
    const atMs = performance.now()
    const text = this.#decoder.write(chunk)
    if (this.#pid === null) this.#readPidLine(text, atMs)
    else this.#onOutput(text)
    const seen = this.text()
    for (const waiter of [...this.#waiters]) if (waiter.holds(seen)) waiter.resolve(atMs)
  }

  #readPidLine(text: string, atMs: number): void {
    this.#preamble += text
    const match = /lab (\d+)\r?\n/.exec(this.#preamble)
    if (match === null) return
    this.#pid = Number(match[1])
    this.#execMs = atMs
    this.#onOutput(this.#preamble.slice(match.index + match[0].length))
  }

  #onOutput(text: string): void {
    this.#bytes += Buffer.byteLength(text)
    if (this.#plain) this.#lines = (this.#lines + text).slice(-MAX_PLAIN_CHARS)
    else this.#frames.feed(text)
  }
}
