/** The links view: a matrix of traffic and faults from sender (row) to receiver (column), with the faults listed below it. */

import type { ImpairedLink } from '../../events/event-types.ts'
import { isHeld, servicesWithFaults } from '../../events/partition-sides.ts'
import type { Scene } from '../../events/scene/scene.ts'
import { isService } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { fitColumn } from '../draw/cell-rows.ts'
import { levelGlyph } from '../draw/sparkline.ts'
import { type Span, type Style, type StyledRow, span, type Tone } from '../style/styled-text.ts'
import { compareEndpointNames } from './endpoint-order.ts'
import { linkFaultEnds, summariseLinkFaults } from './link-fault-summary.ts'
import { filterLabel, parseRowFilter } from './row-filter.ts'
import { type LegendEntry, legendRow, type Sheet, type SheetRequest, sheetTitle, sheetView } from './scrollable-view-layout.ts'

const MAX_COLUMN_CELLS = 11
/** A matrix column narrower than this shows only a glyph, without the datagram rate. */
const NUMBER_COLUMN_CELLS = 6
const MIN_COLUMN_CELLS = 3
const COLUMN_GAP = 1

export const linksView = sheetView({
  digit: '3',
  name: 'links',
  help: 'a table of the links from senders to receivers, with their faults and datagrams per second; faults listed below',
  begins: 'top',
  sheet,
})

function sheet({ scene, state, area, style }: SheetRequest): Sheet {
  const matches = parseRowFilter(state.filter)
  const faultRows = summariseLinkFaults(scene.impairedLinks, style)
    .filter((line) => matches?.([...line.from, ...line.to], line.words) !== false)
    .map((line): StyledRow => [span(linkFaultEnds(line), line.tone), span(`  ${line.words}`, line.tone === 'bad' ? 'bad' : 'plain')])
  const grid = buildMatrix(scene, area.columns)
  const { links = [], left: unreported = 0 } = scene.traffic ?? {}
  const legend = [
    filterLabel(state.filter),
    unreported > 0 ? `traffic of the busiest ${links.length} of ${links.length + unreported} links` : '',
    'row sends to column',
    grid.cell >= NUMBER_COLUMN_CELLS ? 'datagrams a second' : '',
  ]
  const matrix =
    grid.ids.length === 0 ? [] : [headRow(grid, state.node), ...grid.ids.map((from) => matrixRow(from, grid, scene, state.node, style))]
  const left = grid.left > 0 ? [[span(`and ${grid.left} more that do not fit`, 'dim')] as StyledRow] : []
  const faultList =
    faultRows.length > 0
      ? faultRows
      : [[span(scene.impairedLinks.length > 0 ? 'nothing matches the filter' : 'all links work normally', 'dim')] as StyledRow]
  return {
    head: [sheetTitle('links', legend, style)],
    body: [...matrix, ...left, [], ...faultList],
    foot: [legendRow(legendEntries(style), area.columns)],
  }
}

interface LinkMatrix {
  readonly ids: readonly EndpointId[]
  readonly left: number
  /** Width of one matrix column, in terminal cells. The field `label` is the width of the row labels. */
  readonly cell: number
  readonly label: number
  readonly impairedLinks: ReadonlyMap<string, ImpairedLink>
  /** Datagrams per second, keyed by `from>to`. */
  readonly passed: ReadonlyMap<string, number>
  readonly dropped: ReadonlyMap<string, number>
  readonly busiest: number
}

function buildMatrix(scene: Scene, columns: number): LinkMatrix {
  const nodes = scene.nodes.map(({ id }) => id)
  const others = otherEndpoints(scene, new Set(nodes))
  const services = others.filter(isService)
  const label = [...nodes, ...services].reduce((max, id) => Math.max(max, id.length), 2) + 1
  const max = Math.max(1, Math.floor((columns - label) / MIN_COLUMN_CELLS))
  // Clients get matrix columns only if every column then stays wide enough to show its datagram rate.
  const clientsFit = Math.floor((columns - label) / (nodes.length + others.length)) >= NUMBER_COLUMN_CELLS
  const all = clientsFit ? [...nodes, ...others] : [...nodes, ...services]
  const ids = all.slice(0, max)
  const passed = new Map<string, number>()
  const dropped = new Map<string, number>()
  const traffic = scene.traffic
  for (const [from, to, through, lost] of traffic?.links ?? []) {
    const perSecond = 1000 / Math.max(1, traffic?.ms ?? 1)
    if (through > 0) passed.set(`${from}>${to}`, through * perSecond)
    if (lost > 0) dropped.set(`${from}>${to}`, lost * perSecond)
  }
  return {
    ids,
    left: all.length - ids.length,
    cell: Math.min(MAX_COLUMN_CELLS, Math.max(MIN_COLUMN_CELLS, Math.floor((columns - label) / Math.max(1, ids.length)))),
    label,
    impairedLinks: new Map(scene.impairedLinks.map((link) => [`${link.from}>${link.to}`, link])),
    passed,
    dropped,
    busiest: Math.max(1, ...passed.values()),
  }
}

