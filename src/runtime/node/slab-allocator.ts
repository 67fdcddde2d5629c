/**
 * Carves short-lived buffers, such as datagrams, out of larger blocks (slabs), since allocating each one would cost more than filling it.
 * No byte is handed out twice; a slab is garbage-collected once none of its buffers is in use.
 */
const SLAB_BYTES = 16 * 1024
/** Larger buffers are allocated separately, so that little is wasted at the end of a slab. */
const MAX_SHARED_BYTES = SLAB_BYTES / 4

export class SlabAllocator {
  #bytes = new Uint8Array(0)
  #used = 0

  /** Returns a zero-filled buffer. */
  allocate(length: number): Uint8Array {
    if (length > MAX_SHARED_BYTES) return new Uint8Array(length)
    if (this.#used + length > this.#bytes.length) {
      this.#bytes = new Uint8Array(SLAB_BYTES)
      this.#used = 0
    }
    const start = this.#used
    this.#used += length
    return this.#bytes.subarray(start, this.#used)
  }
}
