/** Lays out a trace as a space-time diagram, with a row for each step and an arrow for each message. */
import { eventNameOf } from '../../../protocol/logical-timestamps.ts'
import {
  type Columns,
  classesOf,
  columnOf,
  type DiagramArrow,
  type DiagramEvent,
  type DiagramLabel,
  spaceTimeDiagram,
} from '../../diagram/space-time-diagram.ts'
import type { Trace, TraceMessage, TraceStep } from '../../recording/trace-model.ts'
import { formatRunTime } from '../charts/time-axis.ts'
import { element, type Html, html, truncateText } from '../html.ts'
import { isHiddenMessage } from './hidden-steps.ts'
import { listDetails } from './row-details.ts'
import { rowText } from './row-text.ts'

/** The shortest trace whose rows show their times. */
const MIN_TIMED_NS = 1e6

/** The processes share this width, as long as each column stays within its bounds. */
const ALL_COLUMNS_PX = 360
const MIN_COLUMN_PX = 30
const MAX_COLUMN_PX = 110

/** The parts of the cell to the left of the columns. */
const TIME_COLUMN_PX = 62
const EMPTY_TIME_COLUMN_PX = 4
const NUMBER_COLUMN_PX = 30

const MAX_LABEL_CHARS = 18
const LABEL_CHAR_PX = 5.6
/** The room that a label needs besides its characters, when its side is chosen. */
const LABEL_PADDING_PX = 10
/** The room that stays free when a label is cut to fit its side. */
const LABEL_GAP_PX = 8

/** Whether the steps span enough time to show it. Those that `explore` finds often follow each other at once. */
export function isTimed({ steps }: Trace): boolean {
  const first = steps[0]
  const last = steps.at(-1)
  if (first === undefined || last === undefined) return false
  return last.atNs - first.atNs >= MIN_TIMED_NS
}

/** `hidden` is the result of `hiddenSteps`. Each row's id is `id` and the index of its step. */
export function traceDiagram(trace: Trace, id: string, hidden: readonly boolean[]): Html {
  const columns = layOutColumns(trace)
  const showsTime = isTimed(trace)
  const byEndStep = Map.groupBy(trace.messages, ({ endStep }) => endStep)
  const undeliveredBySentStep = Map.groupBy(byEndStep.get(null) ?? [], ({ sentStep }) => sentStep)
  const events = trace.steps.map((step, row): DiagramEvent<Html> => {
    const received = byEndStep.get(row) ?? []
    const undelivered = undeliveredBySentStep.get(row) ?? []
    const [message] = received
    const details = listDetails(step, { received, undelivered }, hidden)
    return {
      row,
      kind: step.kind,
      process: step.process,
      label: message && placeLabel(step, message, columns),
      classes: classesOf({ [`is-${step.mark}`]: step.mark !== undefined, routine: hidden[row] }),
      attributes: { id: `${id}-${row}` },
      when: whenCell(step, showsTime),
      says: rowText(step, message, details),
    }
  })
  const arrows = trace.messages.flatMap((message) => placeArrow(message, trace, hidden) ?? [])
  return spaceTimeDiagram(element, { ...columns, whenWidth: whenCellPx(trace), events, arrows })
}

function layOutColumns({ processes }: Trace): Columns {
  const count = Math.max(1, processes.length)
  const sharePx = Math.floor(ALL_COLUMNS_PX / count)
  const columnPx = Math.max(MIN_COLUMN_PX, Math.min(MAX_COLUMN_PX, sharePx))
  return { processes, width: count * columnPx }
}

function whenCellPx(trace: Trace): number {
  const timePx = isTimed(trace) ? TIME_COLUMN_PX : EMPTY_TIME_COLUMN_PX
  const isNumbered = trace.steps.some(({ number }) => number !== undefined)
  return isNumbered ? timePx + NUMBER_COLUMN_PX : timePx
}

function whenCell({ number, kind, atNs }: TraceStep, showsTime: boolean): Html {
  const showsNumber = number !== undefined && kind !== 'violation'
  const numberHtml = showsNumber ? html`<b>${number}.</b> ` : null
  const time = showsTime ? formatRunTime(atNs) : ''
  return html`${numberHtml}${time}`
}

/** The label stands on the side from which the arrow does not come, if there is room. A row has one label, so labels never overlap. */
function placeLabel({ process }: TraceStep, message: TraceMessage, columns: Columns): DiagramLabel | undefined {
  const x = columnOf(columns, process)
  if (x === null) return undefined
  const roomPx = { left: x, right: columns.width - x }
  const senderX = columnOf(columns, message.from) ?? 0
  const arrowSide = senderX <= x ? 'left' : 'right'
  const freeSide = arrowSide === 'left' ? 'right' : 'left'
  const wantedPx = Math.min(message.type.length, MAX_LABEL_CHARS) * LABEL_CHAR_PX + LABEL_PADDING_PX
  const fitsFreeSide = roomPx[freeSide] >= wantedPx
  const side = fitsFreeSide || roomPx[freeSide] >= roomPx[arrowSide] ? freeSide : arrowSide
  const fittingChars = Math.floor((roomPx[side] - LABEL_GAP_PX) / LABEL_CHAR_PX)
  const text = truncateText(message.type, Math.min(MAX_LABEL_CHARS, fittingChars))
  return { text, side, classes: side === arrowSide ? 'low' : undefined }
}

/** Returns null for a message that no step of the trace sends or receives. */
function placeArrow(message: TraceMessage, { steps }: Trace, hidden: readonly boolean[]): DiagramArrow | null {
  const { from, to, sentStep, endStep, lost, stamp } = message
  const firstRow = sentStep ?? endStep
  if (firstRow === null) return null
  const lastRow = endStep ?? firstRow
  const arrives = lost === undefined && endStep !== null
  const marked = arrives && steps[lastRow]?.mark !== undefined
  return {
    from,
    to,
    firstRow,
    lastRow,
    arrives,
    classes: classesOf({ lost: !arrives, marked, level: sentStep === null, routine: isHiddenMessage(message, hidden) }),
    attributes: { 'data-from': firstRow, 'data-to': lastRow, 'data-stamp': stamp },
    title: stamp === undefined ? undefined : eventNameOf(stamp),
  }
}
