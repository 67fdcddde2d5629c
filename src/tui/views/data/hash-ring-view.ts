/** Shows the consistent-hash ring: the owner of each partition, each node's share, and the preference lists of recently used keys. */
import type { NodeScene, Scene } from '../../../events/scene/scene.ts'
import type { RingLayout } from '../../../protocol/display-types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { printable, textWidth } from '../../../util/text-width.ts'
import { BLANK_CELL, fitColumn, joinCells, type ScreenCell } from '../../draw/cell-rows.ts'
import { bandRows } from '../../draw/segment-bar.ts'
import { horizontalBar } from '../../draw/sparkline.ts'
import { nodeHue } from '../../style/glyphs.ts'
import { rowWidth, type Style, type StyledRow, span, type Tone } from '../../style/styled-text.ts'
import { type Sheet, type SheetRequest, sheetTitle } from '../scrollable-view-layout.ts'

/** The ring is drawn as a circle beside the table if at least this many rows fit, or else as a band above it. */
const MIN_CIRCLE_ROWS = 13
const MAX_CIRCLE_ROWS = 21
const GAP = 2
/** Width of the bar for a node's share of the ring. It shrinks on narrow screens, to leave room for the status columns. */
const WIDE_BAR = 10
const NARROW_BAR = 5
const WIDE_COLUMNS = 100
const MAX_KEYS = 8
const MAX_KEY_CELLS = 20

export function ringSheet(request: SheetRequest): Sheet {
  const { scene, area, style } = request
  const { ring } = scene
  const ranges = ring === null ? '' : `${ring.owners.length} key ranges, each with its owner`
  const keys = preferenceListRows(scene)
  const table = tableRows(request)
  const beside = area.columns - Math.max(...table.map(rowWidth)) - GAP
  const room = Math.min(MAX_CIRCLE_ROWS, area.rows - 1 - keys.length, Math.floor(beside / 2))
  if (ring === null || ring.owners.length === 0)
    return { head: [sheetTitle('ring', ['no node has reported a ring yet'], style)], body: table, foot: keys }
  const head = sheetTitle('ring', [ranges], style)
  if (room < MIN_CIRCLE_ROWS)
    return {
      head: [
        head,
        ...bandRows(
          ring.owners.map((_, i) => ownerCell(ownerOf(ring, i))),
          area.columns,
          style,
        ),
      ],
      body: table,
      foot: keys,
    }
  const rows = room % 2 === 0 ? room - 1 : room
  const circle = circleRows(ring, rows)
  const body = Array.from({ length: Math.max(rows, table.length) }, (_, i): StyledRow => {
    const left = circle[i] ?? []
    return [...left, span(' '.repeat(Math.max(0, rows * 2 + GAP - rowWidth(left)))), ...(table[i] ?? [])]
  })
  return { head: [head], body, foot: keys }
}

const OWNER_GLYPHS = '123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'

/**
 * Labels a key range with its owner's node number, since six colours cannot tell all nodes apart. Shows `*` if there is no owner or
 * the number is too large.
 */
function ownerCell(id: EndpointId | undefined): ScreenCell {
  return id === undefined ? { sign: '*', tone: 'dim' } : { sign: OWNER_GLYPHS[Number(id.slice(1)) - 1] ?? '*', tone: nodeHue(id) }
}

function ownerOf({ nodes, owners }: RingLayout, partition: number): EndpointId | undefined {
  return nodes[owners[partition] ?? -1]
}

/** Draws the ring clockwise from the top. Columns are doubled, because a cell is twice as tall as it is wide. */
function circleRows(ring: RingLayout, rows: number): readonly StyledRow[] {
  const middle = (rows - 1) / 2
  const count = ring.owners.length
  const centreLabels = [`${count} key ranges`, `${ring.nodes.length} nodes`]
  return Array.from({ length: rows }, (_, y): StyledRow => {
    const cells: ScreenCell[] = []
    for (let x = 0; x < rows * 2; x++) {
      const dx = (x - middle * 2 - 0.5) / 2
      const dy = y - middle
      const radius = Math.hypot(dx, dy)
      // Draw the ring two cells thick, so that a partition looks like an arc rather than a dot.
      const inside = radius <= middle + 0.25 && radius > middle - 1.75
      const turn = (Math.atan2(dx, -dy) / (2 * Math.PI) + 1) % 1
      cells.push(inside ? ownerCell(ownerOf(ring, Math.min(count - 1, Math.floor(turn * count)))) : BLANK_CELL)
    }
    const word = centreLabels[y - Math.floor(middle)]
    if (word !== undefined)
      for (const [i, char] of [...fitColumn(word, rows, 'centre')].entries()) overwrite(cells, Math.floor(rows / 2) + i, char)
    return joinCells(cells)
  })
}

function overwrite(cells: ScreenCell[], at: number, sign: string): void {
  if (sign !== ' ' && cells[at]?.sign === ' ') cells[at] = { sign, tone: 'dim' }
}

