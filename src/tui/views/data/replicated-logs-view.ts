/** Shows the replicated logs aligned by index, one row per node, and marks where they diverge. */

import type { NodeScene } from '../../../events/scene/scene.ts'
import type { LogStrip } from '../../../protocol/display-types.ts'
import { plural } from '../../../util/plural.ts'
import { BLANK_CELL, fitColumn, joinCells, type ScreenCell } from '../../draw/cell-rows.ts'
import { glyphFor, hue } from '../../style/glyphs.ts'
import { type Span, type Style, type StyledRow, span, type Tone } from '../../style/styled-text.ts'
import { type Sheet, type SheetRequest, sheetTitle } from '../scrollable-view-layout.ts'

const GLYPHS = {
  unicode: { missing: '·', differs: '≠', tick: '┬', sure: '✓' },
  ascii: { missing: '.', differs: '!', tick: '+', sure: '+' },
} as const

const FACT_COLUMNS = 100
const FACTS = ['last', 'commit', 'applied', 'lag']

export function logSheet({ scene, state, area, style }: SheetRequest): Sheet {
  const nodes = scene.nodes.filter(({ strip }) => strip !== null)
  const name = scene.nodes.reduce((max, { id }) => Math.max(max, id.length), 4) + 1
  const role = area.columns >= 60 ? scene.nodes.reduce((max, node) => Math.max(max, roleOrState(node).length), 6) + 1 : 0
  const facts = area.columns >= FACT_COLUMNS ? FACTS.map((fact) => factCells(scene.nodes, fact)) : []
  const right = facts.reduce((sum, cells) => sum + cells + 2, 0)
  const divergent = divergentIndexes(nodes)
  const range = visibleRange(nodes, Math.max(4, area.columns - name - role - right))
  const margin = ' '.repeat(name + role)
  const factHeads = facts.map((cells, i) => span(`  ${fitColumn(FACTS[i] ?? '', cells, 'right')}`, 'dim'))
  const ruler: StyledRow = [span(margin), ...rulerSpans(range, style), ...factHeads]
  const body = scene.nodes.map((node): StyledRow => {
    const tone: Tone = node.id === state.node ? 'reverse' : node.weight === 'lead' ? 'bold' : node.state === 'dead' ? 'bad' : 'plain'
    const nameCell = [span(fitColumn(node.id, name - 1), tone), span(' ')]
    const roleCell = role === 0 ? [] : [span(fitColumn(roleOrState(node), role), node.state === 'live' ? 'dim' : 'warn')]
    const values = facts.map((cells, i) => factSpan(node, FACTS[i] ?? '', cells))
    const cells = logCells(node, range, divergent, style)
    const lag = cells.every((cell) => cell === BLANK_CELL) ? lagText(node, nodes) : null
    const log = lag === null ? joinCells(cells) : [span(fitColumn(lag, cells.length), 'warn')]
    return [...nameCell, ...roleCell, ...log, ...values]
  })
  const marks: StyledRow = [span(margin), ...joinCells(divergenceCells(divergent, range, style))]
  const words = [
    'entries by index',
    `the number is the ${scene.leaderLabels.term}`,
    `${glyphFor('solid', style)} committed ${glyphFor('hollow', style)} not yet`,
  ]
  return {
    head: [sheetTitle('log', words, style), ruler],
    body,
    foot: [...(divergent.size > 0 ? [marks] : []), ...divergenceSummary(nodes, divergent, scene.leaderLabels.term, style)],
  }
}

/** Says how many entries a log lacks, in place of a row that would be empty. Returns null if it lacks none. */
function lagText({ strip }: NodeScene, nodes: readonly NodeScene[]): string | null {
  if (strip === null) return null
  const missing = Math.max(...nodes.map((node) => node.strip?.last ?? 0)) - strip.last
  if (missing === 0) return null
  return `${plural(missing, 'entry', 'entries')} behind: its log ${strip.last === 0 ? 'is empty' : `ends at ${strip.last}`}`
}

function roleOrState({ state, role }: NodeScene): string {
  return state === 'live' ? (role ?? '') : state
}

/** The visible range of log indexes. `cell` is the width of one entry in terminal columns; the entry's glyph is in the rightmost one. */
interface IndexRange {
  readonly first: number
  readonly last: number
  readonly cell: number
}

function visibleRange(nodes: readonly NodeScene[], cells: number): IndexRange {
  let last = 0
  let oldest = Number.POSITIVE_INFINITY
  let term = 1
  for (const { strip } of nodes) {
    if (strip === null) continue
    last = Math.max(last, strip.last)
    oldest = Math.min(oldest, strip.from)
    for (const [runTerm] of strip.runs) term = Math.max(term, runTerm)
  }
  const cell = Math.max(2, String(term).length + 1)
  const shown = Math.max(1, Math.floor(cells / cell))
  // Nodes report only the tail of their logs, so do not show earlier indexes.
  const first = Math.max(1, last - shown + 1, Number.isFinite(oldest) ? oldest : 1)
  return { first, last: first + shown - 1, cell }
}

