/** A framed time-series chart: braille lines drawn by blessed-contrib, or ASCII bars on terminals without braille. */
import blessed, { type Widgets } from 'blessed'
import line, { type LineWidget } from 'blessed-contrib/lib/widget/charts/line.js'
import { peakValue, sparkRows } from '../../tui/draw/sparkline.ts'
import type { PaletteName } from '../../tui/style/palette.ts'
import type { Style } from '../../tui/style/styled-text.ts'
import type { TerminalTheme } from '../../tui/style/theme.ts'
import { cutToWidth, textWidth } from '../../util/text-width.ts'
import type { Rect } from '../layout.ts'
import { roundAxisMax, type TimeSeries } from './time-series.ts'

export interface ChartCurve {
  readonly series: TimeSeries
  readonly colour: 'cyan' | 'yellow' | 'red' | 'blue' | 'magenta'
}

const BORDER_COLOURS: Readonly<Record<PaletteName, string>> = { dark: '#9e9e9e', light: '#626262', sixteen: 'grey' }

/** RGB colours of the chart lines in the light theme, chosen as dark as that theme's text. Other themes use colour names. */
const LIGHT_THEME_LINES: Readonly<Record<ChartCurve['colour'], Rgb>> = {
  cyan: [0, 95, 135],
  yellow: [135, 95, 0],
  red: [175, 0, 0],
  blue: [0, 95, 175],
  magenta: [135, 0, 135],
}
type Rgb = readonly [number, number, number]

function lineColour(palette: PaletteName | undefined, colour: ChartCurve['colour']): ChartCurve['colour'] | Rgb {
  return palette === 'light' ? LIGHT_THEME_LINES[colour] : colour
}

/** Cells of the top border that the title cannot use: corners, a dash beside each, and padding. */
const FRAME_CELLS = 6
const LABEL_EVERY_SECONDS = 20

export class LineChart {
  readonly #theme: TerminalTheme
  readonly #line: LineWidget | null
  readonly #box: Widgets.BoxElement

  constructor(screen: Widgets.Screen, theme: TerminalTheme) {
    const { style } = theme
    this.#theme = theme
    const frame: Widgets.BoxOptions = {
      border: { type: 'line' },
      wrap: false,
      ...(style.colour ? { style: { border: { fg: BORDER_COLOURS[style.palette ?? 'dark'] } } } : {}),
    }
    this.#line = style.ascii
      ? null
      : line({ ...frame, ...AXES, style: { ...frame.style, line: 'cyan', text: 'normal', baseline: 'normal' }, maxY: 1 })
    if (this.#line !== null) fillFrame(this.#line)
    this.#box = this.#line ?? blessed.box(frame)
    screen.append(this.#box)
  }

  get #style(): Style {
    return this.#theme.style
  }

  /** Moves and resizes the chart; null hides it. */
  place(area: Rect | null): void {
    if (area === null) {
      this.#box.hide()
      return
    }
    const { left, top, columns, rows } = area
    this.#box.show()
    Object.assign(this.#box, { left, top, width: columns, height: rows })
    // The widget resizes its canvas only on the `attach` event.
    this.#line?.emit('attach')
  }

  /** Draws the curves under the first of `titles` that fits. List the titles longest first. */
  draw(titles: readonly string[], curves: readonly ChartCurve[]): void {
    const { colour, palette = 'dark' } = this.#style
    if (colour) this.#box.style.border.fg = BORDER_COLOURS[palette]
    const top = roundAxisMax(peakValue(curves.flatMap(({ series }) => series)))
    // ASCII bars have no y-axis, so the title gives the scale.
    const fullTitles = this.#line === null ? titles.map((title) => `${title}, top ${top}`) : titles
    this.#box.setLabel(` ${fitTitle(fullTitles, Number(this.#box.width) - FRAME_CELLS)} `)
    if (this.#line === null) this.#drawBars(curves, top)
    else this.#drawLines(this.#line, curves, top)
  }

  #drawLines(widget: LineWidget, curves: readonly ChartCurve[], top: number): void {
    Object.assign(widget.options, yAxis(widget.canvasSize.height, top))
    const seconds = curves[0]?.series.length ?? 0
    const x = Array.from({ length: seconds }, (_, at) => (at === seconds - 1 ? 'now' : `-${seconds - 1 - at}s`))
    widget.setData(
      curves.map(({ series, colour }) => ({
        title: '',
        x,
        y: toPlotValues(series),
        style: { line: this.#style.colour ? lineColour(this.#style.palette, colour) : 'normal' },
      })),
    )
  }

  /** Draws the ASCII bar chart. Only the last curve is drawn, because it is the highest and its bars would hide the others. */
  #drawBars(curves: readonly ChartCurve[], top: number): void {
    const { width, height } = this.#box
    const [columns, rows] = [Number(width) - 2, Number(height) - 2]
    this.#box.setContent(sparkRows(curves.at(-1)?.series ?? [], columns, rows, this.#style, top).join('\n'))
  }
}

/** Returns the first title that fits, or else the last one truncated at a comma. blessed would wrap a longer title into the chart. */
export function fitTitle(titles: readonly string[], cells: number): string {
  const fitting = titles.find((title) => textWidth(title) <= cells)
  if (fitting !== undefined) return fitting
  const parts = (titles.at(-1) ?? '').split(', ')
  while (parts.length > 1 && textWidth(parts.join(', ')) > cells) parts.pop()
  return cutToWidth(parts.join(', '), cells)
}

/**
 * Sizes the widget's canvas to fill the frame. The canvas gets one extra row that is not visible, because the widget draws the axis labels
 * one row above the bottom.
 */
function fillFrame(widget: LineWidget): void {
  widget.calcSize = () => {
    const [columns, rows] = [Number(widget.width) - 2, Number(widget.height) - 2]
    widget.canvasSize = { width: Math.max(1, columns) * 2, height: (Math.max(1, rows) + 1) * 4 }
  }
}

const DOTS_PER_ROW = 4
/** The dots of the canvas that the widget keeps for the x-axis and its labels. */
const X_AXIS_DOTS = 11

/** Extends the y-axis beyond `top`, so that its round labels are a whole number of rows apart. */
function yAxis(canvasDots: number, top: number): { readonly maxY: number; readonly numYLabels: number } {
  const rows = Math.max(1, (canvasDots - X_AXIS_DOTS) / DOTS_PER_ROW)
  const steps = [AXES.numYLabels, 2].find((count) => count <= rows) ?? 1
  const numYLabels = rows / Math.floor(rows / steps)
  return { maxY: (top / steps) * numYLabels, numYLabels }
}

const AXES = {
  xLabelPadding: 3,
  xPadding: 10,
  numYLabels: 4,
  showNthLabel: LABEL_EVERY_SECONDS,
  showLegend: false,
  wholeNumbersOnly: false,
} as const

/**
 * Converts missing values to NaN, which the chart leaves blank. The first second of a gap repeats the previous value, because a single
 * point between gaps would draw no line.
 */
function toPlotValues(series: TimeSeries): number[] {
  return series.map((value, at) => value ?? series[at - 1] ?? Number.NaN)
}
