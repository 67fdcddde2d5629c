/** Types for the line chart of blessed-contrib, whose own types do not compile. Importing only this widget keeps the bundle small. */
declare module 'blessed-contrib/lib/widget/charts/line.js' {
  import type { Widgets } from 'blessed'

  export interface LineOptions extends Widgets.BoxOptions {
    /** Colour names, or `normal` for the terminal's default. */
    readonly style: Widgets.BoxOptions['style'] & { readonly line: string; readonly text: string; readonly baseline: string }
    readonly xLabelPadding: number
    readonly xPadding: number
    readonly numYLabels: number
    readonly showNthLabel: number
    readonly showLegend: false
    readonly wholeNumbersOnly: boolean
    maxY: number
  }

  export interface LineData {
    readonly title: string
    readonly x: readonly string[]
    /** The values to plot. NaN leaves a gap in the line. */
    readonly y: readonly number[]
    readonly style: { readonly line: string | readonly [number, number, number] }
  }

  export interface LineWidget extends Widgets.BoxElement {
    options: LineOptions
    /** Size in braille dots: two per column, four per row. */
    canvasSize: { readonly width: number; readonly height: number }
    /** Recomputes the canvas size. The widget calls this on every `attach` event. */
    calcSize: () => void
    /** Sets the lines to plot. Throws a string (not an Error) if the widget is not yet on a screen. */
    setData(data: readonly LineData[]): void
  }

  const line: (options: LineOptions) => LineWidget
  export default line
}
