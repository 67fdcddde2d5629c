/** The leader's state for lease reads. The rules that use it are in leader-lease.ts. */

interface HeartbeatRound {
  readonly number: number
  readonly sentUs: number
}

export class LeaderLease {
  /** Set once TimeoutNow is sent, which overrides the promises. It stays set for the term, since the message may arrive late. */
  isRevoked = false
  /** Heartbeat rounds that requested a promise and have not expired, oldest first. */
  #rounds: readonly HeartbeatRound[] = []
  #lengthUs = 0

  recordRound(round: number, nowUs: number, lengthUs: number): void {
    // If the lease length changed, discard earlier rounds: their promises may be shorter.
    const valid = lengthUs === this.#lengthUs ? this.#rounds : []
    this.#rounds = [...valid.filter(({ sentUs }) => nowUs - sentUs < lengthUs), { number: round, sentUs: nowUs }]
    this.#lengthUs = lengthUs
  }

  /** Returns the end of the lease, given that a quorum has promised in this round or a later one. */
  expiryUs(round: number): number {
    const found = this.#rounds.find(({ number }) => number === round)
    return found === undefined ? Number.NEGATIVE_INFINITY : found.sentUs + this.#lengthUs
  }
}
