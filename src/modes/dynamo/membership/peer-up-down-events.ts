/** Batches the failure detector's up and down changes into one event for users. Programs read the individual events instead. */
import { compareIds } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeContext } from '../core/node-context.ts'

/** How long up/down changes are collected into one event, because a network partition is detected one peer at a time. */
const BATCH_WINDOW_US = 500_000

interface PeerChange {
  readonly type: 'peers-down' | 'peers-up'
  readonly why: string
}

export class PeerStatusReporter {
  readonly #ctx: NodeContext
  /** Each peer's up/down change that has not been reported yet, oldest first. */
  readonly #changes = new Map<EndpointId, PeerChange>()

  constructor(ctx: NodeContext) {
    this.#ctx = ctx
  }

  add(peer: EndpointId, change: PeerChange): void {
    // If a peer goes down and up again (or the reverse) within one batch, report neither change.
    if (this.#changes.delete(peer)) return
    this.#changes.set(peer, change)
    if (this.#changes.size === 1) this.#ctx.after('report-peers', BATCH_WINDOW_US, () => this.#flush())
  }

  #flush(): void {
    const lines = new Map<string, PeerChange & { readonly peers: EndpointId[] }>()
    for (const [peer, { type, why }] of this.#changes) {
      const line = lines.getOrInsertComputed(`${type} ${why}`, () => ({ type, why, peers: [] }))
      line.peers.push(peer)
    }
    this.#changes.clear()
    for (const { type, why, peers } of lines.values()) this.#ctx.emit(type, { peers: peers.sort(compareIds), why })
  }
}
