/** Measures the picture's labels, since SVG neither wraps nor shortens a text by itself. */
import { CHAR_WIDTH, shorten } from './geometry.ts'

/** The font family of the page and the report. */
const FAMILY = 'system-ui, sans-serif'
const MAX_CACHED = 2_000

export interface Font {
  readonly px: number
  readonly isBold: boolean
}

const widthsInEm = new Map<string, number>()
let context: OffscreenCanvasRenderingContext2D | null | undefined

/** Without a canvas, as in Node, the width is estimated. */
export function textWidth(text: string, { px, isBold }: Font): number {
  context ??= typeof OffscreenCanvas === 'undefined' ? null : new OffscreenCanvas(1, 1).getContext('2d')
  if (context === null) return text.length * CHAR_WIDTH * px
  const key = `${isBold} ${text}`
  if (!widthsInEm.has(key)) {
    if (widthsInEm.size >= MAX_CACHED) widthsInEm.clear()
    context.font = `${isBold ? 700 : 400} 100px ${FAMILY}`
    widthsInEm.set(key, context.measureText(text).width / 100)
  }
  return (widthsInEm.get(key) ?? 0) * px
}

/** Returns the first of the texts that fits the width, or else as much of the last one as fits. */
export function fittingText(texts: readonly string[], width: number, font: Font): string {
  const fits = (text: string): boolean => textWidth(text, font) <= width
  const whole = texts.find(fits)
  if (whole !== undefined) return whole
  const last = texts.at(-1) ?? ''
  let length = Math.floor((last.length * width) / textWidth(last, font))
  while (length > 2 && !fits(shorten(last, length))) length--
  return shorten(last, length)
}
