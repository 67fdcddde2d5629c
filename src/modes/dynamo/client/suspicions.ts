/** What a client or the load balancer remembers about coordinators that have failed it. The setting `routing` selects the implementation. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { type SharedKnowledge, shared } from '../../../protocol/shared-knowledge.ts'
import type { Timers } from '../../shared/timers.ts'

export interface Suspicions {
  /** Returns the nodes with the suspected ones last, and otherwise in the given order. `isLocal` is true for a local quorum. */
  order(nodes: readonly EndpointId[], isLocal?: boolean): readonly EndpointId[]
  isSuspected(node: EndpointId): boolean
  /** Records that the node has not replied within the timeout of one attempt. */
  recordTimeout(node: EndpointId): void
  /** Records that the operation's deadline has passed while the node had its request. */
  recordDeadline(node: EndpointId): void
  /** Records any reply. */
  recordReply(node: EndpointId): void
  /** Records how long a successful request took. `distanceUs` is the part that the node reports to have spent on distances. */
  recordLatency(node: EndpointId, tookUs: number, distanceUs?: number): void
  /** Records a refusal that another node might not have given. */
  recordRefusal(node: EndpointId): void
  /**
   * Looks among `nodes`, best first, for one that can take a request that lacked a quorum. Calls `done` once, possibly before it returns,
   * unless the returned function is called first. Absent if such a refusal is final.
   */
  findAlternative?(nodes: readonly EndpointId[], done: (node: EndpointId | null) => void): () => void
}

/** Suspects no node. It serves requests that have only one possible target. */
export class NoSuspicions implements Suspicions {
  order(nodes: readonly EndpointId[]): readonly EndpointId[] {
    return nodes
  }

  isSuspected(_node: EndpointId): boolean {
    return false
  }

  recordTimeout(_node: EndpointId): void {}
  recordDeadline(): void {}
  recordReply(_node: EndpointId): void {}
  recordLatency(): void {}
  recordRefusal(): void {}
}

const FIRST_PERIOD_US = 1_000_000

/**
 * `routing=basic`: a node that timed out is tried last for a second, and then gets a user's request again. Each further timeout doubles the
 * period, up to `maxPeriodUs`. Schedules of version 0.7.0 replay only with exactly this behaviour.
 */
export class ExpiringSuspicions extends NoSuspicions {
  readonly #timers: Timers
  readonly #maxPeriodUs: number
  readonly #periods: Map<EndpointId, { readonly untilUs: number; readonly us: number }>

  constructor(timers: Timers, maxPeriodUs = FIRST_PERIOD_US, knowledge?: SharedKnowledge) {
    super()
    this.#periods = shared(knowledge, 'suspicions', () => new Map())
    this.#timers = timers
    this.#maxPeriodUs = maxPeriodUs
  }

  override order(nodes: readonly EndpointId[]): readonly EndpointId[] {
    if (this.#periods.size === 0) return nodes
    return [...nodes.filter((node) => !this.isSuspected(node)), ...nodes.filter((node) => this.isSuspected(node))]
  }

  override isSuspected(node: EndpointId): boolean {
    return (this.#periods.get(node)?.untilUs ?? 0) > this.#timers.nowUs
  }

  override recordTimeout(node: EndpointId): void {
    const last = this.#periods.get(node)
    const us = last === undefined ? FIRST_PERIOD_US : Math.min(2 * last.us, this.#maxPeriodUs)
    this.#periods.set(node, { untilUs: this.#timers.nowUs + us, us })
  }

  override recordReply(node: EndpointId): void {
    this.#periods.delete(node)
  }
}
