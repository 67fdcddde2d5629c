/** Naming rules for network endpoints: an id's first letter says whether it is a node, client, helper process or the health probe. */
import type { Settings } from './cluster-view.ts'
import type { EndpointId } from './machine.ts'

export function nodeIds(count: number): EndpointId[] {
  return Array.from({ length: count }, (_, i) => `n${i + 1}`)
}

/** Returns the ids of the nodes with which a cluster of this mode starts. */
export function initialNodeIds(
  { topology }: { readonly topology?: { nodeIds?(count: number, settings: Settings): readonly EndpointId[] } },
  count: number,
  settings: Settings,
): readonly EndpointId[] {
  return topology?.nodeIds?.(count, settings) ?? nodeIds(count)
}

/** Compares endpoint ids in display order: n2 before n10, then helper processes (such as controllers), and services last. */
export function compareIds(a: EndpointId, b: EndpointId): number {
  if (isService(a) || isService(b)) return Number(isService(a)) - Number(isService(b)) || Number(a > b) - Number(a < b)
  return Number(isHelper(a)) - Number(isHelper(b)) || a.charCodeAt(0) - b.charCodeAt(0) || Number(a.slice(1)) - Number(b.slice(1))
}

export function isNode(id: EndpointId): boolean {
  return /^n(?:0|[1-9]\d*)$/.test(id)
}

/** Whether the id belongs to a client: a user's (`c0`, `c1`, …) or a load generator's (`l1`, `l2`, …). */
export function isClient(id: EndpointId): boolean {
  return /^[cl]\d+$/.test(id)
}

/** Whether the id belongs to a client that the user controls (from the prompt, a lab file or the API), and not to the load generator. */
export function isUserClient(id: EndpointId): boolean {
  return id.startsWith('c')
}

/** The clients that share a load's endpoint have numbers this far apart. */
const LOAD_CLIENT_STEP = 100

/** Returns the id of a further client on a load's endpoint: l101 is the first on l1, and l201 the second. The index 0 is l1 itself. */
export function clientOnEndpoint(endpoint: EndpointId, index: number): EndpointId {
  return `l${Number(endpoint.slice(1)) + LOAD_CLIENT_STEP * index}`
}

/** Returns the endpoint whose links and zone the id has. That is the id itself, except for the further clients of a load. */
export function endpointOf(id: EndpointId): EndpointId {
  return id.length > 3 && /^l\d+$/.test(id) ? `l${Number(id.slice(1)) % LOAD_CLIENT_STEP}` : id
}

/** Whether the id belongs to a helper process, such as a load balancer (`b0`) or monitor (`v0`): not a node, client or health probe. */
export function isHelper(id: EndpointId): boolean {
  return /^[abd-kmoq-z]\d+$/.test(id)
}

/** Whether the id belongs to a service, such as `lin-kv`: a network endpoint without a process. Only such ids contain a hyphen. */
export function isService(id: EndpointId): boolean {
  return id.includes('-')
}

/** The endpoint of the health probe, which network faults do not affect and histories do not record. */
export const PROBE: EndpointId = 'p0'
/** The key that the health probe reads. Users cannot name it, since their keys may not contain control characters. */
export const PROBE_KEY = '\u0001probe'

/** Formats a list of ids for a short status message. Up to four are listed in full; a longer list is abbreviated. */
export function abbreviateIds(ids: readonly EndpointId[]): string {
  return ids.length <= 4 ? ids.join(' ') : `${ids.slice(0, 2).join(' ')} and ${ids.length - 2} more`
}
