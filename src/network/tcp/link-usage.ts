/** Measures how callers use a server: their open connections, and when anything last passed between them. */
import { findAbandoned, type RelayedConnection } from './relayed-connection.ts'
import type { SegmentType } from './segment-trace.ts'
import type { StreamLink } from './stream-link.ts'

/** Times are nanoseconds since the run began, or 0 for never. */
export interface LinkUsage {
  /** The connections that a caller still holds. */
  readonly open: number
  readonly connectedNs: number
  readonly sentNs: number
  readonly answeredNs: number
}

export async function measureUsage(
  forward: readonly StreamLink[],
  backward: readonly StreamLink[],
  connections: Iterable<RelayedConnection>,
): Promise<LinkUsage> {
  const lastNs = (links: readonly StreamLink[], type: SegmentType): number =>
    1e6 * Math.max(0, ...links.map(({ lastPassedMs }) => lastPassedMs[type]))
  const times = { connectedNs: lastNs(forward, 'connect'), sentNs: lastNs(forward, 'data'), answeredNs: lastNs(backward, 'data') }
  const relayed = [...connections].filter(({ route }) => forward.includes(route.forward))
  return { ...times, open: relayed.length - (await findAbandoned(relayed)).length }
}
