/** Chooses the processes of a space-time diagram and their order. */
import { compareIds, isClient, isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { RunEvent } from './run-event.ts'

/** In a larger cluster, a node that does nothing gets no column. */
const MAX_IDLE_NODES = 5
/** Before the first event, each node of a cluster up to this size gets a column, since the diagram would otherwise be blank. */
const MAX_NODES_AT_START = 9

/** The sides of the first network fault stand apart, with their clients at the edges. Without a fault, all clients stand on the left. */
export function columnsOf(events: readonly RunEvent[], cluster: readonly EndpointId[]): readonly EndpointId[] {
  const sends = events.filter((event) => event.kind === 'send')
  const nodes = cluster.filter(isNode)
  const active = [...events.flatMap((event) => ('process' in event ? event.process : [])), ...sends.map(({ to }) => to)]
  const idle = nodes.length > (active.length === 0 ? MAX_NODES_AT_START : MAX_IDLE_NODES) ? [] : nodes
  const ids = [...new Set([...active, ...idle])].sort(compareIds)
  const allSides = events.map((event) => ('sides' in event ? (event.sides ?? []) : []))
  const [left = ids] = allSides.find((sides) => sides.filter((side) => side.some(isNode)).length > 1) ?? []
  const named = allSides.flat(2)
  const isLeft = (id: EndpointId): boolean =>
    left.includes(id) || (isClient(id) && !named.includes(id) && left.includes(sends.find(({ process }) => process === id)?.to ?? ''))
  const rankOf = (id: EndpointId): number => (isLeft(id) ? (isClient(id) ? 0 : 1) : isClient(id) ? 3 : 2)
  return ids.sort((a, b) => rankOf(a) - rankOf(b))
}
