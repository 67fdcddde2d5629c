/** Draws a progress bar. */
import { type Span, type Style, span } from '../style/styled-text.ts'

export function progressBarSpans(fraction: number, cells: number, style: Style): readonly Span[] {
  const full = Math.round(Math.max(0, Math.min(1, fraction)) * cells)
  const [done, left] = style.ascii ? ['#', '.'] : ['█', '░']
  return [span(done.repeat(full), 'accent'), span(left.repeat(cells - full), 'dim')]
}
