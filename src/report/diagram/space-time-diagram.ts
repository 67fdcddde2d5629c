/**
 * Draws a space-time diagram: a column for each process, time downwards, and an arrow for each message. The rows are those of a CSS grid,
 * and an arrow spans grid rows. So the browser keeps the arrows in place when text wraps or rows are hidden.
 *
 * The report builds it as HTML text and the page with Preact, so each passes its own function that creates an element.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import type { TraceStep } from '../recording/trace-model.ts'

export type Attributes = Readonly<Record<string, string | number | undefined>>
export type CreateElement<Node> = (tag: string, attributes: Attributes, ...children: (Node | string | null)[]) => Node

export type EventKind = TraceStep['kind'] | 'sleep'

export interface DiagramLabel {
  readonly text: string
  /** A logical timestamp, which stands before the text. */
  readonly clock?: string | undefined
  readonly side: 'left' | 'right'
  readonly classes?: string | undefined
}

export interface DiagramEvent<Node> {
  /** From 0. Events of different processes may share a row. */
  readonly row: number
  readonly kind: EventKind
  /** Null for an event of the whole cluster, such as a partition. */
  readonly process: EndpointId | null
  readonly label?: DiagramLabel | undefined
  readonly classes: string
  readonly attributes: Attributes
  /** The cells to the left and to the right of the columns. */
  readonly when: Node | string | null
  readonly says?: Node
}

export interface DiagramArrow {
  readonly from: EndpointId
  readonly to: EndpointId
  readonly firstRow: number
  /** An arrow that ends in its first row is level, or drops a little if it does not arrive. */
  readonly lastRow: number
  readonly arrives: boolean
  readonly classes: string
  readonly attributes?: Attributes
  readonly title?: string | undefined
}

export interface Columns {
  readonly processes: readonly EndpointId[]
  /** The width of all columns in pixels. A narrow window may squeeze them. */
  readonly width: number
  /** The distance of the first and of the last line from the edge. By default it is half the distance between two lines. */
  readonly margin?: number | undefined
}

export interface Diagram<Node> extends Columns {
  /** The width in pixels of the cell for the time. */
  readonly whenWidth: number
  readonly events: readonly DiagramEvent<Node>[]
  readonly arrows: readonly DiagramArrow[]
}

/** The distance in pixels from a process's line to an arrow's end, to the end of an arrow that does not arrive, and to a label. */
const ARROW_GAP = 5
const LOST_GAP = 14
export const LABEL_GAP = 7
/** An arrow without an event at its end stops short by this share of a column, so that nobody takes it to have arrived. */
const SHORTFALL = 0.35

const GLYPHS: Readonly<Partial<Record<EventKind, string>>> = {
  ...{ crash: '✖', restart: '▲', fault: '▼', sleep: '▼', timer: '◆' },
  ...{ invoke: '■', complete: '■', sync: '○', network: '○', event: '○' },
}

/** Returns the position of a process's line in pixels, or null if it has no column. */
export function columnOf({ processes, width, margin = width / 2 / processes.length }: Columns, id: EndpointId | null): number | null {
  const at = processes.indexOf(id ?? '')
  return at < 0 ? null : margin + (at * (width - 2 * margin)) / Math.max(1, processes.length - 1)
}

export function classesOf(flags: Readonly<Record<string, boolean | undefined>>): string {
  return Object.keys(flags)
    .filter((name) => flags[name])
    .join(' ')
}

export function spaceTimeDiagram<Node>(h: CreateElement<Node>, diagram: Diagram<Node>): Node {
  const { processes, width, whenWidth, events, arrows } = diagram
  const leftOf = (id: EndpointId): string => `left:${percentOf(diagram, columnOf(diagram, id) ?? 0)}`
  const names = processes.map((id) => h('b', { style: leftOf(id), title: id }, id))
  const lanes = processes.map((id) => h('i', { class: 'lane', style: leftOf(id) }))
  return h(
    'div',
    {
      ...{ class: 'diagram', tabindex: 0, role: 'group', 'aria-label': 'Space-time diagram' },
      style: `--when:${whenWidth}px;--width:${width}px;--spacing:calc(100%/${Math.max(1, processes.length)})`,
    },
    h('div', { class: 'names' }, h('span', {}), h('span', { class: 'spot' }, ...names)),
    h(
      'div',
      { class: 'rows' },
      h('div', { class: 'marks' }, ...lanes, ...intervalsOf(h, diagram)),
      h('div', { class: 'marks' }, ...events.map((event) => rowOf(h, diagram, event))),
      h('div', { class: 'marks' }, ...arrows.map((arrow) => arrowOf(h, diagram, arrow))),
    ),
  )
}

