/** The clients on one endpoint of a load. The pool hands out idle ones, and makes another if all are waiting. */
import { clientOnEndpoint } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { Heap } from '../../util/heap.ts'

export interface PooledClient {
  readonly id: EndpointId
  /** The client's position in the pool. Low ones are used first, so a calm load shows few clients. */
  readonly index: number
  hasSession: boolean
}

/** An endpoint's only client pauses this long after a failure, or it would busy-loop against a store that rejects at once. */
const BACKOFF_NS = 10e6

export class EndpointPool {
  readonly #endpoint: EndpointId
  readonly #withSession = new Heap<PooledClient>()
  readonly #withoutSession = new Heap<PooledClient>()
  #size = 0
  #backoffUntilNs = 0
  /** The most clients that the pool hands out. */
  limit = 1

  constructor(endpoint: EndpointId) {
    this.#endpoint = endpoint
  }

  /** The number of idle clients that have a session. */
  get spares(): number {
    return this.#withSession.size
  }

  /** Returns null if all clients are waiting, and the pool is at its limit. */
  take(nowNs: number): PooledClient | null {
    if (this.limit === 1 && nowNs < this.#backoffUntilNs) return null
    return this.#withSession.popDue(this.limit - 1) ?? this.takeWithoutSession()
  }

  takeWithoutSession(): PooledClient | null {
    const idle = this.#withoutSession.popDue(this.limit - 1)
    if (idle !== undefined || this.#size >= this.limit) return idle ?? null
    const index = this.#size++
    return { id: clientOnEndpoint(this.#endpoint, index), index, hasSession: false }
  }

  release(client: PooledClient): void {
    const idle = client.hasSession ? this.#withSession : this.#withoutSession
    idle.push(client.index, client)
  }

  backOff(nowNs: number): void {
    this.#backoffUntilNs = nowNs + BACKOFF_NS
  }
}
