/** The base of every full screen: reads keys, draws frames, suspends on ctrl-z, reports render errors and restores the terminal. */
import { createElement } from 'react'
import { SIGNAL_EXIT_CODES } from '../../util/exit-code-table.ts'
import type { ScreenFrame } from '../screen/frame-builder.ts'
import type { ScreenLayout } from '../screen/layout.ts'
import { Rows, Screen } from '../screen/Screen.tsx'
import type { Area } from '../screen/types.ts'
import type { Style, StyledRow } from '../style/styled-text.ts'
import type { Key } from '../terminal/key-parser.ts'
import { Keyboard } from '../terminal/keyboard.ts'
import type { Terminal } from '../terminal/terminal.ts'
import { type CursorPosition, FrameSink } from './frame-diff-writer.ts'
import { type MountedInk, mountInk } from './ink-mount.tsx'

export interface ScreenHostOptions {
  /** Called with any error that prevents a frame. Nothing is drawn afterwards, so the caller should leave. */
  failed(error: unknown): void
  /** Returns the monotonic time in milliseconds. */
  now(): number
}

/** A frame that shows no scene, and so lays out its rows itself. */
export interface RowsFrame {
  readonly rows: readonly StyledRow[]
  readonly area: Area
  readonly style: Style
  readonly cursor: CursorPosition | null
}

export abstract class ScreenHost {
  readonly #terminal: Terminal
  readonly #options: ScreenHostOptions
  readonly #keyboard = new Keyboard((keys) => this.handleKeys(keys))
  readonly #sink: FrameSink
  /** The layout of the last frame; null before the first. */
  protected layout: ScreenLayout | null = null
  #resolveExit: (code: number) => void = () => {}
  #mounted: MountedInk | null = null
  #pendingDraw: NodeJS.Immediate | null = null
  /** Nothing is drawn before `run`, or while the shell has the terminal. */
  #suspended = true
  #closed = false

  constructor(terminal: Terminal, options: ScreenHostOptions) {
    this.#terminal = terminal
    this.#options = options
    const ready = (): boolean => !this.#suspended && terminal.ready
    this.#sink = new FrameSink({
      get size() {
        return terminal.size
      },
      get ready() {
        return ready()
      },
      write: (text) => terminal.write(text),
      now: () => options.now(),
    })
  }

  /** Handles ctrl-c and SIGINT. */
  abstract interrupt(): void
  protected abstract handleKeys(keys: readonly Key[]): void
  /** Returns the current frame; called on every draw. */
  protected abstract frameOf(size: Area): ScreenFrame | RowsFrame
  /** Releases what the screen holds. Called once, after the terminal is restored. */
  protected abstract release(): Promise<unknown> | undefined

  /** Whether the screen is shutting down. Later errors need not be reported. */
  get leaving(): boolean {
    return this.#closed
  }

  /** Takes over the terminal and draws the first frame synchronously. Resolves with the exit code after `leave` has released everything. */
  run(): Promise<number> {
    return new Promise((resolve) => {
      this.#resolveExit = resolve
      this.#suspended = false
      this.#attach()
      this.#draw()
      this.#sink.flush()
    })
  }

  /** Coalesces all requests within one event-loop turn into one draw. */
  protected scheduleDraw(): void {
    if (this.#pendingDraw !== null || this.#closed) return
    this.#pendingDraw = setImmediate(() => {
      this.#pendingDraw = null
      this.#draw()
    })
  }

  /** Forces a full repaint, in case another program has written to the screen. */
  protected invalidate(): void {
    this.#sink.invalidate()
  }

  protected suspend(): void {
    this.#suspended = true
    this.#terminal.stop(true)
    this.#terminal.suspend(() => {
      if (this.#suspended) this.resume()
    })
  }

  /** Takes over the terminal again after SIGCONT, because the shell has reset its modes in the meantime. */
  resume(): void {
    if (this.#closed) return
    if (!this.#suspended) this.#terminal.stop()
    this.#suspended = false
    this.#attach()
    this.#sink.invalidate()
  }

  /** Restores the terminal, even if unmounting throws. */
  leave(code: number): void {
    if (this.#closed) return
    this.#closed = true
    this.#keyboard.stop()
    clearImmediate(this.#pendingDraw ?? undefined)
    try {
      this.#sink.close()
      this.#mounted?.unmount()
    } finally {
      this.#terminal.stop()
      void Promise.resolve(this.release()).then(() => this.#resolveExit(code))
    }
  }

  #attach(): void {
    this.#terminal.start({
      input: (bytes) => this.#keyboard.feed(bytes),
      resize: () => {
        this.#sink.invalidate()
        this.scheduleDraw()
      },
      end: () => this.leave(SIGNAL_EXIT_CODES.SIGHUP),
    })
    this.scheduleDraw()
  }

  #draw(): void {
    if (this.#closed || this.#suspended) return
    try {
      const frame = this.frameOf(this.#terminal.size)
      if ('props' in frame) this.layout = frame.props.layout
      const tree = 'props' in frame ? createElement(Screen, frame.props) : createElement(Rows, frame)
      if (this.#mounted === null) this.#mounted = mountInk(this.#sink, tree, (error) => this.#options.failed(error))
      else this.#mounted.show(tree)
      this.#sink.setCursor(frame.cursor)
    } catch (error) {
      this.#options.failed(error)
    }
  }
}
