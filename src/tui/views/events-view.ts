/** The events view: a filterable list of the run's events, newest at the bottom. */

import { stampOf } from '../../events/causality/stamped-events.ts'
import type { LabEvent } from '../../events/event-types.ts'
import { foldStalls } from '../../events/folded-stalls.ts'
import { eventNameOf } from '../../protocol/logical-timestamps.ts'
import { printable, wrapLine } from '../../util/text-width.ts'
import { fitColumn } from '../draw/cell-rows.ts'
import { formatRunOffset } from '../draw/time-format.ts'
import { type StyledRow, span, type Tone } from '../style/styled-text.ts'
import { filterLabel, parseRowFilter } from './row-filter.ts'
import { type Sheet, type SheetRequest, sheetTitle, sheetView } from './scrollable-view-layout.ts'

const TIME_CELLS = 8
const KIND_CELLS = 9
const KIND_FROM_COLUMNS = 60
/** Maximum lines per event; events.jsonl has the full text. */
const MAX_LINES = 12

export const eventsView = sheetView({
  digit: '5',
  name: 'events',
  help: 'all events, newest last; /n3 shows only n3, /!answer hides answers',
  begins: 'bottom',
  sheet,
})

function sheet({ scene, state, area, style, need }: SheetRequest): Sheet {
  const matches = parseRowFilter(state.filter)
  const showsKind = area.columns >= KIND_FROM_COLUMNS
  const indent = TIME_CELLS + 1 + (showsKind ? KIND_CELLS + 1 : 0)
  const rows: StyledRow[] = []
  const events = foldStalls(scene.events.filter(({ type, text }) => matches?.([], `${type} ${text}`) !== false))
  for (let i = events.length - 1; i >= 0 && rows.length < need; i--) {
    const event = events[i]
    if (event?.text === undefined) continue
    const stampText = stampOf(event)
    // The event's name, such as `n1:42`. Users pass it to the `before` command to compare two events.
    const name = stampText === null ? '' : `  ${eventNameOf(stampText)}`
    const room = Math.max(8, area.columns - indent - name.length)
    const lines = wrapLine(printable(event.text).replaceAll('\n', ' '), room).slice(0, MAX_LINES)
    const stamp = [span(fitColumn(formatRunOffset(event.time), TIME_CELLS, 'right'), 'dim'), span(' ')]
    const kind = showsKind ? [span(fitColumn(event.type, KIND_CELLS), 'dim'), span(' ')] : []
    const [first = '', ...rest] = lines
    const tone = toneOf(event)
    for (const line of rest.reverse()) rows.push([span(' '.repeat(indent)), span(line, tone)])
    rows.push([...stamp, ...kind, span(first, tone), ...(name === '' ? [] : [span(name, 'dim')])])
  }
  const empty = scene.events.length === 0 ? 'no events yet' : 'nothing matches the filter'
  return {
    head: [sheetTitle('events', [filterLabel(state.filter)], style)],
    body: rows.length > 0 ? rows.reverse() : [[span(empty, 'dim')]],
    foot: [],
  }
}

const TONES: Readonly<Record<string, Tone>> = {
  command: 'accent',
  fault: 'warn',
  undone: 'good',
  exit: 'bad',
  finding: 'bad',
  broken: 'bad',
  failure: 'bad',
  stall: 'warn',
  'host-loss': 'warn',
  late: 'warn',
  note: 'dim',
}

function toneOf({ type, state }: LabEvent): Tone {
  if (type === 'health') return state === 'healthy' ? 'good' : state === 'degraded' ? 'warn' : state === 'unhealthy' ? 'bad' : 'plain'
  return Object.hasOwn(TONES, type) ? (TONES[type] ?? 'plain') : 'plain'
}
