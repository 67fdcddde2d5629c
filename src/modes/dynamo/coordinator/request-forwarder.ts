/**
 * Forwards a request to a node that can coordinate it. That node must acknowledge receipt within `forward-timeout`, and reports the outcome
 * later. So a dead coordinator is detected quickly, while a slow one is not mistaken for dead.
 */
import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import { readFields, readList, readText } from '../../../util/schema.ts'
import type { MessageBody, NodeContext } from '../core/node-context.ts'
import type { DynamoReply } from '../rpc/client-messages.ts'
import { situations } from '../situations.ts'
import { callWithRetry } from './replica-retry.ts'

/** The outcome of forwarding: a reply, `declined` (no effect), or `silent` (timed out, effect unknown). */
export type ForwardOutcome = DynamoReply | 'declined' | 'silent'

/** Maximum number of nodes that a request visits, including the first. */
export const MAX_HOPS = 3
/** Maximum wait for the outcome from a live coordinator, as a multiple of the failure detector's timeout. */
const MAX_WAITS = 12

type AcceptForwarded = (
  from: EndpointId,
  token: string,
  request: MessageBody,
  path: readonly EndpointId[],
  done: (reply: DynamoReply) => void,
) => boolean

export class RequestForwarder {
  readonly #ctx: NodeContext
  readonly #pending = new Map<string, { readonly to: EndpointId; done(outcome: ForwardOutcome): void }>()
  #forwarded = 0

  /** `accept` starts a request forwarded by another node, or returns false to decline it. */
  constructor(ctx: NodeContext, accept: AcceptForwarded) {
    this.#ctx = ctx
    ctx.serve('forward', (from, body, reply) => {
      const path = readList(body.path, parseNodeId, MAX_HOPS)
      const [request, token] = [readFields(body.request), readText(body.token)]
      if (!isNode(from) || path === undefined || request === undefined || token === undefined || typeof request.type !== 'string') {
        ctx.drop('malformed')
        return
      }
      const taken = accept(from, token, request as MessageBody, path, (outcome) => this.#reportOutcome(from, token, outcome))
      reply({ type: taken ? 'taken' : 'declined' })
    })
    ctx.serve('outcome', (from, body, reply) => {
      reply({ type: 'heard' })
      const [token, outcome] = [readText(body.token), readFields(body.outcome)]
      const entry = token === undefined ? undefined : this.#pending.get(token)
      if (entry?.to === from && typeof outcome?.type === 'string') entry.done(outcome as DynamoReply)
    })
  }

  /** Resends the outcome until it is acknowledged. If it were lost, the forwarding node would time out and retry elsewhere. */
  #reportOutcome(to: EndpointId, token: string, outcome: DynamoReply): void {
    callWithRetry(this.#ctx, to, { type: 'outcome', token, outcome }, () => {})
  }

  /** Forwards the request to `to`, and calls `done` with the outcome. `path` lists the nodes visited so far, ending with this one. */
  send(to: EndpointId, request: MessageBody, path: readonly EndpointId[], done: (outcome: ForwardOutcome) => void): void {
    const ctx = this.#ctx
    const token = `${ctx.id}.${ctx.incarnation}.${++this.#forwarded}`
    const finish = (outcome: ForwardOutcome): void => {
      if (this.#pending.delete(token)) done(outcome)
    }
    this.#pending.set(token, { to, done: finish })
    reached(situations.requestForwarded)
    ctx.count('forwards')
    ctx.call(to, { type: 'forward', token, path, request }, ctx.options.forwardUs, (reply) => {
      if (reply?.type === 'taken') this.#awaitOutcome(to, token, MAX_WAITS)
      else finish(reply === null ? 'silent' : 'declined')
    })
  }

  /** Waits for the outcome and pings the coordinator meanwhile, because the outcome is lost if it crashes. */
  #awaitOutcome(to: EndpointId, token: string, waitsLeft: number): void {
    const ctx = this.#ctx
    ctx.after('forward-wait', ctx.options.detectorUs, () => {
      const entry = this.#pending.get(token)
      if (entry === undefined) return
      if (waitsLeft === 0 || !ctx.detector.isUp(to)) {
        entry.done('silent')
        return
      }
      ctx.call(to, { type: 'ping' }, ctx.options.detectorUs, () => {})
      this.#awaitOutcome(to, token, waitsLeft - 1)
    })
  }
}

function parseNodeId(raw: unknown): EndpointId | undefined {
  return typeof raw === 'string' && raw.length < 12 && isNode(raw) ? raw : undefined
}
