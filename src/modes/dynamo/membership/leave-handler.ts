/**
 * Makes this node leave the ring. It hands off its data until no member needs any more, and continues even after a restart or with no
 * client waiting.
 */
import { compareIds, isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { LeaveProgress } from '../../../protocol/mode.ts'
import { reached } from '../../../protocol/situations.ts'
import type { NodeContext, Respond } from '../core/node-context.ts'
import { lastToLeave } from '../ring/membership-history.ts'
import { situations } from '../situations.ts'
import type { Gossip } from './gossip.ts'
import { lastJoinTimeOf } from './history-parse-and-merge.ts'
import { refuseChange, refuseNonMember } from './join-leave-refusals.ts'
import type { MembershipMap } from './membership-map.ts'

const POLL_US = 50_000
/** Maximum number of client requests that wait for one leave. Further ones are dropped. */
const MAX_WAITING = 64
const GOODBYE_INTERVAL_US = 100_000
const GOODBYE_TIMEOUT_US = 500_000
/** Maximum wait for members that still want data from a leaving node. It then leaves anyway, as they can fetch the data elsewhere. */
const MAX_GOODBYE_US = 15_000_000

export class LeaveHandler {
  readonly #ctx: NodeContext
  readonly #map: MembershipMap
  readonly #gossip: Gossip
  #waiting: Respond[] = []
  /** `leaving`: the handoff is in progress. `gone`: the handoff is complete and the members have acknowledged the leave. */
  #state: 'none' | 'leaving' | 'gone' = 'none'
  /** Whether all reachable members know of the leave and need nothing more from this node. */
  #isAcknowledged = true
  #unacknowledged: readonly EndpointId[] = []

  constructor(ctx: NodeContext, map: MembershipMap, gossip: Gossip) {
    this.#ctx = ctx
    this.#map = map
    this.#gossip = gossip
    map.onBegin(() => {
      if (this.#hasLeft) reached(situations.leaveResumed)
      this.#updateState()
    })
    map.onChange(() => this.#updateState())
  }

  get departure(): LeaveProgress | null {
    if (this.#state === 'none') return null
    const done = this.#state === 'gone'
    return { done, waitsFor: done ? [] : [...new Set([...this.#ctx.transfers.waitsFor, ...this.#unacknowledged])].sort(compareIds) }
  }

  /** Starts this node's leave. If `joinTime` (a join's Lamport time) is given, refuses when the node has joined again since then. */
  leave(from: EndpointId, joinTime: number | null, reply: Respond): void {
    const { id } = this.#ctx
    const { members } = this.#map.ring
    if (!members.includes(id)) {
      if (isNode(from)) this.#replyWithProgress(reply)
      else if (this.#state === 'leaving') this.#addWaiter(reply)
      else refuseNonMember(reply, id, this.#map)
      return
    }
    if (joinTime !== null && lastJoinTimeOf(this.#map.history, id) > joinTime) {
      this.#refuseRejoined(reply)
      return
    }
    if (members.length === 1) {
      refuseChange(reply, `${id} is the only node in the ring, so it cannot leave`)
      return
    }
    if (this.#map.recordChange('leave', id) === null) {
      refuseChange(reply, 'the membership map has reached its limit of joins and leaves')
      return
    }
    reached(situations.leaveRecorded)
    this.#gossip.gossipNow()
    if (isNode(from)) this.#replyWithProgress(reply)
    else this.#addWaiter(reply)
  }

  get #hasLeft(): boolean {
    const { id } = this.#ctx
    return this.#map.history.some(({ node }) => node === id) && !this.#map.ring.members.includes(id)
  }

  get #isDrained(): boolean {
    return this.#isAcknowledged && this.#ctx.transfers.outgoing === 0 && this.#ctx.hints.count() === 0
  }

  /** Starts the handoff when the history says that this node has left, and stops it when the node rejoins. */
  #updateState(): void {
    if (lastToLeave(this.#map.history) === this.#ctx.id) this.#ctx.after('rejoin', 0, () => this.#rejoinIfLast())
    if (this.#hasLeft === (this.#state !== 'none')) return
    if (!this.#hasLeft) {
      this.#end('none')
      return
    }
    this.#state = 'leaving'
    this.#isAcknowledged = false
    this.#ctx.after('goodbye', 0, () => this.#announceLeave(this.#ctx.nowUs + MAX_GOODBYE_US))
    this.#pollUntilDrained()
  }

  /** Rejoins the ring if all members left concurrently and this node was the last, so that the data has somewhere to go. */
  #rejoinIfLast(): void {
    const { id } = this.#ctx
    if (lastToLeave(this.#map.history) !== id) return
    for (const reply of this.#waiting.splice(0)) refuseChange(reply, `${id} is the only node in the ring, so it cannot leave`)
    if (this.#map.recordChange('join', id) !== null) this.#gossip.gossipNow()
  }

  /** Replies at once with the leave's progress. Used for a node that relays a client's leave request and polls until it is done. */
  #replyWithProgress(reply: Respond): void {
    reply({ type: 'leaving', left: this.#state === 'gone', history: this.#map.history }, this.#map.position)
  }

  #addWaiter(reply: Respond): void {
    if (this.#waiting.length < MAX_WAITING) this.#waiting.push(reply)
    else this.#ctx.drop('too-many-wait-for-leave')
  }

  #pollUntilDrained(): void {
    this.#ctx.after('poll-drained', POLL_US, () => {
      if (this.#state !== 'leaving') return
      if (this.#isDrained) this.#end('gone')
      else this.#pollUntilDrained()
    })
  }

  #end(state: 'none' | 'gone'): void {
    this.#state = state
    const waiting = this.#waiting
    this.#waiting = []
    for (const reply of waiting) {
      if (state === 'gone') reply({ type: 'changed', node: this.#ctx.id, history: this.#map.history }, this.#map.position)
      else this.#refuseRejoined(reply)
    }
  }

  #refuseRejoined(reply: Respond): void {
    refuseChange(reply, `${this.#ctx.id} did not leave, because it was asked to join again`, true)
  }

  /** Announces the leave repeatedly, until all reachable members know of it and none still needs data from this node. */
  #announceLeave(untilUs: number): void {
    const ctx = this.#ctx
    const { peers } = ctx.membership
    if (this.#state !== 'leaving') return
    const up = peers.filter((peer) => ctx.detector.isUp(peer))
    const [informed, waiting] = [new Set<EndpointId>(), new Set<EndpointId>()]
    let outstanding = up.length
    const onRoundDone = (): void => {
      this.#isAcknowledged = peers.length === 0 || (informed.size > 0 && (waiting.size === 0 || ctx.nowUs > untilUs))
      this.#unacknowledged = this.#isAcknowledged ? [] : informed.size === 0 ? peers : [...waiting]
      if (!this.#isAcknowledged) ctx.after('goodbye-again', GOODBYE_INTERVAL_US, () => this.#announceLeave(untilUs))
    }
    if (outstanding === 0) onRoundDone()
    for (const peer of up) {
      ctx.call(peer, { type: 'goodbye' }, GOODBYE_TIMEOUT_US, (response) => {
        if (response?.known === true) informed.add(peer)
        if (response?.known === false) this.#gossip.exchangeWith(peer)
        if (response !== null && (response.known !== true || response.waits === true)) waiting.add(peer)
        if (--outstanding === 0) onRoundDone()
      })
    }
  }
}
