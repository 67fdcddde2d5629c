/**
 * A local failure detector, whose results are never gossiped (Dynamo §4.8.3). A peer that is silent for `detector-timeout` counts as down
 * until it replies.
 */
import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { MessageBody, NodeContext, PeerFailureDetector, Respond } from '../core/node-context.ts'
import { PeerStatusReporter } from './peer-up-down-events.ts'

/** With `detector=swim`, the number of other nodes asked to ping a peer before it is marked down. */
const INDIRECT_PROBES = 3
/** Minimum number of pings sent to an unresponsive peer before it is marked down. */
const PINGS_PER_TIMEOUT = 3
/** Longest interval between checks of a silent peer, so that lowering `detector-timeout` at run time takes effect soon. */
const MAX_CHECK_INTERVAL_US = 500_000

/**
 * Users see this many up/down changes of one peer per minute. If the peer flaps more often, they see only the 10th change, the 100th and so
 * on.
 */
const MAX_REPORTS_PER_MINUTE = 4
const MINUTE_US = 60_000_000

/** Total number of pings per timeout period, shared among all peers that are down. */
const DOWN_PINGS_PER_TIMEOUT = 4

interface PeerState {
  /** The send time of the oldest request made since the peer's last reply, or null if there is no such request. */
  waitingSinceUs: number | null
  /** Whether a check is scheduled. There is one timer per peer, however many requests are pending. */
  hasTimer: boolean
  down: boolean
  /** Whether the peer counts as up only because other nodes hear it. */
  isIndirect: boolean
  /** Number of replies from the peer so far. If it grows during an indirect (SWIM) probe, the probe's result is ignored. */
  replyCount: number
  flaps: number
  flapsSinceUs: number
}

export class LocalFailureDetector implements PeerFailureDetector {
  readonly #ctx: NodeContext
  readonly #peers = new Map<EndpointId, PeerState>()
  readonly #reporter: PeerStatusReporter
  #downCount = 0

  constructor(ctx: NodeContext) {
    this.#ctx = ctx
    this.#reporter = new PeerStatusReporter(ctx)
    ctx.serve('ping', (_from, _body, reply) => reply({ type: 'pong' }))
    ctx.serve('ping-for-me', (from, body, reply) => this.#pingForOther(from, body, reply))
  }

  get down(): readonly EndpointId[] {
    return [...this.#peers].filter(([, state]) => state.down).map(([peer]) => peer)
  }

  get indirect(): readonly EndpointId[] {
    return [...this.#peers].filter(([, state]) => state.isIndirect && !state.down).map(([peer]) => peer)
  }

  get allUp(): boolean {
    return this.#downCount === 0
  }

  isUp(peer: EndpointId): boolean {
    return this.#peers.get(peer)?.down !== true
  }

  recordRequest(peer: EndpointId): void {
    if (!isNode(peer)) return
    const state = this.#stateOf(peer)
    if (state.waitingSinceUs !== null || state.down) return
    state.waitingSinceUs = this.#ctx.nowUs
    if (!state.hasTimer) this.#scheduleCheck(peer, state, this.#checkIntervalUs)
  }

  recordReply(peer: EndpointId): void {
    const state = this.#peers.get(peer)
    if (state === undefined) return
    state.waitingSinceUs = null
    state.replyCount++
    state.isIndirect = false
    this.#markUp(peer, state, 'it answered')
  }

  /** Restarts every peer's timeout after this node was itself paused, so that no peer is marked down because of the pause. */
  onLocalStall(): void {
    for (const state of this.#peers.values()) if (state.waitingSinceUs !== null) state.waitingSinceUs = this.#ctx.nowUs
  }

  #stateOf(peer: EndpointId): PeerState {
    const existing = this.#peers.get(peer)
    if (existing !== undefined) return existing
    const state: PeerState = {
      waitingSinceUs: null,
      hasTimer: false,
      down: false,
      isIndirect: false,
      replyCount: 0,
      flaps: 0,
      flapsSinceUs: 0,
    }
    this.#peers.set(peer, state)
    return state
  }

  get #checkIntervalUs(): number {
    return Math.min(this.#ctx.options.detectorUs / (PINGS_PER_TIMEOUT + 1), MAX_CHECK_INTERVAL_US)
  }

  #scheduleCheck(peer: EndpointId, state: PeerState, delayUs: number): void {
    state.hasTimer = true
    this.#ctx.after('failure-check', delayUs, () => {
      state.hasTimer = false
      this.#check(peer, state)
    })
  }

