/** The caller's side of request/reply RPC. Every call completes exactly once, with a reply or a timeout. */

import type { EndpointId } from '../../../protocol/machine.ts'
import { readCount } from '../../../util/schema.ts'
import type { Timers } from '../../shared/timers.ts'
import type { MessageBody } from '../core/node-context.ts'

interface PendingCall {
  readonly to: EndpointId
  readonly body: MessageBody
  done(reply: MessageBody | null): void
  readonly timeoutUs: number
  cancelTimeout(): void
}

/** The type of a preliminary reply: the request waits in the peer's queue for `doneInUs`. */
export const QUEUED = 'queued'

export interface DynamoRpcOptions {
  /** Prefix of request ids, unique per incarnation, so that replies meant for an earlier incarnation are ignored. */
  readonly idPrefix: string
  readonly timers: Timers
  send(to: EndpointId, body: MessageBody): void
  /** Called when a peer replies, even after the timeout. */
  onReply(peer: EndpointId): void
}

/** Limit on pending calls. Further calls time out at once, which keeps a node from overloading itself. */
const MAX_PENDING_CALLS = 8_192

export class DynamoRpcCaller {
  readonly #options: DynamoRpcOptions
  readonly #pending = new Map<string, PendingCall>()
  #sequence = 0

  constructor(options: DynamoRpcOptions) {
    this.#options = options
  }

  /** The requests that await a reply, by id: `replicate cart to n2`. */
  get openCalls(): Readonly<Record<string, string>> {
    const describe = ({ to, body: { type, key } }: PendingCall): string => `${type}${typeof key === 'string' ? ` ${key}` : ''} to ${to}`
    return Object.fromEntries([...this.#pending].map(([id, call]) => [id, describe(call)]))
  }

  /** Sends a request. `done` is always called asynchronously, with the reply or with null on timeout. */
  call(to: EndpointId, body: MessageBody, timeoutUs: number, done: (reply: MessageBody | null) => void): void {
    const { idPrefix, timers, send } = this.#options
    if (this.#pending.size >= MAX_PENDING_CALLS) {
      timers.after('rpc-overload', 0, () => done(null))
      return
    }
    const id = `${idPrefix}.${++this.#sequence}`
    this.#pending.set(id, { to, body, done, timeoutUs, cancelTimeout: this.#startTimeout(id, timeoutUs, done) })
    send(to, { ...body, id })
  }

  #startTimeout(id: string, timeoutUs: number, done: PendingCall['done']): () => void {
    return this.#options.timers.after('rpc-timeout', timeoutUs, () => {
      this.#pending.delete(id)
      done(null)
    })
  }

  /** If the message is a reply, completes its call (if still pending) and returns true. Returns false for any other message. */
  receive(from: EndpointId, body: MessageBody): boolean {
    if (typeof body.re !== 'string') return false
    const call = this.#pending.get(body.re)
    // A late reply still proves that the peer is alive.
    if (call === undefined && body.re.startsWith(`${this.#options.idPrefix}.`)) this.#options.onReply(from)
    if (call === undefined || call.to !== from) return true
    call.cancelTimeout()
    this.#options.onReply(from)
    if (body.type === QUEUED) {
      call.cancelTimeout = this.#startTimeout(body.re, (readCount(body.doneInUs) ?? 0) + call.timeoutUs, call.done)
      return true
    }
    this.#pending.delete(body.re)
    call.done(body)
    return true
  }
}
