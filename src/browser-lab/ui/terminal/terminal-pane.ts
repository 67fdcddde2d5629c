/** The lab's full screen in xterm.js. */
import '@xterm/xterm/css/xterm.css'
import { FitAddon } from '@xterm/addon-fit'
import { Terminal } from '@xterm/xterm'
import type { Area } from '../../../tui/screen/types.ts'
import type { ColourScheme } from '../../messages.ts'
import { isForBrowser } from './browser-keys.ts'
import { fontSizeFor, type Size } from './font-size.ts'

const FONT = 'ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace'
const ERASE_SCREEN = '\x1b[2J'
const MEASURED_FONT_SIZE = 100
/** These repeat `--panel` and `--ink` of page.css. */
const THEMES = {
  dark: { background: '#161a21', foreground: '#e5e8ee', cursor: '#e5e8ee', cursorAccent: '#161a21', selectionBackground: '#35507a' },
  light: { background: '#ffffff', foreground: '#1b2029', cursor: '#1b2029', cursorAccent: '#ffffff', selectionBackground: '#b6d6fb' },
} as const

export class TerminalPane {
  readonly #terminal = new Terminal({ fontFamily: FONT, fontSize: 13, scrollback: 0 })
  readonly #fit = new FitAddon()

  constructor(onKeys: (text: string) => void, onResize: () => void) {
    const terminal = this.#terminal
    const isMac = /Mac|iPhone|iPad/.test(navigator.userAgent)
    terminal.loadAddon(this.#fit)
    terminal.onData(onKeys)
    terminal.onResize(() => {
      // xterm.js keeps the cells beyond a narrower screen, and would draw them. The lab draws the whole screen again.
      terminal.write(ERASE_SCREEN)
      onResize()
    })
    terminal.attachCustomKeyEventHandler((event) => !isForBrowser(event, { hasSelection: terminal.hasSelection(), isMac }))
  }

  get size(): Area {
    return { columns: this.#terminal.cols, rows: this.#terminal.rows }
  }

  attach(element: HTMLElement): void {
    this.#terminal.open(element)
  }

  /** Chooses the font size, and then the columns and rows. A hidden terminal keeps its size. */
  fit(box: Size, isLesson: boolean): void {
    if (box.width === 0) return
    const { width, height } = measureCell()
    const cellAt = (size: number): Size => ({ width: width * size, height: Math.ceil(height * size) })
    // xterm.js rounds the width of a row, so one pixel is kept spare.
    this.#terminal.options.fontSize = fontSizeFor({ width: box.width - 1, height: box.height }, isLesson, cellAt)
    this.#fit.fit()
  }

  setScheme(scheme: ColourScheme): void {
    this.#terminal.options.theme = THEMES[scheme]
  }

  setScreenReader(isOn: boolean): void {
    this.#terminal.options.screenReaderMode = isOn
  }

  write(text: string): void {
    this.#terminal.write(text)
  }

  focus(): void {
    this.#terminal.focus()
  }
}

/** Returns the size of a character cell at a font size of one pixel. */
function measureCell(): Size {
  const context = document.createElement('canvas').getContext('2d') as CanvasRenderingContext2D
  context.font = `${MEASURED_FONT_SIZE}px ${FONT}`
  const { width, fontBoundingBoxAscent, fontBoundingBoxDescent } = context.measureText('W')
  return { width: width / MEASURED_FONT_SIZE, height: (fontBoundingBoxAscent + fontBoundingBoxDescent) / MEASURED_FONT_SIZE }
}
