/** The types of blessed-contrib do not compile, so its one widget in use is declared here. A deep import keeps the bundle small. */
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
    /** NaN leaves a gap in the line. */
    readonly y: readonly number[]
    readonly style: { readonly line: string | readonly [number, number, number] }
  }

  export interface LineWidget extends Widgets.BoxElement {
    options: LineOptions
    /** Size in braille dots: two per column, four per row. */
    canvasSize: { readonly width: number; readonly height: number }
    /** Called on every `attach` event. */
    calcSize: () => void
    /** Throws a string if the widget is not yet on a screen. */
    setData(data: readonly LineData[]): void
  }

  const line: (options: LineOptions) => LineWidget
  export default line
}
