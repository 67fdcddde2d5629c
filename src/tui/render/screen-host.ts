/** Hosts a full-screen UI: reads keys, draws frames, suspends on ctrl-z, reports render errors and restores the terminal. */
import { createElement } from 'react'
import type { ScreenFrame } from '../screen/frame-builder.ts'
import { Screen } from '../screen/Screen.tsx'
import type { Area } from '../screen/types.ts'
import type { Key } from '../terminal/key-parser.ts'
import { Keyboard } from '../terminal/keyboard.ts'
import type { Terminal } from '../terminal/terminal.ts'
import { FrameSink } from './frame-diff-writer.ts'
import { type MountedInk, mountInk } from './ink-mount.tsx'

export interface ScreenDelegate {
  keys(keys: readonly Key[]): void
  /** Returns the current frame; called on every draw. */
  frame(size: Area): ScreenFrame
  hungUp(): void
  /** Called if a frame cannot be drawn. The implementation should exit, because nothing more will be shown. */
  failed(error: unknown): void
  /** Returns the monotonic time in milliseconds. */
  now(): number
}

export class ScreenHost {
  readonly #terminal: Terminal
  readonly #delegate: ScreenDelegate
  readonly #keyboard: Keyboard
  readonly #sink: FrameSink
  #frame: ScreenFrame | null = null
  #mounted: MountedInk | null = null
  #pendingDraw: NodeJS.Immediate | null = null
  #suspended = false
  #closed = false

  constructor(terminal: Terminal, delegate: ScreenDelegate) {
    this.#terminal = terminal
    this.#delegate = delegate
    this.#keyboard = new Keyboard((keys) => delegate.keys(keys))
    const ready = (): boolean => !this.#suspended && terminal.ready
    this.#sink = new FrameSink({
      get size() {
        return terminal.size
      },
      get ready() {
        return ready()
      },
      write: (text) => terminal.write(text),
      now: () => delegate.now(),
    })
  }

  get frame(): ScreenFrame | null {
    return this.#frame
  }

  /** Takes over the terminal and draws the first frame synchronously. */
  open(): void {
    this.#attach()
    this.#draw()
    this.#sink.flush()
  }

  /** Coalesces all requests within one event-loop turn into one draw. */
  scheduleDraw(): void {
    if (this.#pendingDraw !== null || this.#closed) return
    this.#pendingDraw = setImmediate(() => {
      this.#pendingDraw = null
      this.#draw()
    })
  }

  /** Forces a full repaint, in case another program has written to the screen. */
  invalidate(): void {
    this.#sink.invalidate()
  }

  suspend(): void {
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
  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#keyboard.stop()
    clearImmediate(this.#pendingDraw ?? undefined)
    try {
      this.#sink.close()
      this.#mounted?.unmount()
    } finally {
      this.#terminal.stop()
    }
  }

  #attach(): void {
    this.#terminal.start({
      input: (bytes) => this.#keyboard.feed(bytes),
      resize: () => {
        this.#sink.invalidate()
        this.scheduleDraw()
      },
      end: () => this.#delegate.hungUp(),
    })
    this.scheduleDraw()
  }

  #draw(): void {
    if (this.#closed || this.#suspended) return
    try {
      const frame = this.#delegate.frame(this.#terminal.size)
      this.#frame = frame
      const tree = createElement(Screen, frame.props)
      if (this.#mounted === null) this.#mounted = mountInk(this.#sink, tree, (error) => this.#delegate.failed(error))
      else this.#mounted.show(tree)
      this.#sink.setCursor(frame.cursor)
    } catch (error) {
      this.#delegate.failed(error)
    }
  }
}
