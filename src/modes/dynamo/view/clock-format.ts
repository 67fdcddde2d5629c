/** Writes clocks in the notation of the Dynamo paper. */
import { decodeContext } from '../client/context-token.ts'
import { byActor, NO_EVENTS } from '../versions/causal-context.ts'
import type { Dot, VectorClock } from '../versions/version-types.ts'

export function formatDot({ actor, n }: Dot): string {
  return `(${actor},${n})`
}

/** Returns a text such as `[(n1,2),(n2,1)]`. */
export function formatClock(clock: VectorClock): string {
  const entries = Object.entries(clock).sort(([a], [b]) => byActor(a, b))
  return `[${entries.map(([actor, n]) => formatDot({ actor, n })).join(',')}]`
}

/** The single writes that lie beyond the clock follow it: `[(n1,2)]+(n1,4)`. Under last-writer-wins, a context is always empty. */
export function readableContext(key: string, token: string): string | null {
  const { clock, dots } = decodeContext(key, token)?.causality ?? NO_EVENTS
  const isEmpty = Object.keys(clock).length === 0 && dots.length === 0
  return isEmpty ? null : [formatClock(clock), ...dots.map(formatDot)].join('+')
}
