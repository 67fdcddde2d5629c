/**
 * An ordered queue that limits the rate of sends to one socket. Without it, a burst from many senders, or from a held link that is
 * released, would overflow that socket's buffer.
 */

import { Fifo } from '../../../util/fifo-queue.ts'
import { Pacer, type PacerLimits, RECEIVER_PACE } from '../../node/wire/send-rate-limiter.ts'

/** Maximum datagrams queued per socket; large enough for many held links to be released at once. */
const MAX_QUEUED = 65_536

export class PacingQueue<T extends { readonly length: number }> {
  readonly #pacer: Pacer
  readonly #waiting = new Fifo<T>()

  constructor(limits: PacerLimits = RECEIVER_PACE) {
    this.#pacer = new Pacer(limits)
  }

  /** Returns true, and counts the datagram as sent, if it may be sent immediately. `packetBytes` is as in `Pacer.trySend`. */
  tryPass(length: number, nowMs: number, packetBytes = 0): boolean {
    return this.#waiting.length === 0 && this.#pacer.trySend(length, toUs(nowMs), packetBytes)
  }

  enqueue(item: T): boolean {
    if (this.#waiting.length >= MAX_QUEUED) return false
    this.#waiting.push(item)
    return true
  }

  next(nowMs: number): T | undefined {
    const first = this.#waiting.peek()
    if (first === undefined || !this.#pacer.trySend(first.length, toUs(nowMs))) return undefined
    return this.#waiting.shift()
  }

  /** The time at which the first datagram may be sent; Infinity if the queue is empty. */
  get nextMs(): number {
    const first = this.#waiting.peek()
    return first === undefined ? Number.POSITIVE_INFINITY : this.#pacer.nextUs(first.length) / 1000
  }
}

/** Converts to whole microseconds, so that floating-point error cannot make a datagram seem not yet due at `nextMs`. */
function toUs(ms: number): number {
  return Math.round(ms * 1000)
}
