/** The screen's terminal, which is xterm.js in the page. */
import type { Area } from '../../tui/screen/types.ts'
import type { Style } from '../../tui/style/styled-text.ts'
import { ENTER_SCREEN, type Terminal, type TerminalHandlers } from '../../tui/terminal/terminal.ts'
import type { ColourScheme } from '../messages.ts'

export class PageTerminal implements Terminal {
  readonly ready = true
  readonly write: (text: string) => void
  size: Area = { columns: 80, rows: 24 }
  style: Style = { colour: true, weights: true, ascii: false, palette: 'dark' }
  #handlers: TerminalHandlers | null = null

  constructor(write: (text: string) => void) {
    this.write = write
  }

  setView(size: Area, palette: ColourScheme): void {
    this.size = size
    this.style = { ...this.style, palette }
    this.#handlers?.resize()
  }

  type(text: string): void {
    this.#handlers?.input(Buffer.from(text))
  }

  start(handlers: TerminalHandlers): void {
    this.#handlers = handlers
    this.write(ENTER_SCREEN)
  }

  /** The last frame stays on the screen, since no shell takes it over. */
  stop(): void {
    this.#handlers = null
  }

  suspend(resumed: () => void): void {
    resumed()
  }
}
