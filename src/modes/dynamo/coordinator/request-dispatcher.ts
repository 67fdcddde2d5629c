/** Validates each client read or write, then coordinates it or forwards it to a node that can (Dynamo §4.5). */

import { describeBusy } from '../../../protocol/capacity.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import type { MessageBody, NodeContext } from '../core/node-context.ts'
import { isInScope, type Quorum, resolveQuorum } from '../quorum.ts'
import type { DynamoReply, RefusalCode } from '../rpc/client-messages.ts'
import { situations } from '../situations.ts'
import { coordinateGet } from './get-coordinator.ts'
import { coordinatePut } from './put-coordinator.ts'
import { quorumTallyOf } from './quorum-tally.ts'
import { type ForwardOutcome, MAX_HOPS, RequestForwarder } from './request-forwarder.ts'
import { parseRequest, type ValidRequest } from './request-parser.ts'
import { RequestReasons } from './request-reasons.ts'
import { type QuorumTarget, selectTargets, type TargetPlan } from './target-selection.ts'

/** Maximum number of concurrent requests. Further ones are refused, so that clients fail fast and the node can recover. */
const MAX_RUNNING = 2_048

type Done = (result: DynamoReply) => void

interface RoutedRequest {
  readonly request: ValidRequest
  readonly body: MessageBody
  readonly path: readonly EndpointId[]
  /** The nodes that declined the forwarded request or timed out. */
  readonly tried: Set<EndpointId>
  /** Whether one of the tried nodes may have executed the request. */
  maybe: boolean
  readonly reasons: RequestReasons
  readonly done: Done
}

export function serveClientRequests(ctx: NodeContext): void {
  const dispatcher = new RequestDispatcher(ctx)
  for (const type of ['put', 'get']) {
    ctx.serve(type, (from, body, result) => {
      // Reject a write meant for another incarnation: it may be a late duplicate of one refused before a restart (incarnation-fencing.ts).
      if (typeof body.life === 'number' && body.life !== ctx.incarnation) {
        reached(situations.otherIncarnation)
        result({ type: 'other-life', life: ctx.incarnation })
      } else dispatcher.dispatch(from, body.id, body, [], (outcome) => result({ ...outcome }))
    })
  }
}

class RequestDispatcher {
  readonly #ctx: NodeContext
  readonly #forwarder: RequestForwarder
  #running = 0

