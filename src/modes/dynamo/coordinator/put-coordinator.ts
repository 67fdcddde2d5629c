/** Coordinates a write (Dynamo §4.5): stores it, sends it to N nodes, and waits for W. Fallback nodes replace silent replicas (§4.6). */

import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import { readCount } from '../../../util/schema.ts'
import type { MessageBody, NodeContext } from '../core/node-context.ts'
import type { QuorumState } from '../core/recent-quorums.ts'
import { isInScope, type Quorum, resolveQuorum } from '../quorum.ts'
import type { DynamoReply } from '../rpc/client-messages.ts'
import { MAX_COPY_BYTES, roughWireSizeOf, wireSizeOf } from '../rpc/key-value-batches.ts'
import { situations } from '../situations.ts'
import { hasDot, lastCounterOf } from '../versions/causal-context.ts'
import { countSiblings } from '../versions/siblings.ts'
import type { CausalContext, KeyCopy, ValueVersion } from '../versions/version-types.ts'
import { sanitizeForDisplay } from '../view/text-format.ts'
import { confirmedMapDigest, FormerReplicas, parseMapMismatch } from './former-replica-detection.ts'
import { quorumTallyOf } from './quorum-tally.ts'
import { localCopyOf, maxWriteQuorumFor, type ReplicateRequest, storeCopyOrHint } from './replica-handlers.ts'
import { callWithRetry, MAX_FALLBACKS, MAX_TRIES } from './replica-retry.ts'
import type { ValidRequest } from './request-parser.ts'
import type { RequestReasons } from './request-reasons.ts'
import { type QuorumTarget, type TargetPlan, takeFallback } from './target-selection.ts'

export type PutRequest = Extract<ValidRequest, { type: 'put' }>

export function coordinatePut(
  ctx: NodeContext,
  request: PutRequest,
  plan: TargetPlan,
  reasons: RequestReasons,
  done: (reply: DynamoReply) => void,
): void {
  const { key, op, value, context } = request
  const hintFor = plan.targets.find(({ node }) => node === ctx.id)?.hintFor ?? null
  if (hintFor !== null && !ctx.hints.accepts(hintFor)) {
    // This fallback node cannot store a hint, so refuse the write. A coordinator must store each version that it creates, or a retry could
    // mistake that version for superseded.
    done({ type: 'refused', code: 'not-here', why: `${ctx.id} cannot store any more hints for ${hintFor}`, maybe: false })
    return
  }
  const base = localCopyOf(ctx, key) ?? ctx.versioning.empty
  const actor = ctx.copies.actorFor(key, base)
  if (context !== null && isForeignContext(ctx, context, base, actor)) {
    done({
      type: 'refused',
      code: 'malformed',
      why: `the context does not belong to the key ${sanitizeForDisplay(key, 24)}: it names writes that ${ctx.id} never made`,
      maybe: false,
    })
    return
  }
  // If the key has no versions, it may have been deleted and purged. Use the remembered tombstone, if any, since that delete may have
  // superseded this write.
  const baseline = base.versions.length > 0 ? base : (ctx.copies.purgedTombstoneOf(key) ?? base)
  const replaced = findSupersededVersion(ctx, key, op, baseline)
  const write = { context, value, op, actor, wallMs: ctx.wallMs }
  if (replaced !== null) {
    reached(situations.replacedWriteRepeated)
    // This is a late retry of a superseded write. A new version would resurrect a value that was overwritten on purpose.
    const { context: newContext } = ctx.versioning.write({ ...baseline, versions: [...baseline.versions, replaced] }, write)
    new PutCoordinator(ctx, request, plan, reasons, baseline, newContext, done).begin()
    return
  }
  const written = ctx.versioning.write(base, write)
  const why = checkLimits(ctx, key, base, written.copy)
  if (why !== null) {
    done({ type: 'refused', code: 'siblings', why, maybe: false })
    return
  }
  const created = written.copy.versions.find((version) => version.op === op && version.dot.actor === actor)
  if (created !== undefined) ctx.copies.recordVersion(key, created)
  new PutCoordinator(ctx, request, plan, reasons, ctx.copies.withoutSupersededDuplicates(key, written.copy), written.context, done).begin()
}