  /**
   * Checks whether a peer has timed out. Until then, pings it a few times, because the unanswered request may be lost or waiting for a slow
   * disk.
   */
  #check(peer: EndpointId, state: PeerState): void {
    const { nowUs, options } = this.#ctx
    if (state.waitingSinceUs === null || state.down) return
    const waitedUs = nowUs - state.waitingSinceUs
    if (waitedUs >= options.detectorUs) {
      this.#onTimeout(peer, state)
      return
    }
    const step = this.#checkIntervalUs
    this.#scheduleCheck(peer, state, Math.min(step - (waitedUs % step), options.detectorUs - waitedUs))
    if (waitedUs >= step) this.#ctx.call(peer, { type: 'ping' }, options.detectorUs, () => {})
  }

  #onTimeout(peer: EndpointId, state: PeerState): void {
    state.waitingSinceUs = null
    if (this.#ctx.options.detector === 'local') {
      this.#markDown(peer, state, 'no answer')
      return
    }
    const { replyCount } = state
    this.#probeIndirectly(peer, (asked, isAlive) => {
      if (state.replyCount !== replyCount) return
      if (isAlive) {
        this.#ctx.count('indirect-acks')
        this.#markIndirect(peer, state)
      } else this.#markDown(peer, state, asked === 0 ? 'no answer, and nobody to ask' : `no answer, nor to ${asked} others`)
    })
  }

  /** Keeps pinging the peer, so that the mark goes as soon as the link works again. */
  #markIndirect(peer: EndpointId, state: PeerState): void {
    state.isIndirect = true
    this.recordRequest(peer)
  }

  #markDown(peer: EndpointId, state: PeerState, why: string): void {
    if (state.down) return
    state.down = true
    this.#downCount++
    this.#report('peer-down', peer, state, why)
    this.#scheduleRecoveryPing(peer, state)
  }

  #markUp(peer: EndpointId, state: PeerState, why: string): void {
    if (!state.down) return
    state.down = false
    this.#downCount--
    this.#report('peer-up', peer, state, why)
  }

  /**
   * Emits an event when a peer goes up or down. Also queues a notice for users, but only for ring members and at a limited rate per peer.
   */
  #report(type: 'peer-down' | 'peer-up', peer: EndpointId, state: PeerState, why: string): void {
    const { nowUs, membership } = this.#ctx
    if (state.flaps === 0 || nowUs - state.flapsSinceUs > MINUTE_US) {
      state.flaps = 0
      state.flapsSinceUs = nowUs
    }
    const nth = ++state.flaps
    this.#ctx.count(type)
    this.#ctx.emit(type, { peer, why })
    if (!membership.peers.includes(peer) || (nth > MAX_REPORTS_PER_MINUTE && !/^10+$/.test(String(nth)))) return
    const reason = nth > MAX_REPORTS_PER_MINUTE ? `${why}; it changed ${nth} times within a minute` : why
    this.#reporter.add(peer, { type: type === 'peer-down' ? 'peers-down' : 'peers-up', why: reason })
  }

  /** Pings a down peer once per timeout period, or less often if many are down, until it replies or leaves the ring. */
  #scheduleRecoveryPing(peer: EndpointId, state: PeerState): void {
    const ctx = this.#ctx
    // Ping less often when many peers are down, or a brief outage in a cluster of a hundred nodes would cause a ping storm.
    const pace = Math.max(1, this.down.length / DOWN_PINGS_PER_TIMEOUT)
    ctx.after('probe-down-peer', ctx.options.detectorUs * pace, () => {
      if (!state.down) return
      if (!ctx.membership.peers.includes(peer)) {
        this.#peers.delete(peer)
        // The peer has left the ring. Clear `down`, so that an indirect probe that is still pending does not report the peer as up again.
        state.down = false
        this.#downCount--
        return
      }
      ctx.call(peer, { type: 'ping' }, ctx.options.detectorUs, (pong) => {
        if (pong !== null || ctx.options.detector === 'local') return
        this.#probeIndirectly(peer, (_asked, isAlive) => {
          if (!isAlive || !state.down) return
          this.#markUp(peer, state, 'others hear it')
          this.#markIndirect(peer, state)
        })
      })
      this.#scheduleRecoveryPing(peer, state)
    })
  }

  /** Asks other nodes to ping the peer (SWIM's indirect probe). If one succeeds, only this node's link to the peer is faulty. */
  #probeIndirectly(peer: EndpointId, done: (asked: number, isAlive: boolean) => void): void {
    const ctx = this.#ctx
    const others = ctx.random.shuffle(ctx.membership.peers.filter((other) => other !== peer && this.isUp(other))).slice(0, INDIRECT_PROBES)
    if (others.length === 0) {
      done(0, false)
      return
    }
    let outstanding = others.length
    let isAlive = false
    for (const other of others) {
      ctx.call(other, { type: 'ping-for-me', peer }, 2 * ctx.options.detectorUs, (reply) => {
        outstanding--
        isAlive ||= reply?.type === 'pong'
        if (outstanding === 0) done(others.length, isAlive)
      })
    }
  }

  #pingForOther(from: EndpointId, body: MessageBody, reply: Respond): void {
    const ctx = this.#ctx
    const { peer } = body
    if (!isNode(from) || typeof peer !== 'string' || peer === from || !ctx.membership.peers.includes(peer)) {
      ctx.drop('bad-peer')
      return
    }
    ctx.call(peer, { type: 'ping' }, ctx.options.detectorUs, (pong) => reply({ type: pong === null ? 'silence' : 'pong' }))
  }
}
