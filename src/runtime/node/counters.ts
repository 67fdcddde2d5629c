/** Named counters, and the traffic counters of a node. */
export class NamedCounters {
  readonly #counts = new Map<string, number>()

  add(name: string, by = 1): void {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + by)
  }

  get record(): Record<string, number> {
    return Object.fromEntries(this.#counts)
  }
}

export interface CoreCounters {
  readonly datagramsIn: number
  readonly datagramsOut: number
  readonly bytesIn: number
  readonly bytesOut: number
  /**
   * Drops by reason. Inbound: `short version crc run receiver sender malformed inbox-full fragment` (a message that could not be
   * reassembled). Outbound: `too-large outbox-full gate-full`.
   */
  readonly dropped: Readonly<Record<string, number>>
  readonly messagesOut: Readonly<Record<string, number>>
  /** Count of datagrams that seem to arrive before they were sent, by wall clock and by Lamport time (the latter only with a clock bug). */
  readonly receivedBeforeSent: number
  readonly receivedBeforeSentLamport: number
}
