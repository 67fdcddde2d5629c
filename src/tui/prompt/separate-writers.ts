/** Finds two sides of a network partition that both accept writes, from the displayed state. */
import type { Scene } from '../../events/scene/scene.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'

type EndpointPair = readonly [EndpointId, EndpointId]

/**
 * Returns a node for each client, such that both nodes reach the write quorum of every key and no node hears from both. Returns null if
 * there are none. A node or link with any fault does not count, since a suggested command must not fail.
 */
export function findSeparateWriters({ ring, nodes, impairedLinks }: Scene, clients: EndpointPair): EndpointPair | null {
  const needed = ring?.writeSideSize
  // With a load balancer, a client does not choose its side.
  if (needed === undefined || impairedLinks.length === 0 || nodes.some(({ id }) => !isNode(id))) return null
  const isCutByLink = new Map(impairedLinks.map(({ from, to, cut }) => [`${from}>${to}`, cut]))
  const isClean = (a: EndpointId, b: EndpointId): boolean => !isCutByLink.has(`${a}>${b}`) && !isCutByLink.has(`${b}>${a}`)
  const isCut = (a: EndpointId, b: EndpointId): boolean => isCutByLink.get(`${a}>${b}`) === true && isCutByLink.get(`${b}>${a}`) === true
  const members = nodes.filter(({ id, state, disk }) => state === 'live' && disk === null && ring?.nodes.includes(id)).map(({ id }) => id)
  const writers = members.filter((id) => members.filter((other) => isClean(id, other)).length >= needed)
  for (const first of writers.filter((id) => isClean(clients[0], id))) {
    const isApart = (second: EndpointId): boolean => isCut(first, second) && members.every((id) => isCut(id, first) || isCut(id, second))
    const second = writers.find((id) => isClean(clients[1], id) && isApart(id))
    if (second !== undefined) return [first, second]
  }
  return null
}
