/** Finds the replies of the members that a node has recorded for a quorum. */
import type { EndpointId } from '../../protocol/machine.ts'
import type { ReachedQuorum } from '../../protocol/node-progress.ts'

/** A quorum of this age was reached in the node's current turn. */
const FRESH_MS = 1

export class QuorumReplies {
  /** By receiver and sender: the last message, if it is drawn and not counted yet. */
  readonly #latest = new Map<EndpointId, Map<EndpointId, number>>()

  /** `message` is undefined for one that is not drawn, such as a heartbeat. */
  onReceive(from: EndpointId, to: EndpointId, message: number | undefined): void {
    const own = this.#latest.get(to) ?? new Map<EndpointId, number>()
    this.#latest.set(to, own)
    if (message === undefined) own.delete(from)
    else own.set(from, message)
  }

  /** Call after each turn of a node. Returns the messages that it has just counted. */
  countedBy(node: EndpointId, readQuorums: () => readonly ReachedQuorum[]): number[] {
    const own = this.#latest.get(node)
    if (own === undefined || own.size === 0) return []
    const members = readQuorums().flatMap(({ ageMs, members }) => (ageMs < FRESH_MS ? members : []))
    const counted = members.flatMap((member) => own.get(member) ?? [])
    for (const member of members) own.delete(member)
    return counted
  }
}
