/** Records the turns of the traffic between two servers. A turn is the arrival of data from the one that did not send last. */
import type { EndpointId } from '../../protocol/machine.ts'
import { EventTrail, type TimedEntry } from '../../util/event-trail.ts'

/** The largest number that `await traffic` takes for `turns=`. */
export const MAX_TURNS = 1_000

export class TrafficTurns extends EventTrail<TimedEntry> {
  #lastSender: EndpointId | null = null

  constructor() {
    super(MAX_TURNS)
  }

  noteData(sender: EndpointId, atMs: number): void {
    if (sender === this.#lastSender) return
    this.#lastSender = sender
    this.add({ atNs: atMs * 1e6 })
  }
}