function otherEndpoints(scene: Scene, nodes: ReadonlySet<EndpointId>): readonly EndpointId[] {
  const others = new Set<EndpointId>()
  for (const [from, to] of scene.traffic?.links ?? []) for (const id of [from, to]) if (!nodes.has(id)) others.add(id)
  for (const { from, to } of scene.impairedLinks) for (const id of [from, to]) if (!nodes.has(id) && !isService(id)) others.add(id)
  for (const id of servicesWithFaults(scene.impairedLinks)) others.add(id)
  return [...others].sort(compareEndpointNames)
}

function headRow({ ids, cell, label }: LinkMatrix, chosen: EndpointId | null): StyledRow {
  const short = (id: EndpointId): string => (id.length >= cell && !isService(id) ? id.slice(1) : id)
  return [
    span(fitColumn('', label)),
    ...ids.map((id) => span(fitColumn(short(id), cell - COLUMN_GAP, 'right') + ' '.repeat(COLUMN_GAP), id === chosen ? 'reverse' : 'bold')),
  ]
}

function matrixRow(from: EndpointId, grid: LinkMatrix, scene: Scene, chosen: EndpointId | null, style: Style): StyledRow {
  const node = scene.nodes.find(({ id }) => id === from)
  const tone: Tone = from === chosen ? 'reverse' : node?.state === 'dead' ? 'bad' : 'bold'
  return [span(fitColumn(from, grid.label), tone), ...grid.ids.flatMap((to) => cellSpans(from, to, grid, style))]
}

function cellSpans(from: EndpointId, to: EndpointId, grid: LinkMatrix, style: Style): readonly Span[] {
  const { cell } = grid
  const inside = cell - COLUMN_GAP
  const gap = span(' '.repeat(COLUMN_GAP))
  if (from === to) return [span(fitColumn(style.ascii ? '\\' : '╲', inside, 'right'), 'dim'), gap]
  const rate = grid.passed.get(`${from}>${to}`) ?? 0
  const lost = grid.dropped.get(`${from}>${to}`) ?? 0
  const sign = linkGlyph(grid.impairedLinks.get(`${from}>${to}`), grid.impairedLinks.get(`${to}>${from}`), style)
  const shade = rate > 0 ? levelGlyph(rate / grid.busiest, style) : style.ascii ? '.' : '·'
  const tone: Tone = sign?.tone ?? (rate > 0 ? 'accent' : 'dim')
  if (inside < NUMBER_COLUMN_CELLS - COLUMN_GAP) return [span(fitColumn(sign?.text ?? shade, inside, 'right'), tone), gap]
  const cut = sign?.tone === 'bad'
  const number = cut ? formatCompactRate(lost) : rate > 0 ? formatCompactRate(rate) : ''
  const signs = `${sign?.text ?? ''}${cut ? '' : shade}`
  const both = `${number} ${signs}`
  // If the datagram rate and the fault symbols do not both fit, show only the symbols.
  return [span(fitColumn(both.length > inside ? signs : both, inside, 'right'), tone), gap]
}

interface LinkGlyph {
  readonly text: string
  readonly tone: Tone
}

/** Returns the glyph for a link's fault, distinguishing one-way from two-way cuts. Returns null for a healthy link. */
function linkGlyph(link: ImpairedLink | undefined, back: ImpairedLink | undefined, { ascii }: Style): LinkGlyph | null {
  if (link === undefined) return null
  if (link.cut) return { text: back?.cut === true ? (ascii ? 'x' : '✗') : ascii ? 'x>' : '✗→', tone: 'bad' }
  if (isHeld(link)) return { text: ascii ? '=' : '‖', tone: 'warn' }
  return { text: '~', tone: 'warn' }
}

/** Formats a rate in at most four cells. */
function formatCompactRate(perSecond: number): string {
  if (perSecond < 1) return perSecond > 0 ? '<1' : ''
  if (perSecond < 1000) return String(Math.round(perSecond))
  return perSecond < 10_000 ? `${(perSecond / 1000).toFixed(1)}k` : `${Math.round(perSecond / 1000)}k`
}

function legendEntries({ ascii }: Style): readonly LegendEntry[] {
  return [
    [ascii ? 'x' : '✗', 'cut, with drop count', 'bad'],
    [ascii ? 'x>' : '✗→', 'one way', 'bad'],
    [ascii ? '=' : '‖', 'held', 'warn'],
    ['~', 'slow or lossy', 'warn'],
    [ascii ? '.:#@' : '▁▃▆█', 'traffic', 'accent'],
  ]
}
