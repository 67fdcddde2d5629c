/**
 * Fences writes by node incarnation. A duplicate datagram may arrive after the node has restarted and forgotten that it refused the write.
 * So each write names its target's incarnation, and any other incarnation rejects it and reports its own number.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import { type SharedKnowledge, shared } from '../../../protocol/shared-knowledge.ts'
import { readCount } from '../../../util/schema.ts'
import type { MessageBody } from '../core/node-context.ts'

type CallFunction = (to: EndpointId, body: MessageBody, timeoutUs: number, done: (reply: MessageBody | null) => void) => void

/** Maximum attempts per write. A node that restarts before every attempt is treated as unresponsive. */
const MAX_TRIES = 3

export class IncarnationFencing {
  readonly #send: CallFunction
  readonly #incarnations: Map<EndpointId, number>

  constructor(send: CallFunction, knowledge?: SharedKnowledge) {
    this.#send = send
    this.#incarnations = shared(knowledge, 'incarnations', () => new Map())
  }

  /** Asks the nodes that nobody has asked yet, with a request for the incarnation 0, which every node rejects. */
  learnIncarnations(nodes: readonly EndpointId[], timeoutUs: number, done: () => void): void {
    const unanswered = new Set(nodes.filter((node) => !this.#incarnations.has(node)))
    if (unanswered.size === 0) done()
    for (const node of unanswered) {
      this.#incarnations.set(node, 0)
      this.#send(node, { type: 'get', life: 0 }, timeoutUs, (reply) => {
        if (reply !== null) this.#incarnations.set(node, readCount(reply.life) ?? 0)
        unanswered.delete(node)
        if (unanswered.size === 0) done()
      })
    }
  }

  /**
   * Sends a request to a node, and tags a put with that node's incarnation. The first put costs an extra round trip to learn the
   * incarnation.
   */
  call(to: EndpointId, body: MessageBody, timeoutUs: number, done: (reply: MessageBody | null) => void): void {
    if (body.type === 'put') this.#attempt(to, body, timeoutUs, done, MAX_TRIES)
    else this.#send(to, body, timeoutUs, done)
  }

  #attempt(to: EndpointId, body: MessageBody, timeoutUs: number, done: (reply: MessageBody | null) => void, triesLeft: number): void {
    const incarnation = this.#incarnations.get(to) ?? 0
    this.#send(to, { ...body, life: incarnation }, timeoutUs, (reply) => {
      if (reply?.type !== 'other-life') {
        done(reply)
        return
      }
      this.#incarnations.set(to, readCount(reply.life) ?? 0)
      if (triesLeft === 1) done(null)
      else this.#attempt(to, body, timeoutUs, done, triesLeft - 1)
    })
  }
}