/** Returns why the write exceeds the sibling or size limit, or null. A write that does not grow the copy is always allowed. */
function checkLimits({ options }: NodeContext, key: string, base: KeyCopy, written: KeyCopy): string | null {
  const siblings = countSiblings(written)
  if (siblings > options.siblingLimit && siblings > countSiblings(base)) {
    return `${sanitizeForDisplay(key, 24)} would have ${siblings} siblings, but the limit is ${options.siblingLimit}`
  }
  // Try the cheap upper bound on the size first. It nearly always suffices.
  if (siblings < 2 || roughWireSizeOf(key, written) <= MAX_COPY_BYTES) return null
  const bytes = wireSizeOf(key, written)
  if (bytes <= MAX_COPY_BYTES || bytes <= wireSizeOf(key, base)) return null
  return `${sanitizeForDisplay(key, 24)} and its ${siblings} siblings would take ${Math.ceil(bytes / 1024)} kB, but the limit is ${MAX_COPY_BYTES / 1024}`
}

/** Returns the version that an earlier attempt of this write created, if the stored copy (`base`) has since superseded it. */
function findSupersededVersion(ctx: NodeContext, key: string, op: string, base: KeyCopy): ValueVersion | null {
  if (base.versions.length === 0 || base.versions.some((version) => version.op === op)) return null
  const earlier = ctx.copies.findRecentWrite(key, op)
  // Last-write-wins tracks no causality, so there any other stored version counts as having superseded the write.
  return earlier !== null && (ctx.options.versions === 'lww' || hasDot(base.seen, earlier.dot)) ? earlier : null
}

/** Whether the client's context must belong to another key, because it names versions that this node never created for this key. */
function isForeignContext(ctx: NodeContext, context: CausalContext, base: KeyCopy, actor: string): boolean {
  if (ctx.options.versions !== 'dotted' || ctx.bug === 'no-incarnation') return false
  return lastCounterOf(context, actor) > lastCounterOf(base.seen, actor)
}

class PutCoordinator {
  readonly #ctx: NodeContext
  readonly #request: PutRequest
  readonly #plan: TargetPlan
  readonly #reasons: RequestReasons
  readonly #quorum: Quorum
  readonly #copy: KeyCopy
  readonly #context: CausalContext
  readonly #done: (reply: DynamoReply) => void
  readonly #acknowledged: QuorumTarget[] = []
  /** The nodes whose acknowledgement counts towards a strict quorum: replicas whose membership map enough peers have confirmed. */
  readonly #countable = new Set<QuorumTarget>()
  readonly #formerReplicas: FormerReplicas
  readonly #spares: Set<EndpointId>
  /** Number of nodes whose acknowledgement of the write the coordinator is still waiting for. */
  #outstanding: number
  #decidedUs: number | null = null

  constructor(
    ctx: NodeContext,
    request: PutRequest,
    plan: TargetPlan,
    reasons: RequestReasons,
    copy: KeyCopy,
    context: CausalContext,
    done: (reply: DynamoReply) => void,
  ) {
    this.#ctx = ctx
    this.#request = request
    this.#plan = plan
    this.#reasons = reasons
    this.#quorum = resolveQuorum(request.terms.w, request.terms, plan.replicas, ctx.options)
    this.#copy = copy
    this.#context = context
    this.#done = done
    this.#formerReplicas = new FormerReplicas(ctx, plan.replicas)
    this.#spares = new Set(plan.spares.filter((node) => node !== ctx.id))
    this.#outstanding = plan.targets.length
  }

