/** Keeps a client's membership map current (Dynamo §6.4): fetches it at first use, periodically, and when a reply shows a change. */

import type { EndpointId } from '../../../protocol/machine.ts'
import { type SharedKnowledge, shared } from '../../../protocol/shared-knowledge.ts'
import type { Timers } from '../../shared/timers.ts'
import type { ZoneDistances } from '../../shared/zone-distances.ts'
import type { MessageBody } from '../core/node-context.ts'
import { parseClientReply } from './reply-parser.ts'
import type { RequestRouter } from './request-router.ts'
import type { Suspicions } from './suspicions.ts'

export interface MembershipPollerOptions {
  /** Of the clients that share it, only the first polls. */
  readonly knowledge?: SharedKnowledge | undefined
  readonly route: RequestRouter
  readonly distances: ZoneDistances
  readonly suspicions: Suspicions
  readonly everyUs: number
  readonly timers: Timers
  ask(to: EndpointId, body: MessageBody, timeoutUs: number, done: (reply: MessageBody | null) => void): void
}

/** Timeout of the initial fetch of the membership map, beyond the distance. The client's first operation waits for that fetch. */
const INITIAL_TIMEOUT_US = 150_000
/** Timeout of a background fetch. It is long, so that a client with high latency to all nodes still gets the map. */
const TIMEOUT_US = 2_000_000
const INITIAL_ATTEMPTS = 2

export class MembershipPoller {
  readonly #options: MembershipPollerOptions
  /** The membership map digest that each node last reported, so that a node with a stale map is not asked repeatedly. */
  readonly #lastDigests: Map<EndpointId, string>
  readonly #state: { isPolling: boolean; isFetching: boolean }

  constructor(options: MembershipPollerOptions) {
    this.#options = options
    this.#lastDigests = shared(options.knowledge, 'digests', () => new Map())
    this.#state = shared(options.knowledge, 'poller', () => ({ isPolling: false, isFetching: false }))
  }

  /** Calls `run` once a map has been fetched or the attempts have failed. Only the first operation has to wait. */
  whenReady(timeoutUs: number, run: () => void): void {
    const { route } = this.#options
    if (this.#state.isPolling || !route.needsMap) {
      run()
      return
    }
    this.#state.isPolling = true
    this.#schedulePoll()
    const asked = new Set<EndpointId>()
    const next = (): void => {
      const node = this.#pickNode(asked)
      if (route.digest !== null || node === null || asked.size >= INITIAL_ATTEMPTS) {
        run()
        return
      }
      asked.add(node)
      this.#fetch(node, Math.min(INITIAL_TIMEOUT_US, timeoutUs), next)
    }
    next()
  }

  /** Handles the membership map digest in a reply from `node`: fetches that node's map if the digest is new. */
  noteDigest(node: EndpointId, digest: string): void {
    const { route } = this.#options
    if (!route.needsMap || digest === route.digest || this.#lastDigests.get(node) === digest || this.#state.isFetching) return
    this.#lastDigests.set(node, digest)
    this.#state.isFetching = true
    this.#fetch(node, TIMEOUT_US, () => {
      this.#state.isFetching = false
    })
  }

  #schedulePoll(): void {
    const { timers, everyUs } = this.#options
    timers.after('poll-map', everyUs, () => {
      const node = this.#pickNode(new Set())
      if (node !== null) this.#fetch(node, TIMEOUT_US, () => {})
      this.#schedulePoll()
    })
  }

  #pickNode(excluded: ReadonlySet<EndpointId>): EndpointId | null {
    return this.#options.route.candidatesFor(null).find((node) => !excluded.has(node)) ?? null
  }

  #fetch(node: EndpointId, timeoutUs: number, done: () => void): void {
    const { route, distances, suspicions, ask } = this.#options
    ask(node, { type: 'map' }, timeoutUs + distances.roundTripUs(node), (body) => {
      const reply = body === null ? null : parseClientReply(body)
      if (body === null) suspicions.recordTimeout(node)
      if (reply?.type === 'map') {
        suspicions.recordReply(node)
        route.mergeHistory(reply.history)
      }
      done()
    })
  }
}
