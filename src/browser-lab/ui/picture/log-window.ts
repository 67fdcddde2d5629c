/** Chooses the part of the replicated logs that the grid shows. */
import type { NodeScene } from '../../../events/scene/scene.ts'
import type { LogStrip } from '../../../protocol/display-types.ts'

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