  constructor(ctx: NodeContext) {
    this.#ctx = ctx
    this.#forwarder = new RequestForwarder(ctx, (from, token, body, path, done) => {
      if (!ctx.membership.isMember || this.#running >= MAX_RUNNING) return false
      this.dispatch(from, token, body, path, done)
      return true
    })
  }

  /** `id` is the one under which `from` has sent the request. */
  dispatch(from: EndpointId, id: unknown, body: MessageBody, path: readonly EndpointId[], reply: Done): void {
    const ctx = this.#ctx
    const map = ctx.membership.ring.digest
    const reasons = new RequestReasons(ctx, from, id, body.key)
    const refuse = (code: RefusalCode, why: string): void => {
      ctx.count(`refused-${code}`)
      reasons.onRefused({ code, why })
      reply({ type: 'refused', code, why, maybe: false, map })
    }
    const parsed = parseRequest(ctx, body)
    if (!parsed.ok) refuse(parsed.code, parsed.why)
    else if (!ctx.membership.isMember) refuse('not-here', `${ctx.id} is not a member of the ring`)
    else if (ctx.isRefusing) refuse('busy', describeBusy(ctx.id))
    else if (this.#running >= MAX_RUNNING)
      refuse('overloaded', `${this.#running} operations are already running on the node. Try again later`)
    else {
      this.#running++
      const done: Done = (result) => {
        this.#running--
        reply({ map: ctx.membership.ring.digest, ...result })
      }
      this.#route({ request: parsed.request, body, path, tried: new Set(), maybe: false, reasons, done })
    }
  }

  #route(routed: RoutedRequest): void {
    const ctx = this.#ctx
    const { request, path, tried, done } = routed
    const plan = selectTargets(ctx, request.key, NO_NODES)
    const unmet = this.#checkQuorumPossible(routed, plan)
    if (unmet !== null) {
      done(unmet)
      return
    }
    const eligible = plan.targets
      .filter((target) => target.hintFor === null || !this.#excludesFallbacks(request, plan))
      .map(({ node }) => node)
    if (eligible.includes(ctx.id)) {
      this.#coordinate(routed, plan)
      return
    }
    const next =
      path.length + 1 < MAX_HOPS && tried.size < ctx.options.n
        ? ctx.distances.nearestFirst(eligible).find((node) => !path.includes(node) && !tried.has(node))
        : undefined
    if (next !== undefined) this.#forward(routed, next)
    else this.#coordinateAsFallback(routed)
  }

  #forward(routed: RoutedRequest, to: EndpointId): void {
    const { body, path, tried, reasons, done } = routed
    const { id: _id, ...fields } = body
    // The zone of a client that has named none is that of the first node, not that of the coordinator.
    const { zone } = routed.request.terms
    const request = zone === null ? fields : { ...fields, zone }
    this.#forwarder.send(to, request, [...path, this.#ctx.id], (outcome: ForwardOutcome) => {
      // A forwarded write may take effect whatever the reply: even a node that declined it may execute a delayed duplicate after a restart.
      routed.maybe ||= body.type === 'put'
      if (outcome !== 'declined' && outcome !== 'silent') {
        const reply = withDistance(outcome, this.#ctx.distances.roundTripUs(to))
        if (reply.type === 'unmet') reasons.onForwardedUnmet(reply)
        done(routed.maybe && 'maybe' in reply ? { ...reply, maybe: true } : reply)
        return
      }
      reached(situations.forwardUnanswered)
      reasons.onForwardFailed(to, outcome)
      tried.add(to)
      this.#route(routed)
    })
  }

  /** Coordinates the request here as a fallback node, if the quorum type allows that. Used when no other node accepted the request. */
  #coordinateAsFallback(routed: RoutedRequest): void {
    const ctx = this.#ctx
    const { request, tried, done } = routed
    const plan = selectTargets(ctx, request.key, tried)
    if (request.type === 'put' && this.#excludesFallbacks(request, plan)) {
      done(this.#quorumFailure(routed, plan, []))
      return
    }
    reached(situations.lastResort)
    const unmet = this.#checkQuorumPossible(routed, plan)
    if (unmet !== null) done(unmet)
    else this.#coordinate(routed, request.type === 'put' ? withSelf(plan, ctx) : plan)
  }

  #coordinate({ request, maybe, reasons, done }: RoutedRequest, plan: TargetPlan): void {
    const ctx = this.#ctx
    const startUs = ctx.nowUs
    const finish: Done = (result) => {
      // Background work does not lengthen a distance, so it must not be slowed down for one.
      const { distanceUs = 0 } = 'got' in result ? result : {}
      ctx.admission.recordLatency(ctx.nowUs - startUs - distanceUs)
      ctx.count(COUNTERS[request.type][result.type])
      if (result.type === 'unmet') reasons.onUnmet(result, plan, 'gives-up')
      if (result.type === 'refused') reasons.onRefused(result)
      done(maybe && 'maybe' in result ? { ...result, maybe: true } : result)
    }
    if (request.type === 'put') coordinatePut(ctx, request, plan, reasons, finish)
    else coordinateGet(ctx, request, plan, reasons, finish)
  }

  /** Returns a failure reply if too few eligible nodes are up, before anything is stored. Otherwise returns null. */
  #checkQuorumPossible(routed: RoutedRequest, plan: TargetPlan): DynamoReply | null {
    const { request } = routed
    const quorum = this.#resolveQuorum(request, plan)
    const excludesFallbacks = this.#excludesFallbacks(request, plan)
    const counting = plan.targets.filter(({ node, hintFor }) => (hintFor === null || !excludesFallbacks) && isInScope(quorum, node))
    return counting.length >= quorum.needed ? null : this.#quorumFailure(routed, plan, counting)
  }

  #quorumFailure({ request, maybe, reasons }: RoutedRequest, plan: TargetPlan, counting: readonly QuorumTarget[]): DynamoReply {
    const quorum = this.#resolveQuorum(request, plan)
    const missing = plan.absent.filter((replica) => isInScope(quorum, replica))
    const unmet = { type: 'unmet', ...quorumTallyOf(this.#ctx, quorum, counting), needed: quorum.needed, missing, maybe } as const
    reasons.onUnmet(unmet, plan, 'refuses')
    return unmet
  }

  #resolveQuorum({ type, terms }: ValidRequest, { replicas }: TargetPlan): Quorum {
    return resolveQuorum(type === 'put' ? terms.w : terms.r, terms, replicas, this.#ctx.options)
  }

  /** Whether fallback nodes are excluded from this request's quorum: with a strict quorum, or for a write without hinted handoff. */
  #excludesFallbacks(request: ValidRequest, plan: TargetPlan): boolean {
    return this.#resolveQuorum(request, plan).strict || (request.type === 'put' && !this.#ctx.options.hintedHandoff)
  }
}

/** Adds the round trip to the coordinator to the distance that its reply reports. */
function withDistance(reply: DynamoReply, roundTripUs: number): DynamoReply {
  return reply.type === 'done' && reply.distanceUs !== undefined ? { ...reply, distanceUs: reply.distanceUs + roundTripUs } : reply
}

const NO_NODES: ReadonlySet<EndpointId> = new Set()

/** The name of the metrics counter for each request type and reply type, precomputed to avoid building a string per request. */
const COUNTERS: Readonly<Record<ValidRequest['type'], Readonly<Record<DynamoReply['type'], string>>>> = {
  put: { done: 'put-done', unmet: 'put-unmet', refused: 'put-refused', map: 'put-map', changed: 'put-changed' },
  get: { done: 'get-done', unmet: 'get-unmet', refused: 'get-refused', map: 'get-map', changed: 'get-changed' },
}

/** Returns the plan with this node in place of the last target, because a coordinator must store the version that it creates. */
function withSelf(plan: TargetPlan, { id, options }: NodeContext): TargetPlan {
  if (plan.targets.some(({ node }) => node === id)) return plan
  const [kept, displaced] = [plan.targets.slice(0, options.n - 1), plan.targets[options.n - 1]]
  const hintFor = displaced?.hintFor ?? displaced?.node ?? plan.absent[0] ?? null
  const targets: QuorumTarget[] = [{ node: id, hintFor }, ...kept]
  return { ...plan, targets, spares: plan.spares.filter((node) => node !== id) }
}