  quorumState(): QuorumState {
    const { type, key } = this.#request
    return { type, key, needed: this.#quorum.needed, counting: this.#counting(), decidedUs: this.#decidedUs }
  }

  begin(): void {
    this.#ctx.recentQuorums.add(this.#request.key, this)
    const { targets } = this.#plan
    const durable = this.#pickDurableTarget()
    for (const target of targets) {
      if (target.node === this.#ctx.id) this.#storeLocally(target, target === durable)
      else this.#send(target, target === durable, 0)
    }
  }

  /** With `durability=one`, picks the replica that fsyncs before it acknowledges, preferably not the coordinator (Dynamo §6.1). */
  #pickDurableTarget(): QuorumTarget | null {
    const { id, options, random } = this.#ctx
    if (options.durability !== 'one') return null
    const targets = this.#plan.targets.filter(({ node }) => isInScope(this.#quorum, node))
    const others = targets.filter(({ node }) => node !== id)
    return others.length > 0 ? random.pick(others) : (targets[0] ?? null)
  }

  #storeLocally(target: QuorumTarget, durable: boolean): void {
    const stored = storeCopyOrHint(this.#ctx, this.#request.key, this.#copy, target.hintFor, 'write', durable)
    if (stored === null) this.#giveUpSlot()
    else if (stored.position === null) this.#ackLocally(target)
    else this.#ctx.whenDurable(stored.position, () => this.#ackLocally(target), stored.stream)
  }

  #send(target: QuorumTarget, durable: boolean, substitutes: number): void {
    const { key } = this.#request
    const map = confirmedMapDigest(this.#ctx)
    const body: ReplicateRequest = { type: 'replicate', key, copy: this.#copy, home: target.hintFor, durable, cause: 'replicate', map }
    const onEnd = (reply: MessageBody | null): void => {
      if (reply !== null) this.#reasons.onReply(target.node)
      const other = reply?.type === 'replicated' ? parseMapMismatch(reply.other) : undefined
      const counts = readCount(reply?.counts)
      if (other === undefined || counts === undefined) {
        this.#substitute(target, durable, substitutes)
        return
      }
      this.#formerReplicas.recordReply(target.node, other)
      this.#ack(target, counts)
    }
    callWithRetry(this.#ctx, target.node, { ...body }, onEnd, MAX_TRIES, () => {
      if (this.#decidedUs === null) this.#reasons.onTimeout(target.node, this.#quorum.needed)
    })
  }

  /** Sends the write to the next healthy node, as a hint for `failed`. This goes on after the client's reply, to reach N copies. */
  #substitute(failed: QuorumTarget, durable: boolean, substitutes: number): void {
    const hintFor = failed.hintFor ?? failed.node
    const maySubstitute = substitutes < MAX_FALLBACKS && this.#ctx.options.hintedHandoff
    const next = maySubstitute ? takeFallback(this.#ctx, this.#spares, hintFor) : null
    if (next === null) {
      this.#giveUpSlot()
      return
    }
    reached(situations.writeSubstituted)
    this.#send({ node: next, hintFor }, durable, substitutes + 1)
  }

  #ackLocally(target: QuorumTarget): void {
    this.#ack(target, maxWriteQuorumFor(this.#ctx, this.#request.key))
  }

  #ack(target: QuorumTarget, counts: number): void {
    this.#outstanding--
    this.#acknowledged.push(target)
    if (target.hintFor === null && counts >= this.#quorum.minCounts && isInScope(this.#quorum, target.node)) this.#countable.add(target)
    this.#replyIfDecided()
  }

  #giveUpSlot(): void {
    this.#outstanding--
    this.#replyIfDecided()
  }

  #counting(): readonly QuorumTarget[] {
    return this.#quorum.strict
      ? this.#acknowledged.filter((target) => this.#countable.has(target) && !this.#formerReplicas.has(target.node))
      : this.#acknowledged
  }

  #replyIfDecided(): void {
    if (this.#decidedUs !== null) return
    const { needed } = this.#quorum
    const counting = this.#counting()
    if (counting.length < needed && this.#outstanding > 0) return
    this.#decidedUs = this.#ctx.nowUs
    const tally = quorumTallyOf(this.#ctx, this.#quorum, counting)
    if (counting.length >= needed) {
      this.#done({ type: 'done', ...tally, context: this.#context, versions: null })
      return
    }
    const missing = this.#plan.replicas.filter(
      (replica) => isInScope(this.#quorum, replica) && !this.#acknowledged.some(({ node }) => node === replica),
    )
    this.#done({ type: 'unmet', ...tally, needed, missing, maybe: true })
  }
}
