/** Coordinates a read (Dynamo §4.5): queries N nodes, waits for R, returns all concurrent versions, repairs stale replicas (§5). */

import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import { zoneInLayout } from '../../../protocol/zones.ts'
import { readCount, readFlag, readList, readNullable } from '../../../util/schema.ts'
import { readEndpoint } from '../../shared/message-field-schemas.ts'
import type { MessageBody, NodeContext } from '../core/node-context.ts'
import type { QuorumState } from '../core/recent-quorums.ts'
import { isInScope, type Quorum, resolveQuorum } from '../quorum.ts'
import type { DynamoReply } from '../rpc/client-messages.ts'
import { situations } from '../situations.ts'
import { distinctWrites } from '../versions/siblings.ts'
import { parseCopy } from '../versions/version-parsers.ts'
import type { KeyCopy } from '../versions/version-types.ts'
import { confirmedMapDigest, FormerReplicas, type MapMismatch, parseMapMismatch } from './former-replica-detection.ts'
import { quorumTallyOf } from './quorum-tally.ts'
import { ReadRepair, type ReadResponder } from './read-repair.ts'
import { MAX_SUBSTITUTES, type ReplicaReadRequest, type ReplicaReadResult, readLocally } from './replica-handlers.ts'
import { callWithRetry, MAX_FALLBACKS, MAX_TRIES } from './replica-retry.ts'
import type { ValidRequest } from './request-parser.ts'
import type { RequestReasons } from './request-reasons.ts'
import { type QuorumTarget, type TargetPlan, takeFallback } from './target-selection.ts'

export type GetRequest = Extract<ValidRequest, { type: 'get' }>

export function coordinateGet(
  ctx: NodeContext,
  request: GetRequest,
  plan: TargetPlan,
  reasons: RequestReasons,
  done: (response: DynamoReply) => void,
): void {
  new GetCoordinator(ctx, request, plan, reasons, done).begin()
}

class GetCoordinator {
  readonly #ctx: NodeContext
  readonly #request: GetRequest
  readonly #plan: TargetPlan
  readonly #reasons: RequestReasons
  readonly #quorum: Quorum
  readonly #done: (response: DynamoReply) => void
  /** The nodes to query. A strict quorum leaves out fallback nodes. */
  readonly #targets: readonly QuorumTarget[]
  readonly #responders: ReadResponder[] = []
  /**
   * The queried nodes that count towards R. This includes a new replica that still lacks data, if a former replica answered in its place.
   */
  #counting: readonly QuorumTarget[] = []
  /** The targets counted towards R that are replicas and answered directly, not through another node. */
  readonly #directReplicas = new Set<QuorumTarget>()
  readonly #formerReplicas: FormerReplicas
  /** Queried nodes whose data may be incomplete. A sloppy-quorum read counts them towards R only if too few others reply. */
  readonly #lastResort: QuorumTarget[] = []
  readonly #asked = new Set<EndpointId>()
  readonly #spares: Set<EndpointId>
  #merged: KeyCopy
  #outstanding = 0
  #decidedUs: number | null = null
  #repair: ReadRepair | null = null

  constructor(ctx: NodeContext, request: GetRequest, plan: TargetPlan, reasons: RequestReasons, done: (response: DynamoReply) => void) {
    this.#ctx = ctx
    this.#request = request
    this.#plan = plan
    this.#reasons = reasons
    this.#quorum = resolveQuorum(request.terms.r, request.terms, plan.replicas, ctx.options)
    this.#done = done
    this.#formerReplicas = new FormerReplicas(ctx, plan.replicas)
    this.#merged = ctx.versioning.empty
    this.#targets = this.#quorum.strict ? plan.targets.filter(({ hintFor: home }) => home === null) : plan.targets
    this.#spares = new Set(this.#quorum.strict ? [] : plan.spares)
  }

