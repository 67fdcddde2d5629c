/** Per-node FIFO locks that serialize process commands on the same node. Commands on different nodes run concurrently. */
import type { EndpointId } from '../../protocol/machine.ts'

export class NodeLocks {
  readonly #last = new Map<EndpointId, Promise<unknown>>()

  /** Runs `work` after all earlier work on any of these nodes has settled. */
  runExclusive<T>(ids: readonly EndpointId[], work: () => Promise<T>): Promise<T> {
    const predecessors = ids.map((id) => this.#last.get(id))
    const result = Promise.allSettled(predecessors).then(work)
    const ended = result.catch(() => undefined)
    for (const id of ids) this.#last.set(id, ended)
    return result
  }
}
