/**
 * The cluster in slow motion: a column for each process, and below it a row for each message, whose arrow grows from the sender to the
 * receiver. Time runs downwards. Routine messages leave no trace, and share the last rows.
 */
import type { MessageInFlight } from '../../events/event-types.ts'
import type { Scene } from '../../events/scene/scene.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { joinCells, type ScreenCell } from '../draw/cell-rows.ts'
import type { Area } from '../screen/types.ts'
import { type Style, type StyledRow, span } from '../style/styled-text.ts'
import { nameRow, partitionRows, roleRow, timerRows } from './slow-motion/heading-rows.ts'
import { CLIENTS, type Lanes, lanesOf, lifelines, plainLabel, write } from './slow-motion/lanes.ts'
import { quorumRows } from './slow-motion/quorum-rows.ts'

/** The narrowest column, which holds a glyph and `n10`. Processes that get no column are left out, with their messages. */
const MIN_COLUMN_CELLS = 6
/** Messages of one type that a process sends within this time are a broadcast, and share a row. */
const BROADCAST_NS = 2e6
const TWO_ROUTINE_ROWS_FROM = 9
/** The part of the pane's height that requests and their quorums may take. */
const QUORUM_SHARE = 1 / 4
/** In a narrower column, the word for a lost message would reach the neighbour's mark. */
const LOSS_WORD_FROM_CELLS = 10

export interface FlightInput {
  readonly scene: Pick<Scene, 'nodes' | 'nowNs' | 'slowMotion' | 'impairedLinks'>
  /** Whether to show roles under the names, because the node table is hidden. */
  readonly withRoles: boolean
  readonly selected?: EndpointId | null
}

/** A message with the positions of its ends and of its arrowhead. */
interface Arrow {
  readonly message: MessageInFlight
  readonly from: number
  readonly to: number
  readonly head: number
  readonly state: 'moving' | 'arrived' | 'lost'
}

export function flightRows({ scene, withRoles, selected }: FlightInput, area: Area, style: Style): readonly StyledRow[] {
  const nodes = scene.nodes.slice(0, Math.max(0, Math.floor(area.columns / MIN_COLUMN_CELLS) - 1))
  const lanes = lanesOf(nodes, area.columns, style)
  const hidden = new Set(scene.nodes.slice(nodes.length).map(({ id }) => id))
  const arrows = (scene.slowMotion?.messages ?? [])
    .filter(({ from, to, sentNs, isProbe }) => !isProbe && sentNs <= scene.nowNs && !hidden.has(from) && !hidden.has(to))
    .map((message) => arrowOf(message, scene.nowNs, lanes))
    .filter(({ from, to }) => from !== to)
  const heading = [
    ...partitionRows(scene.nodes, scene.impairedLinks, lanes),
    nameRow(nodes, lanes, withRoles, selected, style),
    ...(withRoles ? [roleRow(nodes, lanes)] : []),
    ...timerRows(scene.nodes, lanes, style),
  ].map(joinCells)
  const quorums = quorumRows(scene.nodes, style).slice(0, Math.floor(area.rows * QUORUM_SHARE))
  const room = Math.max(0, area.rows - heading.length - quorums.length)
  return [...heading, ...arrowRows(arrows, room, scene.nowNs, lanes), ...quorums].slice(0, area.rows)
}

/** Fills `room` rows. Messages in flight have priority over those that have ended, and the last row counts those that do not fit. */
function arrowRows(arrows: readonly Arrow[], room: number, nowNs: number, lanes: Lanes): StyledRow[] {
  const routineRoom = Math.min(room >= TWO_ROUTINE_ROWS_FROM ? 2 : 1, Math.max(0, room - 1))
  const groups = broadcastsOf(arrows.filter(({ message }) => message.isRoutine !== true))
  const ended = groups.filter((group) => !group.some(isMoving))
  const byPriority = [...groups.filter((group) => group.some(isMoving)), ...ended.reverse()]
  const omitted = byPriority.slice(room - routineRoom)
  const shown = groups.filter((group) => !omitted.includes(group))
  const routine = arrows.filter(({ message }) => message.isRoutine === true && message.dueNs > nowNs)
  const rows = [
    ...Array.from({ length: room - routineRoom }, (_, row) => messageRow(shown[row] ?? [], lanes)),
    ...routineRows(routine, routineRoom, lanes),
  ].map(joinCells)
  const more = omitted.flat().filter(isMoving).length
  return more === 0 || routineRoom === 0 ? rows : rows.with(-1, [span(` and ${more} more in flight`, 'accent')])
}

function isMoving({ state }: Arrow): boolean {
  return state === 'moving'
}

function arrowOf(message: MessageInFlight, nowNs: number, { at }: Lanes): Arrow {
  const [from = 0, to = 0] = [message.from, message.to].map((id) => at.get(id) ?? at.get(CLIENTS))
  const progress = Math.min(1, (nowNs - message.sentNs) / Math.max(1, message.dueNs - message.sentNs))
  // The cross stands on the receiver's lifeline: anywhere on the way, it would seem to belong to another node.
  if (message.lostAt !== undefined) return { message, from, to, head: to, state: 'lost' }
  // The arrowhead moves from the cell after one lifeline to the cell before the other.
  const head = from + Math.sign(to - from) * (1 + Math.round(progress * (Math.abs(to - from) - 2)))
  return { message, from, to, head, state: progress < 1 ? 'moving' : 'arrived' }
}

