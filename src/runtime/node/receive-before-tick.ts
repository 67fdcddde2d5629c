/**
 * Reads all waiting datagrams before an overdue timer fires, so that a resumed node sees the leader's heartbeats and starts no election.
 */

/** A tick that is later than this waits until the socket is empty. */
const LATE_US = 50_000
/** Limit on the event-loop iterations spent draining. Each reads 32 datagrams; a full buffer of small ones takes about 320 iterations. */
export const MAX_DRAIN_TURNS = 1024

export function isLate(nowUs: number, deadlineUs: number): boolean {
  return nowUs - deadlineUs > LATE_US
}

export class DrainPolicy {
  #turns = 0

  /** Decides whether to keep reading the socket or run a turn. `hasNewInput`: something arrived since the last decision. */
  decide(nowUs: number, deadlineUs: number, hasNewInput: boolean): 'drain' | 'turn' {
    const first = this.#turns === 0
    if (isLate(nowUs, deadlineUs) && (first || hasNewInput) && this.#turns < MAX_DRAIN_TURNS) {
      this.#turns++
      return 'drain'
    }
    this.#turns = 0
    return 'turn'
  }
}
