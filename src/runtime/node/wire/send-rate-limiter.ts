/**
 * A leaky bucket that limits the rate of datagrams to one receiver, because the kernel silently drops those that overflow the receiver's
 * socket buffer. By default, Linux grants a buffer of at most 425,984 bytes (twice `net.core.rmem_max`). It charges each datagram's
 * allocated memory, not its payload, so the buffer holds 50 datagrams of 7.8 kB, 25 of 8 kB, or 512 of 100 bytes.
 */

/** The bytes of the receiver's socket buffer that one burst may fill, and the rate at which the receiver is assumed to read. */
export interface PacerLimits {
  readonly burstBytes: number
  readonly bytesPerUs: number
}

/**
 * The rate limit from one endpoint to another. One burst takes a quarter of a socket's buffer, so that a large transfer leaves room for the
 * traffic of other links.
 */
export const SENDER_PACE: PacerLimits = { burstBytes: 106_496, bytesPerUs: 40 }
/**
 * The rate limit for a socket that has only one sender, as between a process and the relay. At this rate, the receiver can stall for 3 ms
 * during a long burst without losing datagrams.
 */
export const RECEIVER_PACE: PacerLimits = { burstBytes: 212_992, bytesPerUs: 64 }

/** Scales `RECEIVER_PACE` up to a larger socket buffer. The receiver can stall for as long as with the default size. */
export function receiverPaceFor(bufferBytes: number): PacerLimits {
  const scale = Math.max(1, bufferBytes / (2 * RECEIVER_PACE.burstBytes))
  return { burstBytes: scale * RECEIVER_PACE.burstBytes, bytesPerUs: scale * RECEIVER_PACE.bytesPerUs }
}

/** The least memory that Linux allocates for a datagram. The next two constants are its overhead for headers and for bookkeeping. */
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

  /**
   * Returns true, and counts the datagram as sent, if it may be sent now. If it joins a packet that already has `packetBytes`, only the
   * growth of that packet's cost counts.
   */
  trySend(length: number, nowUs: number, packetBytes = 0): boolean {
    const bytes = socketBufferCost(packetBytes + length) - (packetBytes === 0 ? 0 : socketBufferCost(packetBytes))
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