function tableRows({ scene, state, area, style }: SheetRequest): readonly StyledRow[] {
  const { ring, nodes } = scene
  const owned = new Map<EndpointId, number>()
  for (const owner of ring?.owners ?? []) {
    const id = ring?.nodes[owner]
    if (id !== undefined) owned.set(id, (owned.get(id) ?? 0) + 1)
  }
  const stateCells = nodes.reduce((wide, node) => (node.state === 'live' ? wide : Math.max(wide, node.state.length + 1)), 0)
  const barCells = area.columns >= WIDE_COLUMNS ? WIDE_BAR : NARROW_BAR
  const table: TableLayout = {
    facts: factColumns(nodes, area.columns, NODE_CELLS + stateCells + barCells + SHARE_CELLS),
    stateCells,
    bar: barCells,
    total: Math.max(1, ring?.owners.length ?? 1),
    most: Math.max(1, ...owned.values()),
  }
  const head: StyledRow = [
    span(`  ${fitColumn('node', NODE_CELLS - 2 + table.stateCells)}${fitColumn('share', table.bar + SHARE_CELLS)}`, 'dim'),
    ...table.facts.map(({ name, cells }) => span(` ${fitColumn(name, cells, 'right')}`, 'dim')),
  ]
  return [head, ...nodes.map((node) => nodeRow(node, owned.get(node.id) ?? 0, table, ring, node.id === state.node, style))]
}

interface TableLayout {
  readonly facts: readonly { readonly name: string; readonly cells: number }[]
  /** Width of the column that shows which nodes are not running; 0 if all nodes are live. */
  readonly stateCells: number
  readonly bar: number
  readonly total: number
  /** The largest number of partitions owned by one node. */
  readonly most: number
}

function nodeRow(node: NodeScene, owned: number, table: TableLayout, ring: RingLayout | null, chosen: boolean, style: Style): StyledRow {
  const owner = ring?.nodes.includes(node.id) === true
  const own: ScreenCell = owner ? ownerCell(node.id) : { sign: ' ', tone: 'dim' }
  const tone: Tone = chosen ? 'reverse' : node.state === 'dead' ? 'bad' : 'bold'
  const percent = owner ? `${Math.round((owned / table.total) * 100)}%` : ''
  return [
    span(`${own.sign} `, own.tone),
    span(fitColumn(node.id, 6), tone),
    span(` ${fitColumn(node.state === 'live' ? '' : node.state, table.stateCells)}`, node.state === 'dead' ? 'bad' : 'warn'),
    span(horizontalBar(owned / table.most, table.bar, style), own.tone),
    span(`${percent.padStart(5)} `),
    ...table.facts.map(({ name, cells }) => {
      const fact = factOf(node, name)
      return span(` ${fitColumn(fact?.value ?? '', cells, 'right')}`, fact?.warn === true ? 'warn' : 'plain')
    }),
  ]
}

const NODE_CELLS = 9
const SHARE_CELLS = 6
const MAX_FACTS = 8
const MIN_FACT_CELLS = 10
/** Maximum fraction of the screen width for one status column, because lists of nodes or repairs can be very long. */
const MAX_FACT_FRACTION = 1 / 8

/**
 * Returns the name and width of each status column. The last column gets the remaining width, minus room for the ring drawing if possible.
 */
function factColumns(nodes: readonly NodeScene[], room: number, before: number): TableLayout['facts'] {
  const most = Math.max(MIN_FACT_CELLS, Math.floor(room * MAX_FACT_FRACTION))
  const columns = new Map<string, number>()
  for (const { facts } of nodes) {
    for (const { name, value } of facts) columns.set(name, Math.max(columns.get(name) ?? name.length, value.length))
  }
  const facts = [...columns].slice(0, MAX_FACTS).map(([name, cells]) => ({ name, cells }))
  const leading = facts.slice(0, -1).map(({ name, cells }) => ({ name, cells: Math.min(most, cells) }))
  const left = room - leading.reduce((sum, { cells }) => sum + cells + 1, before) - 1
  const beside = left - MIN_CIRCLE_ROWS * 2 - GAP
  return [
    ...leading,
    ...facts.slice(-1).map(({ name, cells }) => ({ name, cells: Math.min(cells, Math.max(most, beside >= most ? beside : left)) })),
  ]
}

function factOf({ facts }: NodeScene, name: string) {
  return facts.find((fact) => fact.name === name)
}

/**
 * Lists the replicas of each recent key, coordinator first, then any fallback nodes. In `city n3 n1 n5 n2 stands in`, n2 is a fallback for
 * key `city`.
 */
function preferenceListRows({ keys, nodes, ring }: Scene): readonly StyledRow[] {
  if (keys.length === 0) return []
  const longest = keys.reduce((most, { key }) => Math.max(most, textWidth(printable(key))), 4)
  const cells = Math.min(MAX_KEY_CELLS, longest)
  const rows = keys
    .slice(0, MAX_KEYS)
    .map(
      ({ key, homes, fallbacks }): StyledRow => [
        span('  '),
        span(fitColumn(printable(key), cells), 'bold'),
        span('  '),
        ...homes.map((id) => span(`${id} `, replicaTone(id, nodes, ring))),
        ...(fallbacks.length === 0 ? [] : [span(` ${fallbacks.join(' ')} ${fallbacks.length === 1 ? 'stands' : 'stand'} in`, 'warn')]),
      ],
    )
  return [[], [span('recently used keys and their replicas', 'dim')], ...rows]
}

function replicaTone(id: EndpointId, nodes: readonly NodeScene[], ring: RingLayout | null): Tone {
  const state = nodes.find((node) => node.id === id)?.state
  if (state !== 'live') return 'bad'
  return ring?.nodes.includes(id) === true ? nodeHue(id) : 'plain'
}
