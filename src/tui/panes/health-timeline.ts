/** The health timeline: a band of recent cluster health, with fault and repair marks below it. */
import type { OpenHealthInterval, Scene, SceneFaultMark } from '../../events/scene/scene.ts'
import type { HealthState } from '../../protocol/mode.ts'
import { ellipsize, printable, textWidth } from '../../util/text-width.ts'
import { formatRoughDuration } from '../../util/units.ts'
import { BLANK_CELL, joinCells, type ScreenCell } from '../draw/cell-rows.ts'
import { glyphFor, HEALTH_WORST_FIRST, healthTones } from '../style/glyphs.ts'
import { fitRow, type Span, type Style, type StyledRow, span } from '../style/styled-text.ts'

/** Possible time spans of the timeline. The shortest that covers the whole run is used, or else the longest. */
const SPANS_NS = [30e9, 60e9, 120e9] as const
/** A timeline cell shows only health states that lasted at least this fraction of its time span, unless none lasted that long. */
const MIN_CELL_FRACTION = 0.25
/** The label of the newest fault may cover older marks to get this many cells. */
const MIN_NEWEST_LABEL_CELLS = 'partition…'.length
const LEFT_MARGIN = 8
const RIGHT_MARGIN = 4

/** Each state has its own block height, so that the states differ without colour too. */
const HEALTH_BLOCKS: Readonly<Record<HealthState, readonly [string, string]>> = {
  healthy: ['▂', '_'],
  degraded: ['▅', '='],
  unhealthy: ['█', '#'],
}

function stepNs(cells: number, nowNs: number): number {
  const span = SPANS_NS.find((candidate) => nowNs <= candidate) ?? SPANS_NS[2]
  return span / Math.max(1, cells)
}

/**
 * Renders the band of health states and the fault marks below it. The health intervals in `scene.ribbon` must not include the startup
 * period.
 */
export function healthTimelineRows(
  scene: Pick<Scene, 'healthTimeline' | 'marks' | 'nowNs'>,
  columns: number,
  style: Style,
): readonly StyledRow[] {
  const cells = columns - LEFT_MARGIN - RIGHT_MARGIN
  if (cells < 10) return []
  const step = stepNs(cells, scene.nowNs)
  // Align cells to multiples of `step` (the time per cell), so that a state does not jitter between cells as time passes.
  const newest = Math.ceil(scene.nowNs / step) - 1
  const first = newest - cells + 1
  const label = `-${formatRoughDuration(Math.round((cells * step) / 1e9))}`
  const timeline = joinCells(healthCells(scene.healthTimeline, first, cells, step, scene.nowNs, style))
  return [
    fitRow([span(` ${label.padEnd(LEFT_MARGIN - 1)}`, 'dim'), ...timeline, span(' now', 'dim')], columns),
    fitRow([span(' '.repeat(LEFT_MARGIN)), ...markSpans(scene.marks, first, cells, step, style)], columns),
  ]
}

export function healthCells(
  healthTimeline: readonly OpenHealthInterval[],
  first: number,
  cells: number,
  step: number,
  nowNs: number,
  style: Style,
): readonly ScreenCell[] {
  // Skip the intervals that end before the timeline starts. This saves time, because the list is scanned once per cell.
  const firstIndex = healthTimeline.findLastIndex(({ fromNs }) => fromNs <= first * step)
  const visible = healthTimeline.slice(Math.max(0, firstIndex))
  return Array.from({ length: cells }, (_, at) => {
    const cell = first + at
    const state = worstStateIn(visible, cell * step, Math.min(nowNs, (cell + 1) * step))
    return state === null ? BLANK_CELL : { sign: HEALTH_BLOCKS[state][style.ascii ? 1 : 0], tone: healthTones[state] }
  })
}

/**
 * Returns the worst health state that lasted at least MIN_CELL_FRACTION of this time span. A brief election thus shows only if cells are
 * short.
 */
