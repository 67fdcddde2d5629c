/** Takes over and restores the terminal. Every `start` needs a `stop`, or raw mode and the alternate screen outlive the process. */

import type { ReadStream, WriteStream } from 'node:tty'
import { suspendProcess } from '../../util/io/process-suspension.ts'
import type { Area } from '../screen/types.ts'
import type { TerminalTheme } from '../style/theme.ts'
import { BackgroundQuery, type PendingReply } from './background-query.ts'

export interface TerminalHandlers {
  input(bytes: Uint8Array): void
  resize(): void
  end(): void
}

export interface Terminal {
  readonly size: Area
  /** Whether all earlier output has been flushed, which takes a while on a slow connection. */
  readonly ready: boolean
  write(text: string): void
  start(handlers: TerminalHandlers): void
  /** Restores the terminal; idempotent. With `isSuspending`, stops reading input without waiting for the background-colour reply. */
  stop(isSuspending?: boolean): void
  /**
   * Suspends the process, as ctrl-z does. Calls `resumed` when the process continues, or after a short delay if it could not be suspended.
   */
  suspend(resumed: () => void): void
}

const PASTE_ON = '\x1b[?2004h'
const PASTE_OFF = '\x1b[?2004l'
const CURSOR_ON = '\x1b[?25h'
const SYNC_OFF = '\x1b[?2026l'
/** Switches to the alternate screen and disables line wrapping. */
const ALT_SCREEN_ON = '\x1b[?1049h\x1b[?7l'
const ALT_SCREEN_OFF = '\x1b[?7h\x1b[?1049l'
/**
 * Alternate scroll mode (xterm's 1007) sends the mouse wheel as arrow keys. Unlike mouse reporting, it leaves text selectable. The mode is
 * saved and restored rather than reset, because many terminals have it on by default.
 */
const WHEEL_ON = '\x1b[?1007s\x1b[?1007h'
const WHEEL_RESTORE = '\x1b[?1007r'
export const ENTER_SCREEN = ALT_SCREEN_ON + PASTE_ON + WHEEL_ON

export class TtyTerminal implements Terminal {
  readonly #input: ReadStream
  readonly #output: WriteStream
  readonly #backgroundQuery: BackgroundQuery | null
  #detach: (() => void) | null = null
  #pendingReply: PendingReply | null = null

  constructor(input: ReadStream, output: WriteStream, theme: TerminalTheme | null = null) {
    this.#input = input
    this.#output = output
    this.#backgroundQuery = theme === null ? null : new BackgroundQuery(theme)
  }

  /** The terminal's size, or 80 × 24 if it reports a size of 0. */
  get size(): Area {
    return { columns: this.#output.columns || 80, rows: this.#output.rows || 24 }
  }

  get ready(): boolean {
    return this.#output.writableLength === 0
  }

  write(text: string): void {
    if (text !== '' && this.#output.writable) this.#output.write(text)
  }

  start(handlers: TerminalHandlers): void {
    if (this.#detach !== null) return
    this.#pendingReply?.cancel()
    this.#pendingReply = null
    const input = (bytes: Uint8Array): void => {
      const { keys, changed } = this.#backgroundQuery?.filterInput(bytes) ?? { keys: bytes, changed: false }
      // The palette has changed, so trigger a full repaint.
      if (changed) handlers.resize()
      if (keys.length > 0) handlers.input(keys)
    }
    const resize = (): void => handlers.resize()
    const end = (): void => handlers.end()
    this.#input.on('data', input).on('end', end).on('error', end)
    this.#output.on('resize', resize).on('error', end)
    this.#input.setRawMode(true)
    this.#input.resume()
    this.write(ENTER_SCREEN)
    this.#backgroundQuery?.send((text) => this.write(text))
    this.#detach = () => {
      this.#input.off('data', input).off('end', end).off('error', end)
      // Remove the resize listener but not the error listener, so that a late write failure does not become an uncaught exception.
      this.#output.off('resize', resize)
    }
  }

  stop(isSuspending = false): void {
    if (this.#detach === null) return
    this.#detach()
    this.#detach = null
    this.write(SYNC_OFF + WHEEL_RESTORE + PASTE_OFF + ALT_SCREEN_OFF + CURSOR_ON)
    this.#pendingReply = isSuspending ? null : (this.#backgroundQuery?.drainReply(this.#input, () => this.#releaseInput()) ?? null)
    if (this.#pendingReply === null) this.#releaseInput()
  }

  /** Waits up to a second for the terminal's background-colour reply, so that it does not reach the shell. Call after the final `stop`. */
  async drainInput(): Promise<void> {
    await this.#pendingReply?.done
  }

  #releaseInput(): void {
    try {
      this.#input.setRawMode(false)
    } catch {
      // The terminal has disconnected, so there is nothing to restore.
    }
    this.#input.pause()
  }

  suspend(resumed: () => void): void {
    // Flush first, so that the shell's screen is restored before the process stops.
    this.#output.write('', () => suspendProcessGroup(resumed))
  }
}

/** Emulates ctrl-z, which sends no signal in raw mode. */
export function suspendProcessGroup(resumed: () => void): void {
  // Signal the whole process group, as the terminal would: under npm or npx the shell waits for all of them to stop.
  suspendProcess(0, resumed)
}