/** The definitions to which the arrows' styles refer. A document needs them once. */
export function arrowheads<Node>(h: CreateElement<Node>): Node[] {
  const box = { viewBox: '-8 -5 13 10', markerWidth: 13, markerHeight: 10, markerUnits: 'userSpaceOnUse', orient: 'auto' }
  const marker = (id: string, d: string, style: string): Node => h('marker', { id, ...box }, h('path', { d, style }))
  return [
    marker('head', 'M1,0l-8,-3.5v7z', 'fill:var(--faint)'),
    marker('tail', 'M-2.5,0a2.5,2.5 0 1 0 5,0a2.5,2.5 0 1 0 -5,0', 'fill:var(--faint)'),
    marker('marked-head', 'M1,0l-9,-4v8z', 'fill:var(--lit)'),
    marker('lost-head', 'M-3.5,-3.5l7,7m0,-7l-7,7', 'stroke:var(--open);stroke-width:1.8'),
  ]
}

function percentOf({ width }: Diagram<unknown>, px: number): string {
  return `${Math.round((1_000 * px) / width) / 10}%`
}

function rowOf<Node>(h: CreateElement<Node>, diagram: Diagram<Node>, event: DiagramEvent<Node>): Node {
  const { row, kind, process, label, classes, attributes, when, says } = event
  const x = columnOf(diagram, process)
  const mark =
    x === null
      ? h('i', { class: 'across' })
      : h('i', { style: `left:${percentOf(diagram, x)}`, 'aria-hidden': 'true' }, GLYPHS[kind] ?? '●')
  return h(
    'div',
    { class: `row ${kind}-step ${classes}`.trim(), ...attributes, style: `grid-row:${row + 1}` },
    h('span', { class: 'when' }, when),
    h('span', { class: 'spot' }, mark, label === undefined ? null : labelOf(h, diagram, label, x ?? 0)),
    says ?? null,
  )
}

function labelOf<Node>(h: CreateElement<Node>, diagram: Diagram<Node>, { text, clock, side, classes }: DiagramLabel, x: number): Node {
  const [edge, distance] = side === 'right' ? ['left', x] : ['right', diagram.width - x]
  const style = `${edge}:calc(${percentOf(diagram, distance)} + ${LABEL_GAP}px)`
  const parts = [clock === undefined ? null : h('b', {}, clock), text === '' ? null : h('span', {}, text)]
  // The clock is nearest to its event.
  return h('em', { class: classes, style, 'aria-hidden': 'true' }, ...(side === 'right' ? parts : parts.reverse()))
}

/** Draws a bar on a process's line while it is down or asleep, and while it waits for an operation. */
function intervalsOf<Node>(h: CreateElement<Node>, diagram: Diagram<Node>): Node[] {
  const { events } = diagram
  const rowCount = events.reduce((count, { row }) => Math.max(count, row + 1), 0)
  return events.flatMap(({ kind, process, row }, at) => {
    const x = columnOf(diagram, process)
    if (x === null || (kind !== 'crash' && kind !== 'sleep' && kind !== 'invoke')) return []
    const ends = kind === 'invoke' ? ['complete', 'invoke'] : ['restart']
    const end = events.find((later, i) => i > at && later.process === process && ends.includes(later.kind))
    if (kind === 'invoke' && end?.kind !== 'complete') return []
    const style = `grid-row:${row + 1}/${(end?.row ?? rowCount) + 1};left:${percentOf(diagram, x)}`
    return h('i', { class: classesOf({ waits: kind === 'invoke', down: kind !== 'invoke', unended: end === undefined }), style })
  })
}

function arrowOf<Node>(h: CreateElement<Node>, diagram: Diagram<Node>, arrow: DiagramArrow): Node | null {
  const { from, to, firstRow, lastRow, arrives, classes, attributes, title } = arrow
  const [x1, x2] = [columnOf(diagram, from), columnOf(diagram, to)]
  if (x1 === null || x2 === null) return null
  const start = x1 === x2 ? x1 - LOST_GAP : x1
  const shortfall = x1 === x2 ? 0 : (SHORTFALL * diagram.width) / diagram.processes.length
  const end = x2 - Math.sign(x2 - start) * (arrives ? ARROW_GAP : Math.max(LOST_GAP, lastRow > firstRow ? 0 : shortfall))
  const y2 = lastRow > firstRow ? '100%' : arrives ? 0 : '0.75em'
  const style = `grid-row:${firstRow + 1}/${Math.max(lastRow, firstRow + 1) + 1}`
  const line = h(
    'line',
    { x1: percentOf(diagram, start), x2: percentOf(diagram, end), y2 },
    title === undefined ? null : h('title', {}, title),
  )
  return h('svg', { class: `arrow ${classes}`.trim(), 'aria-hidden': 'true', ...attributes, style }, line)
}
