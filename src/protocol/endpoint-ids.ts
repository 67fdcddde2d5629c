/** Naming rules for endpoints: the first letter of an id tells a node from a client, a helper or the probe. */
import type { EndpointId } from './machine.ts'

export function nodeIds(count: number): EndpointId[] {
  return Array.from({ length: count }, (_, i) => `n${i + 1}`)
}

/** Natural order for display: n2 before n10, and helpers last. */
export function compareIds(a: EndpointId, b: EndpointId): number {
  return Number(isHelper(a)) - Number(isHelper(b)) || a.charCodeAt(0) - b.charCodeAt(0) || Number(a.slice(1)) - Number(b.slice(1))
}

export function isNode(id: EndpointId): boolean {
  return /^n[1-9]\d*$/.test(id)
}

/** Whether the id is that of a user's client (`c0 …`) or a load client (`l1 …`). */
export function isClient(id: EndpointId): boolean {
  return /^[cl]\d+$/.test(id)
}

/** Whether the id is that of a client of the prompt, a lab or the API, rather than a load client. */
export function isUserClient(id: EndpointId): boolean {
  return id.startsWith('c')
}

/** Helpers, such as a load balancer (`b0`) or a monitor (`v0`), use any letter that nodes, clients and the probe do not. */
export function isHelper(id: EndpointId): boolean {
  return /^[abd-kmoq-z]\d+$/.test(id)
}

/** The endpoint of the health probe, which network faults do not affect and histories do not record. */
export const PROBE: EndpointId = 'p0'
/** The key that the probe reads. Users cannot name it, since their keys may not contain control characters. */
export const PROBE_KEY = '\u0001probe'

/** Lists up to four ids, and abbreviates longer lists to fit a short status message. */
export function abbreviateIds(ids: readonly EndpointId[]): string {
  return ids.length <= 4 ? ids.join(' ') : `${ids.slice(0, 2).join(' ')} and ${ids.length - 2} more`
}
