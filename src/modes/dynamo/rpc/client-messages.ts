/** Types of the messages between clients and nodes. Any node accepts a request; a reply carries the request's `id` in `re`. */

import type { EndpointId } from '../../../protocol/machine.ts'
import type { QuorumSize } from '../quorum.ts'
import type { RingChange } from '../ring/ring-types.ts'
import type { CausalContext } from '../versions/version-types.ts'

export interface QuorumOverrides {
  readonly r?: QuorumSize
  readonly w?: QuorumSize
  readonly quorum?: 'sloppy' | 'strict'
  /** The client's zone. If it is absent, a local quorum is one in the zone of the node that receives the request. */
  readonly zone?: string
}

/** The membership changes that the caller knows. The receiver may not have learned them yet. */
interface KnownHistory {
  readonly known: readonly RingChange[]
}

export type DynamoRequest =
  | (QuorumOverrides & {
      readonly type: 'put'
      readonly key: string
      /** The new value, or null to delete the key. */
      readonly value: string | null
      /** The write's id, the same in every retry. A replica that has a version with this id does not create another. */
      readonly op: string
      /** The client's causal context, the same in every retry. Null for a blind write. */
      readonly context: CausalContext | null
      /** The digest of the membership map that the client used to route this request, or null if the client has no map. */
      readonly map: string | null
      /**
       * The node incarnation (start count) that may execute the request; any other incarnation replies `other-life`. If absent, there is no
       * restriction.
       */
      readonly life?: number
    })
  | (QuorumOverrides & { readonly type: 'get'; readonly key: string; readonly map: string | null })
  | { readonly type: 'map' }
  /** Tells the receiver to join the ring through the member `seed`, or through any configured seed if null. */
  | (KnownHistory & { readonly type: 'join'; readonly seed: EndpointId | null })
  /** Requests a graceful leave. The receiver is the leaving node, or another node that relays the request. */
  | (KnownHistory & { readonly type: 'leave'; readonly node: EndpointId })
  /** Removes `node` by force, without a handoff. Data that only that node holds is lost. */
  | (KnownHistory & { readonly type: 'remove'; readonly node: EndpointId })

export interface ReadVersion {
  readonly op: string
  /** The value, or null for a tombstone. */
  readonly value: string | null
}

export interface QuorumTally {
  /** The coordinator, which may differ from the node that the client contacted. */
  readonly node: EndpointId
  /** Number of replies that counted towards the quorum, out of N or of the replicas in `zone` (the field `of`). */
  readonly got: number
  readonly of: number
  /** The zone of a local quorum. */
  readonly zone?: string
  /** With zones, how much of the time between request and reply the node's messages spent on distances. */
  readonly distanceUs?: number
  /** The fallback nodes that counted, each with the replica that it replaced. */
  readonly standIns: readonly (readonly [fallback: EndpointId, replica: EndpointId])[]
}

/**
 * A node's reply to a client. `map` is the digest of the node's membership map; a client with a different digest fetches the map at once.
 */
export type DynamoReply = { readonly map?: string } & (
  | (QuorumTally & {
      readonly type: 'done'
      /** The client's new causal context. For a get it covers all versions read; for a put, the old context and the new version. */
      readonly context: CausalContext
      /** The versions that a get found, one per write id. Null for a put. */
      readonly versions: readonly ReadVersion[] | null
    })
  /** The quorum was not met. `missing` lists the replicas without a reply that counted in time. */
  | (QuorumTally & {
      readonly type: 'unmet'
      readonly needed: number
      readonly missing: readonly EndpointId[]
      /** Whether the write may have been stored somewhere and can surface later. */
      readonly maybe: boolean
    })
  /** A refusal. `maybe` is true if the request may still take effect, because it was forwarded to a node that did not reply. */
  | {
      readonly type: 'refused'
      readonly code: RefusalCode
      readonly why: string
      readonly maybe: boolean
      /** The node's membership history, in a reply to a membership change. */
      readonly history?: readonly RingChange[]
    }
  | { readonly type: 'map'; readonly history: readonly RingChange[] }
  /** The join or leave is recorded, and will spread by gossip. */
  | { readonly type: 'changed'; readonly node: EndpointId; readonly history?: readonly RingChange[] }
)

/**
 * Reasons for a refusal:
 * - `siblings`: the sibling limit would be exceeded.
 * - `not-here`: the node is not a member, or found no coordinator.
 * - `busy`: the request would wait too long in the node's queue. The client does not repeat it.
 * - `no-change`: the join or leave is not possible.
 * - `no-member`, `silent`: the node that should leave is not a member, or does not reply.
 */
export type RefusalCode = 'siblings' | 'too-large' | 'malformed' | 'not-here' | 'overloaded' | 'busy' | 'no-change' | 'no-member' | 'silent'

export const RETRYABLE_REFUSALS: readonly RefusalCode[] = ['not-here', 'overloaded']
