/**
 * How fast datagrams may leave for one receiver. Its kernel keeps what it has not read yet in a socket buffer, drops what does not fit,
 * and tells nobody. Linux grants 425,984 bytes to whoever asks for much (twice `net.core.rmem_max`, 212,992 unless set), and counts what a
 * datagram takes in memory, not what it carries: 50 of 7.8 kB fit, 25 of 8 kB, 512 of a hundred bytes.
 */

/** A receiver's share of a buffer that may be filled at once, and what it is trusted to read in a microsecond. */
export interface PaceLimits {
  readonly burstBytes: number
  readonly bytesPerUs: number
}

/** Four senders at once fill the buffer of the relay's socket for one receiver, which does nothing but read. */
export const SENDER_PACE: PaceLimits = { burstBytes: 106_496, bytesPerUs: 40 }
/** The relay alone sends to an endpoint, which may stand still for three milliseconds in the middle of a long row. */
export const RECEIVER_PACE: PaceLimits = { burstBytes: 212_992, bytesPerUs: 64 }

/** The smallest piece of memory for a datagram, and what stands beside its bytes: headers, and the kernel's own record of it. */
const LEAST_BYTES = 576
const HEADERS_BYTES = 384
const RECORD_BYTES = 256

/** What a datagram takes of a Linux socket buffer: memory comes in powers of two. */
export function bufferBytes(length: number): number {
  const memory = length + HEADERS_BYTES
  return (memory <= LEAST_BYTES ? LEAST_BYTES : 1 << (32 - Math.clz32(memory - 1))) + RECORD_BYTES
}

export class Pace {
  readonly #limits: PaceLimits
  /** When the receiver has presumably read all that left so far. */
  #readUs = Number.NEGATIVE_INFINITY

  constructor(limits: PaceLimits) {
    this.#limits = limits
  }

  /** True if a datagram of this length may leave now; then it counts as sent. */
  take(length: number, nowUs: number): boolean {
    const bytes = bufferBytes(length)
    if (nowUs < this.#freeUs(bytes)) return false
    this.#readUs = Math.max(this.#readUs, nowUs) + bytes / this.#limits.bytesPerUs
    return true
  }

  /** From when on a datagram of this length may leave. */
  nextUs(length: number): number {
    return Math.ceil(this.#freeUs(bufferBytes(length)))
  }

  #freeUs(bytes: number): number {
    const { burstBytes, bytesPerUs } = this.#limits
    return this.#readUs - Math.max(0, burstBytes - bytes) / bytesPerUs
  }
}
