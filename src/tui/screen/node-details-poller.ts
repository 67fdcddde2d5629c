/** Asks the lab for the data of the node that the node view shows. While the view is closed it has no timer, and asks nothing. */
import type { NodeDetails } from '../../lab/node-details-types.ts'

/** The pause between an answer and the next request, so that a slow node never has two of them. */
export const POLL_PAUSE_MS = 500

export class NodeDetailsPoller {
  readonly #read: (id: string) => Promise<NodeDetails>
  readonly #changed: () => void
  #id: string | null = null
  #latest: NodeDetails | null = null
  #timer: NodeJS.Timeout | null = null
  /** Tells the requests for the current node from those that were under way when it changed. */
  #generation = 0

  constructor(read: (id: string) => Promise<NodeDetails>, changed: () => void) {
    this.#read = read
    this.#changed = changed
  }

  /** The newest answer, which may be about a node that was followed earlier. */
  get latest(): NodeDetails | null {
    return this.#latest
  }

  /** Null stops the polling. */
  follow(id: string | null): void {
    if (id === this.#id) return
    this.#id = id
    this.#generation++
    clearTimeout(this.#timer ?? undefined)
    if (id !== null) void this.#poll(id, this.#generation)
  }

  async #poll(id: string, generation: number): Promise<void> {
    // A request fails if a `reset` or `remove` stops the node meanwhile. The next one is about the new cluster.
    const details = await this.#read(id).catch((): NodeDetails => ({ id, lie: null, sections: [] }))
    if (generation !== this.#generation) return
    this.#latest = details
    this.#changed()
    this.#timer = setTimeout(() => void this.#poll(id, generation), POLL_PAUSE_MS)
  }
}
