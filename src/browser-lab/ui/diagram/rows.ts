/** Gives each step of a space-time diagram its row and its label. Concurrent steps share a row if their labels leave room. */
import { type Columns, columnOf, type DiagramLabel, LABEL_GAP } from '../../../report/diagram/space-time-diagram.ts'
import type { DrawnRun, DrawnStep } from '../../diagram/drawn-run.ts'
import { fittingText, textWidth } from '../picture/text-width.ts'

/** After a longer pause a step begins a new row, so that it is not drawn beside much earlier ones. */
const PAUSE_MS = 20
/** Slopes that differ by less than this share count as equal. */
const SLOPE_TOLERANCE = 0.01
/** The padding of a label's parts, in em. */
const PADDING = { text: 0.6, clock: 1.2 }

export interface PlacedStep {
  readonly row: number
  readonly label: DiagramLabel | undefined
}

interface Room extends Columns {
  readonly fontPx: number
}

interface Span {
  readonly left: number
  readonly right: number
}

export function placeSteps(run: DrawnRun, room: Room, clockOf: (step: DrawnStep) => string | undefined): Map<DrawnStep, PlacedStep> {
  const received = Map.groupBy(run.messages, ({ receive }) => receive)
  const sent = Map.groupBy(run.messages, ({ send }) => send)
  const placed = new Map<DrawnStep | null | undefined, PlacedStep>()
  const latest = new Map<string | null, DrawnStep>()
  const rows: Span[][] = []
  let floor = 0
  for (const [at, step] of run.steps.entries()) {
    const message = received.get(step)?.[0]
    const undelivered = sent.get(step)?.every(({ receive }) => receive === null) ? sent.get(step)?.[0] : undefined
    const peer = message?.from ?? sent.get(step)?.[0]?.to ?? null
    const text = step.text || (message ?? undelivered)?.label || ''
    const { label, span } = labelOf(step, text, clockOf(step), columnOf(room, peer), room)
    // The order in time of operations and faults is what a reader compares, even if no message joins them.
    if (step.text !== '' || step.atMs - (run.steps[at - 1]?.atMs ?? 0) > PAUSE_MS) floor = rows.length
    let row = Math.max(floor, ...[latest.get(step.process), message?.send].map((cause) => (placed.get(cause)?.row ?? -1) + 1))
    // Two arrows of a broadcast with the same slope would read as a chain through the nearer receiver.
    const slopeTo = (to: string | null, end = Number.NaN): number =>
      ((columnOf(room, to) ?? 0) - (columnOf(room, peer) ?? 0)) / (end - (placed.get(message?.send)?.row ?? Number.NaN))
    const slopes = (message?.send ? (sent.get(message.send) ?? []) : []).map(({ to, receive }) => slopeTo(to, placed.get(receive)?.row))
    const isTaken = (): boolean => rows[row]?.some(({ left, right }) => left < span.right && span.left < right) === true
    while (isTaken() || slopes.some((slope) => Math.abs(slopeTo(step.process, row) / slope - 1) < SLOPE_TOLERANCE)) row++
    rows[row] = [...(rows[row] ?? []), span]
    placed.set(step, { row, label })
    latest.set(step.process, step)
  }
  return placed as Map<DrawnStep, PlacedStep>
}

/** A label stands on the side away from its arrow, if it fits there. */
function labelOf(
  step: DrawnStep,
  text: string,
  clock: string | undefined,
  peerX: number | null,
  room: Room,
): { readonly label: DiagramLabel | undefined; readonly span: Span } {
  const { width, fontPx } = room
  const x = columnOf(room, step.process)
  const font = { px: fontPx, isBold: step.text !== '' }
  const padding = LABEL_GAP + PADDING.text * fontPx
  if (x === null) return { label: { text: fittingText([text], width - padding, font), side: 'right' }, span: { left: 0, right: width } }
  const dot = { left: x - fontPx / 2, right: x + fontPx / 2 }
  if (text === '' && clock === undefined) return { label: undefined, span: dot }
  const fixed = padding + (clock === undefined ? 0 : textWidth(clock, { px: fontPx, isBold: true }) + PADDING.clock * fontPx)
  const free = { left: x, right: width - x }
  const away = (peerX ?? 0) < x ? 'right' : 'left'
  const wider = free.left > free.right ? 'left' : 'right'
  const side = fixed + textWidth(text, font) <= free[away] ? away : wider
  const shown = text === '' ? '' : fittingText([text], free[side] - fixed, font)
  const length = fixed + textWidth(shown, font)
  const classes = side === away || peerX === null ? undefined : 'beside-arrow'
  return {
    label: { text: shown, clock, side, classes },
    span: side === 'right' ? { ...dot, right: x + length } : { ...dot, left: x - length },
  }
}
