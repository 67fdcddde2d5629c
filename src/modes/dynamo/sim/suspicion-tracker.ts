/**
 * Tracks each node's unanswered requests and the peers that it suspects of being down, to check that hints are stored only for suspected
 * peers.
 */
import type { EndpointId, MachineEvent, StepInput } from '../../../protocol/machine.ts'
import { MS, SECOND } from '../../../protocol/time.ts'

/** The longest time that a write sent as a hint may take to reach the fallback node. */
const MAX_HINT_DELAY_US = 20 * SECOND
/** The shortest request timeout that any node uses: no node gives up on a request sooner. */
const MIN_TIMEOUT_US = 40 * MS

interface PendingRequest {
  readonly atUs: number
  /** The key if the request is a read, otherwise null. */
  readonly key: string | null
}

/** The peers that one node suspects of being down, and its unanswered requests. Times are on that node's clock. */
class NodeSuspicions {
  nowUs = 0
  readonly down = new Set<EndpointId>()
  /** When each peer was last suspected: it was marked down, it replied late, or it still owed a reply at a crash. */
  readonly lastSuspectedUs = new Map<EndpointId, number>()
  /** Unanswered requests by peer and id, oldest first. */
  readonly pending = new Map<EndpointId, Map<string, PendingRequest>>()

  /** Records a peer's reply. If it is late, the peer counts as suspected: the node may already have switched to a fallback node. */
  recordReply(peer: EndpointId, re: string): void {
    const request = this.pending.get(peer)?.get(re)
    if (request === undefined) return
    if (this.nowUs - request.atUs > MIN_TIMEOUT_US) this.lastSuspectedUs.set(peer, this.nowUs)
    this.pending.get(peer)?.delete(re)
  }

  suspects(peer: EndpointId): boolean {
    if (this.down.has(peer) || this.nowUs - (this.lastSuspectedUs.get(peer) ?? Number.NEGATIVE_INFINITY) < MAX_HINT_DELAY_US) return true
    const [oldest] = this.pending.get(peer)?.values() ?? []
    return oldest !== undefined && this.nowUs - oldest.atUs > MIN_TIMEOUT_US
  }
}

export class SuspicionTracker {
  readonly #views = new Map<EndpointId, NodeSuspicions>()

  stepped(node: EndpointId, { nowUs, inputs }: StepInput, events: readonly MachineEvent[]): void {
    const view = this.#viewOf(node)
    view.nowUs = nowUs
    for (const input of inputs) {
      if (input.kind !== 'message') continue
      const { re } = input.message as { readonly re?: unknown }
      if (typeof re === 'string') view.recordReply(input.from, re)
    }
    for (const { type, peer } of events) {
      if (typeof peer !== 'string') continue
      if (type === 'peer-down') view.down.add(peer)
      if (type === 'peer-up' && view.down.delete(peer)) view.lastSuspectedUs.set(peer, nowUs)
    }
  }

  crashed(node: EndpointId): void {
    const view = this.#viewOf(node)
    for (const peer of [...view.down, ...view.pending.keys()]) if (view.suspects(peer)) view.lastSuspectedUs.set(peer, view.nowUs)
    view.down.clear()
    view.pending.clear()
  }

  isSuspected(replica: EndpointId): boolean {
    for (const view of this.#views.values()) if (view.suspects(replica)) return true
    return false
  }

  recordRequest(from: EndpointId, to: EndpointId, id: string, key: string | null): void {
    const view = this.#viewOf(from)
    const ofPeer = view.pending.getOrInsertComputed(to, () => new Map())
    ofPeer.set(id, { atUs: view.nowUs, key })
    if (ofPeer.size === 1) return
    const oldest = ofPeer.entries().next().value
    if (oldest !== undefined && view.nowUs - oldest[1].atUs > MAX_HINT_DELAY_US) ofPeer.delete(oldest[0])
  }

  /** Returns the key of the read request that `from` is replying to, or null if it was not a read. */
  readKeyOf(requester: EndpointId, from: EndpointId, re: string): string | null {
    return this.#viewOf(requester).pending.get(from)?.get(re)?.key ?? null
  }

  #viewOf(node: EndpointId): NodeSuspicions {
    return this.#views.getOrInsertComputed(node, () => new NodeSuspicions())
  }
}
