/** Arranges the view of one node: below the node table if the screen is tall, and in two columns if it is wide. */
import type { NodeScene } from '../../../events/scene/scene.ts'
import type { NodeDetails } from '../../../lab/node-details-types.ts'
import { nodeRows } from '../../panes/node-table.ts'
import { WIDE_SCREEN_COLUMNS } from '../../screen/layout.ts'
import { glyphFor } from '../../style/glyphs.ts'
import { fitRow, rowWidth, type Style, type StyledRow, span } from '../../style/styled-text.ts'
import { parseRowFilter } from '../row-filter.ts'
import { type Sheet, type SheetRequest, sheetTitle } from '../scrollable-view-layout.ts'
import { nodeEventRows } from './node-events.ts'
import { dataRows, faultRows, faultsOf, nodeTitle, sectionTitle, stateRows } from './node-sections.ts'

/** The node table is shown only if this many rows are left below it. */
const MIN_DETAIL_ROWS = 18
/** In one column, the events get this fraction of the height, and the data the rest. */
const EVENTS_FRACTION = 0.25
const MIN_EVENT_ROWS = 2
/** In two columns, the data gets the larger one, since a log has many fields. */
const OVERVIEW_FRACTION = 0.45
const DIVIDER_CELLS = 3

/** `details` is null until the lab has answered, and in a host that cannot ask the nodes. */
export function nodeSheet(details: NodeDetails | null, request: SheetRequest): Sheet {
  const { scene, state, area, style } = request
  const node = scene.nodes.find(({ id }) => id === state.node)
  if (node === undefined) return { head: [sheetTitle(state.node ?? 'no node', ['not in the cluster'], style)], body: [], foot: [] }
  const head = [...tableRows(node, request), nodeTitle(node, state.filter, style)]
  const own = details?.id === node.id ? details : null
  return { head, body: detailRows(node, own, { ...request, area: { ...area, rows: area.rows - head.length } }), foot: [] }
}

function tableRows({ id }: NodeScene, { scene, area, style }: SheetRequest): readonly StyledRow[] {
  const rows = scene.nodes.length + 1
  // A sheet's head gets at most half of the height, and it includes the rule and the title.
  if (area.rows - rows < MIN_DETAIL_ROWS || rows + 2 > area.rows / 2) return []
  const table = nodeRows({ scene, chosen: id, moreBy: '' }, { ...area, rows }, style)
  return [...table, [span(glyphFor('rule', style).repeat(area.columns), 'dim')]]
}

function detailRows(node: NodeScene, details: NodeDetails | null, { scene, state, area, style }: SheetRequest): readonly StyledRow[] {
  const isWide = area.columns >= WIDE_SCREEN_COLUMNS
  const columns = isWide ? Math.floor(area.columns * OVERVIEW_FRACTION) : area.columns
  const gap: readonly StyledRow[] = area.rows >= MIN_DETAIL_ROWS ? [[]] : []
  const matches = parseRowFilter(state.filter)
  const faults = faultRows(faultsOf(node, details, scene, style), columns, style)
  const summary = [...stateRows(node, columns), ...gap, ...faults, ...gap]
  const eventRoom = Math.max(MIN_EVENT_ROWS, isWide ? area.rows - summary.length - 1 : Math.floor(area.rows * EVENTS_FRACTION))
  const events = nodeEventRows(node.id, scene, matches, { columns, rows: eventRoom }, style)
  const overview = [...summary, sectionTitle('last events', 'all: view 5'), ...events]
  const data = dataRows(node, details, scene, { matches, gap, columns: isWide ? area.columns - columns - DIVIDER_CELLS : columns })
  return isWide ? sideBySide(overview, data, columns, area.rows, style) : [...overview, ...gap, ...data]
}

function sideBySide(left: readonly StyledRow[], right: readonly StyledRow[], columns: number, minRows: number, style: Style): StyledRow[] {
  return Array.from({ length: Math.max(minRows, left.length, right.length) }, (_, at) => {
    const row = fitRow(left[at] ?? [], columns)
    return [...row, span(' '.repeat(columns - rowWidth(row))), span(style.ascii ? ' | ' : ' │ ', 'dim'), ...(right[at] ?? [])]
  })
}
