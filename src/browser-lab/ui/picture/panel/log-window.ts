/** Chooses the part of the replicated logs that the grid shows. */
import type { NodeScene } from '../../../../events/scene/scene.ts'
import type { LogStrip } from '../../../../protocol/display-types.ts'

const MIN_COLUMNS = 4
const MAX_COLUMNS = 64

export interface LogCell {
  readonly index: number
  /** `earlier`: the node has or had the entry, but the scene does not say its term. */
  readonly state: 'committed' | 'uncommitted' | 'earlier' | 'empty'
  readonly term: number | null
  readonly isOverwritten: boolean
}

/**
 * Returns `count` consecutive indices, up to one past the end of the longest log. A long uncommitted tail, as a stale leader has, is cut
 * off instead, so that the place where the logs diverge stays in sight.
 */
export function windowOf(strips: readonly LogStrip[], count: number): readonly number[] {
  const longest = Math.max(0, ...strips.map(({ last }) => last))
  const committed = Math.max(0, ...strips.map(({ commit }) => commit))
  const first = Math.max(1, Math.min(longest + 1, committed + Math.ceil(count / 3)) + 1 - count)
  return Array.from({ length: count }, (_, at) => first + at)
}

/** Returns the longest window whose columns fit the width. */
export function fittingWindow(strips: readonly LogStrip[], width: number, widthOf: (index: number) => number): readonly number[] {
  let count = MIN_COLUMNS
  while (count < MAX_COLUMNS && windowOf(strips, count + 1).reduce((sum, index) => sum + widthOf(index), 0) <= width) count++
  return windowOf(strips, count)
}

/** Returns what an entry holds, or an empty text if the scene does not say. */
export function labelAt({ labels = [], last }: LogStrip, index: number): string {
  return labels[labels.length - 1 - (last - index)] ?? ''
}

export function cellOf(strip: LogStrip, overwritten: NodeScene['overwritten'], index: number): LogCell {
  const isOverwritten = overwritten !== null && overwritten.from <= index && index <= overwritten.to
  const term = termAt(strip, index)
  if (term === null) return { index, state: index > strip.last ? 'empty' : 'earlier', term, isOverwritten }
  return { index, state: index <= strip.commit ? 'committed' : 'uncommitted', term, isOverwritten }
}

function termAt({ from, runs }: LogStrip, index: number): number | null {
  let start = from
  for (const [term, count] of runs) {
    if (start <= index && index < start + count) return term
    start += count
  }
  return null
}
