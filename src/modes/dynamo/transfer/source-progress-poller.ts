/**
 * Polls the nodes that were themselves still receiving a partition when this node fetched it from them. One message asks about many
 * partitions, so that a long wait, such as for a node that is down, does not cost a sync session per partition again and again.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import { readCount, readList } from '../../../util/schema.ts'
import { MAX_ROOTS_PER_REQUEST } from '../anti-entropy/sync-server.ts'
import type { NodeContext } from '../core/node-context.ts'

/** Minimum time between two polls of one node, and the timeout of a poll. */
const POLL_INTERVAL_US = 1_000_000

/** Receives the largest read quorum size (R) for which the source's copy of the partition now counts. */
type ProgressListener = (partition: string, source: EndpointId, maxR: number) => void

export class SourceProgressPoller {
  readonly #ctx: NodeContext
  readonly #onProgress: ProgressListener
  readonly #notBeforeUs = new Map<EndpointId, number>()

  constructor(ctx: NodeContext, onProgress: ProgressListener) {
    this.#ctx = ctx
    this.#onProgress = onProgress
  }

  /** Asks the source about these partitions, unless it was asked within the last interval. */
  poll(source: EndpointId, partitions: readonly string[]): void {
    const { nowUs } = this.#ctx
    if (nowUs < (this.#notBeforeUs.get(source) ?? 0)) return
    this.#notBeforeUs.set(source, nowUs + POLL_INTERVAL_US)
    for (let i = 0; i < partitions.length; i += MAX_ROOTS_PER_REQUEST) this.#ask(source, partitions.slice(i, i + MAX_ROOTS_PER_REQUEST))
  }

  #ask(source: EndpointId, partitions: readonly string[]): void {
    const { membership } = this.#ctx
    const map = membership.ring.digest
    this.#ctx.call(source, { type: 'sync-progress', map, partitions }, POLL_INTERVAL_US, (reply) => {
      if (membership.ring.digest !== map) return
      if (reply?.why === 'map') membership.reconcileWith(source)
      const counts = readList(reply?.counts, readCount, partitions.length)
      if (counts === undefined) return
      for (const [i, partition] of partitions.entries()) this.#onProgress(partition, source, counts[i] ?? 0)
    })
  }
}
