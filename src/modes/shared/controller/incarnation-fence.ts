/**
 * Keeps a controller replica from receiving messages that were sent to one of its earlier incarnations. After a re-bootstrap the replicas
 * use Raft's terms again from 1, so a delayed message from before it would pass for a current one.
 */
import type { EndpointId } from '../../../protocol/machine.ts'

/** The incarnation of a message's sender, and that of its receiver as far as the sender knows. */
export type Incarnations = readonly [sender: number, receiver: number]

export class IncarnationFence {
  #own = 1
  readonly #peers = new Map<EndpointId, number>()

  start(incarnation: number): void {
    this.#own = incarnation
  }

  stampFor(peer: EndpointId): Incarnations {
    return [this.#own, this.#peers.get(peer) ?? 1]
  }

  /** Notes the sender's incarnation. Returns false if the sender does not know this one yet, and must be told. */
  admits(peer: EndpointId, [sender, receiver]: Incarnations): boolean {
    this.#peers.set(peer, Math.max(sender, this.#peers.get(peer) ?? 1))
    return receiver === this.#own
  }
}

export function isIncarnations(value: unknown): value is Incarnations {
  return Array.isArray(value) && value.length === 2 && value.every(Number.isSafeInteger)
}