  quorumState(): QuorumState {
    const { type, key } = this.#request
    return { type, key, needed: this.#quorum.needed, counting: this.#counting, decidedUs: this.#decidedUs }
  }

  begin(): void {
    this.#ctx.recentQuorums.add(this.#request.key, this)
    this.#outstanding = this.#targets.length
    for (const { node } of this.#targets) this.#asked.add(node)
    for (const target of this.#targets) this.#query(target, target, 0)
  }

  /**
   * Reads from `target`, and counts the reply for `slot`. They differ when `target` answers for a replica that still lacks data; `sources`
   * are the nodes that may have that data.
   */
  #query(target: QuorumTarget, slot: QuorumTarget, substitutes: number, sources: readonly EndpointId[] = []): void {
    if (target.node === this.#ctx.id) {
      this.#onReading(target, slot, readLocally(this.#ctx, this.#request.key), sources)
      return
    }
    const asReplica = target.hintFor === null && target.node === slot.node
    const message: ReplicaReadRequest = { type: 'read', key: this.#request.key, asHome: asReplica, map: confirmedMapDigest(this.#ctx) }
    const onEnd = (response: MessageBody | null): void => {
      if (response !== null) this.#reasons.onReply(target.node)
      const reply = response === null ? null : parseReadReply(response)
      if (reply === null) {
        this.#substitute(target, substitutes)
        return
      }
      this.#formerReplicas.recordReply(target.node, reply.other)
      // A responder that lacks data names other nodes to ask (`arriving`). Ignore them if its membership map is older: they may have missed
      // later writes.
      const isBehind = reply.other !== null && reply.other.changes < this.#ctx.membership.history.length
      this.#onReading(target, slot, isBehind ? { ...reply, arriving: null } : reply, sources)
    }
    callWithRetry(this.#ctx, target.node, { ...message }, onEnd, MAX_TRIES, () => {
      if (this.#decidedUs === null) this.#reasons.onTimeout(target.node, this.#quorum.needed)
    })
  }

  #onReading(
    target: QuorumTarget,
    slot: QuorumTarget,
    { copy, arriving, counts, countsIfSloppy }: ReplicaReadResult,
    sources: readonly EndpointId[],
  ): void {
    const { versioning } = this.#ctx
    const isSource = target.node !== slot.node
    if (copy !== null) this.#merged = this.#ctx.copies.withoutSupersededDuplicates(this.#request.key, versioning.merge(this.#merged, copy))
    if (!isSource) this.#responders.push({ ...target, digest: copy === null ? null : versioning.digest(copy) })
    if (!isInScope(this.#quorum, slot.node)) {
      this.#finishSlot()
      return
    }
    // A fallback node counts even if it never held the partition.
    if (counts >= this.#quorum.minCounts || target.hintFor !== null) {
      this.#counting = [...this.#counting, slot]
      if (!isSource && target.hintFor === null) this.#directReplicas.add(slot)
      this.#finishSlot()
      return
    }
    if (countsIfSloppy && !this.#quorum.strict) this.#lastResort.push(slot)
    // This new replica may lack older writes. Merge its reply, but for the quorum, query one of the nodes from which it is still fetching
    // data.
    const candidates = [...sources, ...(arriving ?? [])].filter((node) => this.#mayAnswerForReplica(node))
    const source = candidates.find((node) => !this.#asked.has(node) && (node === this.#ctx.id || this.#ctx.detector.isUp(node)))
    if (source === undefined) {
      this.#finishSlot()
      return
    }
    reached(situations.readFromSource)
    this.#asked.add(source)
    this.#query({ node: source, hintFor: null }, slot, MAX_FALLBACKS, candidates)
  }

  /** A former replica in another zone may lack a write that a local quorum has acknowledged. */
  #mayAnswerForReplica(node: EndpointId): boolean {
    const { zones } = this.#ctx.options
    const { local } = this.#quorum
    return zones === null || local === null || zoneInLayout(zones, node) === local.zone
  }

  /** Queries the next fallback node in place of an unresponsive node. A node that was only answering for a new replica is not replaced. */
  #substitute(failed: QuorumTarget, substitutes: number): void {
    const hintFor = failed.hintFor ?? failed.node
    const next = substitutes < MAX_FALLBACKS ? takeFallback(this.#ctx, this.#spares, hintFor) : null
    if (next === null) {
      this.#finishSlot()
      return
    }
    const target: QuorumTarget = { node: next, hintFor }
    reached(situations.readSubstituted)
    this.#asked.add(next)
    this.#query(target, target, substitutes + 1)
  }

  #finishSlot(): void {
    this.#outstanding--
    if (this.#outstanding === 0) this.#takeLastResort()
    if (this.#quorum.strict) this.#excludeFormerReplicas()
    if (this.#decidedUs === null && this.#counting.length >= this.#quorum.needed) this.#replyToClient()
    else if (this.#decidedUs === null && this.#outstanding === 0) this.#failQuorum(this.#quorum, this.#counting)
    if (this.#outstanding === 0) this.#repairStaleReplicas()
  }

  /** Stops counting nodes that are no longer replicas under a newer membership map, since they may have missed writes. */
  #excludeFormerReplicas(): void {
    this.#counting = this.#counting.filter((slot) => !(this.#directReplicas.has(slot) && this.#formerReplicas.has(slot.node)))
  }

  #takeLastResort(): void {
    const unused = new Set(this.#lastResort.filter((slot) => !this.#counting.includes(slot)))
    const lacking = Math.max(0, this.#quorum.needed - this.#counting.length)
    this.#counting = [...this.#counting, ...[...unused].slice(0, lacking)]
  }

  #replyToClient(): void {
    this.#decidedUs = this.#ctx.nowUs
    const { options } = this.#ctx
    const copy = this.#merged
    const counting = this.#counting
    const sendReply = (): void => {
      const versions = distinctWrites(copy.versions).map(({ op, value }) => ({ op, value }))
      this.#done({
        type: 'done',
        ...quorumTallyOf(this.#ctx, this.#quorum, counting),
        context: this.#ctx.versioning.contextOf(copy),
        versions,
      })
    }
    if (options.readRepair !== 'blocking' || copy.versions.length === 0) {
      sendReply()
      return
    }
    // Blocking read repair: a write quorum must hold this value before the client sees it, so that no later read returns an older one.
    this.#repair = new ReadRepair(this.#ctx, this.#request.key, copy)
    const writeQuorum = resolveQuorum(options.w, this.#request.terms, this.#plan.replicas, options)
    const mayHold = ({ node }: QuorumTarget): boolean => isInScope(writeQuorum, node)
    this.#repair.repairBlocking(this.#responders.filter(mayHold), this.#targets.filter(mayHold), writeQuorum.needed, (holders) => {
      if (holders.length >= writeQuorum.needed) sendReply()
      else this.#failQuorum(writeQuorum, holders)
    })
  }

  /** Tells the client that the read quorum was not met. The failure is definite, since a read changes nothing. */
  #failQuorum(quorum: Quorum, counting: readonly QuorumTarget[]): void {
    this.#decidedUs = this.#ctx.nowUs
    const missing = this.#plan.replicas.filter((replica) => isInScope(quorum, replica) && !counting.some(({ node }) => node === replica))
    this.#done({ type: 'unmet', ...quorumTallyOf(this.#ctx, quorum, counting), needed: quorum.needed, missing, maybe: false })
  }

  /** Once all targets have replied or timed out, sends the merged copy to the stale ones. */
  #repairStaleReplicas(): void {
    if (this.#ctx.options.readRepair === 'off') return
    const repair = new ReadRepair(this.#ctx, this.#request.key, this.#merged)
    repair.repairAsync(this.#responders.filter(({ node }) => this.#repair?.hasSent(node, this.#merged) !== true))
  }
}

function parseReadReply(body: Readonly<Record<string, unknown>>): (ReplicaReadResult & { readonly other: MapMismatch | null }) | null {
  if (body.type !== 'copy') return null
  const copy = readNullable(body.copy, parseCopy)
  const arriving = readNullable(body.arriving, (raw) => readList(raw, readEndpoint, MAX_SUBSTITUTES))
  const counts = readCount(body.counts)
  const countsIfSloppy = readFlag(body.countsIfSloppy)
  const other = parseMapMismatch(body.other)
  if (copy === undefined || arriving === undefined || counts === undefined || countsIfSloppy === undefined || other === undefined)
    return null
  return { copy, arriving, counts, countsIfSloppy, other }
}
