/**
 * Handles requests about another node: a graceful leave, which is relayed to that node and polled, or a forced removal. A timeout never
 * removes a node (Dynamo §4.8.1), because it may hold the only copy of an acknowledged write.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { MessageBody, NodeContext, Respond } from '../core/node-context.ts'
import type { Gossip } from './gossip.ts'
import { lastJoinTimeOf, parseMembershipChanges } from './history-parse-and-merge.ts'
import { refuseChange, refuseNonMember } from './join-leave-refusals.ts'
import type { MembershipMap } from './membership-map.ts'

const POLL_US = 250_000
/** A leave request fails if the leaving node is silent for this long. That node may still receive the request and leave. */
const MAX_SILENCE_US = 10_000_000
/** Maximum number of requests that wait for one leave. Further ones are dropped. */
const MAX_WAITING = 64
/** With the deliberate bug `silence-removes`, a node that does not answer a leave request for this long is removed by force. */
const BUGGY_SILENCE_US = 900_000

interface LeavePoll {
  /** The time of the leaving node's last reply, or of the first request to it. */
  readonly lastReplyUs: number
  /** The Lamport time of the node's last join when the request began, so that the request cannot undo a later rejoin. */
  readonly joined: number
  /**
   * Whether to report the leave as this request's success: true if the node was still a member, or still handing off data, during the
   * request.
   */
  readonly causedChange: boolean
}

export class RemoteLeaveHandler {
  readonly #ctx: NodeContext
  readonly #map: MembershipMap
  readonly #gossip: Gossip
  /** For each leaving node, the reply callbacks of the requests that wait for its leave. One polling loop serves them all. */
  readonly #waiting = new Map<EndpointId, Respond[]>()

  constructor(ctx: NodeContext, map: MembershipMap, gossip: Gossip) {
    this.#ctx = ctx
    this.#map = map
    this.#gossip = gossip
  }

  leave(node: EndpointId, reply: Respond): void {
    const waiting = this.#waiting.get(node)
    if (waiting !== undefined) {
      if (waiting.length < MAX_WAITING) waiting.push(reply)
      else this.#ctx.drop('too-many-wait-for-leave')
      return
    }
    // A node that has already left may still be handing off data.
    const hasLeft = this.#map.history.some((change) => change.node === node) && !this.#map.isRemoved(node)
    if (!this.#checkCanLeave(node, reply, hasLeft)) return
    this.#waiting.set(node, [reply])
    const { history, ring } = this.#map
    this.#poll(node, { lastReplyUs: this.#ctx.nowUs, joined: lastJoinTimeOf(history, node), causedChange: ring.members.includes(node) })
  }

  /** Removes a node by force. Data that only that node holds is lost. */
  remove(node: EndpointId, reply: Respond): void {
    if (!this.#checkCanLeave(node, reply)) return
    if (this.#map.recordChange('leave', node) === null) {
      refuseChange(reply, 'the membership map has reached its limit of joins and leaves')
      return
    }
    this.#gossip.gossipNow()
    reply({ type: 'changed', node, history: this.#map.history }, this.#map.position)
  }

  /** Returns true if the node may leave the ring. Otherwise sends a refusal and returns false. */
  #checkCanLeave(node: EndpointId, reply: Respond, hasLeft = false): boolean {
    const { members } = this.#map.ring
    if (!members.includes(node) && !hasLeft) refuseNonMember(reply, node, this.#map)
    else if (members.length === 1 && members.includes(node)) refuseChange(reply, `${node} is the only node in the ring, so it cannot leave`)
    else if (!this.#map.isMember)
      refuseChange(reply, `${this.#ctx.id} cannot handle this request, because it is outside the ring. Use via= to name a ring member`)
    else return true
    return false
  }

  #poll(node: EndpointId, progress: LeavePoll): void {
    const ctx = this.#ctx
    const { lastReplyUs, joined } = progress
    ctx.call(node, { type: 'leave', node, joined }, ctx.options.detectorUs, (response) => {
      if (response !== null) this.#onReply(node, progress, response)
      else if (ctx.bug === 'silence-removes' && ctx.nowUs - lastReplyUs >= BUGGY_SILENCE_US) {
        for (const reply of this.#takeWaiters(node)) this.remove(node, reply)
      } else if (ctx.nowUs - lastReplyUs < MAX_SILENCE_US) this.#poll(node, progress)
      else {
        const why = `${node} does not answer ${ctx.id}, and only ${node} can hand its data over to the other nodes`
        for (const reply of this.#takeWaiters(node)) reply({ type: 'refused', code: 'silent', why, maybe: true })
      }
    })
  }

  #onReply(node: EndpointId, progress: LeavePoll, response: MessageBody): void {
    const history = response.type === 'leaving' ? parseMembershipChanges(response.history) : null
    if (history === null) {
      const why = typeof response.why === 'string' ? response.why : `${node} refused`
      for (const reply of this.#takeWaiters(node)) refuseChange(reply, why, response.maybe === true)
      return
    }
    this.#map.merge(history)
    // A node that is missing from its own history has left and then lost its disk. It has nothing to hand off, so its leave is complete.
    const hasForgotten = !history.some((change) => change.node === node) && !this.#map.ring.members.includes(node)
    if (response.left !== true && !hasForgotten) {
      this.#ctx.after('poll-leaving-peer', POLL_US, () =>
        this.#poll(node, { ...progress, lastReplyUs: this.#ctx.nowUs, causedChange: true }),
      )
      return
    }
    for (const reply of this.#takeWaiters(node)) {
      if (progress.causedChange) reply({ type: 'changed', node, history: this.#map.history }, this.#map.position)
      else refuseNonMember(reply, node, this.#map)
    }
  }

  #takeWaiters(node: EndpointId): readonly Respond[] {
    const waiting = this.#waiting.get(node) ?? []
    this.#waiting.delete(node)
    return waiting
  }
}
