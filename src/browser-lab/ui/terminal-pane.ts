/** The lab's full screen in xterm.js. */
import '@xterm/xterm/css/xterm.css'
import { FitAddon } from '@xterm/addon-fit'
import { Terminal } from '@xterm/xterm'
import type { Area } from '../../tui/screen/types.ts'
import type { ColourScheme } from '../messages.ts'

const THEMES = {
  dark: { background: '#14171c', foreground: '#e4e7ec', cursor: '#e4e7ec' },
  light: { background: '#ffffff', foreground: '#1c2128', cursor: '#1c2128', selectionBackground: '#b6d6fb' },
} as const

export class TerminalPane {
  readonly #terminal = new Terminal({
    fontFamily: 'ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace',
    fontSize: 13,
    scrollback: 0,
  })
  readonly #fit = new FitAddon()

  constructor(onKeys: (text: string) => void, onResize: () => void) {
    this.#terminal.loadAddon(this.#fit)
    this.#terminal.onData(onKeys)
    this.#terminal.onResize(onResize)
  }

  get size(): Area {
    return { columns: this.#terminal.cols, rows: this.#terminal.rows }
  }

  attach(element: HTMLElement): void {
    this.#terminal.open(element)
    this.#fit.fit()
    new ResizeObserver(() => this.#fit.fit()).observe(element)
  }

  setScheme(scheme: ColourScheme): void {
    this.#terminal.options.theme = THEMES[scheme]
  }

  write(text: string): void {
    this.#terminal.write(text)
  }

  focus(): void {
    this.#terminal.focus()
  }
}
