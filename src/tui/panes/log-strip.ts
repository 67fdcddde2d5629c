/** Draws a node's log with one cell per entry. All rows align by log index, so that lag and divergence are visible at a glance. */
import { isRecentOverwrite } from '../../events/scene/overwritten-log-entries.ts'
import type { NodeScene } from '../../events/scene/scene.ts'
import type { LogStrip, RingLayout } from '../../protocol/display-types.ts'
import { plural } from '../../util/plural.ts'
import { BLANK_CELL, joinCells, type ScreenCell } from '../draw/cell-rows.ts'
import { levelGlyph } from '../draw/sparkline.ts'
import { glyphFor, hue, hueBadge, nodeHue } from '../style/glyphs.ts'
import { type Style, type StyledRow, span } from '../style/styled-text.ts'

export interface StripWindow {
  readonly first: number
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
  const first = Math.max(1, longest?.from ?? 1, last - cells + 1)
  return { first, cells: Math.min(cells, last - first + 1) }
}

/**
 * Draws a node's log: committed entries are solid, uncommitted ones hollow, and recently overwritten ones a cross. Each term's number is
 * written over its first entries, if it fits. The digits keep the colour of their entries, so that adjacent terms 3, 6 and 9 do not read as
 * 369.
 */
export function logStripRow(node: NodeScene, window: StripWindow | undefined, nowNs: number, style: Style): StyledRow {
  const { strip } = node
  if (strip === null || window === undefined) return []
  const entries = entriesIn(strip, window)
  const cells: ScreenCell[] = []
  for (let index = window.first; index < window.first + window.cells; index++) {
    cells.push(
      wasJustOverwritten(node, index, nowNs)
        ? { sign: glyphFor('lost', style), tone: 'bad' }
        : cellOf(strip, entries.get(index), index, style),
    )
  }
  const isBeforeWindow = cells.length > 0 && cells.every((cell) => cell === BLANK_CELL)
  return isBeforeWindow ? lagRow(strip, window) : joinCells(cells)
}

/** Says how many entries a log lacks, in place of a picture that would be empty. */
function lagRow({ last }: LogStrip, { first, cells }: StripWindow): StyledRow {
  const missing = first + cells - 1 - last
  const long = `${plural(missing, 'entry', 'entries')} behind`
  return [span(long.length <= cells ? long : `${missing} behind`, 'warn')]
}

function wasJustOverwritten({ overwritten }: NodeScene, index: number, nowNs: number): boolean {
  return overwritten !== null && isRecentOverwrite(overwritten, nowNs) && index >= overwritten.from && index <= overwritten.to
}

interface StripEntry {
  readonly term: number
  readonly digit: string | undefined
}

function cellOf({ last, commit }: LogStrip, entry: StripEntry | undefined, index: number, style: Style): ScreenCell {
  if (index > last) return BLANK_CELL
  // Nodes report only the end of their log. This entry is older, so its term is unknown and it is drawn as a dot.
  if (entry === undefined) return { sign: glyphFor('dot', style), tone: 'dim' }
  const isCommitted = index <= commit
  if (entry.digit === undefined) return { sign: glyphFor(isCommitted ? 'solid' : 'hollow', style), tone: hue(entry.term) }
  return { sign: entry.digit, tone: isCommitted ? hueBadge(entry.term) : hue(entry.term) }
}

function entriesIn({ from, runs }: LogStrip, window: StripWindow): ReadonlyMap<number, StripEntry> {
  const entries = new Map<number, StripEntry>()
  let index = from
  for (const [term, count] of runs) {
    const begin = Math.max(index, window.first)
    const end = Math.min(index + count, window.first + window.cells)
    const number = String(term)
    for (let at = begin; at < end; at++) entries.set(at, { term, digit: number.length <= end - begin ? number[at - begin] : undefined })
    index += count
  }
  return entries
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