function worstStateIn(healthTimeline: readonly OpenHealthInterval[], fromNs: number, toNs: number): HealthState | null {
  const durations: Record<HealthState, number> = { healthy: 0, degraded: 0, unhealthy: 0 }
  for (const [at, { state, fromNs: began }] of healthTimeline.entries()) {
    const ended = healthTimeline[at + 1]?.fromNs ?? Number.POSITIVE_INFINITY
    durations[state] += Math.max(0, Math.min(ended, toNs) - Math.max(began, fromNs))
  }
  const threshold = (toNs - fromNs) * MIN_CELL_FRACTION
  return (
    HEALTH_WORST_FIRST.find((state) => durations[state] > 0 && durations[state] >= threshold) ??
    HEALTH_WORST_FIRST.find((state) => durations[state] > 0) ??
    null
  )
}

interface PlacedMark {
  readonly mark: SceneFaultMark
  readonly cell: number
}

/** Labels the newest fault first, since it explains the present. The other marks share the cells on either side of it. */
function markSpans(marks: readonly SceneFaultMark[], first: number, cells: number, step: number, style: Style): readonly Span[] {
  const placed = marks.map((mark) => ({ mark, cell: Math.floor(mark.atNs / step) - first })).filter(({ cell }) => cell >= 0 && cell < cells)
  const newest = placed.findLast(({ mark }) => mark.kind === 'fault')
  if (newest === undefined) return spansBetween(placed, 0, cells, style)
  const { from, text } = labelNewest(newest, placed, cells, style)
  const to = from + textWidth(text)
  return [...spansBetween(placed, 0, from, style), span(text, 'warn'), ...spansBetween(placed, to, cells, style)]
}

/** Shortens the label if it fits on neither side. It never covers a later mark, such as the fault's repair. */
function labelNewest(
  { mark, cell }: PlacedMark,
  placed: readonly PlacedMark[],
  cells: number,
  style: Style,
): { readonly from: number; readonly text: string } {
  const glyph = glyphFor(mark.kind, style)
  const label = printable(mark.text)
  const previous = placed.findLast((other) => other.cell < cell)?.cell ?? -1
  const next = placed.find((other) => other.cell > cell)?.cell ?? cells
  // One cell stays blank between a label and the neighbouring mark.
  const after = next - cell - 2
  const before = Math.min(cell, Math.max(cell - previous - 2, MIN_NEWEST_LABEL_CELLS))
  if (after >= Math.min(textWidth(label), before)) return { from: cell, text: glyph + ellipsize(label, after) }
  const shown = ellipsize(label, before)
  const gap = textWidth(shown) < cell ? ' ' : ''
  return { from: cell - textWidth(gap + shown), text: gap + shown + glyph }
}

/** Draws the marks that lie in the cells from `start` up to `end`, and fills exactly those cells. */
function spansBetween(all: readonly PlacedMark[], start: number, end: number, style: Style): readonly Span[] {
  const placed = all.filter(({ cell }) => cell < end)
  const spans: Span[] = []
  let at = start
  for (const [index, { mark, cell }] of placed.entries()) {
    if (cell < at) continue
    const next = placed.slice(index + 1).find((other) => other.cell > cell)?.cell ?? end
    const text = labelMark(glyphFor(mark.kind, style), printable(mark.text), cell - at, next - cell)
    const from = text.endsWith(glyphFor(mark.kind, style)) ? cell + 1 - textWidth(text) : cell
    spans.push(span(' '.repeat(from - at)), span(text, mark.kind === 'fault' ? 'warn' : 'good'))
    at = from + textWidth(text)
  }
  return [...spans, span(' '.repeat(end - at))]
}

/** Puts a fault mark's label after its glyph, or else before it. If neither fits, omits the label instead of truncating it. */
function labelMark(glyph: string, label: string, cellsBefore: number, cellsAfter: number): string {
  const width = textWidth(label) + 1
  if (width < cellsAfter) return glyph + label
  return width < cellsBefore ? label + glyph : glyph
}
