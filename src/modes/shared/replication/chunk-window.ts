/** A go-back-N sliding window for sending snapshot chunks. It sends only the first chunk until the receiver says where to continue. */

/** Maximum chunks in flight to one receiver: 72 kB, within the 106 kB burst that send pacing allows per receiver. */
const WINDOW_CHUNKS = 12

export class ChunkWindow {
  /** The next chunk that the receiver has requested; null before its first reply. */
  requested: number | null = null
  next = 0
  lastActivityUs: number
  readonly total: number
  /** The chunk from which the last retransmission started. */
  private resentFrom: number | null = null

  constructor(total: number, nowUs: number) {
    this.total = total
    this.lastActivityUs = nowUs
  }

  /** Index of the first chunk that may not be sent yet. */
  get end(): number {
    return this.requested === null ? 1 : Math.min(this.requested + WINDOW_CHUNKS, this.total)
  }

  /** Handles the receiver's request for chunk `next`. `missing` means that it discarded later chunks that came out of order. */
  acknowledge(next: number, missing: boolean, nowUs: number): void {
    if (next > (this.requested ?? -1)) {
      this.next = Math.max(this.next, next)
      this.lastActivityUs = nowUs
    } else if (!missing) return
    this.requested = next
    // Every discarded chunk reports the same gap, so retransmit only once per gap.
    if (!missing || this.resentFrom === next) return
    this.resentFrom = next
    this.next = next
  }

  /** Goes back to the first unacknowledged chunk after a timeout. If there is none, resends the last to prompt the final reply. */
  rewind(): void {
    this.resentFrom = null
    this.next = Math.min(this.requested ?? 0, this.total - 1)
  }
}
