/** Draws a node's log with one cell per entry. All rows align by log index, so that lag and divergence are visible at a glance. */
import { isRecentOverwrite } from '../../events/scene/overwritten-log-entries.ts'
import type { NodeScene } from '../../events/scene/scene.ts'
import type { LogStrip, RingLayout } from '../../protocol/display-types.ts'
import { plural } from '../../util/plural.ts'
import { BLANK_CELL, joinCells, type ScreenCell } from '../draw/cell-rows.ts'
import { levelGlyph } from '../draw/sparkline.ts'
import { glyphFor, hue, nodeHue } from '../style/glyphs.ts'
import { type Style, type StyledRow, span } from '../style/styled-text.ts'

export interface StripWindow {
  readonly first: number
  readonly last: number
  /** The width of the term number before an entry, by index. Every log has a number where any of them begins a term, so they stay aligned. */
  readonly labels: ReadonlyMap<number, number>
  /** The width of the picture's column. */
  readonly cells: number
}

/** Returns the range of indexes to show for each log, by log name. All replicas of a log use the same range. */
export function stripWindows(nodes: readonly NodeScene[], cells: number): ReadonlyMap<string, StripWindow> {
  const names = new Set(nodes.map(logNameOf))
  return new Map(
    [...names].map((name) => [
      name,
      stripWindow(
        nodes.filter((node) => logNameOf(node) === name),
        cells,
      ),
    ]),
  )
}

export function logNameOf({ strip }: NodeScene): string {
  return strip?.name ?? ''
}

/** Returns the log index range to show: the newest reported entries of the longest log that fit in `cells`. */
export function stripWindow(nodes: readonly NodeScene[], cells: number): StripWindow {
  const longest = nodes.reduce<LogStrip | null>(
    (best, { strip }) => (strip !== null && strip.last > (best?.last ?? -1) ? strip : best),
    null,
  )
  const last = Math.max(longest?.last ?? 0, ...nodes.map(({ overwritten }) => overwritten?.to ?? 0))
  const oldest = Math.max(1, longest?.from ?? 1, last - cells + 1)
  const logs = nodes.flatMap(({ strip }) => (strip === null ? [] : [termsIn(strip, oldest - 1)]))
  const labelWidth = (index: number): number => Math.max(0, ...logs.map((terms) => String(terms.get(index) ?? '').length))
  const beginsTerm = (index: number): boolean => logs.some((terms) => terms.has(index) && terms.get(index) !== terms.get(index - 1))
  const labels = new Map<number, number>()
  let first = last + 1
  // `used` leaves out the number of the first entry, which always has one.
  let used = 0
  for (let index = last; index >= oldest; index--) {
    const label = first <= last && beginsTerm(first) ? labelWidth(first) : 0
    if (used + label + 1 + labelWidth(index) > cells) break
    if (label > 0) labels.set(first, label)
    used += label + 1
    first = index
  }
  return { first, last, labels: labels.set(first, labelWidth(first)), cells }
}

/**
 * Draws a node's log: committed entries are solid, uncommitted ones hollow, and recently overwritten ones a cross. A term's number stands
 * before its first entry, as in the view of the logs: `1■■■2■□`.
 */
export function logStripRow(node: NodeScene, window: StripWindow | undefined, nowNs: number, style: Style): StyledRow {
  const { strip } = node
  if (strip === null || window === undefined) return []
  const terms = termsIn(strip, window.first)
  const cells: ScreenCell[] = []
  for (let index = window.first; index <= window.last; index++) {
    const term = terms.get(index)
    const entry: ScreenCell = wasJustOverwritten(node, index, nowNs)
      ? { sign: glyphFor('lost', style), tone: 'bad' }
      : cellOf(strip, term, index, style)
    cells.push(...labelCells(term, window.labels.get(index) ?? 0), entry)
  }
  const isBeforeWindow = cells.length > 0 && cells.every((cell) => cell === BLANK_CELL)
  return isBeforeWindow ? lagRow(strip, window) : joinCells(cells)
}

function labelCells(term: number | undefined, width: number): readonly ScreenCell[] {
  if (term === undefined || width === 0) return Array.from({ length: width }, () => BLANK_CELL)
  return [...String(term).padStart(width)].map((sign) => ({ sign, tone: hue(term) }))
}

/** Says how many entries a log lacks, in place of a picture that would be empty. */
function lagRow(strip: LogStrip, { last, cells }: StripWindow): StyledRow {
  const missing = last - strip.last
  const long = `${plural(missing, 'entry', 'entries')} behind`
  return [span(long.length <= cells ? long : `${missing} behind`, 'warn')]
}

function wasJustOverwritten({ overwritten }: NodeScene, index: number, nowNs: number): boolean {
  return overwritten !== null && isRecentOverwrite(overwritten, nowNs) && index >= overwritten.from && index <= overwritten.to
}

function cellOf({ last, commit }: LogStrip, term: number | undefined, index: number, style: Style): ScreenCell {
  if (index > last) return BLANK_CELL
  // Nodes report only the end of their log. This entry is older, so its term is unknown and it is drawn as a dot.
  if (term === undefined) return { sign: glyphFor('dot', style), tone: 'dim' }
  return { sign: glyphFor(index <= commit ? 'solid' : 'hollow', style), tone: hue(term) }
}

/** Returns the term of each reported entry from the index `first` on. */
function termsIn({ from, runs }: LogStrip, first: number): ReadonlyMap<number, number> {
  const terms = new Map<number, number>()
  let index = from
  for (const [term, count] of runs) {
    for (let at = Math.max(index, first); at < index + count; at++) terms.set(at, term)
    index += count
  }
  return terms
}

/**
 * Draws the key ranges for which this node is the first replica. A cell that covers other nodes' ranges too is partly filled.
 */
export function ringShareRow(node: NodeScene, ring: RingLayout, cells: number, style: Style): StyledRow {
  const nodeIndex = ring.nodes.indexOf(node.id)
  const count = ring.owners.length
  if (nodeIndex < 0 || count === 0) return []
  const width = Math.min(cells, count)
  const tone = nodeHue(node.id)
  return joinCells(
    Array.from({ length: width }, (_, cell) => {
      const from = Math.floor((cell * count) / width)
      const to = Math.max(from + 1, Math.floor(((cell + 1) * count) / width))
      const owned = ring.owners.slice(from, to).filter((owner) => owner === nodeIndex).length
      return owned > 0 ? { sign: levelGlyph(owned / (to - from), style), tone } : { sign: glyphFor('dot', style), tone: 'dim' }
    }),
  )
}