/** Renders a ruler above the logs, with an index number every few entries, directly above that entry's glyph. */
function rulerSpans({ first, last, cell }: IndexRange, style: Style): readonly Span[] {
  const text = Array.from({ length: (last - first + 1) * cell }, () => ' ')
  const step = [5, 10, 20, 50, 100].find((every) => every * cell >= String(last).length + 3) ?? 100
  for (let index = Math.ceil(first / step) * step; index <= last; index += step) {
    const at = (index - first + 1) * cell - 1
    const word = `${index}${(style.ascii ? GLYPHS.ascii : GLYPHS.unicode).tick}`
    const start = at - word.length + 1
    if (start < 0) continue
    for (const [i, char] of [...word].entries()) text[start + i] = char
  }
  return [span(text.join(''), 'dim')]
}

function logCells(
  { strip, overwritten }: NodeScene,
  { first, last, cell }: IndexRange,
  divergent: ReadonlySet<number>,
  style: Style,
): ScreenCell[] {
  const glyphs = style.ascii ? GLYPHS.ascii : GLYPHS.unicode
  const cells: ScreenCell[] = Array.from({ length: (last - first + 1) * cell }, () => BLANK_CELL)
  if (strip === null) return cells
  let previousTerm: number | null = null
  for (let index = first; index <= last; index++) {
    const term = termAt(strip, index)
    const at = (index - first + 1) * cell - 1
    const isOverwritten = overwritten !== null && index >= overwritten.from && index <= overwritten.to
    if (term === null) {
      if (isOverwritten || (index > 0 && index < strip.from)) cells[at] = { sign: glyphs.missing, tone: isOverwritten ? 'reverse' : 'dim' }
      continue
    }
    const tone: Tone = isOverwritten ? 'reverse' : hue(term)
    cells[at] = { sign: glyphFor(index <= strip.commit ? 'solid' : 'hollow', style), tone }
    const digits = String(term)
    // Print the term number at a term's first entry and wherever logs diverge, so that differences are visible without colour.
    if (term !== previousTerm || divergent.has(index))
      for (const [i, char] of [...digits].entries()) cells[at - digits.length + i] = { sign: char, tone }
    previousTerm = term
  }
  return cells
}

function termAt({ from, runs, last }: LogStrip, index: number): number | null {
  if (index < from || index > last) return null
  let at = from
  for (const [term, count] of runs) {
    at += count
    if (index < at) return term
  }
  return null
}

function divergentIndexes(nodes: readonly NodeScene[]): ReadonlySet<number> {
  const divergent = new Set<number>()
  const terms = new Map<number, number>()
  for (const { strip } of nodes) {
    if (strip === null) continue
    let index = strip.from
    for (const [term, count] of strip.runs) {
      for (const end = index + count; index < end; index++) {
        const firstTerm = terms.get(index)
        if (firstTerm === undefined) terms.set(index, term)
        else if (firstTerm !== term) divergent.add(index)
      }
    }
  }
  return divergent
}

function divergenceCells(divergent: ReadonlySet<number>, { first, last, cell }: IndexRange, style: Style): ScreenCell[] {
  const cells: ScreenCell[] = Array.from({ length: (last - first + 1) * cell }, () => BLANK_CELL)
  const differs = (style.ascii ? GLYPHS.ascii : GLYPHS.unicode).differs
  for (const index of divergent) if (index >= first && index <= last) cells[(index - first + 1) * cell - 1] = { sign: differs, tone: 'bad' }
  return cells
}

/** Describes the first divergence, as in `the logs differ from index 14: n1 n2 have term 3, n3 has term 5`. */
function divergenceSummary(
  nodes: readonly NodeScene[],
  divergent: ReadonlySet<number>,
  termLabel: string,
  style: Style,
): readonly StyledRow[] {
  if (nodes.length < 2) return []
  if (divergent.size === 0)
    return [[span(`${(style.ascii ? GLYPHS.ascii : GLYPHS.unicode).sure} the logs agree wherever they overlap`, 'good')]]
  const index = Math.min(...divergent)
  const holders = new Map<number, string[]>()
  for (const { id, strip } of nodes) {
    const term = strip === null ? null : termAt(strip, index)
    if (term !== null) holders.set(term, [...(holders.get(term) ?? []), id])
  }
  const sides = [...holders]
    .sort(([a], [b]) => a - b)
    .map(([term, ids]) => `${ids.join(' ')} ${ids.length === 1 ? 'has' : 'have'} ${termLabel} ${term}`)
  return [
    [span(`${(style.ascii ? GLYPHS.ascii : GLYPHS.unicode).differs} the logs differ from index ${index}: ${sides.join(', ')}`, 'bad')],
  ]
}

function factCells(nodes: readonly NodeScene[], name: string): number {
  return nodes.reduce((max, node) => Math.max(max, factOf(node, name).length), name.length)
}

function factOf({ facts }: NodeScene, name: string): string {
  return facts.find((fact) => fact.name === name)?.value ?? ''
}

function factSpan(node: NodeScene, name: string, cells: number): Span {
  const warn = node.facts.find((fact) => fact.name === name)?.warn === true
  return span(`  ${fitColumn(factOf(node, name), cells, 'right')}`, warn ? 'warn' : 'plain')
}