function broadcastsOf(arrows: readonly Arrow[]): Arrow[][] {
  const groups: Arrow[][] = []
  for (const arrow of arrows) {
    const { from, label, sentNs } = arrow.message
    const isSame = ([first]: Arrow[]): boolean =>
      first?.message.from === from && first.message.label === label && sentNs - first.message.sentNs < BROADCAST_NS
    const group = groups.findLast(isSame)
    if (group === undefined || group.some(({ to }) => to === arrow.to)) groups.push([arrow])
    else group.push(arrow)
  }
  return groups
}

/** Draws one message or broadcast. */
function messageRow(group: readonly Arrow[], lanes: Lanes): ScreenCell[] {
  const { signs } = lanes
  const row = lifelines(lanes)
  const [first] = group
  if (first === undefined) return row
  const tone = group.some(isMoving) ? 'accent' : 'plain'
  for (const { from, to } of group) write(row, Math.min(from, to) + 1, signs.ahead.repeat(Math.abs(to - from) - 1), 'dim')
  for (const { from, head, state } of group)
    if (state !== 'lost') write(row, Math.min(from, head), signs.line.repeat(Math.abs(head - from) + 1), tone)
  const [goesRight, goesLeft] = [group.some(({ from, to }) => to > from), group.some(({ from, to }) => to < from)]
  write(row, first.from, goesRight && goesLeft ? signs.toBoth : goesRight ? signs.toRight : signs.toLeft, tone)
  const { start, label } = placedLabel(group, first, lanes)
  write(row, start, label, group.some(isMoving) ? 'bold' : 'plain')
  for (const arrow of group) write(row, arrow.head, headSign(arrow, lanes), tone)
  for (const arrow of group) {
    const { start, text } = receiverMark(arrow, lanes)
    write(row, start, text, arrow.state === 'lost' ? 'bad' : 'bold')
  }
  return row
}

/** Returns what stands on the receiver's lifeline: the number of a message in flight, or the cross and cause of a lost one. */
function receiverMark({ message, from, to, state }: Arrow, { cells, width, signs }: Lanes): { start: number; text: string } {
  if (state === 'lost') {
    if (width < LOSS_WORD_FROM_CELLS) return { start: to, text: signs.lost }
    const word = message.lostAt === 'link' ? 'lost' : 'down'
    return to > from ? { start: to - word.length - 1, text: `${word} ${signs.lost}` } : { start: to, text: `${signs.lost} ${word}` }
  }
  if (state === 'arrived' || message.number === undefined) return { start: to, text: '' }
  const text = plainLabel(`#${message.number}`)
  return { start: to > from ? Math.min(to, cells - text.length) : Math.max(0, to + 1 - text.length), text }
}

/** Returns the wordings of a row's label, longest first: `n3→n1,n2 vote`, `n3: vote` and `vote`. */
function labelsOf(group: readonly Arrow[], { from, label }: MessageInFlight, { at, signs }: Lanes): readonly string[] {
  const receivers = group.map(({ message }) => message.to)
  const others = [...at.keys()].filter((id) => id !== CLIENTS && id !== from)
  const isToAll = receivers.length > 1 && others.every((id) => receivers.includes(id))
  const [sender, to, type] = [from, isToAll ? 'all' : receivers.join(','), label].map(plainLabel)
  return [`${sender}${signs.to}${to} ${type}`, `${sender}: ${type}`, `${type}`]
}

/** Returns the longest label that has room: beside the row's arrows and nearest to the sender, or else on them, before any receiver. */
function placedLabel(group: readonly Arrow[], { message, from }: Arrow, lanes: Lanes): { start: number; label: string } {
  const ends = group.map((arrow) => receiverMark(arrow, lanes)).flatMap(({ start, text }) => [start, start + Math.max(0, text.length - 1)])
  const [left, right] = [Math.min(from, ...ends), Math.max(from, ...ends)]
  const labels = labelsOf(group, message, lanes)
  for (const label of labels) {
    const { length } = label
    const beside = [left - 1 - length, right + 2]
    const onArrow = right > from ? from + 2 : from - 1 - length
    const isFree = label === labels.at(-1) || ends.every((end) => end < onArrow - 1 || end > onArrow + length)
    const places = [...(from - left <= right - from ? beside : beside.reverse()), ...(isFree ? [onArrow] : [])]
    const start = places.find((place) => place >= 0 && place + length <= lanes.cells)
    if (start !== undefined) return { start, label }
  }
  return { start: 0, label: plainLabel(message.label) }
}

/** Draws each routine message as an arrowhead, and writes its type behind it where there is room. */
function routineRows(arrows: readonly Arrow[], count: number, lanes: Lanes): ScreenCell[][] {
  return Array.from({ length: count }, (_, at) => {
    // With two rows, each direction has its own.
    const own = arrows.filter(({ from, to }) => count === 1 || to > from === (at === 0))
    const row = lifelines(lanes)
    const taken = own.map(({ head }) => [head, head] as const)
    for (const { message, from, to, head } of own.toSorted((a, b) => Math.abs(b.to - b.from) - Math.abs(a.to - a.from))) {
      const label = plainLabel(message.label)
      const starts = to > from ? [head - label.length, head + 1] : [head + 1, head - label.length]
      const isFree = (start: number): boolean =>
        start >= 0 &&
        start + label.length <= lanes.cells &&
        taken.every(([low, high]) => (low === head && high === head) || high < start - 1 || low > start + label.length)
      const start = starts.find(isFree)
      if (start === undefined) continue
      write(row, start, label, 'dim')
      taken.push([Math.min(start, head), Math.max(head, start + label.length - 1)])
    }
    for (const arrow of own) write(row, arrow.head, headSign(arrow, lanes), 'dim')
    return row
  })
}

function headSign({ from, to, state }: Arrow, { signs }: Lanes): string {
  return state === 'lost' ? signs.lost : to > from ? signs.right : signs.left
}
