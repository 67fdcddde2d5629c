/** Remembers the newest requests that a node coordinates, so that slow motion can show their replies against R or W. */
import { PROBE_KEY } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { QuorumProgress, ReachedQuorum } from '../../../protocol/node-progress.ts'
import { sanitizeForDisplay } from '../view/text-format.ts'

/** The screen has no room for more. */
const MAX_REQUESTS = 4
const MAX_KEY_LENGTH = 16
/** A decided request stays this long, which in slow motion is the time of its reply's longest way to the client: four messages. */
const SHOWN_AFTER_DECISION_US = 100_000

export interface QuorumState {
  readonly type: 'put' | 'get'
  readonly key: string
  readonly needed: number
  readonly counting: readonly { readonly node: EndpointId; readonly hintFor: EndpointId | null }[]
  readonly decidedUs: number | null
}

interface Coordinator {
  quorumState(): QuorumState
}

export class RecentQuorums {
  readonly #coordinators: Coordinator[] = []

  add(key: string, coordinator: Coordinator): void {
    if (key.startsWith(PROBE_KEY)) return
    if (this.#coordinators.push(coordinator) > MAX_REQUESTS) this.#coordinators.shift()
  }

  reached(nowUs: number): ReachedQuorum[] {
    return this.#coordinators.flatMap((coordinator) => {
      const { type, key, needed, counting, decidedUs } = coordinator.quorumState()
      if (decidedUs === null) return []
      const kind = type === 'put' ? 'write' : 'read'
      const members = counting.length < needed ? [] : counting.slice(0, needed).map(({ node }) => node)
      const label = `${kind} quorum`
      return { kind, key: sanitizeForDisplay(key, MAX_KEY_LENGTH), label, members, ageMs: (nowUs - decidedUs) / 1_000 }
    })
  }

  progress(nowUs: number): QuorumProgress[] {
    return this.#coordinators
      .map((coordinator) => coordinator.quorumState())
      .filter(({ decidedUs }) => decidedUs === null || nowUs - decidedUs <= SHOWN_AFTER_DECISION_US)
      .map(({ type, key, needed, counting, decidedUs }) => ({
        request: `${type} ${sanitizeForDisplay(key, MAX_KEY_LENGTH)}`,
        quorum: type === 'put' ? 'W' : 'R',
        needed,
        replies: counting.map(({ node, hintFor }) => (hintFor === null ? node : `${node} for ${hintFor}`)),
        isDecided: decidedUs !== null,
      }))
  }
}
