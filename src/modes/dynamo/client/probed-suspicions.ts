/**
 * `routing=adaptive`: a node that is silent, refuses or is slow is tried last, until it has passed a series of probes in the background. So
 * no user's request finds out whether it has recovered. The paper's clients also prefer the node that replies fastest (Dynamo §5, §6.4).
 * All times leave out the distances between zones, so that a node is not slow because it is far away.
 */

import type { EndpointId } from '../../../protocol/machine.ts'
import { type SharedKnowledge, shared } from '../../../protocol/shared-knowledge.ts'
import { MS, SECOND } from '../../../protocol/time.ts'
import type { Timers } from '../../shared/timers.ts'
import type { ZoneDistances } from '../../shared/zone-distances.ts'
import type { MessageBody } from '../core/node-context.ts'
import type { DynamoOptions } from '../settings.ts'
import { readDistanceUs } from './reply-parser.ts'
import type { Suspicions } from './suspicions.ts'

export interface ProbingHost {
  /** Of the clients that share it, the one that first suspects a node probes it. */
  readonly knowledge?: SharedKnowledge | undefined
  readonly timers: Timers
  readonly distances: ZoneDistances
  options(): DynamoOptions
  /** Returns the nodes that can be asked now. */
  nodes(): readonly EndpointId[]
  ask(to: EndpointId, body: MessageBody, timeoutUs: number, done: (reply: MessageBody | null) => void): void
}

/** Nodes are tried in the order of these ranks. One slow reply only starts the probes, since all nodes may be as slow. */
const TRUSTED = 0
/** The node replies, but it is slow or lacks a quorum. */
const IMPAIRED = 1
const SILENT = 2
type Rank = typeof TRUSTED | typeof IMPAIRED | typeof SILENT

interface Suspect {
  rank: Rank
  /** The length of a series. */
  readonly probes: number
  /** The probes of the current series that the node has passed. */
  passed: number
  /** How much longer these probes took than those of other nodes allow. */
  excessUs: number
  /** How long the last probe took, if the node is impaired only because it is slow. */
  slowUs: number | null
}

/** A node whose links lose 40 % of the datagrams passes one probe in 59 % of the tries, and a whole series in 0.5 %. */
const PROBES_PER_SERIES = 10
/**
 * A lighter loss often passes a series. So if a node gives a slow reply soon after it has passed one, its next series is this many times as
 * long, up to a limit.
 */
const RELAPSE_FACTOR = 4
const RELAPSE_US = 20 * SECOND
const MAX_PROBES_PER_SERIES = 160
const PROBE_GAP_US = 50 * MS
/** A failed series is repeated after this time, counted from its last probe. */
const RETRY_US = 1 * SECOND
/** A node is slow if it takes this many times as long as others. */
const SLOW_FACTOR = 3
/** A reply within this time is never slow, since a busy machine causes such delays. */
const FAST_US = 10 * MS
const MAX_EXCESS_US = PROBES_PER_SERIES * FAST_US
/** After a slow reply has started probes, others start none for this time. That limits the probes of an overloaded cluster. */
const SLOW_REPLY_PAUSE_US = 2 * SECOND
/** The weight of the newest latency in the moving average, as in TCP's estimate of the round trip (RFC 6298). */
const SAMPLE_WEIGHT = 1 / 8

export class ProbedSuspicions implements Suspicions {
  readonly #host: ProbingHost
  /** Each entry has one probe or timer pending, which ends the entry or leads to the next probe. */
  readonly #suspects: Map<EndpointId, Suspect>
  /** The series that each node passed last. */
  readonly #passed: Map<EndpointId, { readonly probes: number; readonly atUs: number }>
  readonly #replies: { averageUs: number; heedsSlowFromUs: number }

  constructor(host: ProbingHost) {
    this.#host = host
    this.#suspects = shared(host.knowledge, 'suspects', () => new Map())
    this.#passed = shared(host.knowledge, 'passed', () => new Map())
    this.#replies = shared(host.knowledge, 'replies', () => ({ averageUs: 0, heedsSlowFromUs: 0 }))
  }

  order(nodes: readonly EndpointId[], isLocal = false): readonly EndpointId[] {
    if (this.#suspects.size === 0) return nodes
    const trusted = nodes.find((node) => !this.isSuspected(node))
    const rank = (node: EndpointId): Rank =>
      trusted !== undefined && this.#beatsDetour(node, trusted, isLocal) ? TRUSTED : this.#rankOf(node)
    return nodes.toSorted((a, b) => rank(a) - rank(b))
  }

  /** Whether a slow node is still faster than `trusted`, which is further away. A local quorum would wait for the slow zone anyway. */
  #beatsDetour(node: EndpointId, trusted: EndpointId, isLocal: boolean): boolean {
    const { distances } = this.#host
    const slowUs = this.#suspects.get(node)?.slowUs ?? null
    const detourUs = distances.roundTripUs(trusted) - distances.roundTripUs(node)
    return slowUs !== null && detourUs > (isLocal ? 0 : slowUs)
  }

  isSuspected(node: EndpointId): boolean {
    return this.#rankOf(node) !== TRUSTED
  }

  recordTimeout(node: EndpointId): void {
    this.#suspect(node, SILENT)
  }

  recordDeadline(node: EndpointId): void {
    this.#suspect(node, SILENT)
  }

  recordRefusal(node: EndpointId): void {
    this.#suspect(node, IMPAIRED)
  }

  recordReply(node: EndpointId): void {
    const suspect = this.#suspects.get(node)
    if (suspect?.rank === SILENT) suspect.rank = IMPAIRED
  }

