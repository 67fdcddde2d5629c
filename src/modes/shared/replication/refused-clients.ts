/**
 * Remembers clients that were refused with `no-leader`, so that the node can notify them as soon as it learns the leader. Otherwise the
 * first write after a failover would also have to wait for the client's retry timer.
 */
import type { EndpointId } from '../../../protocol/machine.ts'

export interface ClientAttempt {
  readonly client: EndpointId
  readonly request: string
  readonly attempt: number
}

interface RefusedClient {
  readonly asked: ClientAttempt
  readonly definite: boolean
  /** The leader that the refusal referred the client to, if any. That node may be dead. */
  readonly leaderHint: EndpointId | null
  readonly atUs: number
}

/** Maximum number of refused clients to remember. The oldest are forgotten, and rely on their own retries. */
const MAX_CLIENTS = 1_024

export class RefusedClients {
  /** One entry per client, oldest first. A client has only one operation in flight. */
  readonly #clients = new Map<EndpointId, RefusedClient>()

  add(refused: RefusedClient): void {
    this.#clients.delete(refused.asked.client)
    if (this.#clients.size >= MAX_CLIENTS) for (const earliest of this.#clients.keys()) if (this.#clients.delete(earliest)) break
    this.#clients.set(refused.asked.client, refused)
  }

  /**
   * Removes and returns the clients that should be told about `leader`: those refused since `sinceUs` whose refusal did not already name
   * it. Clients refused in the current step (`nowUs`) are left for later.
   */
  takeOutdated(leader: EndpointId, sinceUs: number, nowUs: number): readonly RefusedClient[] {
    const found: RefusedClient[] = []
    for (const refused of this.#clients.values()) {
      if ((refused.leaderHint === leader && refused.atUs >= sinceUs) || refused.atUs === nowUs) continue
      this.#clients.delete(refused.asked.client)
      if (refused.atUs >= sinceUs) found.push(refused)
    }
    return found
  }

  get isEmpty(): boolean {
    return this.#clients.size === 0
  }
}
