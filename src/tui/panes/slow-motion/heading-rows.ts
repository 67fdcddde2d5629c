/** The rows above the messages of slow motion: each node's side of a partition, name, role and election timer. */
import type { ImpairedLink } from '../../../events/event-types.ts'
import { type NetworkSide, networkSidesOf } from '../../../events/partition-sides.ts'
import type { NodeScene } from '../../../events/scene/scene.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ScreenCell } from '../../draw/cell-rows.ts'
import { progressBarSpans } from '../../draw/progress-bar.ts'
import { glyphFor, hue, nodeGlyph } from '../../style/glyphs.ts'
import type { Style } from '../../style/styled-text.ts'
import { blankRow, CLIENTS, type Lanes, plainLabel, write, writeCentred } from './lanes.ts'

/** A shorter bar says nothing, so a narrow column has only the number. */
const MIN_BAR_CELLS = 3

/** With roles, a name is followed by the node's first fact, such as its term, if that fits. */
export function nameRow(
  nodes: readonly NodeScene[],
  lanes: Lanes,
  withRoles: boolean,
  selected: EndpointId | null | undefined,
  style: Style,
): ScreenCell[] {
  const row = blankRow(lanes)
  writeCentred(row, lanes, CLIENTS, CLIENTS, 'dim')
  for (const node of nodes) {
    const { sign, tone } = nodeGlyph(node)
    const [fact] = withRoles && node.state !== 'dead' ? node.facts : []
    const name = `${glyphFor(sign, style)} ${node.id}`
    const longer = fact === undefined ? name : `${name} ${plainLabel(`${fact.name} ${fact.value}`)}`
    writeCentred(row, lanes, node.id, longer.length < lanes.width ? longer : name, node.id === selected ? 'reverse' : tone)
  }
  return row
}

export function roleRow(nodes: readonly NodeScene[], lanes: Lanes): ScreenCell[] {
  const row = blankRow(lanes)
  for (const { id, state, role, weight } of nodes) {
    const tone = weight === 'lead' || weight === 'seek' ? 'bold' : 'dim'
    writeCentred(row, lanes, id, plainLabel(state === 'live' ? (role ?? '') : state), tone)
  }
  return row
}

/** Returns a row for the sides of a partition, and one for links that are cut within a side; each only if there are any. */
export function partitionRows(nodes: readonly NodeScene[], links: readonly ImpairedLink[], lanes: Lanes): ScreenCell[][] {
  const ids = nodes.map(({ id }) => id)
  const { sides } = networkSidesOf(ids, links)
  return [
    ...(sides.length > 1 ? [sideRow(sides, lanes)] : []),
    ...(sides.some(({ apart }) => apart.length > 0) ? [cutLinkRow(sides, lanes)] : []),
  ]
}

/** Draws a bracket over neighbouring columns of one side. Columns keep their places, so a side may have several brackets. */
function sideRow(sides: readonly NetworkSide[], lanes: Lanes): ScreenCell[] {
  const { at, width, signs } = lanes
  const row = blankRow(lanes)
  writeCaption(row, lanes, ['partition', 'side'])
  const members = sides.map(({ groups, helpers }) => [...groups.flat(), ...helpers])
  const columnSides = [...at.keys()].map((id) => members.findIndex((ids) => ids.includes(id)))
  for (const [column, side] of columnSides.entries()) {
    if (side < 0 || side === columnSides[column - 1]) continue
    let count = 1
    while (columnSides[column + count] === side) count++
    const inner = count * width - 2
    const name = [` side ${side + 1} `].find(({ length }) => length <= inner) ?? String(side + 1)
    const line = name.padStart(Math.ceil((inner + name.length) / 2), signs.line).padEnd(inner, signs.line)
    write(row, column * width, `${signs.sideStart}${line}${signs.sideEnd}`, hue(side))
  }
  return row
}

function cutLinkRow(sides: readonly NetworkSide[], lanes: Lanes): ScreenCell[] {
  const row = blankRow(lanes)
  writeCaption(row, lanes, ['cut off from', 'cut'])
  for (const { groups, apart } of sides) {
    for (const [at, group] of groups.entries()) {
      const others = groups.filter((_, other) => other !== at && apart.some((pair) => pair.includes(at) && pair.includes(other)))
      for (const id of group) if (lanes.at.has(id)) writeCentred(row, lanes, id, others.flat().join(), 'warn')
    }
  }
  return row
}

/** Returns a row with each election timer as a bar and a number, if any node has one. The next timer to expire is highlighted. */
export function timerRows(nodes: readonly NodeScene[], lanes: Lanes, style: Style): ScreenCell[][] {
  const timers = nodes.flatMap(({ id, electionTimer }) => (electionTimer === undefined ? [] : [{ id, ...electionTimer }]))
  if (timers.length === 0) return []
  const row = blankRow(lanes)
  writeCaption(row, lanes, ['election timer', 'election in', 'timer'])
  const soonestMs = Math.min(...timers.map(({ leftMs }) => leftMs))
  for (const { id, leftMs, maxMs } of timers) {
    const time = `${leftMs}ms`.padStart(`${maxMs}ms`.length)
    const barCells = lanes.width - time.length - 2
    const bar = barCells < MIN_BAR_CELLS ? [] : progressBarSpans(leftMs / maxMs, barCells, style)
    const shown = time + bar.map(({ text }) => text).join('')
    if (lanes.at.has(id)) writeCentred(row, lanes, id, shown, leftMs === soonestMs ? 'warn' : 'dim')
  }
  return [row]
}

/** Names a row in the clients' column, with the first caption that fits. */
function writeCaption(row: ScreenCell[], lanes: Lanes, captions: readonly string[]): void {
  writeCentred(row, lanes, CLIENTS, captions.find(({ length }) => length < lanes.width) ?? '', 'dim')
}
