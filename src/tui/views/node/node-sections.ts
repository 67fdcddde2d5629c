/** Renders the sections of the node view that show the present: the node's state, its faults and its data. */
import type { NodeScene, Scene } from '../../../events/scene/scene.ts'
import type { DataSection, NodeDetails } from '../../../lab/node-details-types.ts'
import { printable, wrapWords } from '../../../util/text-width.ts'
import { localFaultText } from '../../panes/shared-status-text.ts'
import { glyphFor, nodeGlyph } from '../../style/glyphs.ts'
import { rowWidth, type Span, type Style, type StyledRow, span } from '../../style/styled-text.ts'
import { wrapToRows } from '../../transcript/command-result-rows.ts'
import { linkFaultEnds, summariseLinkFaults } from '../link-fault-summary.ts'
import { filterLabel, type RowFilter } from '../row-filter.ts'

const INDENT = '  '
const SECTION_TITLES: Readonly<Record<DataSection['name'], string>> = {
  keys: 'keys',
  state: 'data',
  log: 'log, newest first',
  status: 'data',
  stderr: 'output',
}

export function sectionTitle(name: string, note: string | null = null): StyledRow {
  return [span(name, 'bold'), span(note === null ? '' : `  ${note}`, 'dim')]
}

export function nodeTitle(node: NodeScene, filter: string, style: Style): StyledRow {
  const { sign, tone } = nodeGlyph(node)
  const role = node.state === 'live' && node.role !== null ? `, ${printable(node.role)}` : ''
  return [
    span(`${glyphFor(sign, style)} `, tone),
    span(` ${node.id} `, 'reverse'),
    span(` ${node.state}${role}`, node.state === 'live' ? 'bold' : tone),
    span(`  ${filterLabel(filter)}`, 'dim'),
  ]
}

/** Shows every status value, also those for which the node table has no room. */
export function stateRows({ facts, hints = [], rssMb, cpuPercent }: NodeScene, columns: number): readonly StyledRow[] {
  const values: NodeScene['facts'] = [
    ...facts.filter(({ value }) => value !== ''),
    ...hints.map(([replica, count]) => ({ name: `hints for ${replica}:`, value: String(count) })),
    ...(rssMb === null ? [] : [{ name: 'memory', value: `${Math.round(rssMb)} MB` }]),
    ...(cpuPercent === null ? [] : [{ name: 'CPU', value: `${Math.round(cpuPercent)} %` }]),
  ]
  const rows: Span[][] = []
  for (const { name, value, warn } of values) {
    const spans = [span(`${INDENT}${printable(name)} `, 'dim'), span(printable(value), warn === true ? 'warn' : 'plain')]
    const last = rows.at(-1)
    if (last === undefined || rowWidth([...last, ...spans]) > columns) rows.push(spans)
    else last.push(...spans)
  }
  return rows
}

export function faultsOf(
  node: NodeScene,
  details: NodeDetails | null,
  { impairedLinks }: Pick<Scene, 'impairedLinks'>,
  style: Style,
): string[] {
  const links = impairedLinks.filter(({ from, to }) => from === node.id || to === node.id)
  const lie = details?.lie ?? null
  return [
    node.state === 'live' || node.state === 'starting' ? '' : node.state,
    localFaultText(node),
    lie === null ? '' : `lies: ${lie}`,
    ...summariseLinkFaults(links, style).map((line) => `${linkFaultEnds(line)}: ${line.words}`),
  ].filter((text) => text !== '')
}

export function faultRows(faults: readonly string[], columns: number, style: Style): readonly StyledRow[] {
  if (faults.length === 0) return [sectionTitle('faults', 'none')]
  const rowsOf = (fault: string): StyledRow[] =>
    wrapWords(printable(fault), Math.max(8, columns - INDENT.length - 2)).map((line, at) => [
      span(`${INDENT}${at === 0 ? glyphFor('fault', style) : ' '} ${line}`, 'warn'),
    ])
  return [sectionTitle('faults', 'undo: recover'), ...faults.flatMap(rowsOf)]
}

interface DataLayout {
  readonly matches: RowFilter | null
  /** The rows between two sections. */
  readonly gap: readonly StyledRow[]
  readonly columns: number
}

export function dataRows(
  node: NodeScene,
  details: NodeDetails | null,
  scene: Pick<Scene, 'copies'>,
  { matches, gap, columns }: DataLayout,
): readonly StyledRow[] {
  const sections = details?.sections ?? sampledSections(node, scene)
  const isEmpty = node.state !== 'live' || sections.length === 0
  const notice = isEmpty
    ? [[sectionTitle('data', node.state === 'live' ? 'none yet' : `not readable while ${node.id} is ${node.state}`)]]
    : []
  const blocks = sections.map(({ name, command, heading, lines }): readonly StyledRow[] => [
    sectionTitle(SECTION_TITLES[name], command),
    ...(heading === null ? [] : [[span(`${INDENT}${printable(heading)}`, 'dim')]]),
    ...lines
      .filter((line) => matches?.([], line) !== false)
      // Wrapping would tear the columns of a table apart.
      .flatMap((line) => (heading === null ? wrapToRows([line], columns - INDENT.length) : [[span(printable(line))]]))
      .map((row) => [span(INDENT), ...row]),
  ])
  return [...notice, ...blocks].flatMap((block, at) => (at === 0 ? block : [...gap, ...block]))
}

/** Returns the data that the scene has without a query: the node's copy of the last key used, and the end of its log. */
function sampledSections({ id, state, strip }: NodeScene, { copies }: Pick<Scene, 'copies'>): readonly DataSection[] {
  if (state !== 'live') return []
  const held = copies?.held.find(([holder]) => holder === id)
  const keys = copies === null || held === undefined ? [] : [`${copies.key}  ${held[1] ?? 'none'}`]
  const entries = strip?.labels?.toReversed().map((label, back) => `${strip.last - back}  ${label}`) ?? []
  const sections: readonly DataSection[] = [
    { name: 'keys', command: `peek KEY ${id}`, heading: null, lines: keys },
    { name: 'log', command: `log ${id}`, heading: null, lines: entries },
  ]
  return sections.filter(({ lines }) => lines.length > 0)
}
