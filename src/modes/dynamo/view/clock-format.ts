/** Writes clocks in the notation of the Dynamo paper. */
import { byActor } from '../versions/causal-context.ts'
import type { CausalContext, Dot, VectorClock } from '../versions/version-types.ts'

export function formatDot({ actor, n }: Dot): string {
  return `(${actor},${n})`
}

/** Returns a text such as `[(n1,2),(n2,1)]`. */
export function formatClock(clock: VectorClock): string {
  const entries = Object.entries(clock).sort(([a], [b]) => byActor(a, b))
  return `[${entries.map(([actor, n]) => formatDot({ actor, n })).join(',')}]`
}

/** The single writes that lie beyond the clock follow it: `[(n1,2)]+(n1,4)`. */
export function formatContext({ clock, dots }: CausalContext): string {
  return [formatClock(clock), ...dots.map(formatDot)].join('+')
}