  recordLatency(node: EndpointId, tookUs: number, distanceUs = 0): void {
    const latencyUs = this.#withoutDistance(node, tookUs, distanceUs)
    const { nowUs } = this.#host.timers
    const isSlow = latencyUs > SLOW_FACTOR * this.#replies.averageUs + 2 * FAST_US
    this.#replies.averageUs += SAMPLE_WEIGHT * (latencyUs - this.#replies.averageUs)
    if (!isSlow || nowUs < this.#replies.heedsSlowFromUs || this.#suspects.has(node)) return
    this.#replies.heedsSlowFromUs = nowUs + SLOW_REPLY_PAUSE_US
    const last = this.#passed.get(node)
    const isRelapse = last !== undefined && nowUs - last.atUs < RELAPSE_US
    this.#suspect(node, TRUSTED, isRelapse ? Math.min(RELAPSE_FACTOR * last.probes, MAX_PROBES_PER_SERIES) : PROBES_PER_SERIES)
  }

  /** Probes the other replicas first, because a write that is sent to a dead node would turn a certain refusal into an unknown outcome. */
  findAlternative(nodes: readonly EndpointId[], done: (node: EndpointId | null) => void): () => void {
    const { n, forwardUs } = this.#host.options()
    const asked = nodes.filter((node) => this.#rankOf(node) !== SILENT).slice(0, Math.max(1, n - 1))
    let outstanding = asked.length
    let isOver = false
    const waitUs = forwardUs + SLOW_FACTOR * this.#replies.averageUs + this.#host.distances.longestUs
    const cancelWait = this.#host.timers.after('find-alternative', waitUs, () => finish(null))
    const cancel = (): void => {
      isOver = true
      cancelWait()
    }
    const finish = (node: EndpointId | null): void => {
      if (isOver) return
      cancel()
      done(node)
    }
    for (const node of asked)
      this.#probe(node, (rank) => {
        outstanding--
        if (rank === TRUSTED) finish(node)
        else this.#suspect(node, rank)
        if (outstanding === 0) finish(null)
      })
    if (asked.length === 0) finish(null)
    return cancel
  }

  #rankOf(node: EndpointId): Rank {
    return this.#suspects.get(node)?.rank ?? TRUSTED
  }

  #suspect(node: EndpointId, rank: Rank, probes = PROBES_PER_SERIES): void {
    const known = this.#suspects.get(node)
    if (known !== undefined) {
      restartSeries(known, rank)
      return
    }
    const suspect: Suspect = { rank, probes, passed: 0, excessUs: 0, slowUs: null }
    this.#suspects.set(node, suspect)
    this.#test(node, suspect)
  }

  /** Sends the next probe of a series. */
  #test(node: EndpointId, suspect: Suspect): void {
    const { timers, nodes } = this.#host
    const hasPassed = suspect.passed === suspect.probes
    if (hasPassed) this.#passed.set(node, { probes: suspect.probes, atUs: timers.nowUs })
    if (hasPassed || !nodes().includes(node)) {
      this.#suspects.delete(node)
      return
    }
    const retryAtUs = timers.nowUs + RETRY_US
    const next = (delayUs: number): void => void timers.after('probe-suspect', delayUs, () => this.#test(node, suspect))
    const fail = (rank: Rank, slowUs: number | null = null): void => {
      restartSeries(suspect, rank)
      suspect.slowUs = slowUs
      next(retryAtUs - timers.nowUs)
    }
    this.#probe(node, (rank, tookUs) => {
      if (rank !== TRUSTED) {
        fail(rank)
        return
      }
      this.#compareWithOther(tookUs, (excessUs) => {
        suspect.passed++
        suspect.excessUs += excessUs
        // If a trusted node is only as slow as another, the cluster is busy, and further probes would add to its load.
        if (suspect.rank === TRUSTED && excessUs < 0) this.#suspects.delete(node)
        else if (suspect.excessUs > MAX_EXCESS_US) fail(IMPAIRED, tookUs)
        else next(PROBE_GAP_US)
      })
    })
  }

  /** Reports how far a probe's time exceeds what the probe of an unsuspected node allows. It reports 0 if there is no such probe. */
  #compareWithOther(tookUs: number, done: (excessUs: number) => void): void {
    const other = tookUs <= FAST_US ? undefined : this.#host.nodes().find((node) => !this.#suspects.has(node))
    if (other === undefined) {
      done(0)
      return
    }
    this.#probe(other, (rank, otherUs) => {
      if (rank !== TRUSTED) this.#suspect(other, rank)
      done(rank === TRUSTED ? tookUs - SLOW_FACTOR * otherUs : 0)
    })
  }

  #probe(node: EndpointId, done: (rank: Rank, tookUs: number) => void): void {
    const { timers, distances, options, ask } = this.#host
    const { detectorUs, forwardUs } = options()
    const sentUs = timers.nowUs
    const probe = distances.zone === null ? { type: 'probe' } : { type: 'probe', zone: distances.zone }
    ask(node, probe, Math.max(RETRY_US, detectorUs + forwardUs), (reply) => {
      if (reply === null) {
        done(SILENT, timers.nowUs - sentUs)
        return
      }
      this.recordReply(node)
      done(reply.type === 'ready' ? TRUSTED : IMPAIRED, this.#withoutDistance(node, timers.nowUs - sentUs, readDistanceUs(reply)))
    })
  }

  #withoutDistance(node: EndpointId, tookUs: number, reportedUs: number): number {
    return Math.max(0, tookUs - this.#host.distances.roundTripUs(node) - reportedUs)
  }
}

function restartSeries(suspect: Suspect, rank: Rank): void {
  suspect.rank = rank
  suspect.passed = 0
  suspect.excessUs = 0
  suspect.slowUs = null
}
