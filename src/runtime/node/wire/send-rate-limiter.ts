/**
 * A leaky bucket that paces datagrams to one receiver, whose kernel silently drops what overflows the socket buffer. Linux grants at most
 * 425,984 bytes by default (twice `net.core.rmem_max`) and charges allocated memory, not payload: 50 datagrams of 7.8 kB fit, 25 of 8 kB,
 * or 512 of 100 bytes.
 */

/** The bytes of the receiver's socket buffer that one burst may fill, and the rate at which the receiver is assumed to read. */
export interface PacerLimits {
  readonly burstBytes: number
  readonly bytesPerUs: number
}

/** Rate limit from an endpoint to the network relay, which reads quickly. Four such bursts fill the relay's buffer for one receiver. */
export const SENDER_PACE: PacerLimits = { burstBytes: 106_496, bytesPerUs: 40 }
/** Rate limit from the network relay to an endpoint, which has no other sender. A long burst survives a 3 ms stall of the endpoint. */
export const RECEIVER_PACE: PacerLimits = { burstBytes: 212_992, bytesPerUs: 64 }

/** The kernel's minimum allocation for a datagram, and its overhead for headers and bookkeeping. */
const MIN_ALLOCATION_BYTES = 576
const HEADERS_BYTES = 384
const RECORD_BYTES = 256

/** Returns the bytes that a datagram takes in a Linux socket buffer, which allocates in powers of two. */
export function socketBufferCost(length: number): number {
  const memory = length + HEADERS_BYTES
  return (memory <= MIN_ALLOCATION_BYTES ? MIN_ALLOCATION_BYTES : 1 << (32 - Math.clz32(memory - 1))) + RECORD_BYTES
}

export class Pacer {
  readonly #limits: PacerLimits
  /** The estimated time at which the receiver has read everything sent so far. */
  #drainedAtUs = Number.NEGATIVE_INFINITY

  constructor(limits: PacerLimits) {
    this.#limits = limits
  }

  /** Returns true, and counts the datagram as sent, if it may be sent now. */
  trySend(length: number, nowUs: number): boolean {
    const bytes = socketBufferCost(length)
    if (nowUs < this.#earliestSendUs(bytes)) return false
    this.#drainedAtUs = Math.max(this.#drainedAtUs, nowUs) + bytes / this.#limits.bytesPerUs
    return true
  }

  nextUs(length: number): number {
    return Math.ceil(this.#earliestSendUs(socketBufferCost(length)))
  }

  #earliestSendUs(bytes: number): number {
    const { burstBytes, bytesPerUs } = this.#limits
    return this.#drainedAtUs - Math.max(0, burstBytes - bytes) / bytesPerUs
  }
}
