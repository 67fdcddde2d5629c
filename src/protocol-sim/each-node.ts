/**
 * The part of `recovers` that asks each node. A node that ignores requests by design looks like a broken one, so the nodes that answer
 * are counted, and compared with a run without faults. It is a count and not a list, because a role may move to another node.
 */

import type { Id } from '../protocol/public/types.ts'
import { FRESH_CLIENT } from '../sim/sim-test.ts'
import { isKeyValue, type Program } from '../user-protocol/resolved-definition.ts'
import { FIRST_TIMEOUT_US, type FinalPhase, type FinalRequests, type NextRequest, POLL_US } from './final-requests.ts'
import { mayWait } from './operation-rules.ts'
import { mayPin } from './scenario.ts'

const MAX_TIMEOUT_US = 8 * FIRST_TIMEOUT_US

export class NodeRequests {
  readonly #program: Program
  readonly #requests: FinalRequests
  readonly #phase: FinalPhase
  readonly #f: string
  readonly #next: NextRequest

  /** Returns null if the protocol chooses the node of each request itself, or has no operation that must be answered. */
  static of(program: Program, requests: FinalRequests, phase: FinalPhase): NodeRequests | null {
    const { recovers } = program.definition
    const isWanted = typeof recovers === 'object' ? recovers.eachNode !== false : recovers !== false
    if (!isWanted || !mayPin(program)) return null
    const sent = Object.keys(program.operations).filter((f) => !mayWait(program, f) && requests.senderOf(f, phase) === FRESH_CLIENT)
    const f = sent.find((name) => !requests.isWrite(name)) ?? sent[0]
    return f === undefined ? null : new NodeRequests(program, requests, phase, f)
  }

  private constructor(program: Program, requests: FinalRequests, phase: FinalPhase, f: string) {
    this.#program = program
    this.#requests = requests
    this.#phase = phase
    this.#f = f
    // Each request is the first of a new series, so that all have the same key.
    this.#next = () => requests.ofKind(f, FRESH_CLIENT)()
  }

  /** Counts the nodes that answer in a new cluster, once it serves. */
  countAnswering(nodes: readonly Id[]): number {
    if (this.#next().via !== undefined || this.#requests.retry(this.#phase, this.#next, { isForRemark: true }) !== null) return 0
    return nodes.filter((node) => this.#answers(node, FIRST_TIMEOUT_US)).length
  }

  /** Returns why fewer than `wanted` nodes answer, or null. */
  check(nodes: readonly Id[], wanted: number): string | null {
    const wait = this.#requests.beginWait(this.#phase)
    let silent = nodes
    for (let timeoutUs = FIRST_TIMEOUT_US; ; timeoutUs = Math.min(2 * timeoutUs, MAX_TIMEOUT_US)) {
      silent = silent.filter((node) => !this.#answers(node, timeoutUs))
      if (nodes.length - silent.length >= wanted) return null
      if (wait.isOver) break
      this.#phase.advance(wait.pollUs(4 * POLL_US))
    }
    // If no other node answers any more, the request itself may have to wait, as for a lock.
    if (!nodes.some((node) => !silent.includes(node) && this.#answers(node, MAX_TIMEOUT_US))) return null
    return [
      `${wait.text} after the last fault, ${this.#f} is still not served at ${silent.join(' ')}, though ${wanted} nodes answer it in a run without faults.`,
      'Look for state that a restart loses, or for a node that is never taken back.',
      'If this is intended, set recovers: { eachNode: false }',
    ].join(' ')
  }

  /** A node that sends the client elsewhere does its job too. */
  #answers(via: Id, timeoutUs: number): boolean {
    const { outcome, code = '' } = this.#phase.tryRequest({ ...this.#next(), via }, timeoutUs)
    if (outcome !== 'fail') return outcome === 'ok'
    return code === 'redirected' || this.#requests.isAnswerCode(code) || !isKeyValue(this.#program, this.#f)
  }
}
